package io.ottla.broker.partition;

/** A delayed operation for a batch that has been appended to the log and waits for acknowledgement. */
final class DelayedProduce extends DelayedOperation<AppendOutcome> {
  private final AppendOutcome.Ok success;
  private final long endOffset;
  private final int acks;

  DelayedProduce(Purgatory purgatory, AppendOutcome.Ok success, long endOffset, int acks) {
    super(purgatory);
    this.success = success;
    this.endOffset = endOffset;
    this.acks = acks;
  }

  AppendOutcome.Ok success() {
    return success;
  }

  int leaderEpoch() {
    return success.leaderEpoch();
  }

  long endOffset() {
    return endOffset;
  }

  int acks() {
    return acks;
  }
}
