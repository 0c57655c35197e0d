package io.ottla.common.wire.admin;

/**
 * @param partitions how many the topic has now
 * @param replicationFactor replicas of each new partition
 * @param metadataIndex index of the entry that added them; 0 when only validated
 */
public record CreatePartitionsResponse(int partitions, int replicationFactor,
    long metadataIndex) implements AdminResponse {}
