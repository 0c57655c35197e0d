package io.ottla.broker.partition;

import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of the part of a replica's log that consumers may read: the records below the high watermark,
 * or below the last stable offset for a consumer of committed transactions. Thread-safe.
 *
 * @param leased whether the broker had a lease while the replica had the role that this view belongs to
 * @param remote the offsets that only the bucket has, which start at the log start
 * @param lastStable the last stable offset that belongs to {@code highWatermark}
 * @param proven whether the high watermark is known to be current; a newly elected leader may still have an outdated
 *     value
 * @param onFollower whether the offsets are those of an in-sync follower, which can lag behind the leader's
 */
record CommittedLog(PartitionLog log, boolean leased, RemoteRange remote, long highWatermark, long lastStable,
    long logEnd, int leaderEpoch, boolean proven, boolean onFollower) {
  /** The size of the reads that search for the next visible record. */
  private static final int SKIP_PAGE_BYTES = 64 * 1024;
  /** One read skips about this many bytes of aborted records, and leaves the rest to the next read. */
  private static final int MAX_SKIPPED_BYTES = 4 * 1024 * 1024;

  long logStart() {
    return remote.start();
  }

  /** Resolves a position. A position by time is resolved only in the local log, whose files are then read. */
  long startOffset(OffsetSpec from, Isolation isolation) {
    long logStart = logStart();
    long offset = switch (from) {
      case OffsetSpec.At at -> at.offset();
      case OffsetSpec.Earliest _ -> logStart;
      case OffsetSpec.BeforeEnd end -> Math.max(logStart, end(isolation) - end.count());
      case OffsetSpec.AtTime time -> remote.checked(log.reader().offsetForTimestamp(time.timestamp(), limit(isolation)))
          .map(OffsetAtTimestamp::offset).orElseGet(() -> end(isolation));
    };
    if (offset < logStart) {
      throw trimmed(offset);
    }
    if (offset > logEnd) {
      requireLease();
      throw forConsumer(ErrorCode.OFFSET_OUT_OF_RANGE.exception("offset " + offset + " is beyond log end " + logEnd));
    }
    return offset;
  }

  OttlaException trimmed(long offset) {
    return forConsumer(ErrorCode.OFFSET_TRIMMED.exception("offset " + offset + " is below log start " + logStart()));
  }

  /**
   * Turns a follower's error into a retry at the leader. An out-of-range error would reset the consumer's position, and
   * the error for a hung disk would keep the consumer on the follower.
   */
  OttlaException forConsumer(OttlaException error) {
    if (!onFollower) {
      return error;
    }
    return switch (error.code()) {
      case OFFSET_TRIMMED, OFFSET_OUT_OF_RANGE ->
          ErrorCode.NOT_LEADER.exception("the follower's log does not have the offset: " + error.getMessage());
      case LEADER_NOT_AVAILABLE -> ConsumerReads.followerIsHung();
      default -> error;
    };
  }

  /** Returns the high watermark. Throws if it may be outdated or the broker's lease from the controllers expired. */
  long end() {
    if (!proven) {
      throw new OttlaException(ErrorCode.OFFSET_NOT_AVAILABLE, "the new leader's high watermark has not caught up yet");
    }
    requireLease();
    return highWatermark;
  }

  /** Returns the last stable offset, which is exclusive. Throws like {@link #end()}. */
  long stableEnd() {
    return Math.min(end(), lastStable);
  }

  private long end(Isolation isolation) {
    return isolation.end(stableEnd(), highWatermark);
  }

  /** Returns the offset below which a consumer may read. Unlike {@link #end()}, the value may be outdated. */
  long limit(Isolation isolation) {
    return isolation.end(lastStable, highWatermark);
  }

  /**
   * Throws NOT_LEADER if the broker's lease from the controllers has expired, because another broker may have become
   * leader and appended beyond this log's end.
   */
  private void requireLease() {
    if (!leased) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "this broker has no valid lease from the controllers and may no "
          + "longer be the leader");
    }
  }

  /**
   * Reads from the given offset, limited by the available memory. Returns null if fewer than {@code minBytes} are
   * available. Memory is reserved only for the data that is returned.
   *
   * @param minBytes the minimum size of the result, or 0 to return any amount
   */
  ReadOutcome.@Nullable Ok read(long offset, Isolation isolation, int maxBytes, int minBytes, HeldMemory memory) {
    if (offset >= limit(isolation)) {
      return minBytes > 0 ? null : found(offset, ByteBuffer.allocate(0));
    }
    int page = memory.page(maxBytes);
    try {
      LogSlice slice = log.reader().read(offset, page, limit(isolation));
      if (slice.sizeInBytes() < Math.min(minBytes, page)) {
        return null;
      }
      memory.add(slice.sizeInBytes());
      return found(offset, slice.isEmpty() ? vacancyBelowLimit(offset, isolation) : visible(slice, isolation, memory));
    } catch (SliceGoneException e) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "the leadership ended");
    }
  }

  /** Like {@link #read}, for an offset of the {@link #remote} range. Does not access the log directory. */
  ReadOutcome.Ok readRemote(long offset, Isolation isolation, int maxBytes, HeldMemory memory) {
    RemoteRecords.Batches found = remote.read(offset, limit(isolation), memory.page(maxBytes), true, memory);
    ByteBuffer batches = found.bytes();
    if (!BatchFilter.vacateHidden(batches, aborted(found, isolation)) || RecordBatches.anyData(batches)) {
      return found(offset, batches);
    }
    Skipped skipped = skipRemote(found.nextOffset(), isolation, memory);
    return found(offset, placeholder(batches, skipped));
  }

  /** Like {@link #skipAborted}, as far as the chunk cache has the batches. */
  private Skipped skipRemote(long from, Isolation isolation, HeldMemory memory) {
    long next = from;
    boolean compacted = false;
    for (long skipped = 0; remote.contains(next) && skipped < MAX_SKIPPED_BYTES;) {
      RemoteRecords.Batches page;
      try {
        page = remote.read(next, limit(isolation), SKIP_PAGE_BYTES, true, memory);
      } catch (OttlaException e) {
        break; // the next read waits for these batches, or reports the error
      }
      memory.add(-page.bytes().capacity());
      long visible = BatchFilter.firstVisible(page.bytes(), aborted(page, isolation));
      compacted |= BatchFilter.anyCompacted(page.bytes(), visible >= 0 ? visible : Long.MAX_VALUE);
      if (visible >= 0 || !page.bytes().hasRemaining()) {
        return new Skipped(Math.max(next, visible), compacted);
      }
      next = page.nextOffset();
      skipped += page.bytes().remaining();
    }
    return new Skipped(next, compacted);
  }

  /**
   * Returns the part of the empty placeholder at {@code offset} that lies below the limit, or an empty buffer if the
   * batch is no placeholder. After a restart, the high watermark and the last stable offset can be older than the last
   * compaction, and lie inside a placeholder that it has merged. A slice has only whole batches, so it is then empty.
   */
  ByteBuffer vacancyBelowLimit(long offset, Isolation isolation) {
    LogSlice slice = log.reader().read(offset, 1, logEnd);
    ByteBuffer batch = slice.sizeInBytes() == BatchFormat.RECORDS ? log.reader().verified(slice) : null;
    if (batch == null || offset >= limit(isolation) || !BatchCleaning.isVacancy(batch, batch.position())) {
      return ByteBuffer.allocate(0);
    }
    return BatchCleaning.vacancy(slice.baseOffset(), Math.min(slice.nextOffset(), limit(isolation)) - 1,
        BatchFormat.partitionLeaderEpoch(batch, batch.position()));
  }

  /**
   * Reads a slice, and returns its control batches and aborted batches as empty batches. If that leaves no records, the
   * result extends towards the next record, so that a read with a small size limit does not need one request for each
   * hidden batch.
   */
  private ByteBuffer visible(LogSlice slice, Isolation isolation, HeldMemory memory) {
    ByteBuffer batches = log.reader().verified(slice);
    AbortedRanges aborted = aborted(batches, slice, isolation);
    if (!BatchFilter.vacateHidden(batches, aborted) || RecordBatches.anyData(batches)) {
      return batches;
    }
    return placeholder(batches, aborted.isEmpty() ? skipEmpty(slice.nextOffset(), limit(isolation))
        : skipAborted(slice.nextOffset(), memory));
  }

  /** Returns one empty batch for batches without visible records and for the offsets that were skipped after them. */
  private static ByteBuffer placeholder(ByteBuffer batches, Skipped skipped) {
    long base = BatchFormat.baseOffset(batches, batches.position());
    return BatchFilter.placeholder(skipped.compacted() || BatchFilter.anyCompacted(batches, Long.MAX_VALUE), base,
        Math.min(skipped.next() - 1, base + Integer.MAX_VALUE),
        BatchFormat.partitionLeaderEpoch(batches, batches.position()));
  }

  /** @param compacted whether compaction has removed records from the skipped range */
  private record Skipped(long next, boolean compacted) {}

  private Skipped skipEmpty(long from, long limit) {
    long afterMarkers = log.reader().skipMarkers(from, limit);
    long next = log.reader().skipEmpty(afterMarkers, limit);
    return new Skipped(next, next > afterMarkers);
  }

  /** Returns an offset, not below {@code from}, before which the log has no further committed record. */
  private Skipped skipAborted(long from, HeldMemory memory) {
    long next = from;
    boolean compacted = false;
    for (long skipped = 0; next < lastStable && skipped < MAX_SKIPPED_BYTES;) {
      LogSlice slice = log.reader().read(next, SKIP_PAGE_BYTES, lastStable);
      if (slice.isEmpty() || !memory.tryAdd(slice.sizeInBytes())) {
        break;
      }
      try {
        ByteBuffer batches = log.reader().verified(slice);
        long visible = BatchFilter.firstVisible(batches, aborted(batches, slice, Isolation.READ_COMMITTED));
        compacted |= BatchFilter.anyCompacted(batches, visible >= 0 ? visible : Long.MAX_VALUE);
        if (visible >= 0) {
          return new Skipped(Math.max(next, visible), compacted);
        }
      } finally {
        memory.add(-slice.sizeInBytes());
      }
      next = slice.nextOffset();
      skipped += slice.sizeInBytes();
    }
    return new Skipped(next, compacted);
  }

  /**
   * Returns the aborted transactions that have records in a slice. A slice without transactional records costs no
   * lookup.
   *
   * @param batches the slice's batches
   * @throws OttlaException OFFSET_TRIMMED if the batches were deleted meanwhile
   * @throws SliceGoneException if the batches were compacted meanwhile
   */
  AbortedRanges aborted(ByteBuffer batches, LogSlice slice, Isolation isolation) {
    return aborted(batches, isolation,
        () -> log.reader().abortedTransactionsOf(BatchFilter.firstTransactional(batches), slice));
  }

  /** Returns the aborted transactions that have records in batches from the bucket. */
  static AbortedRanges aborted(RemoteRecords.Batches batches, Isolation isolation) {
    return aborted(batches.bytes(), isolation, batches::aborted);
  }

  private static AbortedRanges aborted(ByteBuffer batches, Isolation isolation,
      Supplier<List<AbortedTransaction>> overlapping) {
    Set<Long> producers =
        isolation == Isolation.READ_COMMITTED ? BatchFilter.transactionalProducers(batches) : Set.of();
    if (producers.isEmpty()) {
      return AbortedRanges.NONE;
    }
    return new AbortedRanges(overlapping.get().stream().filter(one -> producers.contains(one.producerId())).toList());
  }

  private ReadOutcome.Ok found(long offset, ByteBuffer batches) {
    return new ReadOutcome.Ok(offset, batches, highWatermark, lastStable, logStart(), leaderEpoch);
  }
}
