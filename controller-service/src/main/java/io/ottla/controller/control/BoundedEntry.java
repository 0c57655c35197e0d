package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.json.MetadataJson;
import java.util.ArrayList;
import java.util.List;

/**
 * A size-limited builder for one log entry, which collects as many records of a large change as fit. Its limits are far
 * below the maximum entry size, because generating, applying and encoding an entry delays the Raft heartbeats, which
 * run on the same thread. The margin also leaves space for a final record, such as one that fences a broker.
 */
final class BoundedEntry {
  /** The record limit per entry. Generating, applying and encoding this many records takes about 10 ms. */
  static final int MAX_RECORDS = 2_000;
  private static final int MAX_BYTES = MetadataRecord.MAX_ENTRY_BYTES / 2;

  private final int maxRecords;
  private final List<MetadataRecord> records = new ArrayList<>();
  private int bytes;
  private boolean full;

  BoundedEntry(int maxRecords) {
    this.maxRecords = maxRecords;
  }

  /** Adds a record if it fits. After one record has been dropped, all later records are dropped too. */
  void offer(MetadataRecord change) {
    int size = MetadataJson.sizeBound(change);
    full |= !records.isEmpty() && (records.size() >= maxRecords || bytes + size > MAX_BYTES);
    if (!full) {
      records.add(change);
      bytes += size;
    }
  }

  /** Returns whether a record has been dropped because it did not fit, so the caller can stop generating records. */
  boolean isFull() {
    return full;
  }

  List<MetadataRecord> records() {
    return records;
  }

  /** Returns the collected records followed by {@code last}. Must not be called if a record has been dropped. */
  List<MetadataRecord> endingWith(MetadataRecord last) {
    if (full) {
      throw new IllegalStateException(
          "cannot add the final record: the entry is full after " + records.size() + " records");
    }
    List<MetadataRecord> all = new ArrayList<>(records);
    all.add(last);
    return all;
  }
}
