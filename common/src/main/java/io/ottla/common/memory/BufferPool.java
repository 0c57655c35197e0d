package io.ottla.common.memory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool of direct buffers. A file is read into such a buffer, and a socket is written from it, without the
 * copy and the zeroing that a new heap buffer costs. Buffers are allocated on demand, and never freed. Thread-safe.
 */
public final class BufferPool {
  /** The default of a Kafka consumer's {@code max.partition.fetch.bytes}. */
  static final int BUFFER_BYTES = 1024 * 1024;

  /** The most recently used buffer comes first, because it is the most likely to be in the CPU's cache. */
  private final Deque<ByteBuffer> free = new ArrayDeque<>();
  private long unallocated;

  public BufferPool(long maxBytes) {
    this.unallocated = maxBytes / BUFFER_BYTES;
  }

  /** Starts a loan, which has no buffer yet. */
  public Loan lend() {
    return new Loan();
  }

  private synchronized @Nullable ByteBuffer take() {
    if (free.isEmpty() && unallocated > 0) {
      unallocated--;
      return ByteBuffer.allocateDirect(BUFFER_BYTES);
    }
    return free.poll();
  }

  private synchronized void putBack(ByteBuffer buffer) {
    free.push(buffer.clear());
  }

  /** The buffers of one request. Thread-safe. */
  public final class Loan implements AutoCloseable {
    private final List<ByteBuffer> taken = new ArrayList<>(0);
    private boolean closed;

    private Loan() {
    }

    /**
     * Returns a buffer of exactly this size, which is valid until the loan is closed. It may hold the bytes of another
     * request, so the caller must fill it completely. It is a heap buffer if the pool has none to spare.
     */
    public synchronized ByteBuffer allocate(int bytes) {
      ByteBuffer source = taken.isEmpty() ? null : taken.getLast();
      if (closed || bytes > BUFFER_BYTES) {
        return ByteBuffer.allocate(bytes);
      }
      if (source == null || source.remaining() < bytes) {
        source = take();
        if (source == null) {
          return ByteBuffer.allocate(bytes);
        }
        taken.add(source);
      }
      ByteBuffer part = source.slice(source.position(), bytes);
      source.position(source.position() + bytes);
      return part;
    }

    @Override
    public synchronized void close() {
      closed = true;
      taken.forEach(BufferPool.this::putBack);
      taken.clear();
    }
  }
}
