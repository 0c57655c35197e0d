package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.json.MetadataJson;
import java.util.List;

/**
 * The record count and size of an atomic change, which must fit into a single metadata log entry.
 *
 * @param bytes the encoded size, or an upper bound if that bound is already within the limit
 */
record EntrySize(int records, long bytes) {
  /** Measures a change. Encodes the records only if the estimated upper bound exceeds the entry size limit. */
  static EntrySize of(List<MetadataRecord> records) {
    long bound = 0;
    for (MetadataRecord change : records) {
      bound += MetadataJson.sizeBound(change);
    }
    return new EntrySize(records.size(),
        bound <= MetadataRecord.MAX_ENTRY_BYTES ? bound : MetadataJson.encode(records).length);
  }

  boolean fits() {
    return records <= MetadataRecord.MAX_PER_ENTRY && bytes <= MetadataRecord.MAX_ENTRY_BYTES;
  }

  /** Describes this size and the limits, for use in error messages. */
  String describe() {
    return records + " records of " + bytes + " bytes, and one entry holds at most " + MetadataRecord.MAX_PER_ENTRY
        + " records and " + MetadataRecord.MAX_ENTRY_BYTES + " bytes";
  }
}
