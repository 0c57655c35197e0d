package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.common.security.Caller;
import java.util.List;

/** Creates queue gateways that act on behalf of given callers, as {@link AdminGatewayFactory} does. Thread-safe. */
@FunctionalInterface
public interface QueueGatewayFactory {
  ClusterQueueGateway queues(List<Caller> callers);
}
