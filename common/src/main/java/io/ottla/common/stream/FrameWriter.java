package io.ottla.common.stream;

import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A combining writer for a send queue: the first thread also writes the messages that others queue meanwhile, so no
 * thread waits. Thread-safe.
 */
final class FrameWriter {
  static final int BUFFER_BYTES = 64 * 1024;

  /** Limits the socket writes per flush on the event loop, so that other threads' messages cannot monopolize it. */
  private static final int MAX_WRITES_IN_LOOP = 2;

  private final SendQueue queue;
  private final Output output;
  private final Runnable flush = this::flush;
  private final Runnable flushInLoop = this::flushInLoop;
  private final AtomicInteger requests = new AtomicInteger();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();

  /** A non-blocking socket. */
  interface Output {
    /**
     * Writes as many bytes as the socket accepts. If bytes remain, {@link FrameWriter#flush} must be called when the
     * socket is writable again.
     */
    void write(ByteBuffer bytes) throws IOException;

    /** Called when a write has failed and the socket is no longer usable. */
    void failed(IOException reason);
  }

  FrameWriter(SendQueue queue, Output output) {
    this.queue = queue;
    this.output = output;
  }

  /** Sends the queued messages. Those that the calling thread can coalesce share a socket write. */
  void queued(EventLoop loop) {
    if (!loop.defer(Phase.WRITE, flushInLoop)) {
      loop.coalesce(flush);
    }
  }

  void flush() {
    flush(Long.MAX_VALUE);
  }

  private void flushInLoop() {
    flush(MAX_WRITES_IN_LOOP);
  }

  private void flush(long maxWrites) {
    if (requests.getAndIncrement() == 0) {
      writeForAll(maxWrites);
    }
  }

  /** Writes the queued messages of all threads. After {@code maxWrites} writes, another thread takes over. */
  private void writeForAll(long maxWrites) {
    long left = maxWrites;
    int served;
    do {
      served = requests.get();
      try {
        while (fill()) {
          if (left-- == 0) {
            EventLoop.WORKERS.execute(() -> writeForAll(Long.MAX_VALUE));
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
    } while (!requests.compareAndSet(served, 0));
  }

  /** Refills the buffer from the queue if it is empty, and returns whether there is anything to write. */
  private boolean fill() {
    if (!buffer.hasRemaining()) {
      queue.take(buffer.clear());
      buffer.flip();
    }
    return buffer.hasRemaining();
  }
}
