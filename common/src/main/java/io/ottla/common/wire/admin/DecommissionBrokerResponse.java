package io.ottla.common.wire.admin;

/**
 * The response to a {@link DecommissionBrokerRequest}.
 *
 * @param replicas the number of replicas that the broker currently hosts
 */
public record DecommissionBrokerResponse(int replicas, long metadataIndex) implements AdminResponse {}
