package io.ottla.broker.records.direct;

/**
 * The transaction in which a produce request writes.
 *
 * @param addsPartitions whether a partition joins the transaction by being written to, as in KIP-890. Otherwise the
 *     producer must have added the partition.
 * @param mayBeKafkaJs whether the client uses neither KIP-890 nor a library name. kafkajs can repeat the sequence
 *     numbers of an aborted transaction, and assigns records without a key to other partitions in a retry.
 */
public record ProduceTransaction(String id, boolean addsPartitions, boolean mayBeKafkaJs) {
  /** Returns whether a batch that may be a delayed copy is rejected once; see {@link RetryDetector}. */
  boolean provesAgeByRetry() {
    return !addsPartitions && !mayBeKafkaJs;
  }
}
