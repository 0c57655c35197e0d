package io.ottla.broker.replica;

/** The effect of a fetch response or a push on a follower. */
public enum FollowerStep {
  /** The response refers to an earlier leader epoch or log position and was ignored. */
  STALE,
  /** Records were appended. The leader counts them as replicated once they are flushed. */
  APPENDED,
  /** The log was truncated or reset, possibly without removing records. The follower fetches again immediately. */
  TRUNCATED,
  /** The log was emptied because it had missed the removal of tombstones or markers. The follower copies it again. */
  RESET,
  /** The follower copies the leader's producer state before it resets its log, and fetches the next page. */
  COPYING_PRODUCERS,
  /** The response had no records, but the high watermark may have advanced. */
  UNCHANGED,
  /** The response reported an error or could not be applied. The follower retries after a back-off. */
  BACK_OFF
}
