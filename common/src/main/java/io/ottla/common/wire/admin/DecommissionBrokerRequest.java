package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/brokers/decommission}. The controller reassigns the broker's replicas to
 * other brokers and then unregisters the broker.
 *
 * @param cancel whether to cancel a decommissioning that is in progress
 */
public record DecommissionBrokerRequest(int brokerId,
    boolean cancel) implements AdminRequest<DecommissionBrokerResponse> {}
