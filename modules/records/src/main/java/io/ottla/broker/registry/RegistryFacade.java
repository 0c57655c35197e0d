package io.ottla.broker.registry;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.metadata.registry.RegistryImage;
import java.util.function.Consumer;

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

  /** @param warnings receives the warnings for the client's response */
  public SchemaClient client(RequestContext context, Consumer<String> warnings) {
    return new AuthorizedSchemaClient(admin.forClient(context), access, context, warnings);
  }

  /** Like {@link AuthorizedRegistry#register}, with a warning if the version changes the keys of a topic. */
  public RegisteredVersion register(RequestContext context, String subject, Submission submission,
      Consumer<String> warnings) {
    RegistryImage before = schemas.image();
    RegisteredVersion added = forClient(context).register(subject, submission, warnings);
    client(context, warnings).warnOfKeyChange(before, subject, added.version().version(), added.version().id());
    return added;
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
