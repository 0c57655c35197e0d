package io.ottla.controller.raft;

import java.util.Arrays;

/**
 * An entry of the metadata log. The payload is opaque to Raft, is shared, and must not be modified.
 *
 * @param index the position in the log, starting at 1 and without gaps
 * @param term the term of the leader that created the entry
 */
public record LogEntry(long index, long term, EntryType type, byte[] payload) {
  /** The bytes added to each entry's payload size, so that empty entries also count towards size limits. */
  public static final int OVERHEAD_BYTES = 32;

  public LogEntry {
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException("entry index=" + index + " term=" + term + ": both must be at least 1");
    }
  }

  /** Returns the size that counts towards all byte limits. */
  public int sizeInBytes() {
    return payload.length + OVERHEAD_BYTES;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LogEntry that && index == that.index && term == that.term && type == that.type
        && Arrays.equals(payload, that.payload);
  }

  @Override
  public int hashCode() {
    return (Long.hashCode(index) * 31 + Long.hashCode(term)) * 31 + Arrays.hashCode(payload);
  }

  @Override
  public String toString() {
    return index + ":" + term + ":" + type + "(" + payload.length + "B)";
  }
}
