package io.ottla.broker.transaction.sim;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The requests that write to the data partitions, as their leaders handle them. */
final class DataLeaders {
  static final int PARTITIONS = 3;

  private static final UUID TOPIC = new UUID(0, 1);
  private static final long TIMEOUT_MS = 100;

  private final World world;
  private final List<SimPartition> partitions = new ArrayList<>();
  private final DecompressionLimit decompression = DecompressionLimit.waiting();
  /** Numbers the markers in the order of their arrival, for the bugs that disable the serial numbers. */
  private long arrivals;

  /** Creates the partitions. All but the first are compacted. */
  DataLeaders(World world, History history) {
    this.world = world;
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

  /** Returns the append of a batch that needs no verification: that of an atomic write or an idempotent producer. */
  Endpoint<Long> append(SimBatch batch) {
    return recording(batch, respond -> {
      SimReplica replica = partitions.get(batch.partition).route();
      await(() -> replica.partition.append(bytes(batch, replica), -1, TIMEOUT_MS), replica, respond);
    });
  }

  /** Returns the Produce request of a Kafka client, whose first batch in a transaction must be verified. */
  Endpoint<Long> produce(SimBatch batch, Endpoint<Long> verification) {
    return recording(batch, respond -> {
      SimReplica replica = partitions.get(batch.partition).route();
      long nextArrival = arrivals + 1;
      if (!replica.partition.direct().needsVerification(bytes(batch, replica))) {
        produce(batch, replica, 0, respond);
      } else if (world.has(Bug.NO_VERIFICATION)) {
        produce(batch, replica, Long.MAX_VALUE, respond);
      } else {
        verification.serve(serial -> world.afterPause(() -> {
          if (!serial.isOk()) {
            respond.accept(serial.asRejection());
          } else if (world.has(Bug.MARKER_DURING_VERIFICATION_IGNORED)) {
            produce(batch, replica, Long.MAX_VALUE, respond);
          } else {
            produce(batch, replica, world.has(Bug.MARKERS_WITHOUT_SERIALS) ? nextArrival : serial.value(), respond);
          }
        }));
      }
    });
  }

  private void produce(SimBatch batch, SimReplica replica, long serial, Consumer<Reply<Long>> respond) {
    if (batch.transaction.superseded) {
      return;
    }
    long end = replica.log.logEndOffset();
    await(() -> replica.partition.direct().append(bytes(batch, replica), true,
        new DirectPartition.AppendOptions(-1, TIMEOUT_MS, HeldMemory.unlimited()), decompression, null, serial),
        replica, respond);
    if (world.has(Bug.BATCH_ACKNOWLEDGED_BEFORE_COMMIT) && replica.log.logEndOffset() > end) {
      respond.accept(Reply.of(end));
    }
  }

  private ByteBuffer bytes(SimBatch batch, SimReplica replica) {
    ByteBuffer bytes = batch.bytes(batch.sequence, world.now().epochMs());
    ProducerBatch original = world.has(Bug.PRODUCER_STATE_NOT_FROM_THE_LOG) ? replica.log.duplicateOf(bytes) : null;
    if (original != null && replica.log.epochOf(original.firstOffset()) < replica.log.latestEpoch()) {
      ProducerEntry entry = Objects.requireNonNull(replica.log.producers().entry(batch.transaction.producer.id()));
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
      batch.accepted |= !reply.isRejection();
      respond.accept(reply);
    });
  }

  Endpoint<Long> marker(int partition, TransactionMarker marker) {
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
      await(() -> replica.partition.direct().appendMarker(arrived, TIMEOUT_MS), replica, respond);
    };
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
