package io.ottla.broker.gateway;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Creates gateways that act on behalf of given callers. The gateways perform no authorization, so protocol adapters
 * must not use them directly. They include the callers in every request that they forward, and the receiving node
 * authorizes that request again. An empty list of callers means the broker itself. Thread-safe.
 */
public interface GatewayFactory {
  RecordGateway records(List<Caller> callers);

  /** @param connected returns whether the client still waits for the response */
  GroupGateway groups(List<Caller> callers, BooleanSupplier connected);

  /** Returns the gateway to the partitions that this broker leads. It forwards nothing, so it needs no callers. */
  DirectGateway direct();

  AdminGateway admin(List<Caller> callers);

  /** Returns the gateway to the transaction coordinators, which do not authorize a forwarded request again. */
  TransactionGateway transactions();
}
