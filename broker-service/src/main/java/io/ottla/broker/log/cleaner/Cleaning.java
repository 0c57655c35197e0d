package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.RecordFilter.LatestOffsets;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction pass over a log. It first builds an offset map with the newest offset of each key, starting at the
 * first dirty offset and continuing as far as memory allows. It then rewrites groups of segments without the superseded
 * records, and the caller swaps in each group. It ends at the last stable offset. Aborted records never supersede
 * another record and are always removed.
 *
 * <p>The pass reads only sealed segments, so only {@link #swap} and {@link #finish} must be serialized with the other
 * changes to the log. An instance is used by one thread, and a log has at most one pass at a time.
 */
public final class Cleaning {
  private static final Logger LOG = LoggerFactory.getLogger(Cleaning.class);

  private final PartitionLog log;
  private final LogConfig config;
  private final Compaction compaction;
  private final CleaningScope scope;
  private final CleaningLimits limits;
  private final TimeInterval now;
  private final LatestOffsets latest;
  private final AbortedBatches aborted;
  private final Map<Long, Long> lastBatchOfProducer = new HashMap<>();
  private long endOffset;
  private int next;
  private int end;

  private Cleaning(PartitionLog log, LogConfig config, Compaction compaction, CleaningScope scope,
      CleaningLimits limits, TimeInterval now) {
    this.log = log;
    this.config = config;
    this.compaction = compaction;
    this.scope = scope;
    this.limits = limits;
    this.now = now;
    this.aborted = new AbortedBatches(log);
    this.latest = new LatestOffsets(limits.keyMemoryBytes());
    this.endOffset = scope.firstDirtyOffset();
  }

  /**
   * Returns the dirty ratio, which is the fraction of the cleanable log that has not been compacted yet, if compaction
   * is due. Returns 1 if only the maximum compaction lag makes it due, and -1 if it is not due or the log is not
   * compacted.
   */
  public static double dueRatio(PartitionLog log, long highWatermark, long nowMs) {
    Compaction compaction = log.config().compaction();
    if (compaction == null) {
      return -1;
    }
    double ratio = CleaningScope
        .of(log.segments().view(), compaction, log.cleaned().offset(), log.lastStableOffset(highWatermark), nowMs)
        .dirtyRatio();
    return ratio > 0 && ratio >= compaction.minDirtyRatio() ? ratio
        : overdue(log, compaction, highWatermark, nowMs) >= 0 ? 1 : -1;
  }

  private static int overdue(PartitionLog log, Compaction compaction, long highWatermark, long nowMs) {
    return log.segments().reading("cannot check for records that are overdue for compaction",
        view -> CleaningScope.overdue(view, compaction, log.cleaned().offset(), log.lastStableOffset(highWatermark),
            nowMs));
  }

  /**
   * Rolls the active segment, which cannot be compacted, if it contains a record that has exceeded the maximum
   * compaction lag. The caller must serialize this call with the other changes to the log.
   */
  public static void rollIfOverdue(PartitionLog log, long highWatermark, long nowMs) {
    log.segments().checkUsable();
    Compaction compaction = log.config().compaction();
    int active = log.segments().view().segments().length - 1;
    if (compaction != null && active >= 0 && overdue(log, compaction, highWatermark, nowMs) == active) {
      log.segments().roll();
    }
  }

  /**
   * Starts a compaction pass and builds its offset map.
   *
   * @param now the lower and upper bound of the current time; the lower bound decides which tombstones have expired,
   *     and the upper bound sets the expiry time (delete horizon) of new tombstones
   * @return the pass, or empty if there is nothing to compact or the throttler aborted the pass
   */
  public static Optional<Cleaning> begin(PartitionLog log, long highWatermark, TimeInterval now,
      CleaningLimits limits) {
    LogConfig config = log.config();
    Compaction compaction = config.compaction();
    if (compaction == null) {
      return Optional.empty();
    }
    Cleaning cleaning = new Cleaning(log, config, compaction,
        CleaningScope.of(log.segments().view(), compaction, log.cleaned().offset(), log.lastStableOffset(highWatermark),
            now.earliestMs()),
        limits, now);
    return cleaning.work(cleaning::readKeys).filter(done -> done).map(done -> cleaning);
  }

  /** Returns the offset below which the log is compacted once this pass completes. The next pass starts there. */
  public long endOffset() {
    return endOffset;
  }

  public boolean hasNext() {
    return next < end;
  }

  /** Compacts the next group of segments. Returns empty if the throttler aborted the pass or the log was truncated. */
  public Optional<CleanedGroup> next() {
    return work(this::cleanNext);
  }

  /** A step that reads and writes segments concurrently with other changes to the log. */
  private interface Work<T extends @Nullable Object> {
    T run() throws IOException;
  }

  /**
   * Runs a step and translates its exceptions. A pass depends on its segments rather than on the current view, so it
   * ends with an empty result if the log is truncated or reset, and continues through other changes.
   */
  private <T> Optional<T> work(Work<@Nullable T> work) {
    log.segments().checkUsable();
    try {
      return Optional.ofNullable(work.run());
    } catch (StorageFullException e) {
      throw log.segments().full(e);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.OFFSET_TRIMMED) {
        throw e;
      }
      LOG.debug("log={} deleted its aborted transactions during compaction", log.id(), e);
      return Optional.empty();
    } catch (ClosedChannelException e) {
      log.segments().checkUsable();
      LOG.debug("log={} was modified during compaction", log.id(), e);
      return Optional.empty();
    } catch (IOException | MalformedBatchException e) {
      throw log.segments().failed("cannot compact the log", e);
    }
  }

  /**
   * Replaces a group of segments with its compacted segment, durably on return. Reads in progress in the old segments
   * continue. The caller must serialize this call with the other changes to the log.
   *
   * @return false if the old segments are no longer part of the log, in which case the compacted segment is deleted
   */
  public boolean swap(CleanedGroup group) {
    log.segments().checkUsable();
    try {
      boolean swapped = log.segments().replace(group);
      if (!swapped) {
        group.fresh().delete(log.segments().directory());
      }
      return swapped;
    } catch (IOException e) {
      throw log.segments().failed("cannot swap in the compacted segment", e);
    }
  }

  /**
   * Advances the cleaner checkpoint to the end of this pass, after all groups have been swapped in. The caller must
   * serialize this call with the other changes to the log.
   */
  public void finish() {
    log.segments().checkUsable();
    if (scope.view().generation() != log.segments().view().generation()) {
      return; // The log was truncated, so the range of this pass may now contain new, uncompacted records.
    }
    try {
      log.cleaned().moveTo(endOffset);
    } catch (StorageFullException e) {
      throw log.segments().full(e);
    } catch (IOException e) {
      throw log.segments().failed("cannot write the cleaner checkpoint", e);
    }
  }

  /** Builds the offset map from the dirty segments. Returns false if the throttler aborted the pass. */
  private boolean readKeys() throws IOException {
    int i = 0;
    for (; i < scope.endIndex(); i++) {
      boolean dirty = scope.view().endOf(i) > scope.firstDirtyOffset();
      if (!dirty) {
        recordProducers(scope.view().segments()[i]);
        continue;
      }
      SegmentBatches batches = new SegmentBatches(scope.view().segments()[i]);
      for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
        if (latest.isFull() && batch.nextOffset() > endOffset) {
          end = endOffset > scope.view().segments()[i].baseOffset() ? i + 1 : i;
          return true;
        }
        addToOffsetMap(batch);
        if (!limits.throttler().throttle(batch.sizeInBytes())) {
          return false;
        }
      }
    }
    end = i;
    return true;
  }

  /**
   * Records the last batch of each producer in a segment that is already compacted. The keys of such a segment are not
   * needed, so only the batch headers are read.
   */
  private void recordProducers(Segment segment) throws IOException {
    BatchWalk walk = new BatchWalk(segment.file(), 0, segment.size());
    while (walk.next()) {
      if (walk.producerId() >= 0 && !walk.isTransactionMarker()) {
        lastBatchOfProducer.put(walk.producerId(), walk.lastOffset());
      }
    }
  }

  private void addToOffsetMap(RecordBatch batch) {
    if (batch.producerId() >= 0 && !batch.isControl()) {
      lastBatchOfProducer.put(batch.producerId(), batch.lastOffset());
    }
    if (batch.nextOffset() <= scope.firstDirtyOffset()) {
      return;
    }
    endOffset = batch.nextOffset();
    if (batch.isControl() || aborted.contains(batch)) {
      return;
    }
    RecordCursor cursor = batch.cursor();
    while (cursor.next()) {
      byte[] key = cursor.key();
      if (key != null && cursor.offset() >= scope.firstDirtyOffset()) {
        latest.put(key, cursor.offset());
      }
    }
  }

  /**
   * Rewrites the next group of segments, or returns null if the throttler aborted the pass. Deletes the partial output
   * after an abort or an exception.
   */
  private @Nullable CleanedGroup cleanNext() throws IOException {
    List<Segment> old = group();
    Segment fresh = Segment.create(log.segments().directory(), old.getFirst().baseOffset(),
        SegmentNames.CLEANED_SUFFIX);
    boolean done = false;
    try {
      GroupWriter writer = new GroupWriter(fresh, new RecordFilter(latest, aborted, lastBatchOfProducer, compaction,
          log, log.guards(), scope.view().logStartOffset(), endOffset, now), config.indexIntervalBytes());
      done = copy(old, writer);
    } finally {
      if (!done) {
        fresh.delete(log.segments().directory());
      }
    }
    next += old.size();
    return done ? new CleanedGroup(old, fresh) : null;
  }

  private boolean copy(List<Segment> old, GroupWriter writer) throws IOException {
    for (Segment segment : old) {
      SegmentBatches batches = new SegmentBatches(segment);
      for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
        writer.write(batch);
        if (!limits.throttler().throttle(2L * batch.sizeInBytes())) {
          return false;
        }
      }
    }
    writer.finish();
    return true;
  }

  /** Returns the next consecutive segments that together fit into one segment, so that their output is sure to fit. */
  private List<Segment> group() {
    List<Segment> group = new ArrayList<>();
    long bytes = 0;
    for (int i = next; i < end; i++) {
      Segment segment = scope.view().segments()[i];
      bytes += segment.size();
      boolean fits = bytes <= config.segmentBytes()
          && segment.nextOffset() - scope.view().segments()[next].baseOffset() <= Integer.MAX_VALUE;
      if (!group.isEmpty() && !fits) {
        break;
      }
      group.add(segment);
    }
    return group;
  }

  /**
   * The resource limits of a compaction pass.
   *
   * @param keyMemoryBytes the memory for the offset map; if the keys do not fit, the pass covers less of the log and
   *     the next pass continues from there
   * @param throttler the throttler to which the pass reports its I/O
   */
  public record CleaningLimits(long keyMemoryBytes, Throttler throttler) {
    @FunctionalInterface
    public interface Throttler {
      /**
       * Called after the pass has read or written the given number of bytes. May block to limit the I/O rate.
       *
       * @return false to abort the pass
       */
      boolean throttle(long bytes);
    }
  }

  /** Iterates over the batches of an inactive segment and verifies every checksum. Not thread-safe. */
  static final class SegmentBatches {
    private final Segment segment;
    private final BatchWalk walk;
    private ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);

    SegmentBatches(Segment segment) {
      this.segment = segment;
      this.walk = new BatchWalk(segment.file(), 0, segment.size());
    }

    /** Returns the next batch, which is valid until the next call, or null at the end of the segment. */
    @Nullable
    RecordBatch next() throws IOException {
      if (!walk.next()) {
        if (walk.problem() != null) {
          throw new MalformedBatchException(walk.problem() + " in " + segment.file().name());
        }
        return null;
      }
      if (buffer.capacity() < walk.size()) {
        buffer = ByteBuffer.allocate(walk.size());
      }
      buffer.clear().limit(walk.size());
      int read = segment.file().read(buffer, walk.position());
      if (read < walk.size()) {
        throw new IOException("read " + read + " of " + walk.size() + " bytes of the batch at " + walk.baseOffset());
      }
      return RecordBatches.verified(buffer.flip()).getFirst();
    }
  }
}
