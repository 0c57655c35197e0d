package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.RecordFilter.LatestOffsets;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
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
 * One cleaning of a log: first the newest offset of every key is noted, from where the last cleaning ended as far as
 * memory allows; then groups of segments are written anew without what a newer record makes superfluous, each to be
 * swapped in. Reads sealed segments only, so that only {@link #swap} and {@link #finish} need a turn among the log's
 * changes. One thread, one cleaning of a log at a time.
 */
public final class Cleaning {
  private static final Logger LOG = LoggerFactory.getLogger(Cleaning.class);

  private final PartitionLog log;
  private final LogConfig config;
  private final Compaction compaction;
  private final CleaningScope scope;
  private final CleaningLimits limits;
  private final ProducerStates producers;
  private final TimeInterval now;
  private final LatestOffsets latest;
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
    this.producers = log.producers();
    this.now = now;
    this.latest = new LatestOffsets(limits.keyMemoryBytes());
    this.endOffset = scope.firstDirtyOffset();
  }

  /**
   * What part of what can be cleaned now was not cleaned before; -1 if the log is not to be cleaned, or that part is
   * too small.
   */
  public static double dueRatio(PartitionLog log, long highWatermark, long nowMs) {
    Compaction compaction = log.config().compaction();
    if (compaction == null) {
      return -1;
    }
    double ratio = CleaningScope.of(log.segments().view(), compaction, log.cleaned().offset(), highWatermark, nowMs)
        .dirtyRatio();
    return ratio > 0 && ratio >= compaction.minDirtyRatio() ? ratio
        : overdue(log, compaction, highWatermark, nowMs) >= 0 ? 1 : -1;
  }

  private static int overdue(PartitionLog log, Compaction compaction, long highWatermark, long nowMs) {
    return log.segments().reading("cannot look for records to be cleaned",
        view -> CleaningScope.overdue(view, compaction, log.cleaned().offset(), highWatermark, nowMs));
  }

  /**
   * Rolls the active segment if a record in it must be cleaned by now: only sealed ones can be. One of the changes of a
   * log.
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
   * Begins a cleaning.
   *
   * @param now what time it is: by the earliest, tombstones go; by the latest, they are kept
   * @return empty if there is nothing to clean, or the pace asked to stop
   */
  public static Optional<Cleaning> begin(PartitionLog log, long highWatermark, TimeInterval now,
      CleaningLimits limits) {
    LogConfig config = log.config();
    Compaction compaction = config.compaction();
    if (compaction == null) {
      return Optional.empty();
    }
    Cleaning cleaning = new Cleaning(log, config, compaction,
        CleaningScope.of(log.segments().view(), compaction, log.cleaned().offset(), highWatermark, now.earliestMs()),
        limits, now);
    return cleaning.work(cleaning::readKeys).filter(done -> done).map(done -> cleaning);
  }

  /** Every record below it has been weighed when all groups are swapped in: where the next cleaning begins. */
  public long endOffset() {
    return endOffset;
  }

  public boolean hasNext() {
    return next < end;
  }

  /** Writes the next group of segments anew; empty if the pace asked to stop, or the log was cut meanwhile. */
  public Optional<CleanedGroup> next() {
    return work(this::cleanNext);
  }

  /** Something that reads and writes segments outside the log's turns. */
  private interface Work<T extends @Nullable Object> {
    T run() throws IOException;
  }

  /**
   * A cleaning works with segments, not with a view: it ends when the log was cut or reset under it, and goes on
   * otherwise.
   */
  private <T> Optional<T> work(Work<@Nullable T> work) {
    log.segments().checkUsable();
    try {
      return Optional.ofNullable(work.run());
    } catch (StorageFullException e) {
      throw log.segments().full(e);
    } catch (ClosedChannelException e) {
      log.segments().checkUsable();
      LOG.debug("log={} was changed under its cleaning", log.id(), e);
      return Optional.empty();
    } catch (IOException | MalformedBatchException e) {
      throw log.segments().failed("cannot clean", e);
    }
  }

  /**
   * Puts a cleaned group in the place of its segments, durable on return. Readers in those go on. One of the changes of
   * a log.
   *
   * @return false if the segments are not the log's any more; the group's files are removed then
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
      throw log.segments().failed("cannot swap cleaned segments in", e);
    }
  }

  /** All groups are swapped in: the next cleaning begins where this one ended. One of the changes of a log. */
  public void finish() {
    log.segments().checkUsable();
    if (scope.view().generation() != log.segments().view().generation()) {
      return; // the log was cut: some of what this covered may have been written since
    }
    try {
      log.cleaned().moveTo(endOffset);
    } catch (StorageFullException e) {
      throw log.segments().full(e);
    } catch (IOException e) {
      throw log.segments().failed("cannot note how far the log is clean", e);
    }
  }

  /** Reads the keys. False if the pace asked to stop. */
  private boolean readKeys() throws IOException {
    int i = 0;
    for (; i < scope.endIndex(); i++) {
      boolean dirty = scope.view().endOf(i) > scope.firstDirtyOffset();
      if (!dirty) {
        noteProducers(scope.view().segments()[i]);
        continue;
      }
      SegmentBatches batches = new SegmentBatches(scope.view().segments()[i]);
      for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
        if (latest.isFull() && batch.nextOffset() > endOffset) {
          end = endOffset > scope.view().segments()[i].baseOffset() ? i + 1 : i;
          return true;
        }
        note(batch);
        if (!limits.pace().took(batch.sizeInBytes())) {
          return false;
        }
      }
    }
    end = i;
    return true;
  }

  /** What was cleaned before has nothing to say about keys; headers are enough. */
  private void noteProducers(Segment segment) throws IOException {
    BatchWalk walk = new BatchWalk(segment.file(), 0, segment.size());
    while (walk.next()) {
      if (walk.producerId() >= 0) {
        lastBatchOfProducer.put(walk.producerId(), walk.lastOffset());
      }
    }
  }

  private void note(RecordBatch batch) {
    if (batch.producerId() >= 0) {
      lastBatchOfProducer.put(batch.producerId(), batch.lastOffset());
    }
    if (batch.nextOffset() <= scope.firstDirtyOffset()) {
      return;
    }
    endOffset = batch.nextOffset();
    if (batch.isControl()) {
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

  /** Null if the pace asked to stop. What was begun is removed after an exception. */
  private @Nullable CleanedGroup cleanNext() throws IOException {
    List<Segment> old = group();
    Segment fresh = Segment.create(log.segments().directory(), old.getFirst().baseOffset(),
        SegmentNames.CLEANED_SUFFIX);
    boolean done = false;
    try {
      GroupWriter writer = new GroupWriter(fresh, new RecordFilter(latest, lastBatchOfProducer, compaction,
          producers, scope.view().logStartOffset(), endOffset, now), config.indexIntervalBytes());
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
        if (!limits.pace().took(2L * batch.sizeInBytes())) {
          return false;
        }
      }
    }
    writer.finish();
    return true;
  }

  /** Segments that fit into one as they are, so certainly when they are smaller. */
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
   * What a cleaning may use.
   *
   * @param keyMemoryBytes memory for keys and their newest offsets; with more keys a cleaning covers less of the log,
   *     and the next one the rest
   * @param pace told of work done
   */
  public record CleaningLimits(long keyMemoryBytes, Pace pace) {
    /** Slows a cleaning down, or ends it. */
    @FunctionalInterface
    public interface Pace {
      /**
       * Called after some bytes were read or written; may wait.
       *
       * @return false to give the cleaning up
       */
      boolean took(long bytes);
    }
  }

  /** Reads the batches of a sealed segment one after another, every checksum verified. One thread. */
  static final class SegmentBatches {
    private final Segment segment;
    private final BatchWalk walk;
    private ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);

    SegmentBatches(Segment segment) {
      this.segment = segment;
      this.walk = new BatchWalk(segment.file(), 0, segment.size());
    }

    /** The next batch, valid until the one after it is asked for; null at the end. */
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
