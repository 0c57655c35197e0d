package io.ottla.common.memory;

/** What memory is held for. Each use has a share that the others cannot take from it. */
public enum MemoryUse {
  /** Requests that write or change something: bodies, their records, the batches made of them. */
  PRODUCE(true),
  /**
   * Requests that read: stored batches, their records, the answer made of them, also for a client that takes it slowly.
   */
  READ(false),
  /** Batches that other brokers bring, until they are acknowledged. */
  FORWARDED_PRODUCE(true),
  /** Reads that other brokers ask for. */
  FORWARDED_READ(false),
  /** What followers fetch, and what this broker fetches as one: smaller pages, but never refused. */
  REPLICATION(false);

  /** Whether a request needs all that it asks for; reads are content with smaller pages. */
  final boolean indivisible;

  MemoryUse(boolean indivisible) {
    this.indivisible = indivisible;
  }
}
