package io.ottla.common.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The time that a partition's leader gives to records. Producers inside the cluster send a record without a time with
 * {@link TimestampRules#NONE}, in a batch whose base timestamp is the same. Stateless; never moves a buffer's position.
 */
public final class LeaderTime {
  private LeaderTime() {
  }

  /** Whether a batch has records without a time. */
  public static boolean isMissing(ByteBuffer buffer, int at) {
    return buffer.getLong(at + BatchFormat.BASE_TIMESTAMP) == TimestampRules.NONE;
  }

  /**
   * The batches between the buffer's position and limit with this time on every record that has none: a new buffer, or
   * the same if there is nothing to do.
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
      // None has one, so the records' bytes can stay: they count from the base.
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
      return null; // the append checks it anyway
    }
    return builder.count() == 0
        ? null
        : builder.build(Compression.ofAttributes(BatchFormat.attributes(batch, 0)));
  }

  /** Gives all records of the batch at {@code at} this time, in place, as {@code LogAppendTime} asks. */
  public static void stampAll(ByteBuffer buffer, int at, long nowMs) {
    buffer.putShort(at + BatchFormat.ATTRIBUTES,
        (short) (BatchFormat.attributes(buffer, at) | BatchFormat.LOG_APPEND_TIME_BIT));
    buffer.putLong(at + BatchFormat.MAX_TIMESTAMP, nowMs);
    buffer.putInt(at + BatchFormat.CRC, BatchFormat.computeCrc(buffer, at));
  }
}
