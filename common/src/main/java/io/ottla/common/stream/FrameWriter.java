package io.ottla.common.stream;

import io.ottla.common.process.Cork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes what waits in a queue: the thread that comes first writes for all that come meanwhile, and none of them waits. Any thread. */
final class FrameWriter {
  static final int BUFFER_BYTES = 64 * 1024;

  private final SendQueue queue;
  private final Output output;
  private final Runnable flush = this::flush;
  private final AtomicInteger wishes = new AtomicInteger();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();

  /** A socket that never blocks. */
  interface Output {
    /** Writes what fits. If that is not all, {@link FrameWriter#flush} is to be called once there is room again. */
    void write(ByteBuffer bytes) throws IOException;

    /** Nothing more can be written. */
    void failed(IOException reason);
  }

  FrameWriter(SendQueue queue, Output output) {
    this.queue = queue;
    this.output = output;
  }

  /** A message was queued. Those of one {@link Cork} leave in one write. */
  void queued() {
    Cork.defer(flush);
  }

  void flush() {
    if (wishes.getAndIncrement() != 0) {
      return;
    }
    int served;
    do {
      served = wishes.get();
      try {
        writeAll();
      } catch (IOException e) {
        output.failed(e);
      }
    } while (!wishes.compareAndSet(served, 0));
  }

  private void writeAll() throws IOException {
    while (true) {
      if (!buffer.hasRemaining()) {
        queue.take(buffer.clear());
        buffer.flip();
      }
      if (!buffer.hasRemaining()) {
        return;
      }
      output.write(buffer);
      if (buffer.hasRemaining()) {
        return;
      }
    }
  }
}
