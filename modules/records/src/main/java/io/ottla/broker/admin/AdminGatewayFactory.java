package io.ottla.broker.admin;

import io.ottla.common.security.Caller;
import java.util.List;

/**
 * Creates gateways that act on behalf of given callers. The gateways perform no authorization, so protocol adapters
 * must use {@link AdminFacade} instead. They include the callers in every request that they forward, and the receiving
 * node authorizes that request again. An empty list of callers means the broker itself. Thread-safe.
 */
@FunctionalInterface
public interface AdminGatewayFactory {
  AdminGateway admin(List<Caller> callers);
}
