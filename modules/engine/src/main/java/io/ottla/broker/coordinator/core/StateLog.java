package io.ottla.broker.coordinator.core;

import java.util.List;

/** A coordinator's access to its partition of an internal topic, valid for one leader epoch. */
public interface StateLog {
  /**
   * Appends the records in order, without waiting for replication. The records may span several batches, so a leader
   * failure can lose a suffix of them. Callers order the records so that such a loss is harmless.
   *
   * @return the offset after the last record
   * @throws io.ottla.common.error.OttlaException if not all records were appended. The outcome {@code REFUSED}
   *     guarantees that none were
   */
  long append(List<StateRecord> records);

  long highWatermark();
}
