package io.ottla.broker.remote.bucket;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.common.time.LeakyBucket;
import io.ottla.common.time.MonotonicClock;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Limits the bytes per second that all threads of a broker transfer in one direction. Thread-safe. */
@FunctionalInterface
public interface RateLimit {
  RateLimit NONE = _ -> {};

  /** Records a transfer, and blocks until it is within the limit. */
  void acquire(long bytes);

  /** @param bytesPerSecond null for no limit */
  static RateLimit of(@Nullable Long bytesPerSecond, MonotonicClock clock) {
    if (bytesPerSecond == null) {
      return NONE;
    }
    LeakyBucket bucket = new LeakyBucket(bytesPerSecond.doubleValue());
    return bytes -> {
      try {
        Thread.sleep(bucket.pauseMs(bytes, clock.millis()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BucketException(Reason.UNAVAILABLE, "The transfer was interrupted.", e);
      }
    };
  }

  /** Returns the content with streams that keep this limit. */
  default Content limit(Content content) {
    return Content.of(content.length(), () -> limit(content.open()));
  }

  /** Returns a stream that keeps this limit. */
  default InputStream limit(InputStream stream) {
    return new FilterInputStream(stream) {
      @Override
      public int read() throws IOException {
        acquire(1);
        return in.read();
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = in.read(target, offset, length);
        acquire(Math.max(0, count));
        return count;
      }
    };
  }
}
