package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.TimestampRules;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Collects the results of a guarded request, and derives the outcome of the whole request. Not thread-safe. */
final class GuardedResults {
  private final ProduceGuard guard;
  private final UUID topicId;
  private final RecordResults results;
  private boolean mayHaveWritten;
  private boolean revalidated;
  private @Nullable OttlaException rejection;
  /** The results of the original request of a session. */
  private @Nullable RecordResults original;

  GuardedResults(ProduceGuard guard, UUID topicId, int records) {
    this.guard = guard;
    this.topicId = topicId;
    this.results = new RecordResults(records);
  }

  RecordResults results() {
    return results;
  }

  /** Records that this request has written records or may have done so. It is then not a replay. */
  void mayHaveWritten() {
    mayHaveWritten = true;
  }

  /** Records that missing records are validated again. The response may then differ from every earlier response. */
  void revalidated() {
    revalidated = true;
  }

  boolean isDecided() {
    return rejection != null || original != null;
  }

  /** Applies a leader's decision about the whole request of a session or a conditional write. */
  void decide(GuardedOutcome decision, int partition) {
    switch (decision) {
      case GuardedOutcome.Known(List<GuardedOutcome.Run> runs) -> original = resultsOf(runs.getFirst(), partition);
      case GuardedOutcome.Superseded(long lastSequence) ->
          rejection = GuardRejection.sequenceTooOld(topicId, session().sequence(), lastSequence);
      case GuardedOutcome.SequenceGap(long expected) ->
          rejection = GuardRejection.sequenceGap(topicId, session().sequence(), expected);
      case GuardedOutcome.Fenced(long epoch) -> rejection = GuardRejection.fenced(topicId, session().epoch(), epoch);
      case GuardedOutcome.OffsetMismatch(long end) -> {
        ProduceGuard.Condition condition = Objects.requireNonNull(guard.condition());
        rejection = GuardRejection.offsetMismatch(topicId, condition.names(topicId, partition)
            ? "offset " + condition.offset()
            : "partition " + condition.partition() + " of the topic with id " + condition.topicId(), end);
      }
      case GuardedOutcome.Plain _ -> throw new IllegalArgumentException(decision + " concerns only one batch");
      case GuardedOutcome.WithWindow _ -> throw new IllegalArgumentException(decision + " is not unwrapped");
    }
  }

  private ProduceGuard.Session session() {
    return (ProduceGuard.Session) Objects.requireNonNull(guard.identity());
  }

  private static RecordResults resultsOf(GuardedOutcome.Run run, int partition) {
    RecordResults all = new RecordResults(run.count());
    AssignedTimestamp time = run.time();
    for (int i = 0; i < run.count(); i++) {
      all.written(i, partition, run.baseOffset() + i, time != null && time.toAll() ? time.ms() : TimestampRules.NONE);
    }
    return all;
  }

  boolean hasWrittenRecords() {
    return IntStream.range(0, results.size()).anyMatch(results::isWritten);
  }

  /** Returns whether any record has no result yet. */
  boolean hasRemainingRecords() {
    return !IntStream.range(0, results.size()).allMatch(results::isKnown);
  }

  /** Fails the records without a result. Their outcome is unknown if an earlier routing may have written them. */
  void failRemaining(ErrorCode code, String message) {
    RecordResult.Failed failure =
        new RecordResult.Failed(null, mayHaveWritten ? ErrorCode.INDETERMINATE : code, message);
    for (int i = 0; i < results.size(); i++) {
      if (!results.isKnown(i)) {
        results.failed(i, failure);
      }
    }
  }

  /** Returns the results with their {@link GuardReceipt}, or throws the error of the whole request. */
  RecordResults finish(long windowMs) {
    if (rejection != null) {
      throw rejection;
    }
    if (original != null) {
      return original.with(new GuardReceipt(topicId, !mayHaveWritten, windowMs));
    }
    boolean mayExist = mayHaveWritten || IntStream.range(0, results.size()).mapToObj(results::failure)
        .anyMatch(failed -> failed == null || failed.code().outcome() != Outcome.REFUSED);
    boolean found = false;
    boolean complete = !revalidated;
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failed = results.failure(i);
      if (failed == null) {
        found = true;
      } else if (failed.code() == ErrorCode.IDEMPOTENCY_KEY_IN_USE
          || (failed.code() == ErrorCode.IDEMPOTENCY_KEY_REUSED && !mayHaveWritten)
          || (failed.code() == ErrorCode.OVERLOADED && !mayExist)) {
        throw new KeyRejection(failed, windowMs);
      } else {
        if (failed.code() == ErrorCode.OVERLOADED) {
          // Clients expect that 429 has written nothing, and retry single records only after a 503 code.
          results.failed(i, new RecordResult.Failed(failed.partition(), ErrorCode.BUSY, failed.message()));
        }
        // A record that is permanently rejected was not part of the original write either.
        complete &= failed.code().outcome() == Outcome.REFUSED && !failed.code().retriable();
      }
    }
    return results.with(new GuardReceipt(topicId, found && complete && !mayHaveWritten, windowMs));
  }
}
