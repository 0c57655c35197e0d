package io.ottla.broker.log.guard;

/**
 * Decides which entries of one log are too young to be evicted. An entry is old if its timestamp is. Timestamps can be
 * wrong, so an entry is also old if this replica has held it for the length of the window on the monotonic clock. Not
 * thread-safe.
 */
final class MinimumWindow {

  private final GuardBudget budget;
  private long endOffset;
  /** The entries below this offset have been held for the whole window. */
  private long oldOffset;
  /** The entries below this offset have been held since {@link #sampledAtMs}. */
  private long sampledOffset;
  private long sampledAtMs;

  /** The young entries at one moment: those after a time, and at or after an offset. */
  record Young(long afterMs, long fromOffset) {
    static final Young NONE = new Young(Long.MAX_VALUE, Long.MAX_VALUE);
    static final Young ALL = new Young(Long.MIN_VALUE, Long.MIN_VALUE);

    boolean contains(long timeMs, long baseOffset) {
      return timeMs > afterMs && baseOffset >= fromOffset;
    }
  }

  MinimumWindow(GuardBudget budget) {
    this.budget = budget;
    this.sampledAtMs = budget.monotonicMs();
  }

  /** @param windowMs the time after which the entries expire, which may be shorter than the minimum window */
  Young young(long windowMs) {
    return new Young(budget.earliestMs() - Math.min(budget.minWindowMs(), windowMs), oldOffset);
  }

  void added(GuardEntry entry) {
    endOffset = Math.max(endOffset, entry.endOffset());
  }

  /** Must be called periodically. */
  void tick() {
    long nowMs = budget.monotonicMs();
    if (nowMs - sampledAtMs >= budget.minWindowMs()) {
      oldOffset = sampledOffset;
      sampledOffset = endOffset;
      sampledAtMs = nowMs;
    }
  }

  void truncate(long offset) {
    endOffset = Math.min(endOffset, offset);
    oldOffset = Math.min(oldOffset, offset);
    sampledOffset = Math.min(sampledOffset, offset);
  }
}
