package io.ottla.controller.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the log. The storage thread applies writes in {@code writeId} order.
 *
 * @param writeId the sequence number of the write within this process, starting at 1
 * @param resetTo if not null, a durable snapshot: the whole log is discarded first and continues after this snapshot
 * @param truncateFrom the first index to remove, or 0 for none; the truncation is flushed before anything is appended
 * @param entries the entries to append afterwards, contiguous with the remaining log
 * @param dropTo the last index that may be deleted because a durable snapshot covers it, or 0 for none
 */
public record LogWrite(long writeId, @Nullable SnapshotId resetTo, long truncateFrom, List<LogEntry> entries,
    long dropTo) {
  public LogWrite {
    entries = List.copyOf(entries);
    if (resetTo == null && truncateFrom == 0 && entries.isEmpty() && dropTo == 0) {
      throw new IllegalArgumentException("log write " + writeId + " is empty");
    }
  }

  public boolean truncates() {
    return truncateFrom != 0;
  }
}
