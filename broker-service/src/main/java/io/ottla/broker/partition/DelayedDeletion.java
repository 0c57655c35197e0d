package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A deletion of records that the leader has applied, and that waits for the followers, as in KIP-107. */
final class DelayedDeletion extends DelayedOperation<Optional<OttlaException>> {
  private final long logStartOffset;

  DelayedDeletion(Purgatory purgatory, long logStartOffset) {
    super(purgatory);
    this.logStartOffset = logStartOffset;
  }

  long logStartOffset() {
    return logStartOffset;
  }

  /** Returns a future for the new log start offset, which fails with an {@link OttlaException}. */
  CompletableFuture<Long> confirmed() {
    return result().thenApply(failure -> {
      if (failure.isPresent()) {
        throw failure.get();
      }
      return logStartOffset;
    });
  }

  void succeed() {
    complete(Optional.empty());
  }

  void fail(ErrorCode code, String cause) {
    complete(Optional.of(code.exception("The leader has deleted the records before offset " + logStartOffset + ", but "
        + cause + ". The records may return after a leader change. Retry the request.")));
  }
}
