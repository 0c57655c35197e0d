package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;

/** The entry point of queues and subscriptions, with ACLs and quotas. Thread-safe. */
public final class QueueFacade {
  private final QueueGatewayFactory gateways;
  private final AdminFacade admin;
  private final Access access;

  public QueueFacade(QueueGatewayFactory gateways, AdminFacade admin, Access access) {
    this.gateways = gateways;
    this.admin = admin;
    this.access = access;
  }

  public AuthorizedQueues forClient(RequestContext context) {
    return new AuthorizedQueues(gateways, admin.forClient(context), access, context);
  }
}
