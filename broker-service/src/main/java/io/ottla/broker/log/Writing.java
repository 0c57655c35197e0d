package io.ottla.broker.log;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The segments an append in progress has come to; nothing of it is visible until the log publishes it. One use, the
 * appending thread.
 */
final class Writing {
  private final PartitionDirectory directory;
  private final LogConfig config;
  private final RollLimiter limiter;
  /** The number of segments that have left the log but still take memory. */
  private final int retired;
  private Segment[] segments;
  private long forcedOffset = -1;

  Writing(PartitionDirectory directory, LogConfig config, LogView before, RollLimiter limiter, int retired) {
    this.limiter = limiter;
    this.retired = retired;
    this.directory = directory;
    this.config = config;
    this.segments = before.segments();
  }

  /** All segments, new ones included. */
  Segment[] segments() {
    return segments;
  }

  /** Everything below it was forced by a roll; -1 if there was none. */
  long forcedOffset() {
    return forcedOffset;
  }

  /** Writes runs of batches that fit into one segment with one call each; returns the number of batches. */
  int writeAll(ByteBuffer batches) throws IOException {
    int count = 0;
    int at = batches.position();
    while (at < batches.limit()) {
      Segment active = segments[segments.length - 1];
      int runEnd = runEnd(active, batches, at);
      if (runEnd == at) {
        boolean byAge = BatchFormat.maxTimestamp(batches, at) - active.firstTimestamp() > allowedSpan(active);
        roll();
        if (byAge) {
          limiter.rolledByAge();
        }
      } else {
        count += active.append(batches.duplicate().position(at).limit(runEnd), config.indexIntervalBytes());
        at = runEnd;
      }
    }
    return count;
  }

  /** Where the batches end that still belong to the segment. An empty segment takes any one batch. */
  private int runEnd(Segment active, ByteBuffer batches, int from) throws IOException {
    boolean limited = limiter.isOverShare(segments.length + retired);
    if (!limited && active.size() > 0 && active.hasFullIndex(config.segmentIndexBytes())) {
      return from;
    }
    int runEnd = active.size() == 0 ? from + BatchFormat.sizeInBytes(batches, from) : from;
    long first = active.size() == 0 ? BatchFormat.maxTimestamp(batches, from) : active.firstTimestamp();
    long span = limited ? Long.MAX_VALUE : allowedSpan(active);
    int maxBytes = limited ? Math.max(config.segmentBytes(), RollLimiter.LIMITED_SEGMENT_BYTES) : config.segmentBytes();
    while (runEnd < batches.limit() && BatchFormat.maxTimestamp(batches, runEnd) - first <= span
        && active.hasRoomFor((long) runEnd - from + BatchFormat.sizeInBytes(batches, runEnd),
            BatchFormat.lastOffset(batches, runEnd), maxBytes)) {
      runEnd += BatchFormat.sizeInBytes(batches, runEnd);
    }
    return runEnd;
  }

  /** Clients choose the timestamps of records, so the span applies only as often as the broker's own clock allows. */
  private long allowedSpan(Segment active) {
    long span = config.spanOf(directory.metadata().id(), active.baseOffset());
    return limiter.mayRollByAge(span) ? span : Long.MAX_VALUE;
  }

  /** The full segment is durable, and so is the new one's existence, before the new one is used. */
  void roll() throws IOException {
    Segment full = segments[segments.length - 1];
    full.completeTimes();
    full.seal();
    forcedOffset = full.nextOffset();
    Segment next = create(full.nextOffset());
    segments = Arrays.copyOf(segments, segments.length + 1);
    segments[segments.length - 1] = next;
    directory.force();
  }

  /**
   * A file that stayed behind would lie inside the full segment once a smaller batch fits there, which a start takes
   * for damage.
   */
  private Segment create(long baseOffset) throws IOException {
    try {
      return Segment.create(directory, baseOffset);
    } catch (StorageFullException e) {
      directory.delete(SegmentNames.log(baseOffset));
      directory.delete(SegmentNames.index(baseOffset));
      directory.force();
      throw e;
    }
  }
}
