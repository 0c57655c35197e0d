package io.ottla.broker.transaction;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;

/** The entry point of atomic writes, with ACLs and quotas. Thread-safe. */
public final class AtomicWriteFacade {
  private final AtomicWriteGateway gateway;
  private final AdminFacade admin;
  private final GroupFacade groups;
  private final Access access;

  public AtomicWriteFacade(AtomicWriteGateway gateway, AdminFacade admin, GroupFacade groups, Access access) {
    this.gateway = gateway;
    this.admin = admin;
    this.groups = groups;
    this.access = access;
  }

  public AuthorizedAtomicWrites forClient(RequestContext context) {
    return new AuthorizedAtomicWrites(gateway, admin, groups.forClient(context), access, context);
  }
}
