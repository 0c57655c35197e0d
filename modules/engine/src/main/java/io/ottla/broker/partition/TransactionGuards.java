package io.ottla.broker.partition;

import io.ottla.broker.log.AppendResult;
import io.ottla.broker.log.LogAppender;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a delayed batch from opening a transaction that has ended, and a delayed marker from ending a later one. The
 * rules do not depend on a producer's earlier markers, which the log may have forgotten:
 *
 * <ul>
 * <li>A batch opens a transaction only if the coordinator has confirmed that the transaction is ongoing, and neither
 * its marker nor a leader change has occurred since the leader sent that request.
 * <li>A marker does not end a transaction that this leader has opened with a higher serial. The log does not store the
 * serial of an open transaction, so the coordinator must confirm a marker for a transaction of an earlier leader,
 * unless the producer epochs decide.
 * </ul>
 *
 * <p>The methods that append require the replica's lock. The others never block and may run on any thread.
 */
final class TransactionGuards {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionGuards.class);

  private final PartitionLog log;
  /** The references are weak, because a request can be dropped at any point between its verification and its append. */
  private final Set<VerificationGuard> pending = Collections.newSetFromMap(new WeakHashMap<>(1));
  /** The serials of the open transactions that were opened in {@link #serialsEpoch}, by producer id. */
  private final Map<Long, Long> serials = new HashMap<>();
  private int serialsEpoch = -1;

  TransactionGuards(PartitionLog log) {
    this.log = log;
  }

  /** Returns a guard if the batch would open a transaction, and otherwise null. The batch may be invalid. */
  @Nullable
  VerificationGuard guardFor(ByteBuffer batch) {
    if (!log.appender().needsVerification(batch)) {
      return null;
    }
    VerificationGuard guard = new VerificationGuard(BatchFormat.producerId(batch, batch.position()), log.latestEpoch());
    synchronized (this) {
      pending.add(guard);
    }
    return guard;
  }

  /** Returns a guard if only the coordinator can tell whether the marker belongs to the open transaction. */
  @Nullable
  VerificationGuard guardFor(TransactionMarker marker) {
    int leaderEpoch = log.latestEpoch();
    return isAmbiguous(marker, leaderEpoch) ? new VerificationGuard(marker.producerId(), leaderEpoch) : null;
  }

  /**
   * Rejects a verified batch with a retriable error if a transaction of an earlier producer epoch is still open. The
   * coordinator has ended that transaction, so this replica has probably missed a leader change.
   */
  void requireEarlierMarker(ByteBuffer batch) {
    long producerId = BatchFormat.producerId(batch, batch.position());
    ProducerEntry known = log.producers().states().entry(producerId);
    if (known != null && known.hasOpenTransaction()
        && known.epoch() < BatchFormat.producerEpoch(batch, batch.position())) {
      throw ErrorCode.NOT_LEADER.exception("This broker lacks the marker of the previous transaction of producer "
          + producerId + ", so it may no longer be the leader.");
    }
  }

  /** Runs the append of a batch, unless the batch would open a transaction that is not known to be ongoing. */
  AppendResult appendBatch(ByteBuffer batch, @Nullable VerificationGuard guard, int leaderEpoch,
      Supplier<AppendResult> append) {
    if (guard == null) {
      if (log.appender().needsVerification(batch)) {
        throw ended(BatchFormat.producerId(batch, batch.position()));
      }
      return append.get();
    }
    requireEpoch(guard, leaderEpoch);
    short producerEpoch = BatchFormat.producerEpoch(batch, batch.position());
    // Kafka Streams recovers from a fencing error after a transaction timeout, but stops after INVALID_TXN_STATE.
    if (guard.isFenced(producerEpoch)) {
      throw ErrorCode.INVALID_PRODUCER_EPOCH.exception("producer " + guard.producerId() + " sent epoch " + producerEpoch
          + ", which the end of its transaction has fenced");
    }
    if (!guard.isOngoing()) {
      throw ended(guard.producerId());
    }
    AppendResult result = append.get();
    opened(guard, leaderEpoch);
    return result;
  }

  /** Appends a coordinator's marker like {@link LogAppender#appendMarker}, which also describes the result. */
  AppendResult appendMarker(TransactionMarker marker, @Nullable VerificationGuard guard, int leaderEpoch, long nowMs) {
    onMarker(marker);
    if (marker.serial() < openSerial(marker.producerId(), leaderEpoch)) {
      return new AppendResult(log.logEndOffset(), log.logEndOffset(), 0, 0);
    }
    if (isAmbiguous(marker, leaderEpoch)) {
      requireEpoch(guard, leaderEpoch);
    }
    ProducerEntry known = log.producers().states().entry(marker.producerId());
    AppendResult result = ending(marker.producerId(), log.appender().appendMarker(marker, leaderEpoch, nowMs));
    // A transaction's own marker raises its epoch by at most one, so this marker belongs to a later transaction.
    if (result.batches() > 0 && known != null && known.hasOpenTransaction()
        && marker.producerEpoch() > known.epoch() + 1) {
      LOG.warn(
          "event=transaction_outcome_lost partition={} producerId={} firstOffset={} markerOffset={} committed={} "
              + "remedy=\"a later marker has ended a hanging transaction; compare it with its other partitions\"",
          log.id(), marker.producerId(), known.openOffset(), log.logEndOffset() - 1, marker.commit());
    }
    return result;
  }

  /** See {@link LogAppender#endHanging}. */
  AppendResult endHanging(long producerId, short producerEpoch, boolean commit, int leaderEpoch, long nowMs) {
    return ending(producerId, log.appender().endHanging(producerId, producerEpoch, commit, leaderEpoch, nowMs));
  }

  /** Returns whether the producer's open transaction was opened before this leader epoch. */
  boolean isInherited(long producerId, int leaderEpoch) {
    return openSerial(producerId, leaderEpoch) == 0;
  }

  private boolean isAmbiguous(TransactionMarker marker, int leaderEpoch) {
    ProducerEntry known = log.producers().states().entry(marker.producerId());
    return known != null && known.hasOpenTransaction() && known.epoch() == marker.producerEpoch()
        && known.serial() < marker.serial() && openSerial(marker.producerId(), leaderEpoch) == 0;
  }

  private static void requireEpoch(@Nullable VerificationGuard guard, int leaderEpoch) {
    if (guard == null || guard.leaderEpoch() != leaderEpoch) {
      throw ErrorCode.NOT_LEADER.exception("The partition's leader changed while it verified the transaction.");
    }
  }

  private static OttlaException ended(long producerId) {
    return ErrorCode.INVALID_TXN_STATE.exception("producer " + producerId + " has no open transaction in this "
        + "partition; the batch's transaction has ended or never included the partition");
  }

  /** Returns the serial of the producer's open transaction, or 0 if this leader has not opened one. */
  private synchronized long openSerial(long producerId, int leaderEpoch) {
    return leaderEpoch == serialsEpoch ? serials.getOrDefault(producerId, 0L) : 0;
  }

  private synchronized void opened(VerificationGuard guard, int leaderEpoch) {
    pending.remove(guard);
    if (leaderEpoch != serialsEpoch) {
      serials.clear();
      serialsEpoch = leaderEpoch;
    }
    serials.put(guard.producerId(), guard.serial());
  }

  private synchronized void onMarker(TransactionMarker marker) {
    for (VerificationGuard guard : pending) {
      if (guard.producerId() == marker.producerId()) {
        guard.onMarker(marker);
      }
    }
  }

  private synchronized AppendResult ending(long producerId, AppendResult marker) {
    if (marker.batches() > 0) {
      serials.remove(producerId);
    }
    return marker;
  }
}
