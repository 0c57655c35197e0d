package io.ottla.common.wire.broker;

import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/producer-ids}, with which a registered broker requests a block of
 * producer ids from the active controller. A retry allocates another block, so a lost response only wastes ids. A
 * request with a stale broker epoch is rejected.
 */
public record AllocateProducerIdsRequest(@Nullable String clusterId, int brokerId, long brokerEpoch) {}
