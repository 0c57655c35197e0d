package io.ottla.broker.records.direct;

/**
 * The transaction in which a produce request writes.
 *
 * @param addsPartitions whether a partition joins the transaction by being written to, as in KIP-890. Otherwise the
 *     producer must have added the partition.
 */
public record ProduceTransaction(String id, boolean addsPartitions) {}
