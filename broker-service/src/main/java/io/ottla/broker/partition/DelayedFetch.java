package io.ottla.broker.partition;

import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.wire.replica.FetchRequest;
import org.jspecify.annotations.Nullable;

/** A partition that a follower has asked for, and of which there was nothing to say yet. */
public final class DelayedFetch {
  private final int follower;
  private final FetchRequest.Partition asked;
  private final FollowerNews news;
  /** Whether it is among the news; under their lock. */
  boolean isNews;

  /** @param news told when there is something to say */
  public DelayedFetch(int follower, FetchRequest.Partition asked, FollowerNews news) {
    this.follower = follower;
    this.asked = asked;
    this.news = news;
  }

  /** Where the follower stands. */
  public FetchRequest.Partition asked() {
    return asked;
  }

  /**
   * Tells the leader until when the follower is known to have waited. Only when that begins to matter: an idle
   * partition is to cost nothing.
   */
  void noteWait(@Nullable LeaderReplica leader) {
    if (leader != null && leader.leaderEpoch() == asked.currentLeaderEpoch()) {
      leader.onFetchWaited(follower, news.heardMs());
    }
  }

  /** There is something that the follower must have now. */
  void wake() {
    news.add(this, true);
  }

  /** There is something that the follower should hear of soon. */
  void wakeSoon() {
    news.add(this, false);
  }
}
