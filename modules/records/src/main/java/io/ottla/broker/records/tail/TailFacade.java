package io.ottla.broker.records.tail;

import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entry point of live tails and searches, with ACLs, quotas and the connection limits. Thread-safe. */
public final class TailFacade {
  private final RecordGatewayFactory gateways;
  private final TailLimits limits;
  private final Access access;

  public TailFacade(RecordGatewayFactory gateways, TailLimits limits, Access access) {
    this.gateways = gateways;
    this.limits = limits;
    this.access = access;
  }

  /**
   * Admits a live tail, which outlives its request. The caller must close the result.
   *
   * @param transport the tail's connection, which must not reference the request
   * @param group the consumer group, or null for the tail of a partition or a topic
   */
  public AuthorizedTail forClient(RequestContext request, ClientTransport transport, List<String> topics,
      @Nullable String group) {
    return new AuthorizedTail(gateways, access, request.detached(transport), limits, topics, group);
  }
}
