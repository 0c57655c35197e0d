package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.RefusedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of an append. */
public sealed interface AppendOutcome {
  /**
   * Acknowledged as asked.
   *
   * @param baseOffset offset of the batch's first record
   * @param leaderEpoch epoch in which it was appended
   * @param logStartOffset first readable offset
   * @param time what the leader gave to the records, or to those without a timestamp; null if nothing, or if that is
   *     not known any more
   */
  record Ok(long baseOffset, int leaderEpoch, long logStartOffset, @Nullable GivenTime time)
      implements
        AppendOutcome {
    /** The records have their own timestamps. */
    public Ok(long baseOffset, int leaderEpoch, long logStartOffset) {
      this(baseOffset, leaderEpoch, logStartOffset, null);
    }
  }

  /**
   * Refused, or unknown: {@link ErrorCode#outcome()} says which. NOT_LEADER only when nothing was appended.
   *
   * @param records those for which the batch was refused, while the others would be taken; empty if it is not about
   *     single records
   */
  record Failed(ErrorCode code, String message, List<RefusedRecord> records) implements AppendOutcome {
    public Failed {
      records = List.copyOf(records);
    }

    /** It is not about single records. */
    public Failed(ErrorCode code, String message) {
      this(code, message, List.of());
    }
  }
}
