package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.metadata.queue.Generations;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * A write-ahead copy of the seeks in a queue's definition. Every queue stores it before any state that depends on it.
 * After a quorum recovery from outdated metadata, the copy restores lost seeks, and its absence reveals a lost
 * deletion.
 *
 * @param discarded whether a deletion may have discarded the queue's progress
 */
public record StoredSeeks(boolean discarded, Generations generations, List<Long> startOffsets) {
  private static final StoredSeeks DELETION = new StoredSeeks(true, new Generations(List.of(), 0, 0), List.of());

  static StoredSeeks read(RecordReader in) {
    return new StoredSeeks(in.flag(), new Generations(in.list(in::natural), in.natural(), in.natural()),
        in.list(in::number));
  }

  StateRecord record(UUID queueId) {
    RecordWriter out = QueueRecordFormat.value().flag(discarded);
    out.list(generations.listed(), generation -> out.number(generation));
    out.number(generations.others()).number(generations.copies()).list(startOffsets, out::number);
    return new StateRecord(key(queueId), out.bytes());
  }

  static byte[] key(UUID queueId) {
    return QueueRecordFormat.key(QueueRecordFormat.SEEKS, queueId).bytes();
  }

  /** Returns the definition with those of these seeks that are later than its own. */
  QueueDefinition addTo(QueueDefinition definition) {
    return definition.withLaterSeeks(generations, startOffsets);
  }

  /** Orders the tombstones of a deleted queue so that every prefix of the result shows the deletion. */
  public static List<StateRecord> deletion(UUID queueId, List<StateRecord> tombstones) {
    byte[] key = key(queueId);
    List<StateRecord> records = new ArrayList<>(tombstones);
    if (records.removeIf(record -> Arrays.equals(record.key(), key))) {
      records.addFirst(DELETION.record(queueId));
      records.add(new StateRecord(key, null));
    }
    return records;
  }
}
