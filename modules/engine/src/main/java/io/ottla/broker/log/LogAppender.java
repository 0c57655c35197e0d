package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.producer.ProducerTracker.OnReset;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches and transaction markers to a {@link PartitionLog}, as its leader or as a follower. The threading and
 * failure rules of the log apply.
 */
public final class LogAppender implements ReplicaLog.Appender {
  private final LogSegments segments;
  private final LeaderEpochCache epochs;
  private final ProducerTracker producers;
  private final LogProducers lookup;
  private final GuardTracker guards;
  private final CleanerPoint cleaned;
  private final FreeSpaceMargin margin;
  private final LogTruncation truncation;

  LogAppender(LogSegments segments, LeaderEpochCache epochs, ProducerTracker producers, LogProducers lookup,
      GuardTracker guards, CleanerPoint cleaned, FreeSpaceMargin margin, LogTruncation truncation) {
    this.segments = segments;
    this.epochs = epochs;
    this.producers = producers;
    this.lookup = lookup;
    this.guards = guards;
    this.cleaned = cleaned;
    this.margin = margin;
    this.truncation = truncation;
  }

  @Override
  public AppendResult appendAsLeader(ByteBuffer batches, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    AppendLimits limits = segments.config().limits();
    for (int at = batches.position(); at < batches.limit();) {
      at += BatchValidator.checkForAppend(batches, at, batches.limit(), limits, nowMs);
    }
    statesFor(batches).check(batches);
    return stampAndWrite(batches, leaderEpoch, nowMs, limits);
  }

  /**
   * Like {@link #appendAsLeader}, for one batch that has passed {@link BatchValidator#checkClientBatch}.
   *
   * @param oldest see {@link ProducerStates#checkPipelined}
   * @param verifiedSerial see {@link ProducerStates#checkVerified}
   */
  public AppendResult appendValidated(ByteBuffer batch, int leaderEpoch, long nowMs, boolean oldest,
      long verifiedSerial) {
    requireEpoch(leaderEpoch);
    producers.checkClientBatch(statesFor(batch), batch, oldest, verifiedSerial);
    return stampAndWrite(batch, leaderEpoch, nowMs, segments.config().limits());
  }

  /** See {@link ProducerStates#needsVerification}. Takes no lock, so a marker can make the result obsolete. */
  public boolean needsVerification(ByteBuffer batch) {
    return producers.states().needsVerification(batch);
  }

  /**
   * Appends a coordinator's marker, unless it is a delayed or repeated copy. For such a copy, the result has no batches
   * and ends at the log end offset. In both cases, the transaction has ended once the result's end is committed.
   */
  public AppendResult appendMarker(TransactionMarker marker, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    return lookup.statesWith(marker.producerId()).isObsolete(marker)
        ? new AppendResult(segments.logEndOffset(), segments.logEndOffset(), 0, 0)
        : writeMarker(marker, leaderEpoch, nowMs);
  }

  /** Ends a producer's open transaction without its coordinator. See {@link ProducerStates#hangingMarker}. */
  public AppendResult endHanging(long producerId, short producerEpoch, boolean commit, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    return writeMarker(producers.states().hangingMarker(producerId, producerEpoch, commit), leaderEpoch, nowMs);
  }

  private AppendResult writeMarker(TransactionMarker marker, int leaderEpoch, long nowMs) {
    ByteBuffer batch = marker.toBatch(nowMs);
    BatchFormat.stamp(batch, 0, segments.logEndOffset(), leaderEpoch);
    return write(batch, epochs.entries(), nowMs, LastAppend.MAX_BYTES);
  }

  private void requireEpoch(int leaderEpoch) {
    segments.checkUsable();
    if (leaderEpoch < 0 || leaderEpoch != epochs.latestEpoch()) {
      throw new IllegalStateException(segments.id() + ": append in epoch " + leaderEpoch + ", but the log is in epoch "
          + epochs.latestEpoch());
    }
  }

  private AppendResult stampAndWrite(ByteBuffer batches, int leaderEpoch, long nowMs, AppendLimits limits) {
    long offset = segments.logEndOffset();
    for (int at = batches.position(); at < batches.limit();) {
      BatchFormat.stamp(batches, at, offset, leaderEpoch);
      if (limits.times().appendTime()) {
        LeaderTime.stampAll(batches, at, nowMs);
      }
      offset = BatchFormat.lastOffset(batches, at) + 1;
      at += BatchFormat.sizeInBytes(batches, at);
    }
    return write(batches, epochs.entries(), nowMs, LastAppend.MAX_BYTES);
  }

  @Override
  public @Nullable ProducerBatch duplicateOf(ByteBuffer batch) {
    return statesFor(batch).duplicateOf(batch);
  }

  private ProducerStates statesFor(ByteBuffer batch) {
    return lookup.statesWith(
        batch.remaining() < BatchFormat.RECORDS ? -1 : BatchFormat.producerId(batch, batch.position()));
  }

  @Override
  public AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch) {
    segments.checkUsable();
    FollowerBatches sent = new FollowerBatches(segments.id(), batches, leaderEpoch);
    if (segments.logStartOffset() == segments.logEndOffset() && knowsProducers()) {
      // Trim first, because the producer state can refer to the offsets of a placeholder.
      sent.trimVacancy(segments.logEndOffset());
    }
    if (segments.logStartOffset() == segments.logEndOffset() && sent.beginBefore(segments.logEndOffset())) {
      truncation.resetTo(sent.firstOffset(), knowsProducers() ? OnReset.KEEP : OnReset.DROP);
    }
    long end = segments.logEndOffset();
    sent.trimVacancy(end);
    int lastEpoch = end > segments.logStartOffset() ? epochs.epochOf(end - 1) : -1;
    // On a follower, only the journal reads the batches again.
    return write(batches, sent.check(end, lastEpoch, epochs.entries()), TimestampRules.NONE,
        FlushPlan.SMALL_TAIL_BYTES);
  }

  /** Predicts whether {@link #appendAsFollower} will flush files. The batches need not be valid. */
  public boolean mayFlushAsFollower(ByteBuffer batches) {
    return areWhole(batches) && (segments.write().mayRoll(batches, TimestampRules.NONE) || guards.mayFlush(batches));
  }

  /** Predicts whether a producer's batch will start a new segment. Never blocks, and any thread may call it. */
  public boolean isRollDue(ByteBuffer batch, long nowMs) {
    return areWhole(batch) && segments.write().mayRoll(batch, nowMs);
  }

  /** Returns whether the buffer has at least one batch, and the sizes of its batches add up to its own size. */
  private static boolean areWhole(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit();) {
      int left = batches.limit() - at;
      int size = left < BatchFormat.RECORDS ? 0 : BatchFormat.sizeInBytes(batches, at);
      if (size < BatchFormat.RECORDS || size > left) {
        return false;
      }
      at += size;
    }
    return batches.hasRemaining();
  }

  /** Rolls the segment that {@link #isRollDue} predicts, so that the append of the batch needs no flush of its own. */
  public void rollIfDue(ByteBuffer batch, long nowMs) {
    segments.checkUsable();
    LogView before = segments.view();
    PendingAppend append = segments.write();
    if (!isRollDue(batch, nowMs) || before.active().size() == 0
        || BatchValidator.problem(batch, batch.position(), batch.limit()) != null
        || BatchFormat.sizeInBytes(batch, batch.position()) != batch.remaining()) {
      return;
    }
    try {
      var _ = before.active().firstTimestamp(); // loads the segment's age, which the prediction may have lacked
      if (!append.mayRoll(batch, nowMs)) {
        return;
      }
      margin.requireSpace();
      epochs.saveDeferred();
    } catch (StorageFullException e) {
      throw rejected(e);
    } catch (IOException e) {
      throw segments.failed("cannot prepare a new segment", e);
    }
    try {
      append.rollBefore(batch, batch.position(), nowMs);
      segments.publish(before, append);
      guards.checkpoint(segments.logEndOffset());
      producers.checkpoint(segments.logEndOffset());
    } catch (StorageFullException e) {
      segments.undo(append, before, e);
      throw rejected(e);
    } catch (IOException e) {
      throw segments.failed("cannot roll a new segment", e);
    }
  }

  /** Starts a new active segment, so that the previous one can be deleted or compacted. */
  public void roll() {
    try {
      epochs.saveDeferred();
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException e) {
      throw segments.failed("cannot write the leader epochs", e);
    }
    segments.roll();
  }

  private boolean knowsProducers() {
    return !producers.isEmpty() || guards.outlivesRecords();
  }

  /** Writes validated batches with assigned offsets, rolls segments as needed, and publishes all of them atomically. */
  private AppendResult write(ByteBuffer batches, List<EpochEntry> nextEpochs, long nowMs, int maxCachedBytes) {
    if (!batches.hasRemaining()) {
      return new AppendResult(segments.logEndOffset(), segments.logEndOffset(), 0, 0);
    }
    prepareAppend(batches);
    LogView before = segments.view();
    PendingAppend append = segments.write();
    try {
      int count = append.writeAll(batches, epochs, nextEpochs);
      epochs.defer(nextEpochs, before.logEndOffset());

      segments.publish(before, append);
      segments.lastAppend().store(segments.view(), before.logEndOffset(), batches, maxCachedBytes);
      guards.appended(batches, before, segments.view());
      producers.appended(batches, nowMs, before, segments.view());
      return new AppendResult(before.logEndOffset(), segments.logEndOffset(), count, batches.remaining());
    } catch (StorageFullException e) {
      segments.undo(append, before, e);
      throw rejected(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot append", e);
    }
  }

  /** Checks that enough disk space is free, then writes the checkpoints that were deferred while the disk was full. */
  private void prepareAppend(ByteBuffer batches) {
    try {
      margin.admitAppend(segments.directory().metadata().topicName(), batches);
      truncation.finishReset();
      epochs.save();
      cleaned.save();
      guards.beforeAppend(batches, segments.logEndOffset());
      producers.beforeAppend(batches);
    } catch (StorageFullException e) {
      throw rejected(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot write the checkpoints that an append needs", e);
    }
  }

  private OttlaException rejected(StorageFullException e) {
    margin.onAppendRejected(e);
    return segments.full(e);
  }
}
