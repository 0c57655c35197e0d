package io.ottla.broker.gateway;

import io.ottla.common.security.Caller;
import java.util.List;

/** Creates queue gateways that act on behalf of given callers, as {@link GatewayFactory} does. Thread-safe. */
@FunctionalInterface
public interface QueueGatewayFactory {
  ClusterQueueGateway queues(List<Caller> callers);
}
