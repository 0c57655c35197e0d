package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A handle to the leadership of a partition in one leader epoch, through which the broker copies a compacted log to the
 * bucket, restores it from there, or mirrors a log. Methods block during file I/O, and throw {@link OttlaException}
 * with NOT_LEADER once the epoch has ended.
 */
public final class CopyLeader {
  private static final int ALL = -1;
  private static final int PAGE_BYTES = 256 * 1024;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final int epoch;

  /**
   * The records that a copy needs.
   *
   * @param end the last stable offset. No compaction so far has removed a record because of one at or after it.
   * @param swaps how often compaction has replaced segments since the log was opened
   */
  public record Stable(long start, long end, long swaps) {}

  public CopyLeader(LocalReplica replica, int epoch) {
    this.replica = replica;
    this.log = replica.log();
    this.epoch = epoch;
  }

  public int epoch() {
    return epoch;
  }

  public LocalReplica replica() {
    return replica;
  }

  /** Throws OFFSET_NOT_AVAILABLE while the high watermark of a new leader may be older than its last compaction. */
  public Stable stable() {
    return leading(leader -> {
      if (leader.latestOffset().isEmpty()) {
        throw ErrorCode.OFFSET_NOT_AVAILABLE.exception("The new leader's high watermark has not caught up yet.");
      }
      return new Stable(log.logStartOffset(), replica.readableEnd(Isolation.READ_COMMITTED), log.segments().swaps());
    });
  }

  /**
   * Keeps the tombstones that the log has now, as the leader does for a lagging follower, until the returned action has
   * run once. A slow reader of the whole log therefore sees the tombstone for each value that it has seen.
   */
  public Runnable holdRemovals() {
    return replica.holdRemovals();
  }

  /**
   * Reads at least one batch, starting with the batch that contains the offset. Control batches and aborted batches are
   * replaced by placeholders. The result is valid only below a stable end that was read before this call, and only if
   * the epoch is still current afterwards.
   */
  public ByteBuffer read(long offset) {
    return read(offset, PAGE_BYTES);
  }

  public ByteBuffer read(long offset, int maxBytes) {
    return onLog(() -> {
      LogSlice slice = log.reader().read(offset, maxBytes, Long.MAX_VALUE);
      if (slice.isEmpty()) {
        throw ended();
      }
      ByteBuffer batches = log.reader().verified(slice);
      long first = BatchFilter.firstTransactional(batches);
      BatchFilter.vacateHidden(batches,
          first < 0 ? AbortedRanges.NONE : new AbortedRanges(log.reader().abortedTransactionsOf(first, slice)));
      return batches;
    });
  }

  /** Appends batches at their own offsets, which must continue the log, and requests the flush. */
  public void append(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      BatchFormat.stamp(batches, at, BatchFormat.baseOffset(batches, at), epoch);
    }
    AppendDecision decision = leading(leader -> {
      if (leader.view().writer() == PartitionView.Writer.MIRROR) {
        var _ = replica.requireWritableLeader(); // a tiered log may await its comparison with the bucket
      }
      replica.waiters().beforeAppend();
      AppendDecision appended = leader.append(ALL, _ -> log.appender().appendAsFollower(batches, epoch));
      replica.settle();
      return appended;
    });
    if (decision instanceof AppendDecision.Rejected(ErrorCode code, String message)) {
      throw new OttlaException(code, message);
    }
    replica.flusher().flushIfDue();
  }

  /** Raises the log start to a committed offset, and returns whether all electable replicas have adopted it. */
  public boolean startAt(long offset) {
    return leading(leader -> {
      log.deletion().raiseLogStart(offset, replica.highWatermark());
      replica.settle();
      return leader.lowWatermark() >= offset;
    });
  }

  /** Deletes the records below a committed offset of a mirror topic. See {@link Partition#deleteRecords}. */
  public CompletableFuture<Long> deleteBelow(long offset) {
    return new RecordDeletion(replica, offset, epoch).run(replica::highWatermark, PartitionService.DELETION_TIMEOUT_MS);
  }

  /** Returns the high watermark, or empty if it may be outdated, the epoch has ended or the disk has stalled. */
  public OptionalLong committedEnd() {
    return replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      LeaderReplica leader = replica.currentLeader();
      return leader == null || leader.leaderEpoch() != epoch ? OptionalLong.empty() : leader.latestOffset();
    }, OptionalLong::empty);
  }

  /** Returns whether the whole log is committed. */
  public boolean isCommitted() {
    return leading(_ -> replica.highWatermark() >= log.logEndOffset());
  }

  private <T> T leading(Function<LeaderReplica, T> action) {
    return replica.lock().forWrite(DirectoryIo.NO_STALL_LIMIT, () -> onLog(() -> {
      LeaderReplica leader = replica.currentLeader();
      if (leader == null || leader.leaderEpoch() != epoch) {
        throw ended();
      }
      return action.apply(leader);
    }));
  }

  private <T> T onLog(Supplier<T> action) {
    try {
      return action.get();
    } catch (LogFailedException e) {
      replica.failed(e);
      throw ended();
    } catch (LogClosedException e) {
      throw ended();
    } catch (SliceGoneException e) {
      throw ErrorCode.OFFSET_TRIMMED.exception("The records were removed while the broker was reading them.");
    }
  }

  private OttlaException ended() {
    return ErrorCode.NOT_LEADER.exception("Leader epoch " + epoch + " of " + replica.id() + " has ended.");
  }
}
