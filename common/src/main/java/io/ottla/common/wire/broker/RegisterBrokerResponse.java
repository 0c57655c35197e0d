package io.ottla.common.wire.broker;

/** The response to a {@link RegisterBrokerRequest}. The broker epoch is the index of the registration's log entry. */
public record RegisterBrokerResponse(String clusterId, long brokerEpoch) {}
