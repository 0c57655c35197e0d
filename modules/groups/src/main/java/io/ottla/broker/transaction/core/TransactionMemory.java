package io.ottla.broker.transaction.core;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget of all transaction coordinators on one broker. Open transactions that exceed their limit are
 * rejected, and idle ids that exceed theirs are evicted. An idempotency key is not evicted within the minimum window;
 * new keys are rejected instead. Stored state is loaded beyond these limits. Thread-safe.
 */
public final class TransactionMemory {
  private static final int ID_BYTES = 475;
  private static final int PARTICIPANT_BYTES = 100;
  /** Covers the requests that write an open transaction's markers. */
  private static final int OPEN_BYTES = 4_096;

  private final HeapAccount open;
  private final HeapAccount idle;
  private final IdRetention retention;
  private final LongAdder rejectedKeys = new LongAdder();

  public TransactionMemory(HeapAccount open, HeapAccount idle, IdRetention retention) {
    this.open = open;
    this.idle = idle;
    this.retention = retention;
  }

  public static TransactionMemory unlimited() {
    return new TransactionMemory(HeapAccount.unlimited(), HeapAccount.unlimited(), IdRetention.DEFAULT);
  }

  public long used() {
    return open.used() + idle.used();
  }

  /** Returns the account for the records of a partition that is loading. Most of them are idle ids. */
  public HeapAccount forLoading() {
    return idle;
  }

  /** Queries the heap's bound for loaded state, which counts open transactions and idle ids together. */
  public boolean canKeepLoaded(long moreBytes) {
    return idle.canKeepLoaded(moreBytes);
  }

  /** Returns the number of atomic writes that were rejected because their idempotency key did not fit. */
  public long rejectedKeys() {
    return rejectedKeys.sum();
  }

  IdRetention retention() {
    return retention;
  }

  /** Returns the estimated heap size of an id. */
  static long sizeOf(Transaction value) {
    long characters =
        value.id().length() + value.user().length() + (value.result() == null ? 0L : value.result().length());
    long bytes = ID_BYTES + (long) PARTICIPANT_BYTES * value.participants().partitions().size();
    for (String group : value.participants().groups()) {
      characters += group.length();
      bytes += PARTICIPANT_BYTES;
    }
    return bytes + 2 * characters + (value.state().isOpen() ? OPEN_BYTES : 0);
  }

  /**
   * @param sign 1 to charge the id, or -1 to release it
   * @return the change in bytes
   */
  long add(Transaction value, int sign) {
    long bytes = sign * sizeOf(value);
    if (value.state().isOpen()) {
      open.add(value.user(), bytes);
    } else {
      idle.add(bytes);
    }
    return bytes;
  }

  /** Charges the record of the producers' connections to the memory for idle ids, or releases it if negative. */
  void addConnections(long bytes) {
    idle.add(bytes);
  }

  /** Rejects a new or growing transaction that does not fit. An authenticated user may use half of the limit. */
  void admit(@Nullable Transaction before, Transaction after) {
    long growth = sizeOf(after) - (before != null && before.state().isOpen() ? sizeOf(before) : 0);
    if (growth <= 0) {
      return;
    }
    if (!open.fits(growth) || (!after.user().isEmpty() && open.usedBy(after.user()) + growth > open.limit() / 2)) {
      throw ErrorCode.BUSY.exception(
          "The coordinator has no memory for more open transactions. Retry when other transactions have ended, or "
              + "increase the broker's heap.");
    }
  }

  /** Returns whether one of {@code coordinators} coordinators must evict some of its idle ids. */
  boolean mustEvict(long idleBytes, int coordinators) {
    return !idle.fits(0) && idleBytes > idleShare(coordinators);
  }

  /** Returns the memory for idle ids that one of {@code coordinators} coordinators can always use. */
  long idleShare(int coordinators) {
    return idle.limit() / coordinators;
  }

  /** Counts the rejection of a new idempotency key, and returns its error. */
  OttlaException rejectKey() {
    rejectedKeys.increment();
    return ErrorCode.OVERLOADED.exception("The coordinator has no memory for more idempotency keys, because it keeps "
        + "each for at least " + retention.minKeyMs() + " ms. Retry the request, or increase the brokers' heap.");
  }
}
