package io.ottla.controller.raft;

/** A task that the core submits to the storage thread, which executes tasks in submission order. */
public sealed interface StorageTask {
  record ChangeLog(LogWrite write) implements StorageTask {}

  record ChangeSnapshots(SnapshotWrite write) implements StorageTask {}
}
