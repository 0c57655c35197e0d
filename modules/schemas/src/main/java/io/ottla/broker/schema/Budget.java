package io.ottla.broker.schema;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;

/**
 * The fuel and memory limits for validating the values of one request. Work is counted in steps rather than in time, so
 * the result does not depend on the broker's load. A step is about the work of evaluating one simple keyword.
 *
 * <p>A value may use an allowance that grows with its size, plus the reserve. A value that needs more is invalid, in
 * any request. A request may use the allowances of its values, plus the reserve once. A request that needs more is too
 * large, which is no statement about any of its values. Not thread-safe.
 */
public final class Budget {
  static final long RESERVE_STEPS = 1_000_000;
  static final long STEPS_PER_VALUE = 2_000;
  static final long STEPS_PER_BYTE = 50;
  static final long MAX_STEPS_PER_VALUE = 20_000_000;
  static final long MAX_STEPS_PER_REQUEST = 100_000_000;
  static final long MAX_BYTES_PER_VALUE = 64 * 1024 * 1024;
  private static final long STEPS_BETWEEN_YIELDS = 50_000;
  private static final long MEMORY_INCREMENT = 16 * 1024;

  private final HeldMemory memory;
  private long spent;
  /** The sum of the allowances of all values so far. */
  private long granted;
  /** The total at which the current value has used its allowance and the reserve. */
  private long valueLimit;
  private long spentBeforeBatch;
  private long grantedBeforeBatch;
  private int valueBytes;
  private long nextYield = STEPS_BETWEEN_YIELDS;
  private long usedBytes;
  private long heldBytes;

  public Budget(HeldMemory memory) {
    this.memory = memory;
  }

  /** Starts a part of the request that the client can retry without the earlier parts. */
  public void startBatch() {
    spentBeforeBatch = spent;
    grantedBeforeBatch = granted;
  }

  /** Starts the next value. The memory of the previous value is reused. */
  public void startValue(int bytes) {
    long allowance = Math.min(MAX_STEPS_PER_VALUE, STEPS_PER_VALUE + STEPS_PER_BYTE * bytes);
    granted += allowance;
    valueLimit = spent + allowance + RESERVE_STEPS;
    valueBytes = bytes;
    usedBytes = 0;
  }

  /**
   * Accounts for work.
   *
   * @throws UnusableInputException if the value exceeds its limit
   * @throws OttlaException REQUEST_TOO_LARGE if the request or batch exceeds its limit; BUSY if a batch exceeds it only
   *     together with the earlier batches
   */
  public void spend(long steps) {
    if (spent + steps > valueLimit) {
      throw UnusableInputException.limit("validation exceeds the work limit; simplify the schema or the value");
    }
    if (spent + steps > requestLimit(granted)) {
      throw spent + steps - spentBeforeBatch > requestLimit(granted - grantedBeforeBatch) ? tooLarge("work")
          : ErrorCode.BUSY.exception("The earlier batches of this request have used its work limit for schema "
              + "validation, so this batch was not written. Retry the batch.");
    }
    spent += steps;
    if (spent >= nextYield) {
      // A virtual thread keeps its carrier until it blocks, which would delay other requests.
      nextYield = spent + STEPS_BETWEEN_YIELDS;
      Thread.yield();
    }
  }

  private static long requestLimit(long allowances) {
    return Math.min(MAX_STEPS_PER_REQUEST, allowances + RESERVE_STEPS);
  }

  private static OttlaException tooLarge(String resource) {
    return ErrorCode.REQUEST_TOO_LARGE.exception("Validating all records against the topic's schema exceeds the "
        + resource + " limit of one request. Send fewer records per request.");
  }

  /** Accounts for memory before it is used. Fails like {@link #spend}, or with BUSY if other requests hold it. */
  public void allocate(long bytes) {
    usedBytes += bytes;
    if (usedBytes > MAX_BYTES_PER_VALUE) {
      throw valueTooLarge();
    }
    if (usedBytes <= heldBytes) {
      return;
    }
    long more = usedBytes - heldBytes + MEMORY_INCREMENT;
    if (memory.bytes() + more > memory.largest()) {
      throw valueBytes + heldBytes + more > memory.largest() ? valueTooLarge() : tooLarge("memory");
    }
    memory.add(more);
    heldBytes += more;
  }

  private static UnusableInputException valueTooLarge() {
    return UnusableInputException.limit("validation exceeds the memory limit; send a smaller value");
  }

  public void free(long bytes) {
    usedBytes -= bytes;
  }

  /** Reserves memory for work that belongs to no value, or throws BUSY. The caller must close the result. */
  public HeldMemory reserve(long bytes) {
    HeldMemory reserved = memory.openAnother();
    reserved.add(Math.min(bytes, memory.largest() / 2));
    return reserved;
  }

  /** Returns the memory to the broker's budget. */
  public void releaseMemory() {
    memory.add(-heldBytes);
    heldBytes = 0;
  }
}
