package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.BatchBuilder;
import java.util.List;
import java.util.function.LongSupplier;

/** The {@link StateLog} that appends a coordinator's records to its partition of an internal topic. */
public record LeaderStateLog(Leadership leadership, LongSupplier timeMs) implements StateLog {
  /** The target batch size. Even with the largest record, a batch stays well below the topic's size limit. */
  private static final int BATCH_BYTES = 512 * 1024;
  private static final int FIRST_BYTES = 512;

  @Override
  public long append(List<StateRecord> records) {
    long end = -1;
    BatchBuilder batch = new BatchBuilder(FIRST_BYTES);
    for (StateRecord record : records) {
      if (batch.count() > 0
          && batch.sizeInBytes() + BatchBuilder.maxRecordSize(record.key(), record.value(), List.of()) > BATCH_BYTES) {
        end = append(batch, end);
      }
      batch.add(timeMs.getAsLong(), record.key(), record.value(), List.of());
    }
    return append(batch, end);
  }

  /**
   * @param before the end offset of the preceding batches of this append, or -1 for the first batch
   */
  private long append(BatchBuilder batch, long before) {
    try {
      long end = leadership.append(batch.build());
      batch.reset();
      return end;
    } catch (OttlaException e) {
      if (before >= 0 && e.code().outcome() == Outcome.REFUSED) {
        throw new OttlaException(ErrorCode.INDETERMINATE, "Only the first records were written: " + e.getMessage());
      }
      throw e;
    }
  }

  @Override
  public long highWatermark() {
    return leadership.highWatermark();
  }
}
