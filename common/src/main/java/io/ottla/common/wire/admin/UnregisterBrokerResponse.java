package io.ottla.common.wire.admin;

/** The response to an {@link UnregisterBrokerRequest}. */
public record UnregisterBrokerResponse(long metadataIndex) implements AdminResponse {}
