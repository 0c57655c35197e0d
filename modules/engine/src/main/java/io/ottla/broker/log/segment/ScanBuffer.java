package io.ottla.broker.log.segment;

import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * A growing buffer for the batches that one log's recovery reads. A semaphore limits the total size of these buffers in
 * the process, so that concurrent recoveries of logs with large batches fit into a small heap. A buffer that exceeds
 * the limit is the only one. A thread must not use two instances at a time.
 */
public final class ScanBuffer implements AutoCloseable {
  private static final int TOTAL_BYTES = 16 * 1024 * 1024;
  private static final Semaphore FREE_BYTES = new Semaphore(TOTAL_BYTES, true);

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int permits;

  /** Returns a cleared buffer with the given limit, and may wait for memory. Earlier results become invalid. */
  public ByteBuffer take(int bytes) {
    if (buffer.capacity() < bytes) {
      close();
      permits = Math.min(bytes, TOTAL_BYTES);
      FREE_BYTES.acquireUninterruptibly(permits);
      buffer = ByteBuffer.allocate(bytes);
    }
    return buffer.clear().limit(bytes);
  }

  @Override
  public void close() {
    buffer = ByteBuffer.allocate(0);
    FREE_BYTES.release(permits);
    permits = 0;
  }
}
