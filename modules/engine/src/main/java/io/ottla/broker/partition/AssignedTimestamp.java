package io.ottla.broker.partition;

import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.TimestampRules;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timestamp that a leader assigned to the records of a batch.
 *
 * @param ms milliseconds since the Unix epoch
 * @param toAll true if all records received the timestamp ({@code LogAppendTime}), false if only the records without a
 *     timestamp did
 */
public record AssignedTimestamp(long ms, boolean toAll) {
  /**
   * Returns the timestamp that an append assigned, or null if it assigned none.
   *
   * @param sent the batch as the producer sent it
   * @param appended the same batch as it is stored in the log
   * @param filledMs the timestamp that the append used for any records without one
   */
  public static @Nullable AssignedTimestamp ofAppend(ByteBuffer sent, ByteBuffer appended, long filledMs) {
    if (BatchFormat.hasAppendTime(appended, appended.position())) {
      return new AssignedTimestamp(BatchFormat.maxTimestamp(appended, appended.position()), true);
    }
    return LeaderTime.isMissing(sent, sent.position()) ? new AssignedTimestamp(filledMs, false) : null;
  }

  /**
   * Returns the timestamp that a leader assigned when a retried batch was first appended.
   *
   * @param sent the retried batch, or null if its records may differ from those of the original
   * @param header the header of the original batch
   * @param stored reads the whole original batch, which is needed only if the header cannot contain the timestamp
   * @return null if no timestamp was assigned, or if the records that received it have been removed
   */
  public static @Nullable AssignedTimestamp ofOriginal(@Nullable ByteBuffer sent, ByteBuffer header,
      Supplier<ByteBuffer> stored) {
    if (BatchFormat.hasAppendTime(header, 0)) {
      return new AssignedTimestamp(BatchFormat.maxTimestamp(header, 0), true);
    }
    if (sent == null || !LeaderTime.isMissing(sent, sent.position()) || !BatchFormat.hasData(header, 0)) {
      return null;
    }
    if (BatchFormat.maxTimestamp(sent, sent.position()) == TimestampRules.NONE
        && BatchFormat.lastOffsetDelta(header, 0) <= BatchFormat.lastOffsetDelta(sent, sent.position())) {
      // No record of the original had a timestamp, so all of them received the same one.
      return new AssignedTimestamp(BatchFormat.maxTimestamp(header, 0), false);
    }
    // A leader adds timestamps only to records that take at most a twentieth of its heap.
    int missing = first(sent).read(RecordMemory.UNLIMITED, AssignedTimestamp::firstWithoutTime);
    return missing < 0 ? null
        : first(stored.get()).<@Nullable AssignedTimestamp, RuntimeException>read(RecordMemory.UNLIMITED,
            cursor -> timeAt(cursor, missing));
  }

  private static @Nullable AssignedTimestamp timeAt(RecordCursor cursor, int offsetDelta) {
    while (cursor.next()) {
      if (cursor.offsetDelta() == offsetDelta) {
        return new AssignedTimestamp(cursor.timestamp(), false);
      }
    }
    return null;
  }

  private static RecordBatch first(ByteBuffer batches) {
    return RecordBatches.verified(batches.duplicate()).getFirst();
  }

  private static int firstWithoutTime(RecordCursor cursor) {
    while (cursor.next()) {
      if (cursor.timestamp() == TimestampRules.NONE) {
        return cursor.offsetDelta();
      }
    }
    return -1;
  }
}
