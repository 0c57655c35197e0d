package io.ottla.broker.group.core;

import org.jspecify.annotations.Nullable;

/**
 * The Kafka client behind a group member.
 *
 * @param instanceId the {@code group.instance.id} of a static member, which keeps its partitions across a restart
 */
public record MemberClient(String clientId, String host, @Nullable String instanceId, @Nullable String rack) {}
