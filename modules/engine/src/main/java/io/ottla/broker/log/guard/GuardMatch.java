package io.ottla.broker.log.guard;

import java.util.List;

/** The result of comparing a request's marker with the markers in a log, which may not be committed yet. */
public sealed interface GuardMatch {

  GuardMatch NEW = new New();

  /** Returns the offset up to which the log must be committed before this result is final. */
  long endOffset();

  /** The batch is not in the log, and may be appended. */
  record New() implements GuardMatch {
    @Override
    public long endOffset() {
      return 0;
    }
  }

  /**
   * An earlier attempt wrote some or all of the batch's records.
   *
   * @param runs all batches of the request in this log, by ordinal
   */
  record Duplicate(List<GuardEntry> runs, long endOffset) implements GuardMatch {}

  /** The key or the sequence number belongs to a request with other content. */
  record Reused(long endOffset) implements GuardMatch {}

  /** The request precedes those requests of its session whose offsets are known. */
  record Superseded(long lastSequence, long endOffset) implements GuardMatch {}

  /** The request skips sequence numbers of its session. */
  record Gap(long expectedSequence, long endOffset) implements GuardMatch {}

  /** The session has written with a higher epoch. */
  record Fenced(long currentEpoch, long endOffset) implements GuardMatch {}
}
