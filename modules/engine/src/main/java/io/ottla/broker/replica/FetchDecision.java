package io.ottla.broker.replica;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.common.error.ErrorCode;

/** A leader's decision on how to respond to a follower's fetch. */
public sealed interface FetchDecision {
  /** The leader sends the available records, if any, starting at this offset. */
  record Serve(long fromOffset) implements FetchDecision {}

  /** The follower's log diverges from the leader's, so the follower must truncate. */
  record Diverged(EpochEnd end) implements FetchDecision {}

  record Rejected(ErrorCode code, String message) implements FetchDecision {}
}
