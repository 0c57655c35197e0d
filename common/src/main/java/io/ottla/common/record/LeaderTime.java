package io.ottla.common.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the partition leader's time to records. A producer inside the cluster marks a record without a timestamp with
 * {@link TimestampRules#NONE}, and uses the same value as the batch's base timestamp. This class never moves a buffer's
 * position.
 */
public final class LeaderTime {
  private LeaderTime() {
  }

  /** Returns whether the batch has records without a timestamp. */
  public static boolean isMissing(ByteBuffer buffer, int at) {
    return buffer.getLong(at + BatchFormat.BASE_TIMESTAMP) == TimestampRules.NONE;
  }

  /**
   * Sets {@code nowMs} on every record without a timestamp in the batches between the buffer's position and limit.
   * Returns a new buffer, or the same buffer if nothing changes.
   */
  public static ByteBuffer fill(ByteBuffer batches, long nowMs) {
    int at = batches.position();
    boolean nothingToDo = batches.remaining() >= BatchFormat.RECORDS && !isMissing(batches, at)
        && BatchFormat.sizeInBytes(batches, at) == batches.remaining();
    return nothingToDo ? batches
        : BatchRewrite.each(batches, batch -> isMissing(batch, 0) ? filled(batch, nowMs) : null);
  }

  private static @Nullable ByteBuffer filled(ByteBuffer batch, long nowMs) {
    if (BatchFormat.maxTimestamp(batch, 0) == TimestampRules.NONE) {
      // No record has a timestamp. The deltas are relative to the base timestamp, so only the header changes.
      ByteBuffer timed = ByteBuffer.allocate(batch.remaining()).put(0, batch, 0, batch.remaining());
      timed.putLong(BatchFormat.BASE_TIMESTAMP, nowMs);
      timed.putLong(BatchFormat.MAX_TIMESTAMP, nowMs);
      timed.putInt(BatchFormat.CRC, BatchFormat.computeCrc(timed, 0));
      return timed;
    }
    BatchBuilder builder = new BatchBuilder(batch.remaining());
    if (BatchFormat.producerId(batch, 0) >= 0) {
      builder.producer(BatchFormat.producerId(batch, 0), BatchFormat.producerEpoch(batch, 0),
          BatchFormat.baseSequence(batch, 0));
    }
    if (BatchFormat.isTransactional(batch, 0)) {
      builder.transactional();
    }
    WriteGuard guard = GuardFormat.of(batch, 0);
    if (guard != null) {
      builder.guard(guard);
    }
    try {
      RecordCursor cursor = new RecordCursor(batch, 0);
      while (cursor.next()) {
        if (cursor.timestamp() < TimestampRules.NONE) {
          return null;
        }
        builder.add(cursor.timestamp() == TimestampRules.NONE ? nowMs : cursor.timestamp(), cursor.key(),
            cursor.value(), cursor.headers());
      }
    } catch (MalformedBatchException e) {
      return null; // The append rejects the malformed batch later.
    }
    return builder.count() == 0
        ? null
        : builder.build(Compression.ofAttributes(BatchFormat.attributes(batch, 0)));
  }

  /** Applies {@code LogAppendTime} in place, so that all records of the batch have the timestamp {@code nowMs}. */
  public static void stampAll(ByteBuffer buffer, int at, long nowMs) {
    buffer.putShort(at + BatchFormat.ATTRIBUTES,
        (short) (BatchFormat.attributes(buffer, at) | BatchFormat.LOG_APPEND_TIME_BIT));
    buffer.putLong(at + BatchFormat.MAX_TIMESTAMP, nowMs);
    buffer.putInt(at + BatchFormat.CRC, BatchFormat.computeCrc(buffer, at));
  }
}
