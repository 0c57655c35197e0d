package io.ottla.controller.raft;

/** A task that the core submits to the storage thread, which executes tasks in submission order. */
public sealed interface StorageTask {
  /** A change to the log. */
  record ChangeLog(LogWrite write) implements StorageTask {}

  /** A change to the stored snapshots. */
  record ChangeSnapshots(SnapshotWrite write) implements StorageTask {}
}
