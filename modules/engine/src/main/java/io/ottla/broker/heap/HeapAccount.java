package io.ottla.broker.heap;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The usage and the limit of one {@link HeapShare}. A charge never fails, because stored and replicated state must
 * always load. The owner checks {@link #fits} before it lets a client add state. Thread-safe.
 */
public final class HeapAccount {
  private final long maximum;
  private final LongSupplier limit;
  private final LongPredicate keepsLoaded;
  private final AtomicLong used = new AtomicLong();
  private final Map<String, Long> usedByUser = new ConcurrentHashMap<>();

  HeapAccount(long maximum, LongSupplier limit, LongPredicate keepsLoaded) {
    this.maximum = maximum;
    this.limit = limit;
    this.keepsLoaded = keepsLoaded;
  }

  /** Returns an account that belongs to no total. */
  public static HeapAccount fixed(long limitBytes) {
    return new HeapAccount(limitBytes, () -> limitBytes, _ -> true);
  }

  public static HeapAccount unlimited() {
    return fixed(Long.MAX_VALUE / 4);
  }

  /** Charges bytes, or releases them if negative. */
  public void add(long bytes) {
    used.addAndGet(bytes);
  }

  /** Like {@link #add(long)}, and also counts the bytes for the user, if there is one. */
  public void add(@Nullable String user, long bytes) {
    add(bytes);
    if (user != null && bytes != 0) {
      usedByUser.merge(user, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  public long used() {
    return used.get();
  }

  public long usedBy(String user) {
    return usedByUser.getOrDefault(user, 0L);
  }

  public long usedByLargestUser() {
    return usedByUser.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /** Returns the limit while the total has room. */
  public long maximum() {
    return maximum;
  }

  /** Returns the current limit, which is below the maximum while other shares fill the total. */
  public long limit() {
    return limit.getAsLong();
  }

  public boolean fits(long moreBytes) {
    return used() + moreBytes <= limit();
  }

  /** Returns whether the share's coordinators may load this many more bytes. See {@link HeapLedger#canKeepLoaded}. */
  public boolean canKeepLoaded(long moreBytes) {
    return keepsLoaded.test(moreBytes);
  }
}
