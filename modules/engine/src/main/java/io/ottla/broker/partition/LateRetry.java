package io.ottla.broker.partition;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.ProducerHeader;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The retry of a batch that is in the log, but no longer among its producer's last five. Kafka's Java client limits the
 * batches in flight per connection, so it can write any number to a new leader while it waits for a hung leader's
 * response. If its retry were rejected, it would block the partition until the delivery timeout, and report a failure.
 *
 * @param leaderEpoch the log's epoch before the search; the original cannot be truncated while that epoch lasts
 */
record LateRetry(ProducerBatch original, int leaderEpoch) {
  private static final int SEARCHED_LEADER_CHANGES = 3;

  /** Returns the state of the batch's producer if the batch is older than all retained ones. Never blocks. */
  static @Nullable ProducerEntry overtakingProducer(ByteBuffer sent, PartitionLog log) {
    ProducerHeader header = sent.remaining() < BatchFormat.RECORDS ? null : ProducerHeader.of(sent, sent.position());
    ProducerEntry producer = header == null ? null : log.producers().states().entry(header.producerId());
    return header != null && producer != null && producer.hasOvertaken(header) ? producer : null;
  }

  /**
   * Searches before the producer's retained batches and before the last leader changes. The caller must still compare
   * the records, and must not hold the replica's lock.
   */
  static @Nullable LateRetry find(ByteBuffer sent, ProducerEntry producer, PartitionLog log) {
    int at = sent.position();
    if (BatchValidator.problem(sent, at, sent.limit()) != null
        || BatchFormat.sizeInBytes(sent, at) != sent.remaining()) {
      return null;
    }
    int leaderEpoch = log.latestEpoch();
    ProducerHeader header = Objects.requireNonNull(ProducerHeader.of(sent, at));
    long retained = producer.batches().getFirst().firstOffset();
    LongStream leaderChanges = log.epochs().reversed().stream().mapToLong(EpochEntry::startOffset)
        .filter(start -> start < retained).distinct().limit(SEARCHED_LEADER_CHANGES);
    for (long offset : LongStream.concat(LongStream.of(retained), leaderChanges).toArray()) {
      ProducerBatch original = log.reader().batchBefore(offset, header);
      if (original != null) {
        return new LateRetry(original, leaderEpoch);
      }
    }
    return null;
  }

  /** Requires the replica's lock. */
  AppendDecision decide(LeaderReplica leader) {
    if (leader.leaderEpoch() != leaderEpoch) {
      throw ErrorCode.BUSY.exception("The leader changed while it searched for the original batch. Retry the batch.");
    }
    return new AppendDecision.Duplicate(original.firstOffset(), original.lastOffset() + 1, leaderEpoch);
  }
}
