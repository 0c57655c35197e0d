package io.ottla.broker.gateway;

import io.ottla.common.security.Caller;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Creates gateways that act for given callers. The gateways authorize nothing, so protocol adapters must not use them.
 * They name the callers in every request that they forward, and the receiving node authorizes that request again. An
 * empty list stands for the broker itself. Thread-safe.
 */
public interface GatewayFactory {
  RecordGateway records(List<Caller> callers);

  /** @param connected returns whether the client still waits for the response */
  GroupGateway groups(List<Caller> callers, BooleanSupplier connected);

  AdminGateway admin(List<Caller> callers);
}
