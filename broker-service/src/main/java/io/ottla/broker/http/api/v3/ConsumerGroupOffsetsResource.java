package io.ottla.broker.http.api.v3;

import java.util.List;

/** All commits and start positions of a group, sorted by topic and partition. */
public record ConsumerGroupOffsetsResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
    List<ConsumerGroupOffsetResource> offsets) {}
