package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.group.CommitTopics;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.records.produce.BatchSender;
import io.ottla.broker.records.produce.EncodedRecords;
import io.ottla.broker.records.produce.GuardedCalls;
import io.ottla.broker.records.produce.GuardedRouting;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.produce.RecordEncoder;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.RequestMarker;
import io.ottla.broker.records.produce.SchemaCheck;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.broker.transaction.core.WriteStart;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one atomic write as the client of a two-phase commit: it registers the participants with the transaction
 * coordinator, writes the records and offsets, and requests the commit. Each instance is used once, by the request's
 * thread.
 *
 * <p>Only this instance can commit its transaction. Every failure before the commit request is therefore a rejection,
 * even if the outcome of a batch or of the abort is unknown: the coordinator aborts the transaction at its timeout.
 */
final class AtomicRequest {
  private static final Logger LOG = LoggerFactory.getLogger(AtomicRequest.class);
  /** How often the transaction starts again because a partition has seen an abort of its producer's epoch. */
  private static final int MAX_NEW_IDS = 3;
  private static final int UNKNOWN = -1;
  private static final int MAX_TIMEOUT_MS = 15 * 60 * 1_000;

  private final AtomicWriteCommand command;
  private final Context context;
  private final LeaderRouter router;
  private final long deadlineMs;
  private final GuardedRouting routing;
  private final String id;
  /** The offsets to commit, with the topic ids from the time at which the request arrived. */
  private final List<OffsetCommit> offsets;

  /**
   * The services that a request uses.
   *
   * @param router forwards batches on behalf of the client
   * @param user the authenticated user to charge for the coordinator's memory, or an empty string
   * @param brokerEpoch the epoch of this broker, whose transactions are aborted when it goes out of service
   */
  record Context(LeaderRouter router, BatchSender sender, RecordValidator schemas,
      TransactionGateway transactions, GroupGateway groups, String user, long brokerEpoch) {}

  AtomicRequest(AtomicWriteCommand command, Context context) {
    this.command = command;
    this.context = context;
    this.router = context.router();
    this.deadlineMs = router.nowMs() + Math.min(command.timeoutMs(), MAX_TIMEOUT_MS);
    RequestMarker marker = RequestMarker.of(new ProduceGuard(Objects.requireNonNullElseGet(command.key(),
        () -> new ProduceGuard.IdempotencyKey(UUID.randomUUID().toString(), 0)), null), router.callers(),
        router.recordTimeMs());
    this.routing = new GuardedRouting(ProducerRecords.of(command.records()), marker);
    this.id = TransactionalIds.ATOMIC_WRITE_PREFIX + marker.digest();
    AtomicWriteCommand.Commit commit = command.commit();
    this.offsets = commit == null ? List.of() : CommitTopics.resolved(commit.offsets(), router.image());
  }

  /** @throws OttlaException whose outcome is unknown only if the transaction may have committed */
  AtomicWriteResult run(HeldMemory memory) {
    AtomicPlan plan;
    try {
      plan = new AtomicPlan(command, routing.marker(), currentImage(), context.schemas(), memory);
    } catch (OttlaException invalid) {
      AtomicWriteResult earlier = earlierResult(memory); // the topics or their settings may have changed since
      if (earlier != null) {
        return earlier;
      }
      SchemaCheck.countRejection(context.schemas().topicSchemas(), command.topics(), invalid);
      throw invalid;
    }
    if (plan.unavailability(router.image()) != null) {
      AtomicWriteResult earlier = earlierResult(memory);
      if (earlier != null) {
        return earlier;
      }
      awaitPartitions(plan);
    }
    return write(plan, memory);
  }

  private AtomicWriteResult write(AtomicPlan plan, HeldMemory memory) {
    memory.addUpToAll(plan.batchMemory()); // capped, so that even the largest request can run when it is alone
    AtomicWriteCommand.Commit commit = command.commit();
    Participants participants = Participants.of(plan.parts().stream().map(AtomicPlan.Part::partition).toList(),
        commit == null ? List.of() : List.of(commit.group()));
    for (int renewals = 0;; renewals++) {
      WriteStart start = begin(participants);
      Producer producer = start.producer();
      if (producer == null) {
        return replay(start, memory);
      }
      RecordResults results;
      String stored;
      try {
        results = new AtomicBatches(plan, id, producer, new GuardedCalls(router, context.sender(), deadlineMs))
            .send(() -> stageOffsets(producer));
        stored = storedResult(plan, results);
      } catch (OttlaException e) {
        // After the deadline, the likely cause is the marker of the coordinator's timeout.
        boolean producerRejected = e.code() == ErrorCode.INVALID_PRODUCER_EPOCH && router.nowMs() < deadlineMs;
        abort(producer, producerRejected);
        if (producerRejected && renewals < MAX_NEW_IDS) {
          continue;
        }
        throw rejection(e);
      }
      commit(producer, stored);
      return new AtomicWriteResult(results, false, start.windowMs());
    }
  }

  /** Returns the metadata. Another broker may just have created a topic or partition, so a miss is confirmed first. */
  private MetadataImage currentImage() {
    if (AtomicPlan.namesUnknown(command.topics(), routing.records(), router.image()) && !router.catchUp()) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("This broker's metadata may be out of date, and no controller responds. Retry the request.");
    }
    return router.image();
  }

  /** Returns the result of an earlier request with the same key, or null if none has committed. Writes no records. */
  private @Nullable AtomicWriteResult earlierResult(HeldMemory memory) {
    if (command.key() == null) {
      return null;
    }
    WriteStart start = begin(Participants.NONE);
    Producer producer = start.producer();
    if (producer == null) {
      return replay(start, memory);
    }
    abort(producer, false);
    return null;
  }

  /**
   * Waits until all partitions accept writes. A transaction that started earlier would block the consumers of its other
   * partitions, and could not end before the partition has recovered.
   */
  private void awaitPartitions(AtomicPlan plan) {
    RetryBackoff backoff = router.backoff();
    while (true) {
      MetadataImage image = router.image();
      OttlaException unavailable = plan.unavailability(image);
      if (unavailable == null) {
        return;
      }
      if (!backoff.await(image, deadlineMs - router.nowMs())) {
        throw unavailable;
      }
    }
  }

  private AtomicWriteResult replay(WriteStart start, HeldMemory memory) {
    return new AtomicWriteResult(storedResults(Objects.requireNonNull(start.result()), memory), true, start.windowMs());
  }

  /** Routes the records as the committed attempt did, whose keys may have had another schema than today's. */
  private RecordResults storedResults(String stored, HeldMemory memory) {
    List<String> topics = command.topics();
    Map<String, Integer> ids = StoredResult.keySchemas(stored, command.distinctTopics());
    if (ids.isEmpty()) {
      return StoredResult.decode(stored, topics, routing);
    }
    EncodedRecords keys = new RecordEncoder(context.schemas().registry(), routing.records(), command.encodings(), _ -> {
      throw new IllegalStateException("a key with a known schema needs no topic");
    }, memory).encodeKeys(index -> Objects.requireNonNull(ids.get(topics.get(index))));
    if (!keys.hasProblems()) {
      return StoredResult.decode(stored, topics, new GuardedRouting(keys.records(), routing.marker()));
    }
    // The schema has been deleted permanently. The write has committed, but its positions are no longer known.
    RecordResults results = new RecordResults(topics.size());
    IntStream.range(0, topics.size()).forEach(index -> results.written(index, UNKNOWN, UNKNOWN, UNKNOWN));
    return results;
  }

  /** Starts the transaction, and waits while an earlier request with the same key is in progress. */
  private WriteStart begin(Participants participants) {
    ProduceGuard.IdempotencyKey key = command.key();
    AtomicWrite write = new AtomicWrite(key != null, key == null ? 0 : key.fingerprint(),
        ThreadLocalRandom.current().nextLong(), context.brokerEpoch());
    RetryBackoff backoff = router.backoff();
    while (true) {
      MetadataImage image = router.image();
      try {
        return context.transactions().call(new TransactionCall.BeginWrite(id, context.user(), write,
            Math.min(command.timeoutMs(), MAX_TIMEOUT_MS), participants));
      } catch (OttlaException e) {
        if (e.code() == ErrorCode.OVERLOADED) {
          throw ErrorCode.TOO_MANY_KEYS.exception(e.getMessage());
        }
        if (e.code() != ErrorCode.CONCURRENT_TRANSACTIONS) {
          throw rejection(e);
        }
        if (!backoff.await(image, deadlineMs - router.nowMs())) {
          throw key == null ? rejection(e) : ErrorCode.IDEMPOTENCY_KEY_IN_USE
              .exception("An earlier request with this key is still in progress. Retry the request.");
        }
      }
    }
  }

  private void stageOffsets(Producer producer) {
    AtomicWriteCommand.Commit commit = command.commit();
    if (commit != null) {
      context.groups()
          .call(new GroupCall.StageOffsets(commit.group(), commit.consumer(), id, producer, offsets, null));
    }
  }

  private String storedResult(AtomicPlan plan, RecordResults results) {
    String stored = command.key() == null ? "" : StoredResult
        .withKeySchemas(StoredResult.encode(command.topics(), plan.partitionCounts(), results), plan.keySchemas());
    if (stored.length() > AtomicWrite.MAX_RESULT_LENGTH) {
      throw ErrorCode.REQUEST_TOO_LARGE
          .exception("The records need too many batches. Split the request, or raise the topics' max.message.bytes.");
    }
    return stored;
  }

  private void commit(Producer producer, String stored) {
    try {
      context.transactions().call(new TransactionCall.EndWrite(id, producer, stored, false));
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.PRODUCER_FENCED) {
        throw rejection(e);
      }
      throw ErrorCode.INDETERMINATE.exception(
          "The transaction coordinator did not confirm the commit, so the transaction may or may not have committed. "
              + (command.key() == null ? "A retry may write the records twice."
                  : "Retry the request with the same Idempotency-Key."));
    }
  }

  private void abort(Producer producer, boolean producerRejected) {
    try {
      context.transactions().call(new TransactionCall.EndWrite(id, producer, null, producerRejected));
    } catch (OttlaException e) {
      LOG.warn("event=atomic_write_abort_failed id={} code={} reason=\"{}\"", id, e.code(), e.getMessage());
    }
  }

  /** Converts the failure of a step to the error of a request whose transaction certainly does not commit. */
  private static OttlaException rejection(OttlaException cause) {
    return switch (cause.code()) {
      case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING, INVALID_TXN_STATE ->
          retriable("The transaction timed out or was aborted by an operator.");
      case OUT_OF_ORDER_SEQUENCE -> retriable(cause.getMessage());
      default -> cause.code().outcome() == Outcome.REFUSED ? cause : retriable(cause.getMessage());
    };
  }

  private static OttlaException retriable(String reason) {
    return ErrorCode.LEADER_NOT_AVAILABLE.exception("Nothing was committed; retry the request. " + reason);
  }
}
