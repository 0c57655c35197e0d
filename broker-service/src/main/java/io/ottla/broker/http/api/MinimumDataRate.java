package io.ottla.broker.http.api;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The minimum data rate of one request or response body: 64 KiB/s on average, after a grace period of a minute. A
 * slower client holds memory that other clients need.
 */
public final class MinimumDataRate {
  private static final int BYTES_PER_SECOND = 64 * 1024;
  private static final long GRACE_SECONDS = 60;
  /** A virtual thread that writes to a fast client never blocks, so it yields after this many bytes. */
  private static final int YIELD_BYTES = 256 * 1024;
  /**
   * The maximum size of one write. The JDK copies the whole buffer of a socket write, even if the socket accepts only a
   * part.
   */
  private static final int CHUNK_BYTES = 64 * 1024;

  private final long startNanos = System.nanoTime();

  static boolean isTooSlow(long bytes, long seconds) {
    return seconds > GRACE_SECONDS + bytes / BYTES_PER_SECOND;
  }

  long seconds() {
    return (System.nanoTime() - startNanos) / 1_000_000_000L;
  }

  /** Wraps a response stream so that writes fail if the client reads too slowly. The wrapper is not thread-safe. */
  public static OutputStream enforce(OutputStream client) {
    MinimumDataRate rate = new MinimumDataRate();
    return new FilterOutputStream(client) {
      private long sent;

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        for (int at = 0; at < length; at += CHUNK_BYTES) {
          int chunk = Math.min(CHUNK_BYTES, length - at);
          out.write(bytes, from + at, chunk);
          sent += chunk;
          if (sent % YIELD_BYTES < chunk) {
            if (isTooSlow(sent, rate.seconds())) {
              throw new IOException("the client read only " + sent + " bytes in " + rate.seconds() + " s");
            }
            Thread.yield();
          }
        }
      }
    };
  }
}
