package io.ottla.common.wire.broker;

/**
 * The response to a {@link RegisterBrokerRequest}.
 *
 * @param brokerEpoch the new broker epoch, which is the index of the registration's log entry
 */
public record RegisterBrokerResponse(String clusterId, long brokerEpoch) {}
