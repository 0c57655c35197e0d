package io.ottla.broker.log;

import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the local segments of a {@link PartitionLog} by offset or timestamp, and the aborted transactions in them. A
 * batch is located with an index lookup followed by a scan to the exact offset. This class is thread-safe, and the
 * failure rules of the log apply.
 */
public final class LogReader {
  private static final int DIGEST_CHUNK_BYTES = 1024 * 1024;

  private final LogSegments segments;
  private final ProducerTracker producers;

  LogReader(LogSegments segments, ProducerTracker producers) {
    this.segments = segments;
    this.producers = producers;
  }

  /**
   * Returns whole batches, starting with the batch that contains {@code startOffset}. All offsets in the slice are
   * below {@code upTo}. The slice holds about {@code maxBytes}, but at least one batch if one is available. An empty
   * slice indicates the end of the range; a short slice does not.
   *
   * @param upTo the high watermark for consumers, or the log end offset for followers
   * @throws io.ottla.common.error.OttlaException OFFSET_TRIMMED if {@code startOffset} is below the log start offset,
   *     or OFFSET_OUT_OF_RANGE if it is above the log end offset
   */
  public LogSlice read(long startOffset, int maxBytes, long upTo) {
    return segments.reading("cannot read at offset " + startOffset,
        snapshot -> locate(snapshot, startOffset, maxBytes, upTo));
  }

  /**
   * Returns the batches from {@code startOffset} to the log end if they are the {@link LastAppend}, and otherwise null.
   * The caller must not change them.
   */
  public @Nullable ByteBuffer cachedFrom(long startOffset) {
    segments.checkUsable();
    LogView view = segments.view();
    return startOffset < view.logStartOffset() ? null : segments.lastAppend().get(view, startOffset);
  }

  /** Returns the base offset of the active segment, at which the closed segments end. */
  public long activeSegmentOffset() {
    LogView view = segments.view();
    return view.segments().length == 0 ? view.logEndOffset() : view.active().baseOffset();
  }

  /** Returns the size of the batches from the one that contains this offset, or the log start offset, to the end. */
  public long bytesFrom(long offset) {
    return segments.reading("cannot read at offset " + offset, view -> {
      long from = Math.max(offset, view.logStartOffset());
      if (from >= view.logEndOffset()) {
        return 0L;
      }
      int first = view.segmentOf(from);
      Segment segment = view.segments()[first];
      long bytes = from == segment.baseOffset() ? 0 : -segment.walkTo(from, view.sizeOf(first)).position();
      for (int i = first; i < view.segments().length; i++) {
        bytes += view.sizeOf(i);
      }
      return bytes;
    });
  }

  /**
   * Skips the batches that compaction has left without records for consumers, and reads only their headers. Returns the
   * offset of the next batch with records, or else the offset of the last batch below {@code upTo}.
   */
  public long skipEmpty(long startOffset, long upTo) {
    return segments.reading("cannot read at offset " + startOffset,
        snapshot -> skipIn(snapshot, startOffset, upTo, walk -> !walk.hasData()));
  }

  /** Like {@link #skipEmpty}, but stops at the first batch whose records compaction has removed. */
  public long skipMarkers(long startOffset, long upTo) {
    return segments.reading("cannot read at offset " + startOffset,
        snapshot -> skipIn(snapshot, startOffset, upTo, walk -> !walk.hasData() && !walk.isCompacted()));
  }

  /**
   * Reads the batches of a slice for a client or a follower, and verifies every checksum. An invalid batch marks the
   * log as failed.
   *
   * @throws SliceGoneException if the log has been truncated since the slice was created
   */
  public ByteBuffer verified(LogSlice slice) {
    return verified(slice, ByteBuffer.allocate(slice.sizeInBytes()));
  }

  /** Like {@link #verified(LogSlice)}, but fills and returns an empty buffer of the slice's size. */
  public ByteBuffer verified(LogSlice slice, ByteBuffer bytes) {
    slice.readInto(bytes);
    try {
      RecordBatches.verify(bytes.flip());
      return bytes;
    } catch (MalformedBatchException e) {
      if (!slice.isEmpty() && slice.generation() != segments.view().generation()) {
        throw new SliceGoneException(slice + " was truncated while being read", e);
      }
      throw segments.failed("invalid batch in " + slice, e);
    }
  }

  /**
   * Returns the first record below {@code upTo} whose timestamp is at least {@code timestamp}, or empty if there is
   * none. For consumers, {@code upTo} is the high watermark. The timestamps in a log need not be in order.
   */
  public Optional<OffsetAtTimestamp> offsetForTimestamp(long timestamp, long upTo) {
    return segments.reading("cannot look up timestamp " + timestamp,
        snapshot -> TimestampSearch.find(snapshot, timestamp, upTo, segments.config().budget().searches()));
  }

  /** Returns the batch with the header's producer and sequences, or null if there is none shortly before the offset. */
  public @Nullable ProducerBatch batchBefore(long offset, ProducerHeader header) {
    return segments.reading("cannot search before offset " + offset,
        snapshot -> Optional.ofNullable(new SequenceSearch(snapshot, header).before(offset))).orElse(null);
  }

  /** Returns the first of the records below {@code upTo} that have the largest timestamp, or empty if there is none. */
  public Optional<OffsetAtTimestamp> offsetOfMaxTimestamp(long upTo) {
    return segments.reading("cannot look up the largest timestamp",
        snapshot -> TimestampSearch.findLargest(snapshot, upTo, segments.config().budget().searches()));
  }

  /**
   * Returns a CRC32C for comparing replicas. It covers the batch that contains {@code fromOffset} and the following
   * batches, as far as they end at or before {@code toOffset}.
   */
  public long digest(long fromOffset, long toOffset) {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(DIGEST_CHUNK_BYTES);
    long offset = fromOffset;
    while (true) {
      LogSlice slice = read(offset, DIGEST_CHUNK_BYTES, toOffset);
      if (slice.isEmpty()) {
        return crc.getValue();
      }
      if (slice.sizeInBytes() > buffer.capacity()) {
        buffer = ByteBuffer.allocate(slice.sizeInBytes());
      }
      slice.readInto(buffer.clear());
      crc.update(buffer.flip());
      offset = slice.nextOffset();
    }
  }

  /**
   * Returns the aborted transactions that overlap {@code [fromOffset, toOffset)}, in the order of their markers. The
   * list is complete if {@code toOffset} is at most a last stable offset that was read before this call. May read a
   * file, unless the log has no aborts at or after {@code fromOffset}.
   *
   * @param fromOffset the start of the range, which may be the base offset of the batch at the log start offset
   * @throws io.ottla.common.error.OttlaException OFFSET_TRIMMED if entries of the range have been deleted
   */
  public List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset) {
    segments.checkUsable();
    try {
      return producers.aborts().overlapping(fromOffset, toOffset);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the aborted transactions from offset " + fromOffset, e);
    }
  }

  /**
   * Like {@link #abortedTransactions}, for a slice that the caller has read. The range starts at the slice's first
   * transactional records, because the index can still list earlier transactions whose markers have been removed.
   *
   * @param firstOffset the last offset of the slice's first batch with transactional records
   * @throws SliceGoneException if that batch has been compacted meanwhile, and its entry may be gone
   */
  public List<AbortedTransaction> abortedTransactionsOf(long firstOffset, LogSlice slice) {
    List<AbortedTransaction> found = abortedTransactions(firstOffset, slice.nextOffset());
    if (firstOffset < producers.aborts().compactedBelow()) {
      throw new SliceGoneException(slice + " was compacted while being read");
    }
    return found;
  }

  /** Implements {@link #read}. Throws {@link MalformedBatchException} if a stored batch is invalid. */
  private static LogSlice locate(LogView view, long startOffset, int maxBytes, long upTo) throws IOException {
    checkRange(view, startOffset);
    long limit = Math.min(upTo, view.logEndOffset());
    if (startOffset >= limit) {
      return LogSlice.empty(startOffset);
    }
    int i = view.segmentOf(startOffset);
    Segment segment = view.segments()[i];
    BatchWalk walk = segment.walkTo(startOffset, view.sizeOf(i));
    if (walk.problem() != null || walk.lastOffset() < startOffset) {
      throw new MalformedBatchException("no batch with offset " + startOffset + " in " + segment.file().name() + ": "
          + walk.problem());
    }
    return walk.lastOffset() >= limit ? LogSlice.empty(startOffset) : extend(view, i, walk, maxBytes, limit);
  }

  /** Skips the matching batches. Stops at an invalid header, which the next read reports. */
  private static long skipIn(LogView view, long startOffset, long upTo, Predicate<BatchWalk> skips) throws IOException {
    long limit = Math.min(upTo, view.logEndOffset());
    long offset = startOffset;
    while (offset >= view.logStartOffset() && offset < limit) {
      int i = view.segmentOf(offset);
      BatchWalk walk = view.segments()[i].walkTo(offset, view.sizeOf(i));
      boolean more = walk.size() > 0 && walk.problem() == null;
      for (; more && skips.test(walk) && walk.lastOffset() + 1 < limit; more = walk.next()) {
        offset = Math.max(offset, walk.lastOffset() + 1);
      }
      if (more || offset < view.endOf(i)) {
        break;
      }
    }
    return offset;
  }

  private static void checkRange(LogView view, long startOffset) {
    if (startOffset < view.logStartOffset()) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "offset " + startOffset + " is below the log start "
          + view.logStartOffset());
    }
    if (startOffset > view.logEndOffset()) {
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + startOffset + " is above the log end "
          + view.logEndOffset());
    }
  }

  /** Returns a slice of the first batch and those after it that fit in {@code maxBytes} and end below {@code limit}. */
  private static LogSlice extend(LogView view, int i, BatchWalk first, int maxBytes, long limit) throws IOException {
    Segment segment = view.segments()[i];
    BatchWalk walk = first;
    long from = walk.position();
    long base = walk.baseOffset();
    int segmentSize = view.sizeOf(i);
    if (limit >= view.endOf(i) && segmentSize - from <= maxBytes) {
      return new LogSlice(segment.file(), from, (int) (segmentSize - from), base, view.endOf(i),
          view.generation());
    }
    long end = walk.endPosition();
    long next = walk.lastOffset() + 1;
    BatchWalk ahead = segment.walkAhead(limit, from + maxBytes, segmentSize);
    boolean more;
    if (ahead != null && ahead.position() > from) {
      walk = ahead;
      end = ahead.position();
      next = ahead.baseOffset();
      more = true;
    } else {
      more = walk.next();
    }
    while (more && walk.lastOffset() < limit && walk.endPosition() - from <= maxBytes) {
      end = walk.endPosition();
      next = walk.lastOffset() + 1;
      more = walk.next();
    }
    if (walk.problem() != null) {
      throw new MalformedBatchException(walk.problem() + " in " + segment.file().name());
    }
    return new LogSlice(segment.file(), from, (int) (end - from), base, next, view.generation());
  }
}
