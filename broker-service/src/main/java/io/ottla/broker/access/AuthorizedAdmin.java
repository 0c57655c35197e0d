package io.ottla.broker.access;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.common.wire.AdminRequest;
import io.ottla.common.wire.AdminResponse;

/** Lets clients change what they may, and notes what was changed by whom. */
final class AuthorizedAdmin implements AdminGateway {
  private final AdminGateway admin;
  private final Access access;
  private final RequestContext context;

  /** Passes on to {@code admin} what {@code access} allows. */
  AuthorizedAdmin(AdminGateway admin, Access access, RequestContext context) {
    this.admin = admin;
    this.access = access;
    this.context = context;
  }

  @Override
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    access.require(context, request);
    return AuditedChanges.run(context.caller(), request, () -> admin.administer(request));
  }
}
