package io.ottla.broker.replica;

import java.util.UUID;

/**
 * The leader's record of one follower's replication progress in one leader epoch. An instance is tied to one broker
 * epoch and one log incarnation, so that a log re-created by the same process does not inherit the progress of the old
 * log.
 */
final class FollowerProgress {
  private final long brokerEpoch;
  private final UUID incarnation;
  private long requestSeq = Long.MIN_VALUE;
  private long fetchOffset;
  private long durableOffset;
  private long logStartOffset;
  private long caughtUpAtMs;
  private long fetchedAtMs;
  private long leaderEndAtFetch = Long.MAX_VALUE;

  FollowerProgress(FollowerFetch first, long caughtUpAtMs) {
    this.brokerEpoch = first.brokerEpoch();
    this.incarnation = first.incarnation();
    this.caughtUpAtMs = caughtUpAtMs;
  }

  boolean isOf(FollowerFetch fetch) {
    return brokerEpoch == fetch.brokerEpoch() && incarnation.equals(fetch.incarnation());
  }

  boolean isNewerThan(FollowerFetch fetch) {
    return brokerEpoch > fetch.brokerEpoch()
        || (brokerEpoch == fetch.brokerEpoch() && fetch.requestSeq() <= requestSeq);
  }

  /** Applies a newer fetch. Returns false if an offset has decreased, which is impossible for an intact log. */
  boolean update(FollowerFetch fetch, long leaderEndOffset, long nowMs) {
    boolean wentBack = fetch.fetchOffset() < fetchOffset || fetch.durableOffset() < durableOffset;
    requestSeq = fetch.requestSeq();
    fetchOffset = fetch.fetchOffset();
    durableOffset = Math.min(fetch.durableOffset(), fetch.fetchOffset());
    logStartOffset = fetch.logStartOffset();
    if (fetchOffset >= leaderEndOffset) {
      caughtUpAtMs = Math.max(caughtUpAtMs, nowMs);
    } else if (fetchOffset >= leaderEndAtFetch) {
      caughtUpAtMs = Math.max(caughtUpAtMs, fetchedAtMs);
    }
    leaderEndAtFetch = leaderEndOffset;
    fetchedAtMs = nowMs;
    return !wentBack;
  }

  /** Treats the follower as caught up until {@code nowMs}, so that earlier time does not count as lag. */
  void markCaughtUpAt(long nowMs) {
    caughtUpAtMs = Math.max(caughtUpAtMs, nowMs);
  }

  boolean isCaughtUp(long leaderEndOffset, long nowMs, long lagMaxMs) {
    return fetchOffset >= leaderEndOffset || nowMs - caughtUpAtMs <= lagMaxMs;
  }

  long fetchedAtMs() {
    return fetchedAtMs;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  long durableOffset() {
    return durableOffset;
  }

  long logStartOffset() {
    return logStartOffset;
  }
}
