package io.ottla.broker.partition;

import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.wire.replica.FetchRequest;
import org.jspecify.annotations.Nullable;

/** One partition of a follower's fetch that waits at the leader because there is no update to return yet. */
public final class DelayedFetch {
  private final int follower;
  private final FetchRequest.Partition asked;
  private final FollowerNews news;
  /** Whether this fetch is queued in its {@link FollowerNews}. Guarded by that object's monitor. */
  boolean isNews;

  /**
   * @param news notified when the partition has an update for the follower
   */
  public DelayedFetch(int follower, FetchRequest.Partition asked, FollowerNews news) {
    this.follower = follower;
    this.asked = asked;
    this.news = news;
  }

  /** Returns the partition's entry in the fetch request, which holds the follower's position. */
  public FetchRequest.Partition asked() {
    return asked;
  }

  /**
   * Reports to the leader the last time at which the follower was known to be waiting. This is done only when that time
   * becomes relevant for the follower's lag, so that an idle partition costs nothing.
   */
  void noteWait(@Nullable LeaderReplica leader) {
    if (leader != null && leader.leaderEpoch() == asked.currentLeaderEpoch()) {
      leader.onFetchWaited(follower, news.heardMs());
    }
  }

  /** Signals an update that must be sent to the follower immediately. */
  void wake() {
    news.add(this, true);
  }

  /** Signals an update that may be sent to the follower after a short delay. */
  void wakeSoon() {
    news.add(this, false);
  }
}
