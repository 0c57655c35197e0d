package io.ottla.broker.log.port;

import io.ottla.common.id.TopicIdPartition;
import java.util.UUID;

/**
 * The metadata that identifies a replica's directory. It is durable before the first append.
 *
 * @param id the partition; directories are always matched by this id, never by topic name
 * @param topicName the topic name, for information only
 * @param replicaIncarnation the random id that was assigned when this replica's log was created
 */
public record PartitionMetadata(TopicIdPartition id, String topicName, UUID replicaIncarnation) {}
