package io.ottla.broker.log.cleaner;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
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
 * changes to the log. An instance is used by one thread, and a log has at most one pass at a time. A
 * pass that is not {@linkplain #finish finished} must be closed.
 */
public final class Cleaning implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Cleaning.class);
  /** Half of the largest possible segment, because the output of a group can be larger than its input. */
  private static final int MAX_GROUP_BYTES = 1 << 30;

  private final PartitionLog log;
  private final LogConfig config;
  private final CleaningScope scope;
  private final CleaningLimits limits;
  private final OffsetMap latest;
  private final RecordFilter filter;
  private boolean partial;
  private int next;
  private int end;

  private Cleaning(PartitionLog log, LogConfig config, Compaction compaction, long highWatermark, CleaningLimits limits,
      TimeInterval now) {
    this.log = log;
    this.config = config;
    this.scope = CleaningScope.of(log.segments().view(), compaction, log.cleaned().offset(),
        log.lastStableOffset(highWatermark), now.earliestMs());
    this.limits = limits;
    this.latest = new OffsetMap(log.segments().directory(), limits);
    this.filter = new RecordFilter(log, compaction, scope, latest, highWatermark, limits, now);
  }

  /**
   * Rolls the active segment, which cannot be compacted, if it contains a record that has exceeded the maximum
   * compaction lag. The caller must serialize this call with the other changes to the log.
   */
  public static void rollIfOverdue(PartitionLog log, long highWatermark, long nowMs) {
    if (CleaningStatus.of(log, highWatermark, nowMs).rollDue()) {
      log.appender().roll();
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
    Cleaning cleaning = new Cleaning(log, config, compaction, highWatermark, limits, now);
    boolean begun = false;
    try {
      begun = cleaning.work(cleaning::readKeys).orElse(false);
      return begun ? Optional.of(cleaning) : Optional.empty();
    } finally {
      if (!begun) {
        cleaning.close();
      }
    }
  }

  /** Returns the offset below which the log is compacted once this pass completes. The next pass starts there. */
  public long endOffset() {
    return filter.endOffset();
  }

  /** Returns whether the pass ends early because its offset map is full. */
  public boolean isPartial() {
    return partial;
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
      if (wasTruncated()) {
        LOG.debug("log={} was truncated during compaction", log.id(), e);
        return Optional.empty();
      }
      throw log.segments().failed("cannot compact the log", e);
    }
  }

  /** Returns whether the segments of this pass may have lost records, or may contain new ones. */
  private boolean wasTruncated() {
    return scope.view().generation() != log.segments().view().generation();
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
      boolean swapped = !wasTruncated() && log.segments().replace(group);
      if (!swapped) {
        group.fresh().delete(log.segments().directory());
      }
      return swapped;
    } catch (IOException e) {
      throw log.segments().failed("cannot swap in the compacted segment", e);
    }
  }

  /** Deletes a compacted segment instead of swapping it in. The pass must not be finished afterwards. */
  public void discard(CleanedGroup group) {
    work(() -> {
      group.fresh().delete(log.segments().directory());
      return true;
    });
  }

  /**
   * Advances the cleaner checkpoint to the end of this pass, after all groups have been swapped in, and closes the
   * pass. The caller must serialize this call with the other changes to the log.
   */
  public void finish() {
    close();
    log.segments().checkUsable();
    if (wasTruncated()) {
      return;
    }
    try {
      log.cleaned().moveTo(endOffset(), next == 0 ? 0 : scope.view().endOf(next - 1), filter.pending());
    } catch (StorageFullException e) {
      throw log.segments().full(e);
    } catch (IOException e) {
      throw log.segments().failed("cannot write the cleaner checkpoint", e);
    }
  }

  /** Releases the offset map. Repeating the call changes nothing. */
  @Override
  public void close() {
    try {
      latest.close();
    } catch (IOException e) {
      LOG.warn("partition={} cannot delete the keys of its compaction pass; the next start deletes them", log.id(), e);
    }
  }

  /** Builds the offset map from the dirty segments. Returns false if the throttler aborted the pass. */
  private boolean readKeys() throws IOException {
    for (; end < scope.endIndex(); end++) {
      if (scope.view().endOf(end) <= endOffset()) {
        continue;
      }
      Segment segment = scope.view().segments()[end];
      SegmentBatches batches = new SegmentBatches(segment, segment.walkTo(endOffset(), segment.size()).position());
      for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
        boolean stable = batch.nextOffset() <= scope.stableOffset();
        partial = stable && endOffset() > scope.firstDirtyOffset() && !latest.makeRoom();
        if (partial || !stable) {
          end += endOffset() > segment.baseOffset() ? 1 : 0;
          return true;
        }
        filter.cover(batch);
        if (!limits.throttler().throttle(batch.sizeInBytes())) {
          return false;
        }
      }
    }
    latest.makeRoom();
    return true;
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
      done = copy(old, new GroupWriter(fresh, filter, config.indexIntervalBytes()));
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
      SegmentBatches batches = new SegmentBatches(segment, 0);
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

  /** Returns the next consecutive segments that together fit into one segment. */
  private List<Segment> group() {
    List<Segment> group = new ArrayList<>();
    long bytes = 0;
    for (int i = next; i < end; i++) {
      Segment segment = scope.view().segments()[i];
      bytes += segment.size();
      boolean fits = bytes <= Math.min(config.segmentBytes(), MAX_GROUP_BYTES)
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
   * @param memory the account of the offset maps of all concurrent passes; if the keys do not fit, the pass covers less
   *     of the log and the next pass continues from there
   * @param maxBytes a further limit for those offset maps together
   * @param hashSeed a secret random number, so that clients cannot choose colliding keys
   * @param throttler the throttler to which the pass reports its I/O
   * @param records reserves the memory for large compressed batches; if it throws, the pass fails and changes nothing
   *     in the current group of segments
   */
  public record CleaningLimits(HeapAccount memory, long maxBytes, long hashSeed, Throttler throttler,
      RecordMemory records) {
    /** A pass can always use the inverse of this number of the memory, even if a pass on a hung disk holds the rest. */
    private static final int MIN_SHARE_DIVISOR = 16;

    /** Creates the limits of a deterministic pass that shares its memory with no other pass. */
    public CleaningLimits(long keyMemoryBytes, Throttler throttler) {
      this(HeapAccount.fixed(keyMemoryBytes), keyMemoryBytes, 0x2545F4914F6CDD1DL, throttler, RecordMemory.UNLIMITED);
    }

    /** Returns the current size limit of an offset map that has charged {@code ownBytes}. */
    long availableBytes(long ownBytes) {
      long total = Math.min(memory.limit(), maxBytes);
      return Math.max(total / MIN_SHARE_DIVISOR, total - (memory.used() - ownBytes));
    }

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

    SegmentBatches(Segment segment, long position) {
      this.segment = segment;
      this.walk = new BatchWalk(segment.file(), position, segment.size());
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
