package io.ottla.broker.records.produce;

import io.ottla.common.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The outcome of producing one record. */
public sealed interface RecordResult {
  /**
   * The record was acknowledged at the requested acks level.
   *
   * @param offset the record's offset, or -1 with {@link Acks#NONE}
   * @param timestamp the stored timestamp, or -1 if an earlier attempt wrote the record and it has already been deleted
   */
  record Written(int partition, long offset, long timestamp) implements RecordResult {}

  /**
   * The record was rejected or its outcome is unknown; the error code's outcome distinguishes the two cases.
   *
   * @param partition the target partition, or null if none was determined
   */
  record Failed(@Nullable Integer partition, ErrorCode code, String message) implements RecordResult {}
}
