package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.BucketException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * The body of a GET. It fails if the body is truncated or arrives too slowly. Only the time spent in reads counts, so a
 * rate limit causes no timeout.
 */
final class Download extends InputStream {
  private final String key;
  private final InputStream body;
  private final long length;
  private final Timeouts timeouts;
  private long received;
  private Duration waited = Duration.ZERO;

  Download(String key, InputStream body, long length, Timeouts timeouts) {
    this.key = key;
    this.body = body;
    this.length = length;
    this.timeouts = timeouts;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int maxBytes) {
    if (maxBytes == 0) {
      return 0;
    }
    if (received == length) {
      return -1;
    }
    long start = System.nanoTime();
    try {
      if (waited.compareTo(timeouts.attempt(received)) > 0) {
        throw new SocketTimeoutException("only " + received + " bytes arrived in " + waited.toMillis() + " ms");
      }
      int count = body.read(target, offset, (int) Math.min(maxBytes, length - received));
      if (count < 0) {
        throw new EOFException("the response ended after " + received + " of " + length + " bytes");
      }
      received += count;
      waited = waited.plusNanos(System.nanoTime() - start);
      return count;
    } catch (IOException e) {
      throw BucketException.brokenDownload(key, e);
    } catch (SdkException e) {
      throw BucketException.brokenDownload(key, new IOException(e));
    }
  }

  @Override
  public void close() {
    discard(body);
  }

  static void discard(InputStream body) {
    try {
      body.close();
    } catch (IOException | SdkException e) {
      // The connection is not reused, and the bytes that were read remain valid.
    }
  }
}
