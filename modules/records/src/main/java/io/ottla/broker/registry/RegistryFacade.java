package io.ottla.broker.registry;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.security.RequestContext;

/** The entry point of the schema registry, which returns operations that enforce ACLs. Thread-safe. */
public final class RegistryFacade {
  private final AdminFacade admin;
  private final RegisteredSchemas schemas;
  private final RegistryAccess access;
  private final SchemaMatcher matcher;

  public RegistryFacade(AdminFacade admin, RegisteredSchemas schemas, RegistryAccess access) {
    this.admin = admin;
    this.schemas = schemas;
    this.access = access;
    this.matcher = new SchemaMatcher(schemas);
  }

  public AuthorizedRegistry forClient(RequestContext context) {
    return new AuthorizedRegistry(admin.forClient(context), schemas, matcher, access, context);
  }

  public SubjectQueries queries(RequestContext context) {
    return new SubjectQueries(schemas, access, context);
  }

  public RegistryAdmin admin(RequestContext context) {
    return new RegistryAdmin(admin.forClient(context), schemas, access, context);
  }
}
