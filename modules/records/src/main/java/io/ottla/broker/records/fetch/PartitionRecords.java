package io.ottla.broker.records.fetch;

import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import java.util.List;

/** Records of one partition, in offset order. */
public record PartitionRecords(int partition, PackedRecords records) {
  public PartitionRecords(int partition, List<Record> records) {
    this(partition, PackedRecords.of(records));
  }
}
