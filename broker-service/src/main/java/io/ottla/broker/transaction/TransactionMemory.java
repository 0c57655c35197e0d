package io.ottla.broker.transaction;

import io.ottla.common.error.ErrorCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget of all transaction coordinators on one broker. Open transactions that exceed their limit are
 * rejected, and idle ids that exceed theirs are evicted. Stored state is always loaded. Thread-safe.
 */
public final class TransactionMemory {
  private static final int OPEN_HEAP_FRACTION = 20;
  private static final int IDLE_HEAP_FRACTION = 12;
  private static final int ID_BYTES = 450;
  private static final int PARTICIPANT_BYTES = 100;
  /** Covers the thread that writes an open transaction's markers. */
  private static final int OPEN_BYTES = 4_096;

  private final long openLimit;
  private final long idleLimit;
  private final AtomicLong open = new AtomicLong();
  private final AtomicLong idle = new AtomicLong();
  private final Map<String, Long> openByUser = new ConcurrentHashMap<>();

  public TransactionMemory(long openLimit, long idleLimit) {
    this.openLimit = openLimit;
    this.idleLimit = idleLimit;
  }

  public static TransactionMemory forHeap(long heapBytes) {
    return new TransactionMemory(heapBytes / OPEN_HEAP_FRACTION, heapBytes / IDLE_HEAP_FRACTION);
  }

  public long used() {
    return open.get() + idle.get();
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

  /** @param sign 1 to charge the id, or -1 to release it */
  void add(Transaction value, int sign) {
    long bytes = sign * sizeOf(value);
    if (value.state().isOpen()) {
      open.addAndGet(bytes);
      openByUser.merge(value.user(), bytes, (a, b) -> a + b == 0 ? null : a + b);
    } else {
      idle.addAndGet(bytes);
    }
  }

  /** Rejects a new or growing transaction that does not fit. An authenticated user may use half of the limit. */
  void admit(@Nullable Transaction before, Transaction after) {
    long growth = sizeOf(after) - (before != null && before.state().isOpen() ? sizeOf(before) : 0);
    if (growth <= 0) {
      return;
    }
    if (open.get() + growth > openLimit
        || (!after.user().isEmpty() && openByUser.getOrDefault(after.user(), 0L) + growth > openLimit / 2)) {
      throw ErrorCode.BUSY.exception(
          "The coordinator has no memory for more open transactions. Retry when other transactions have ended, or "
              + "increase the broker's heap.");
    }
  }

  /** Returns whether one of {@code coordinators} coordinators must evict some of its idle ids. */
  boolean mustEvict(long idleBytes, int coordinators) {
    return idle.get() > idleLimit && idleBytes > idleLimit / coordinators;
  }
}
