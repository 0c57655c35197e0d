package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;

/**
 * Flow control for the reads of one partition of an ordered queue. Workers usually request more records than there are
 * keys, so their demand alone would make the partition read until it reaches a limit.
 *
 * <p>A partition is <em>saturated</em> if its last read had records of many keys, and all of them must wait. Further
 * reads would probably find the same keys, so the partition waits until its backlog is short, or until a quarter of
 * its keys have run out of records or are delayed. A backlog of few keys, or one that does not shrink, stops no read.
 */
final class KeyPacing {
  /** A partition with fewer blocked records has no backlog. */
  static final int MIN_BACKLOG = 256;
  static final int MANY_KEYS = 8;
  static final long STUCK_MS = 5_000;
  /** At a limit, each settled record would otherwise cause a read that admits only one more blocked record. */
  private static final long STALL_MS = 200;
  private static final int MIN_RECORDS_PER_KEY = 2;
  private static final int READ_RECORDS_PER_KEY = 4;

  private final EntryIndex entries;
  /** The number of active keys after the read that has saturated the partition, or 0. */
  private int saturatedKeys;
  /** The largest backlog since the backlog last shrank. */
  private int peakBacklog = Integer.MAX_VALUE;
  private long progressMs;
  private long stalledAtMs = Long.MIN_VALUE;

  KeyPacing(EntryIndex entries) {
    this.entries = entries;
  }

  /** Returns the number of records that are leased or can be leased. */
  private int activeKeys() {
    return entries.available().size() + entries.leased().size();
  }

  boolean hasBacklog() {
    return entries.waitingForKey() >= MIN_BACKLOG;
  }

  /** Returns whether the partition may read new records now. */
  boolean allowsRead(Now now) {
    int backlog = entries.waitingForKey();
    if (backlog <= peakBacklog - MANY_KEYS || backlog < MIN_BACKLOG) {
      peakBacklog = backlog;
      progressMs = now.monotonicMs();
    }
    peakBacklog = Math.max(peakBacklog, backlog);
    return !(backlog > 0 && hasStalledWithin(STALL_MS, now))
        && (!isSaturated() || now.monotonicMs() - progressMs >= STUCK_MS);
  }

  private boolean isSaturated() {
    return saturatedKeys >= MANY_KEYS && 4 * activeKeys() > 3 * saturatedKeys && hasBacklog()
        && entries.waitingForKey() >= MIN_RECORDS_PER_KEY * activeKeys();
  }

  /** Returns the most records to read. While many keys progress, a read has only as many as the cache can keep. */
  int limitRead(int wanted, Now now) {
    int keys = Math.max(saturatedKeys, entries.waitingForKey() > 0 ? activeKeys() : 0);
    boolean flows = keys >= MANY_KEYS && now.monotonicMs() - progressMs < STUCK_MS;
    return flows ? Math.min(wanted, Math.max(MIN_BACKLOG, READ_RECORDS_PER_KEY * keys)) : wanted;
  }

  /**
   * Follows a read of new records.
   *
   * @param saturates whether the read had records of many keys, and none that can be delivered
   */
  void onRead(boolean saturates) {
    saturatedKeys = saturates ? activeKeys() : 0;
  }

  /** Follows a read that has reached a limit, and has found no record that can be delivered. */
  void onStalled(Now now) {
    stalledAtMs = now.monotonicMs();
  }

  boolean hasStalledWithin(long periodMs, Now now) {
    return stalledAtMs > now.monotonicMs() - periodMs;
  }
}
