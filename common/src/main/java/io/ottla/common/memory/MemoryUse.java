package io.ottla.common.memory;

/** The purposes for which memory is reserved. Each has a guaranteed share of the budget. */
public enum MemoryUse {
  /** Requests that write or change something: their bodies, their records and the batches built from them. */
  PRODUCE(true),
  /** Read requests: the stored batches, their records, and the response until the client has received it. */
  READ(false),
  /** Batches that other brokers forward, until they are acknowledged. */
  FORWARDED_PRODUCE(true),
  /** Reads that other brokers forward, and the reads of queue coordinators. */
  FORWARDED_READ(false),
  /** Replica fetches, as leader and as follower. When memory is low, they return less data but are never rejected. */
  REPLICATION(false);

  /** Whether a request fails unless it gets all the memory that it needs. A read can return less data instead. */
  final boolean indivisible;

  MemoryUse(boolean indivisible) {
    this.indivisible = indivisible;
  }
}
