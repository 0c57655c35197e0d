package io.ottla.broker.records;

import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.common.security.Caller;
import java.util.List;

/** Creates record gateways that act on behalf of given callers, as {@link AdminGatewayFactory} does. Thread-safe. */
@FunctionalInterface
public interface RecordGatewayFactory {
  RecordGateway records(List<Caller> callers);
}
