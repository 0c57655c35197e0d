package io.ottla.common.wire.admin;

/** The response to a {@link DecommissionBrokerRequest}, with the number of replicas that the broker still hosts. */
public record DecommissionBrokerResponse(int replicas, long metadataIndex) implements AdminResponse {}
