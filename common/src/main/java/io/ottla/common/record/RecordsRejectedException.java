package io.ottla.common.record;

import io.ottla.common.error.OttlaException;
import java.util.List;

/** Thrown when a batch is rejected because of individual records. The batch would be accepted without those records. */
public final class RecordsRejectedException extends OttlaException {
  private static final long serialVersionUID = 1L;

  private final transient List<RecordError> records;

  /** The list of rejected records must not be empty. */
  public RecordsRejectedException(List<RecordError> records) {
    super(records.getFirst().code(), records.getFirst().message());
    this.records = List.copyOf(records);
  }

  /** Returns the rejected records, ordered by index. */
  public List<RecordError> records() {
    return records;
  }
}
