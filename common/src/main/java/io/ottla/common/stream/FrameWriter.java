package io.ottla.common.stream;

import io.ottla.common.process.Cork;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes what waits in a queue: the thread that comes first writes for all that come meanwhile, and none of them waits.
 * Any thread.
 */
final class FrameWriter {
  static final int BUFFER_BYTES = 64 * 1024;

  /** A turn's thread has sockets to read, whatever others queue meanwhile. */
  private static final int WRITES_OF_A_TURN = 2;

  private final SendQueue queue;
  private final Output output;
  private final Runnable flush = this::flush;
  private final Runnable flushForTurn = this::flushForTurn;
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
    Cork.defer(Cork.isTurn() ? flushForTurn : flush);
  }

  void flush() {
    flush(Long.MAX_VALUE);
  }

  private void flushForTurn() {
    flush(WRITES_OF_A_TURN);
  }

  private void flush(long mostWrites) {
    if (wishes.getAndIncrement() == 0) {
      writeForAll(mostWrites);
    }
  }

  /** After so many writes another thread goes on. */
  private void writeForAll(long mostWrites) {
    long left = mostWrites;
    int served;
    do {
      served = wishes.get();
      try {
        while (fill()) {
          if (left-- == 0) {
            NodeThreads.startVirtual("internal-stream", () -> writeForAll(Long.MAX_VALUE));
            return;
          }
          output.write(buffer);
          if (buffer.hasRemaining()) {
            break;
          }
        }
      } catch (IOException e) {
        output.failed(e);
      }
    } while (!wishes.compareAndSet(served, 0));
  }

  /** Whether there is something to write. */
  private boolean fill() {
    if (!buffer.hasRemaining()) {
      queue.take(buffer.clear());
      buffer.flip();
    }
    return buffer.hasRemaining();
  }
}
