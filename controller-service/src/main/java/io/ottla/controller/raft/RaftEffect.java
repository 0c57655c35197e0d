package io.ottla.controller.raft;

/** A side effect that the driver executes on the Raft thread. A crash may occur between any two effects. */
public sealed interface RaftEffect {
  /** Persists the term and vote, blocking until they are durable. */
  record PersistHardState(HardState hardState) implements RaftEffect {}

  /** Enqueues a task for the storage thread without waiting for it. */
  record Store(StorageTask task) implements RaftEffect {}

  /** Sends a message without blocking. */
  record Send(RaftMessage message) implements RaftEffect {}

  /** Delivers a Raft event, such as a role change or a commit, to the controller. */
  record Notify(RaftNotice notice) implements RaftEffect {}
}
