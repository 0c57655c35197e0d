package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Creates group gateways that act on behalf of given callers, as {@link AdminGatewayFactory} does. Thread-safe. */
@FunctionalInterface
public interface GroupGatewayFactory {
  /** @param connected returns whether the client still waits for the response */
  GroupGateway groups(List<Caller> callers, BooleanSupplier connected);

  /** Returns the gateway for the broker's own requests, for which no client waits. */
  default GroupGateway forBroker() {
    return groups(List.of(), () -> true);
  }
}
