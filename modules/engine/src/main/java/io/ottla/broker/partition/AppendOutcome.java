package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.RecordsRejectedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of appending a batch to a partition. */
public sealed interface AppendOutcome {
  /**
   * The batch was acknowledged at the requested acks level.
   *
   * @param baseOffset the offset of the batch's first record
   * @param leaderEpoch the leader epoch in which the batch was appended
   * @param logStartOffset the first readable offset
   * @param time the timestamp that the leader assigned to all records or to those without one; null if the leader
   *     assigned none or the value is no longer known
   */
  record Ok(long baseOffset, int leaderEpoch, long logStartOffset, @Nullable AssignedTimestamp time)
      implements
        AppendOutcome {
    /** Creates the result for a batch whose records all have producer-supplied timestamps. */
    public Ok(long baseOffset, int leaderEpoch, long logStartOffset) {
      this(baseOffset, leaderEpoch, logStartOffset, null);
    }
  }

  /**
   * The batch was rejected, or its outcome is unknown; {@link ErrorCode#outcome()} distinguishes the two. NOT_LEADER is
   * used only if nothing was appended.
   *
   * @param records the invalid records that caused the rejection, if the other records would be accepted; empty if the
   *     error applies to the whole batch
   */
  record Failed(ErrorCode code, String message, List<RecordError> records) implements AppendOutcome {
    public Failed {
      records = List.copyOf(records);
    }

    public Failed(ErrorCode code, String message) {
      this(code, message, List.of());
    }

    public static Failed of(OttlaException e) {
      return new Failed(e.code(), e.getMessage(),
          e instanceof RecordsRejectedException rejected ? rejected.records() : List.of());
    }
  }
}
