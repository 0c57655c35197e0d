package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.TimestampRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * An append in progress. Writes batches to the active segment and rolls new segments as needed; readers see none of
 * this until the log publishes it. An instance is used once, by the appending thread.
 */
final class PendingAppend {
  private final PartitionDirectory directory;
  private final LogConfig config;
  private final RollLimiter limiter;
  /** The number of segments that await deletion: they are no longer part of the log but still use memory. */
  private final int retired;
  private Segment[] segments;
  private long flushedOffset = -1;

  PendingAppend(PartitionDirectory directory, LogConfig config, LogView before, RollLimiter limiter, int retired) {
    this.limiter = limiter;
    this.retired = retired;
    this.directory = directory;
    this.config = config;
    this.segments = before.segments();
  }

  /** Returns all segments of the log, including those that this append has created. */
  Segment[] segments() {
    return segments;
  }

  /** Returns the offset up to which a roll has flushed the log, or -1 if this append has not rolled. */
  long flushedOffset() {
    return flushedOffset;
  }

  /**
   * Predicts whether whole batches will start a new segment. A segment whose age is not loaded counts as old. Reads no
   * file, and any thread may call it.
   *
   * @param nowMs the time that the leader will assign to records, or {@link TimestampRules#NONE} on a follower
   */
  boolean mayRoll(ByteBuffer batches, long nowMs) {
    if (segments.length == 0) {
      return false;
    }
    Segment active = segments[segments.length - 1];
    int size = active.size();
    int at = batches.position();
    Long first = active.loadedFirstTimestamp();
    if (size == 0) { // an empty segment accepts any first batch
      first = storedTimestamp(batches, at, nowMs);
      at += BatchFormat.sizeInBytes(batches, at);
    }
    boolean full =
        (long) size + batches.remaining() > config.segmentBytes() || active.hasFullIndex(config.segmentIndexBytes());
    long allowed = allowedSpan(active);
    for (; at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      if (full || first == null || span(first, storedTimestamp(batches, at, nowMs)) > allowed) {
        return !limiter.isOverShare(segments.length + retired);
      }
    }
    return false;
  }

  private long storedTimestamp(ByteBuffer batches, int at, long nowMs) {
    long own = BatchFormat.maxTimestamp(batches, at);
    if (nowMs != TimestampRules.NONE && config.limits().times().appendTime()) {
      return nowMs;
    }
    return LeaderTime.isMissing(batches, at) ? Math.max(own, nowMs) : own;
  }

  /**
   * Writes the batches, with one write call per segment, and returns their number.
   *
   * @param nextEpochs the log's epochs after the append; recovery cannot rebuild those of a rolled segment
   */
  int writeAll(ByteBuffer batches, LeaderEpochCache epochs, List<EpochEntry> nextEpochs) throws IOException {
    int count = 0;
    int at = batches.position();
    while (at < batches.limit()) {
      Segment active = segments[segments.length - 1];
      int runEnd = runEnd(active, batches, at);
      if (runEnd == at) {
        epochs.saveAhead(nextEpochs);
        rollBefore(batches, at, TimestampRules.NONE);
      } else {
        count += active.append(batches.duplicate().position(at).limit(runEnd), config.indexIntervalBytes());
        at = runEnd;
      }
    }
    return count;
  }

  /**
   * Returns the buffer position after the last batch that fits into the active segment. An empty segment always accepts
   * at least one batch.
   */
  private int runEnd(Segment active, ByteBuffer batches, int from) throws IOException {
    boolean limited = limiter.isOverShare(segments.length + retired);
    if (!limited && active.size() > 0 && active.hasFullIndex(config.segmentIndexBytes())) {
      return from;
    }
    int runEnd = active.size() == 0 ? from + BatchFormat.sizeInBytes(batches, from) : from;
    long first = active.size() == 0 ? BatchFormat.maxTimestamp(batches, from) : active.firstTimestamp();
    long span = limited ? Long.MAX_VALUE : allowedSpan(active);
    int maxBytes = limited ? Math.max(config.segmentBytes(), RollLimiter.LIMITED_SEGMENT_BYTES) : config.segmentBytes();
    while (runEnd < batches.limit() && span(first, BatchFormat.maxTimestamp(batches, runEnd)) <= span
        && active.hasSpaceFor((long) runEnd - from + BatchFormat.sizeInBytes(batches, runEnd),
            BatchFormat.lastOffset(batches, runEnd), maxBytes)) {
      runEnd += BatchFormat.sizeInBytes(batches, runEnd);
    }
    return runEnd;
  }

  /**
   * Returns the time between a segment's first batch and another batch. In a tiered log, an earlier timestamp counts
   * too. A first batch from the future would otherwise keep the segment active, and so on the disk, until it is full.
   */
  private long span(long first, long timestamp) {
    return timestamp >= 0 && timestamp < first && config.retention().isTiered() ? first - timestamp
        : timestamp - first;
  }

  /**
   * Returns the maximum time span of the active segment. Clients choose record timestamps, so the span is unlimited
   * until the broker's own clock allows another time-based roll.
   */
  private long allowedSpan(Segment active) {
    long span = config.spanOf(directory.metadata().id(), active.baseOffset());
    return limiter.mayRollByAge(span) ? span : Long.MAX_VALUE;
  }

  /** Rolls a new segment for the batch at position {@code at}, which does not fit into the active segment. */
  void rollBefore(ByteBuffer batches, int at, long nowMs) throws IOException {
    Segment active = segments[segments.length - 1];
    boolean byAge = span(active.firstTimestamp(), storedTimestamp(batches, at, nowMs)) > allowedSpan(active);
    roll();
    if (byAge) {
      limiter.rolledByAge();
    }
  }

  /** Rolls a new segment, after flushing the old one. The new directory entry is flushed before the segment is used. */
  void roll() throws IOException {
    Segment full = segments[segments.length - 1];
    full.completeTimes();
    full.seal();
    flushedOffset = full.nextOffset();
    Segment next = create(full.nextOffset());
    segments = Arrays.copyOf(segments, segments.length + 1);
    segments[segments.length - 1] = next;
    directory.flush();
  }

  /**
   * Creates a segment, and deletes its files again if the disk is full. Otherwise a smaller batch could still be
   * appended to the old segment, the leftover file's base offset would lie inside that segment, and recovery would
   * report corruption.
   */
  private Segment create(long baseOffset) throws IOException {
    try {
      return Segment.create(directory, baseOffset);
    } catch (StorageFullException e) {
      directory.delete(SegmentNames.log(baseOffset));
      directory.delete(SegmentNames.index(baseOffset));
      directory.flush();
      throw e;
    }
  }
}
