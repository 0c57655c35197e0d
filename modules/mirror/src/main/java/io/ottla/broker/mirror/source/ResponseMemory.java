package io.ottla.broker.mirror.source;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.jspecify.annotations.Nullable;

/**
 * Charges the responses of one source to the broker's memory budget while they arrive. A connection that gets no
 * memory stops reading. Only the client's I/O thread may use an instance.
 */
final class ResponseMemory {
  private static final int ALWAYS_ALLOWED_BYTES = 64 * 1024;
  private static final int MAX_BYTES = 256 * 1024 * 1024;
  /** The objects of a parsed response can take many times its size. Only the records of a fetch are not parsed. */
  private static final int MAX_PARSED_BYTES = 32 * 1024 * 1024;
  private static final long RETRY_NANOS = 10_000_000;

  private final MemoryBudget budget;
  private long total;
  private long deniedAtNanos = System.nanoTime() - RETRY_NANOS;
  private int waiting;

  ResponseMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Returns the largest fetch response, which is also the most that all connections of a source hold together. */
  static int fetchLimit(MemoryBudget budget) {
    return (int) Math.min(MAX_BYTES, budget.dataFor(budget.largestHolding()) / 3);
  }

  /** Returns whether a connection waits for memory. */
  boolean isAwaited() {
    return waiting > 0;
  }

  Pool open(boolean forFetches) {
    return new Pool(forFetches ? fetchLimit(budget) : Math.min(MAX_PARSED_BYTES, fetchLimit(budget) / 2));
  }

  /** The pool of one connection, which receives one response at a time. */
  final class Pool implements MemoryPool {
    private final int limit;
    private final HeldMemory held = budget.open(MemoryUse.REPLICATION);
    private int bytes;
    private @Nullable ByteBuffer arriving;
    private int rejectedBytes;
    private boolean denied;

    private Pool(int limit) {
      this.limit = limit;
    }

    @Override
    public @Nullable ByteBuffer tryAllocate(int size) {
      clear();
      if (size > limit) {
        rejectedBytes = size;
        throw new InvalidReceiveException("The response is too large.");
      }
      if (size > ALWAYS_ALLOWED_BYTES && ((total > 0 && total + size > fetchLimit(budget)) || !held.tryHold(size))) {
        denied = true;
        waiting++;
        deniedAtNanos = System.nanoTime();
        return null;
      }
      bytes = size;
      total += size;
      arriving = ByteBuffer.allocate(size);
      return arriving;
    }

    /** Returns the size of the response that is arriving or has just arrived. */
    int bytes() {
      return bytes;
    }

    /** Returns how much of the current response has arrived. */
    int receivedBytes() {
      return arriving == null ? 0 : arriving.position();
    }

    /** Returns the announced size of a response that exceeded the limit, or 0. */
    int rejectedBytes() {
      return rejectedBytes;
    }

    /** Ends the charge for the current response. */
    void clear() {
      waiting -= denied ? 1 : 0;
      denied = false;
      total -= bytes;
      bytes = 0;
      arriving = null;
      held.hold(0);
    }

    @Override
    public void release(ByteBuffer buffer) {
      clear();
    }

    @Override
    public long size() {
      return limit;
    }

    @Override
    public long availableMemory() {
      return limit;
    }

    /** The selector retries the waiting connections as soon as this is false. */
    @Override
    public boolean isOutOfMemory() {
      return System.nanoTime() - deniedAtNanos < RETRY_NANOS;
    }
  }
}
