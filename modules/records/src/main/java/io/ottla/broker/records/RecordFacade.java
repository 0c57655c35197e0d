package io.ottla.broker.records;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import java.util.List;

/** The entry point of producing and fetching, with ACLs and quotas. Thread-safe. */
public final class RecordFacade {
  private final RecordGatewayFactory gateways;
  private final DirectGateway direct;
  private final TransactionVerifier verifier;
  private final AdminFacade admin;
  private final Access access;

  /** @param direct forwards nothing, so it needs no callers */
  public RecordFacade(RecordGatewayFactory gateways, DirectGateway direct, TransactionVerifier verifier,
      AdminFacade admin, Access access) {
    this.gateways = gateways;
    this.direct = direct;
    this.verifier = verifier;
    this.admin = admin;
    this.access = access;
  }

  public RecordGateway forClient(RequestContext context) {
    return new AuthorizedRecords(gateways.records(List.of(context.caller())), access, context,
        topic -> admin.autoCreate(context, topic));
  }

  /** Returns the operations on the partitions that this broker leads, for clients that find the leaders themselves. */
  public AuthorizedPartitions forKafkaClient(RequestContext context) {
    return new AuthorizedPartitions(direct, verifier, access, context);
  }
}
