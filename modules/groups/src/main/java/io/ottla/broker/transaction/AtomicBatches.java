package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.records.produce.GuardedCall;
import io.ottla.broker.records.produce.GuardedCalls;
import io.ottla.broker.records.produce.GuardedWrite;
import io.ottla.broker.records.produce.ProduceRequest;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.RecordError;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of one transaction to their leaders, as a transactional producer with one batch in flight per
 * partition. A leader detects a retried batch by its sequence number. Each instance is used once, by the request's
 * thread.
 */
final class AtomicBatches {
  private final AtomicPlan plan;
  private final String id;
  private final Producer producer;
  private final GuardedCalls calls;
  private final RecordResults results;
  private @Nullable OttlaException failure;

  AtomicBatches(AtomicPlan plan, String id, Producer producer, GuardedCalls calls) {
    this.plan = plan;
    this.id = id;
    this.producer = producer;
    this.calls = calls;
    this.results = new RecordResults(plan.records().size());
  }

  /**
   * Returns when all in-sync replicas have all records.
   *
   * @param meanwhile runs while the first batches are in flight
   * @throws OttlaException the first failure of a batch or of {@code meanwhile}
   */
  RecordResults send(Runnable meanwhile) {
    for (AtomicPlan.Part part : plan.parts()) {
      GuardedWrite write = new GuardedWrite(part.partition().partition(), plan.records(), results);
      part.indexes().forEach(write::add);
      sendNext(part, write);
    }
    calls.run(() -> {
      try {
        meanwhile.run();
      } catch (OttlaException e) {
        fail(e);
      }
    });
    if (failure != null) {
      throw failure;
    }
    return results;
  }

  private void sendNext(AtomicPlan.Part part, GuardedWrite write) {
    if (failure != null || !write.nextBatch(part.rules().maxBatchBytes())) {
      return;
    }
    ByteBuffer batch = write.encode(producer, part.rules().compression());
    calls.add(new GuardedCall(part.partition(), batch.remaining(), GuardOptions.ANY_OFFSET, !write.isLastBatch(),
        (leader, timeoutMs) -> leader.appendTransactional(part.partition(), id, batch.duplicate(), timeoutMs)
            .thenApply(GuardedOutcome.Plain::new),
        (outcome, _) -> ended(part, write, ((GuardedOutcome.Plain) outcome).outcome())));
  }

  private void ended(AtomicPlan.Part part, GuardedWrite write, AppendOutcome outcome) {
    switch (outcome) {
      case AppendOutcome.Ok written -> {
        write.batchWritten(written.baseOffset(), written.time());
        sendNext(part, write);
      }
      case AppendOutcome.Failed failed when !failed.records().isEmpty() -> {
        RecordError first = failed.records().getFirst();
        fail(ProduceRequest.invalid(part.indexes().get(write.firstOrdinal() + first.index()),
            new RecordResult.Failed(write.partition(), first.code(), first.message())));
      }
      // The message of an unknown outcome would claim that the records may have been written.
      case AppendOutcome.Failed failed -> fail(failed.code()
          .exception("Partition " + part.topic() + "-" + write.partition()
              + (failed.code().outcome() == Outcome.REFUSED ? " rejected the records: " + failed.message()
                  : " did not acknowledge the records.")));
    }
  }

  private void fail(OttlaException cause) {
    failure = failure == null ? cause : failure;
    calls.stopRetrying();
  }
}
