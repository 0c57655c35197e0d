package io.ottla.common.wire.admin;

/**
 * The response to a {@link CreatePartitionsRequest}.
 *
 * @param partitions the topic's new partition count
 * @param replicationFactor the number of replicas of each new partition
 * @param metadataIndex the index of the entry that added the partitions, or 0 for a validate-only request
 */
public record CreatePartitionsResponse(int partitions, int replicationFactor,
    long metadataIndex) implements AdminResponse {}
