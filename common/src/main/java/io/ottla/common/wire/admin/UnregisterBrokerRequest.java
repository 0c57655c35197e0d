package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/brokers/unregister}, which removes the registration of a broker that is
 * out of service and hosts no replicas.
 */
public record UnregisterBrokerRequest(int brokerId) implements AdminRequest<UnregisterBrokerResponse> {}
