package io.ottla.controller.raft;

import java.util.List;
import java.util.Set;

/** A single operation of the storage thread. A crash may occur between any two steps. */
public sealed interface StorageStep {
  /** Discards the log, which then continues after a durable snapshot. The reset is durable when the step completes. */
  record Reset(SnapshotId snapshot) implements StorageStep {}

  /** Removes the entry at the given index and all later entries. */
  record Truncate(long fromIndex) implements StorageStep {}

  record Append(List<LogEntry> entries) implements StorageStep {}

  /** Flushes all previous log writes to disk. A failure is fatal. */
  record Flush() implements StorageStep {}

  /** Deletes the start of the log, which a durable snapshot covers. */
  record DropPrefix(long lastIndex) implements StorageStep {}

  /** Writes a chunk of an incoming snapshot. */
  record ReceiveSnapshot(SnapshotId id, long position, byte[] bytes) implements StorageStep {}

  /** Verifies and flushes a received snapshot, and passes {@link RaftInput.SnapshotReceived} to the Raft thread. */
  record CompleteSnapshot(SnapshotId id, long totalBytes) implements StorageStep {}

  /** Deletes old snapshots that are not in use and not newer than {@code upTo}. */
  record PruneSnapshots(SnapshotId upTo, Set<SnapshotId> inUse) implements StorageStep {}

  /** Passes {@link RaftInput.Persisted} with the given write id to the Raft thread. */
  record ReportPersisted(long writeId) implements StorageStep {}
}
