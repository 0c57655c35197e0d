package io.ottla.common.memory;

/** The purposes for which memory is reserved. Each has a guaranteed share of the budget. */
public enum MemoryUse {
  /** Requests that write or change something: their bodies, their records and the batches built from them. */
  PRODUCE(true),
  /**
   * Read requests: the stored batches, their records and the response, including the time that a slow client takes to
   * receive it.
   */
  READ(false),
  /** Batches that other brokers forward, until they are acknowledged. */
  FORWARDED_PRODUCE(true),
  /** Reads that other brokers forward. */
  FORWARDED_READ(false),
  /**
   * Replica fetches, both as leader and as follower. When memory is low, they get smaller pages but are never rejected.
   */
  REPLICATION(false);

  /** Whether a request needs all the memory that it requests. Reads can use smaller pages instead. */
  final boolean indivisible;

  MemoryUse(boolean indivisible) {
    this.indivisible = indivisible;
  }
}
