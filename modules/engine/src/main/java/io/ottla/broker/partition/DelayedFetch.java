package io.ottla.broker.partition;

import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.wire.replica.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a follower's fetch that waits at the leader for an update or for the replication throttle. If it has
 * a {@link PushStream}, new records and high watermarks are pushed instead of ending the wait.
 */
public final class DelayedFetch {
  private final int follower;
  private final FetchRequest.Partition requested;
  private final PendingFetchUpdates updates;
  /** Whether this fetch is queued in its {@link PendingFetchUpdates}. Guarded by that object's monitor. */
  boolean queued;
  private volatile boolean throttled;
  private volatile @Nullable PushStream stream;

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

  /** Returns whether the partition's records have been pushed, in which case the response must have none. */
  public boolean isPushed() {
    return stream != null;
  }

  @Nullable
  PushStream stream() {
    return stream;
  }

  void pushTo(PushStream started) {
    stream = started;
  }

  void closeStream() {
    PushStream pushes = stream;
    if (pushes != null) {
      pushes.close();
    }
  }

  /** Signals an update that must be sent to the follower immediately, in a response. */
  void wake() {
    closeStream();
    updates.add(this, true);
  }

  void onAppend(long highWatermark) {
    PushStream pushes = stream;
    if (pushes == null) {
      wake();
    } else {
      pushes.onAppend(highWatermark);
    }
  }

  /** Signals a new high watermark, which is urgent only if consumers read from the follower. */
  void onCommit(long highWatermark) {
    PushStream pushes = stream;
    if (pushes == null) {
      updates.add(this, requested.hasReaders());
    } else {
      pushes.onCommit(highWatermark);
    }
  }

  /** Signals a new log start offset or removal horizon, which only a response can carry. */
  void wakeSoon() {
    closeStream();
    updates.add(this, isPushed());
  }
}
