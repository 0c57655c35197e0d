package io.ottla.broker.log;

import java.nio.ByteBuffer;

import org.jspecify.annotations.Nullable;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchCompression;
import io.ottla.common.record.Compression;
import io.ottla.common.record.LeaderTime;

/**
 * Settings of a log.
 *
 * @param segmentBytes a segment is rolled before it grows beyond this
 * @param indexIntervalBytes bytes of batches between two index entries
 * @param limits what a leader accepts
 * @param segmentMs a segment is rolled before it spans more time than this, by its records' timestamps
 * @param segmentIndexBytes a segment is rolled when an index of it is this large
 * @param retention what goes by itself
 * @param compression how batches are to be stored, null for as they come
 * @param compaction how the log is cleaned, null if it is not
 * @param segmentJitterMs by up to how much less time than {@code segmentMs} each segment may span
 * @param flushing when appends are forced that no ack waits for
 * @param budget the limits shared with the broker's other logs; a log keeps the budget that it was opened with
 */
public record LogConfig(int segmentBytes, int indexIntervalBytes, AppendLimits limits, long segmentMs,
    int segmentIndexBytes, Retention retention, @Nullable Compression compression,
    @Nullable Compaction compaction, long segmentJitterMs, Flushing flushing, LogBudget budget) {
  private static final int DEFAULT_INDEX_BYTES = 10 * 1024 * 1024;

  /** A gibibyte per segment, an index entry per 4 KiB. */
  public static final LogConfig DEFAULT = new LogConfig(1024 * 1024 * 1024, 4096, AppendLimits.DEFAULT);

  /**
   * When appends are forced that no ack waits for.
   *
   * @param records after so many
   * @param ms after this time
   */
  public record Flushing(long records, long ms) {
    /** Whenever the operating system likes. */
    public static final Flushing NEVER = new Flushing(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public LogConfig {
    if (segmentBytes < 1 || indexIntervalBytes < 0 || segmentMs < 1 || segmentIndexBytes < 1 || segmentJitterMs < 0) {
      throw new IllegalArgumentException("sizes must be positive: " + segmentBytes + ", " + indexIntervalBytes + ", "
          + segmentMs + ", " + segmentIndexBytes);
    }
  }

  /** Settings without a budget. */
  public LogConfig(int segmentBytes, int indexIntervalBytes, AppendLimits limits, long segmentMs, int segmentIndexBytes,
      Retention retention, @Nullable Compression compression, @Nullable Compaction compaction, long segmentJitterMs,
      Flushing flushing) {
    this(segmentBytes, indexIntervalBytes, limits, segmentMs, segmentIndexBytes, retention, compression, compaction,
        segmentJitterMs, flushing, LogBudget.UNLIMITED);
  }

  /** Segments are rolled by size only, and nothing goes by itself. */
  public LogConfig(int segmentBytes, int indexIntervalBytes, AppendLimits limits) {
    this(segmentBytes, indexIntervalBytes, limits, Long.MAX_VALUE, DEFAULT_INDEX_BYTES, Retention.KEEP_ALL, null, null,
        0,
        Flushing.NEVER);
  }

  /** These settings for logs that are opened under the given budget. */
  public LogConfig within(LogBudget shared) {
    return new LogConfig(segmentBytes, indexIntervalBytes, limits, segmentMs, segmentIndexBytes, retention, compression,
        compaction, segmentJitterMs, flushing, shared);
  }

  /**
   * What producers sent, with the leader's time on records that have none, and compressed as the topic wants it stored.
   * Expensive, so the caller does it before the append's turn comes. What was sent stays as it is, but for offsets and
   * epoch: another leader may get it again.
   */
  @SuppressWarnings("ReferenceEquality") // asks whether it is still the sender's own buffer
  public ByteBuffer inStoredForm(ByteBuffer batches, long nowMs) {
    boolean appendTime = limits.times().appendTime();
    ByteBuffer timed = appendTime ? batches : LeaderTime.fill(batches, nowMs);
    ByteBuffer stored = compression == null ? timed : BatchCompression.recompress(timed, compression);
    // The append stamps its time into the batch itself, so that times ascend with offsets.
    return appendTime && stored == batches
        ? ByteBuffer.allocate(batches.remaining()).put(batches.duplicate()).flip()
        : stored;
  }

  /**
   * The time that the segment at this offset may span: the jitter is spread by place, so that not all logs roll at
   * once.
   */
  long spanOf(TopicIdPartition partition, long baseOffset) {
    long most = Math.min(segmentJitterMs, segmentMs - 1);
    long mixed = (partition.hashCode() * 31L + baseOffset) * 0x9E3779B97F4A7C15L;
    return most <= 0 ? segmentMs : segmentMs - Math.floorMod(mixed ^ (mixed >>> 32), most + 1);
  }
}
