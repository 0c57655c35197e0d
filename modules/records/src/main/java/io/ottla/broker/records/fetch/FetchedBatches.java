package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordMemory;
import java.util.function.Predicate;

/** Decodes the batches that a leader has returned, and limits how many reads decompress concurrently. */
public final class FetchedBatches {
  /** Shared by all reads of this process, like the heap that it protects. */
  private static final DecompressionLimit DECOMPRESSION = DecompressionLimit.waiting();

  private FetchedBatches() {
  }

  public static void visit(ReadOutcome.Ok found, RecordMemory memory, Predicate<RecordCursor> visitor) {
    if (RecordBatches.anyCompressed(found.batches())) {
      DECOMPRESSION.run(() -> {
        decode(found, memory, visitor);
        return true;
      });
    } else {
      decode(found, memory, visitor);
    }
  }

  private static void decode(ReadOutcome.Ok found, RecordMemory memory, Predicate<RecordCursor> visitor) {
    try {
      RecordBatches.visit(found.batches(), found.startOffset(), found.highWatermark(), memory, visitor);
    } catch (MalformedBatchException e) {
      throw corruptedInTransit(found);
    }
  }

  /** Creates the error for a corrupt batch. The leader verifies checksums, so the batch was corrupted in transit. */
  public static OttlaException corruptedInTransit(ReadOutcome.Ok found) {
    return new OttlaException(ErrorCode.STORAGE_ERROR,
        "The records from offset " + found.startOffset() + " were corrupted in transit from the leader. Retry the "
            + "read.");
  }
}
