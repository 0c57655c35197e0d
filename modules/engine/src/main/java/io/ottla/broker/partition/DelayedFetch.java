package io.ottla.broker.partition;

import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.wire.replica.FetchRequest;
import org.jspecify.annotations.Nullable;

/** One partition of a follower's fetch that waits at the leader for an update or for the replication throttle. */
public final class DelayedFetch {
  private final int follower;
  private final FetchRequest.Partition requested;
  private final PendingFetchUpdates updates;
  /** Whether this fetch is queued in its {@link PendingFetchUpdates}. Guarded by that object's monitor. */
  boolean queued;
  private volatile boolean throttled;

  /**
   * @param updates notified when the partition has an update for the follower
   */
  public DelayedFetch(int follower, FetchRequest.Partition requested, PendingFetchUpdates updates) {
    this.follower = follower;
    this.requested = requested;
    this.updates = updates;
  }

  /** Returns the partition's entry in the fetch request, which holds the follower's position. */
  public FetchRequest.Partition requested() {
    return requested;
  }

  /**
   * Reports to the leader when this fetch was last known to be waiting, so that the wait does not count as follower
   * lag. Called only when the lag is affected, so that an idle partition costs nothing.
   */
  void recordWait(@Nullable LeaderReplica leader) {
    if (leader != null && leader.leaderEpoch() == requested.currentLeaderEpoch()) {
      leader.onFetchWaited(follower, updates.lastRequestMs());
    }
  }

  /** Returns whether the fetch waits for the replication throttle instead of new records. */
  public boolean isThrottled() {
    return throttled;
  }

  void markThrottled() {
    throttled = true;
  }

  /** Ends the wait for the throttle if it no longer applies, for example because the ISR has become too small. */
  void wakeUnlessThrottledBy(@Nullable LeaderReplica leader) {
    if (leader == null || !leader.isThrottled(follower, requested.fetchOffset())) {
      wake();
    }
  }

  /** Signals an update that must be sent to the follower immediately. */
  void wake() {
    updates.add(this, true);
  }

  /** Signals a new high watermark, which is urgent only if consumers read from the follower. */
  void onCommit() {
    updates.add(this, requested.hasReaders());
  }

  /** Signals an update that may be sent to the follower after a short delay. */
  void wakeSoon() {
    updates.add(this, false);
  }
}
