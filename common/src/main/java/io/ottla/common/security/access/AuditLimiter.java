package io.ottla.common.security.access;

import java.util.HashMap;
import java.util.Map;

/**
 * A fixed-window rate limiter for one kind of audit entry. It has a limit per client address, so that one client cannot
 * crowd out the entries of others, and a limit for all addresses together. An identical entry passes at most once per
 * second. Thread-safe.
 */
final class AuditLimiter {
  static final long WINDOW_MS = 10_000;
  private static final long REPEAT_MS = 1_000;

  private final int perSource;
  private final int total;
  /** Like {@link #lastPassedMs}, holds only entries that passed in the current window, so {@link #total} bounds it. */
  private final Map<String, Integer> bySource = new HashMap<>();
  private final Map<String, Long> lastPassedMs = new HashMap<>();
  private long windowStartMs;
  private int passed;
  private long dropped;

  enum Verdict {
    WRITE,
    DROP,
    /** The first entry dropped since {@link #takeDropped}: the caller schedules a report. */
    DROP_FIRST
  }

  AuditLimiter(int perSource, int total) {
    this.perSource = perSource;
    this.total = total;
  }

  synchronized Verdict offer(String source, String entry, long nowMs) {
    if (passed == 0 || nowMs - windowStartMs >= WINDOW_MS) {
      windowStartMs = nowMs;
      passed = 0;
      bySource.clear();
      lastPassedMs.clear();
    }
    Long lastMs = lastPassedMs.get(entry);
    if (passed >= total || bySource.getOrDefault(source, 0) >= perSource
        || (lastMs != null && nowMs - lastMs < REPEAT_MS)) {
      dropped++;
      return dropped == 1 ? Verdict.DROP_FIRST : Verdict.DROP;
    }
    passed++;
    bySource.merge(source, 1, Integer::sum);
    lastPassedMs.put(entry, nowMs);
    return Verdict.WRITE;
  }

  /** Returns the number of entries dropped since the last call. */
  synchronized long takeDropped() {
    long count = dropped;
    dropped = 0;
    return count;
  }
}
