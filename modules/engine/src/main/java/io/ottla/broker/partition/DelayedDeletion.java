package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A deletion of records that waits for the followers, as in KIP-107. */
final class DelayedDeletion extends DelayedOperation<Optional<OttlaException>> {
  private final long logStartOffset;
  private final boolean tiered;

  DelayedDeletion(Purgatory purgatory, long logStartOffset, boolean tiered) {
    super(purgatory);
    this.logStartOffset = logStartOffset;
    this.tiered = tiered;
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
    fail(code.exception(tiered
        ? "The records before offset " + logStartOffset + " may have been deleted, but " + cause
            + ". Retry the request."
        : "The leader has deleted the records before offset " + logStartOffset + ", but " + cause
            + ". The records may return after a leader change. Retry the request."));
  }

  void fail(OttlaException failure) {
    complete(Optional.of(failure));
  }
}
