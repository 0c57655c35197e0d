package io.ottla.broker.schema;

import io.ottla.common.memory.HeldMemory;

/**
 * The fuel and memory limits for validating the values of one request. Work is counted in steps rather than in time, so
 * the result does not depend on the broker's load. A step is about the work of evaluating one simple keyword.
 *
 * <p>Each value has an allowance that grows with its size. Beyond that, the values share one reserve, so a request with
 * many small values cannot multiply the reserve. Not thread-safe.
 */
final class Budget {
  static final long RESERVE_STEPS = 1_000_000;
  static final long STEPS_PER_VALUE = 2_000;
  static final long STEPS_PER_BYTE = 50;
  static final long MAX_STEPS_PER_VALUE = 20_000_000;
  static final long MAX_STEPS_PER_REQUEST = 100_000_000;
  static final long MAX_BYTES_PER_VALUE = 64 * 1024 * 1024;
  private static final long STEPS_BETWEEN_YIELDS = 50_000;
  private static final long MEMORY_INCREMENT = 16 * 1024;

  private final HeldMemory memory;
  private long reserve = RESERVE_STEPS;
  private long allowance;
  private long spent;
  private long nextYield = STEPS_BETWEEN_YIELDS;
  private long usedBytes;
  private long heldBytes;

  Budget(HeldMemory memory) {
    this.memory = memory;
  }

  /** Starts the next value. The memory of the previous value is reused. */
  void startValue(int bytes) {
    allowance = Math.min(MAX_STEPS_PER_VALUE, STEPS_PER_VALUE + STEPS_PER_BYTE * bytes);
    usedBytes = 0;
  }

  /** Accounts for work before it is done. Throws {@link UnusableInputException} if the work exceeds a limit. */
  void spend(long steps) {
    if (steps > allowance + reserve) {
      throw new UnusableInputException("validation exceeds the work limit; simplify the schema or the value");
    }
    if (spent + steps > MAX_STEPS_PER_REQUEST) {
      throw new UnusableInputException("validation exceeds the work limit of a request; send fewer records at once");
    }
    reserve -= Math.max(0, steps - allowance);
    allowance = Math.max(0, allowance - steps);
    spent += steps;
    if (spent >= nextYield) {
      // A virtual thread keeps its carrier until it blocks, which would delay other requests.
      nextYield = spent + STEPS_BETWEEN_YIELDS;
      Thread.yield();
    }
  }

  /** Accounts for memory before it is used. Throws BUSY if other requests hold the memory. */
  void allocate(long bytes) {
    usedBytes += bytes;
    if (usedBytes <= heldBytes) {
      return;
    }
    long more = usedBytes - heldBytes + MEMORY_INCREMENT;
    if (usedBytes > MAX_BYTES_PER_VALUE || memory.bytes() + more > memory.largest()) {
      throw new UnusableInputException("validation exceeds the memory limit; send a smaller value");
    }
    memory.add(more);
    heldBytes += more;
  }

  void free(long bytes) {
    usedBytes -= bytes;
  }

  /** Returns the memory to the broker's budget. */
  void releaseMemory() {
    memory.add(-heldBytes);
    heldBytes = 0;
  }
}
