package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.log.producer.UnknownProducerException;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.VerificationGuard;
import io.ottla.broker.partition.VerifiedAppends;
import io.ottla.broker.records.direct.PartitionBatch;
import io.ottla.broker.records.direct.RetryDetector;
import io.ottla.broker.transaction.LocalMarkers;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests that write to the data partitions, as their leaders handle them. */
final class DataLeaders {
  static final int PARTITIONS = 3;

  private static final UUID TOPIC = new UUID(0, 1);
  private static final long TIMEOUT_MS = 100;

  private final World world;
  private final History history;
  private final Supplier<SimTransactionCoordinators> coordinators;
  private final List<SimPartition> partitions = new ArrayList<>();
  private final Map<SimReplica, VerifiedAppends> verifiers = new HashMap<>();
  private final SequencedSet<SentMarker> sentMarkers = new LinkedHashSet<>();
  private final DecompressionLimit decompression = DecompressionLimit.waiting();
  /** Numbers the markers in the order of their arrival, for the bugs that disable the serial numbers. */
  private long arrivals;

  private record SentMarker(int partition, String id, TransactionMarker marker) {}

  /** Creates the partitions. All but the first are compacted. */
  DataLeaders(World world, History history, Supplier<SimTransactionCoordinators> coordinators) {
    this.world = world;
    this.history = history;
    this.coordinators = coordinators;
    LogConfig config = new LogConfig(world.plan.segmentBytes(), 200, new AppendLimits(250, 3_600_000));
    for (int number = 0; number < PARTITIONS; number++) {
      partitions.add(new SimPartition(world, "data-" + number, idOf(number),
          number == 0 ? config : LogConfigs.with(config, new Compaction(0, 0, 0)), history.log(number)::follow));
    }
  }

  static TopicIdPartition idOf(int partition) {
    return new TopicIdPartition(TOPIC, partition);
  }

  List<SimPartition> partitions() {
    return partitions;
  }

  /** Returns the append of a batch that needs no verification, because it belongs to no transaction. */
  Endpoint<Long> append(SimBatch batch) {
    return recording(batch, respond -> {
      SimReplica replica = partitions.get(batch.partition).route();
      await(() -> replica.partition.append(bytes(batch, replica), -1, TIMEOUT_MS), replica, respond);
    });
  }

  /** Returns the append of a batch of an atomic write. */
  Endpoint<Long> appendAtomic(String id, SimBatch batch) {
    if (world.has(Bug.ATOMIC_WRITE_NOT_VERIFIED)) {
      return append(batch);
    }
    return recording(batch, respond -> {
      SimReplica replica = partitions.get(batch.partition).route();
      VerifiedAppends appends = verifiers.computeIfAbsent(replica,
          _ -> new VerifiedAppends((write, producerId, epoch, ids) -> future(coordinators.get().verification(write,
              new Producer(producerId, epoch), Participants.of(ids, List.of()), false))));
      await(() -> appends.append(replica.partition, id, bytes(batch, replica), TIMEOUT_MS), replica, respond);
    });
  }

  /** Sends a leader's request to a coordinator. The leader sometimes handles the response late. */
  private <A> CompletableFuture<A> future(Endpoint<A> request) {
    return Network.future(respond -> request.serve(reply -> world.afterPause(() -> respond.accept(reply))));
  }

  /**
   * Returns the Produce request of a Kafka client, whose first batch in a transaction must be verified.
   *
   * @param retries the state of the request's connection, or null if the client uses KIP-890
   */
  Endpoint<Long> produce(SimBatch batch, Endpoint<Long> verification, @Nullable RetryDetector retries) {
    return recording(batch, client -> {
      SimReplica replica = partitions.get(batch.partition).route();
      Consumer<Reply<Long>> respond = reply -> {
        if (retries == null && reply.error() == ErrorCode.INVALID_TXN_STATE) {
          world.report(Anomaly.FATAL_REJECTION, batch + " is rejected with " + reply);
        }
        client.accept(forKafkaClient(reply, batch, replica));
      };
      long nextArrival = arrivals + 1;
      PartitionBatch sent = new PartitionBatch("data", batch.partition, bytes(batch, replica));
      if (retries != null) {
        retries.onArrival(sent);
      }
      VerificationGuard guard = replica.partition.direct().beginVerification(sent.batch());
      if (guard == null) {
        produce(batch, replica, null, respond);
      } else if (world.has(Bug.NO_VERIFICATION)) {
        produce(batch, replica, ignoringMarkers(batch, replica), respond);
      } else {
        verification.serve(serial -> world.afterPause(() -> {
          if (!serial.isOk()) {
            respond.accept(serial.asRejection());
          } else if (world.has(Bug.MARKER_DURING_VERIFICATION_IGNORED)) {
            produce(batch, replica, ignoringMarkers(batch, replica), respond);
          } else if (retries == null || isRecent(batch, sent, replica, retries)) {
            produce(batch, replica,
                guard.verified(world.has(Bug.MARKERS_WITHOUT_SERIALS) ? nextArrival : serial.value()), respond);
          } else {
            respond.accept(Reply.failed(ErrorCode.BUSY));
          }
        }));
      }
    });
  }

  /** The Kafka listener never reports a batch as a duplicate whose offset is unknown. */
  private Reply<Long> forKafkaClient(Reply<Long> reply, SimBatch batch, SimReplica replica) {
    if (world.has(Bug.RETRY_RECOGNIZED_BY_SEQUENCE_ALONE) && reply.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE
        && replica.log.appender().duplicateOf(bytes(batch, replica)) != null) {
      return Reply.of(-1L);
    }
    return reply.error() == ErrorCode.DUPLICATE_SEQUENCE ? Reply.failed(ErrorCode.OUT_OF_ORDER_SEQUENCE) : reply;
  }

  private boolean isRecent(SimBatch batch, PartitionBatch sent, SimReplica replica, RetryDetector retries) {
    try {
      if (!world.has(Bug.BATCH_OUTLIVES_ITS_PRODUCER)) {
        retries.requireSentAfter(forgottenMs(batch.transaction.producer.id(), batch.partition, replica));
      }
      return true;
    } catch (UnknownProducerException e) {
      retries.onUnknownProducer(sent, world.nowMs());
      return false;
    }
  }

  /** Returns a guard that lets the batch open the transaction after the producer's last marker. */
  private @Nullable VerificationGuard ignoringMarkers(SimBatch batch, SimReplica replica) {
    VerificationGuard guard = replica.partition.direct().beginVerification(bytes(batch, replica));
    ProducerEntry known = replica.log.producers().find(batch.transaction.producer.id());
    return guard == null ? null : guard.verified(known == null ? 1 : known.serial() + 1);
  }

  private void produce(SimBatch batch, SimReplica replica, @Nullable VerificationGuard guard,
      Consumer<Reply<Long>> respond) {
    long end = replica.log.logEndOffset();
    await(() -> replica.partition.direct().append(bytes(batch, replica), true,
        new DirectPartition.AppendOptions(-1, TIMEOUT_MS, HeldMemory.unlimited()), decompression, null, guard),
        replica, respond);
    if (world.has(Bug.BATCH_ACKNOWLEDGED_BEFORE_COMMIT) && replica.log.logEndOffset() > end) {
      respond.accept(Reply.of(end));
    }
  }

  /**
   * Returns the end of the producer's last transaction that may have expired at the replica. A broker derives an upper
   * bound of this time from the expiration time, but simulated producers expire at any age.
   */
  private long forgottenMs(long producerId, int partition, SimReplica replica) {
    ReferenceLog log = history.log(partition);
    return log.entries().stream().limit(replica.forgottenBelow(true))
        .filter(entry -> entry.status != ReferenceLog.Status.MARKER && history.producerOf(entry).id() == producerId)
        .map(entry -> Optional.ofNullable(log.at(entry.decidedAt)))
        .mapToLong(marker -> marker.map(one -> one.replicatedAtMs).orElse(world.nowMs())).max().orElse(Long.MIN_VALUE);
  }

  private ByteBuffer bytes(SimBatch batch, SimReplica replica) {
    batch.forgottenBelow = Math.max(batch.forgottenBelow, replica.forgottenBelow(batch.transaction.plain));
    ByteBuffer bytes = batch.bytes(batch.sequence, world.now().epochMs());
    ProducerBatch original =
        world.has(Bug.PRODUCER_STATE_NOT_FROM_THE_LOG) ? replica.log.appender().duplicateOf(bytes) : null;
    if (original != null && replica.log.epochOf(original.firstOffset()) < replica.log.latestEpoch()) {
      ProducerEntry entry = Objects.requireNonNull(replica.log.producers().find(batch.transaction.producer.id()));
      return batch.bytes(entry.last().lastSequence() + 1, world.now().epochMs());
    }
    return bytes;
  }

  private Endpoint<Long> recording(SimBatch batch, Endpoint<Long> append) {
    return respond -> append.serve(actual -> {
      Reply<Long> reply = actual;
      if (actual.error() == ErrorCode.DUPLICATE_SEQUENCE) {
        reply = Reply.of(-1L);
      } else if (actual.error() == ErrorCode.INDETERMINATE && world.has(Bug.UNKNOWN_OUTCOME_IS_A_REJECTION)) {
        reply = Reply.failed(ErrorCode.NOT_LEADER);
      } else if (actual.error() == ErrorCode.INDETERMINATE && world.has(Bug.FAILED_WRITE_GETS_OFFSET_ZERO)) {
        reply = Reply.of(0L);
      }
      if (actual.error() == ErrorCode.INTERNAL) {
        world.report(Anomaly.FAILURE, "the leader has failed to append " + batch);
      }
      batch.accepted |= !reply.isRejection();
      respond.accept(reply);
    });
  }

  /** Returns the request that writes a marker. */
  Endpoint<Boolean> marker(int partition, String id, TransactionMarker marker) {
    sentMarkers.add(new SentMarker(partition, id, marker));
    return write(partition, id, marker);
  }

  /** Delivers a partition's recent markers again, as a deposed coordinator does that resumes after a pause. */
  void repeatMarkers(int partition) {
    sentMarkers.reversed().stream().filter(sent -> sent.partition() == partition).limit(8)
        .forEach(sent -> world.after(world.about(3), () -> write(partition, sent.id(), sent.marker())
            .serve(reply -> world.trace(() -> "a copy of " + sent + ": " + reply))));
  }

  private Endpoint<Boolean> write(int partition, String id, TransactionMarker marker) {
    return respond -> {
      SimReplica replica = partitions.get(partition).route();
      long serial = marker.serial();
      if (world.has(Bug.MARKERS_WITHOUT_SERIALS)) {
        serial = ++arrivals;
      } else if (world.has(Bug.ONE_MARKER_PER_EPOCH)) {
        serial = marker.producerEpoch() + 1L;
      }
      TransactionMarker arrived = new TransactionMarker(marker.producerId(), marker.producerEpoch(),
          marker.coordinatorEpoch(), serial, marker.commit());
      var _ = new LocalMarkers(_ -> replica.partition.direct(), one -> describe(one, arrived))
          .write(id, arrived, List.of(idOf(partition)), TIMEOUT_MS)
          .whenComplete((written, bug) -> world.after(0, () -> {
            if (bug != null) {
              throw new IllegalStateException(bug);
            }
            respond.accept(written.partitions().isEmpty() ? Reply.failed(ErrorCode.NOT_LEADER) : Reply.of(true));
          }));
    };
  }

  /** With the injected bug, the leader takes the marker for the coordinator's decision, and sends no request. */
  private CompletableFuture<TransactionDescription> describe(String id, TransactionMarker marker) {
    if (!world.has(Bug.MARKER_NOT_CONFIRMED)) {
      return future(coordinators.get().description(id));
    }
    return CompletableFuture.completedFuture(new TransactionDescription(id,
        new Producer(marker.producerId(), marker.producerEpoch()),
        marker.commit() ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT, 0, -1, Participants.NONE));
  }

  private void await(Supplier<CompletableFuture<AppendOutcome>> append, SimReplica replica,
      Consumer<Reply<Long>> respond) {
    try {
      // The response is a separate event, because a future would swallow the exceptions of its callbacks.
      var _ = append.get().thenAccept(outcome -> world.after(0, () -> respond.accept(switch (outcome) {
        case AppendOutcome.Ok ok -> Reply.of(ok.baseOffset());
        case AppendOutcome.Failed failed -> Reply.failed(failed.code());
      })));
      replica.partition.direct().flush();
    } catch (OttlaException e) {
      respond.accept(Reply.failed(e.code()));
    }
  }
}
