package io.ottla.broker.remote.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.locks.LockSupport;

/**
 * A request body with a duty cycle. A virtual thread encrypts it (see {@link AbortableUploads}), and would otherwise
 * keep its carrier from client requests and heartbeats for as long as the socket accepts bytes.
 *
 * <p>{@link Thread#yield} is not enough, because the carriers then only alternate between the uploads. All bodies
 * therefore pause during the same part of each period, so that no upload is runnable.
 */
final class YieldingBody extends FilterInputStream {
  private static final int SLICE_BYTES = 16 * 1024;
  private static final long PERIOD_NANOS = 20_000_000;
  private static final long PAUSE_NANOS = 4_000_000;

  YieldingBody(InputStream in) {
    super(in);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    long pauseNanos = PAUSE_NANOS - Math.floorMod(System.nanoTime(), PERIOD_NANOS);
    if (pauseNanos > 0 && Thread.currentThread().isVirtual()) {
      LockSupport.parkNanos(pauseNanos);
    }
    return in.read(target, offset, Math.min(length, SLICE_BYTES));
  }
}
