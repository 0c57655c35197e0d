package io.ottla.broker.remote.store;

/** Orders uploads after the checkpoint that a restore needs to interpret them. Thread-safe. */
@FunctionalInterface
public interface CheckpointGate {
  CheckpointGate OPEN = _ -> {};

  /**
   * Blocks until the bucket has a checkpoint with the topics and schemas of the metadata at the given index. Returns
   * without a request if that is already known. Throws after a timeout, and the caller then retries later.
   */
  void await(long metadataIndex);
}
