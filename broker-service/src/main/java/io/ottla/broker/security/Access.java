package io.ottla.broker.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.wire.admin.AdminRequest;
import java.util.Locale;
import java.util.function.Supplier;

/** Authorizes operations for a {@link RequestContext} against the current ACLs. Thread-safe. */
public final class Access {
  private final AclEnforcer rights;
  private final boolean knowsCallers;
  private final Supplier<SecurityImage> image;

  /** @param image the lists as they are now */
  public Access(ClientSecurity settings, Supplier<SecurityImage> image, MeterRegistry meters) {
    this.rights = new AclEnforcer(settings, operation -> denied(meters, operation).increment());
    this.knowsCallers = !settings.mechanisms().isEmpty();
    this.image = image;
    for (AclOperation operation : AclOperation.values()) {
      denied(meters, operation);
    }
  }

  private static Counter denied(MeterRegistry meters, AclOperation operation) {
    return Counter.builder("ottla.authz.denied").description("Requests that access control lists did not allow")
        .tag("operation", operation.name().toLowerCase(Locale.ROOT)).register(meters);
  }

  /** Whether lists decide; else everybody may do everything. */
  public boolean isLimited() {
    return rights.areLimited();
  }

  /** Whether clients log in, so that one can be told from the other. */
  public boolean knowsCallers() {
    return knowsCallers;
  }

  /** Whether the client may do this. */
  public boolean allows(RequestContext context, AclOperation operation, ResourceType type, String name) {
    return !isLimited() || rights.allow(image.get(), context.caller(), operation, type, name);
  }

  /**
   * Returns only if the credentials are still valid and the ACLs allow the operation. Long-lived requests call this
   * method repeatedly.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED; or NOT_AUTHORIZED, whether the resource exists
   *     or not
   */
  public void require(RequestContext context, AclOperation operation, ResourceType type, String name) {
    context.authentication().revalidate();
    if (isLimited()) {
      rights.require(image.get(), context.caller(), operation, type, name);
    }
  }

  /** As the other form, for the cluster as a whole. */
  public void requireOnCluster(RequestContext context, AclOperation operation) {
    require(context, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
  }

  /** As the other form, for what an administrator asks for. */
  void require(RequestContext context, AdminRequest<?> request) {
    context.authentication().revalidate();
    if (isLimited()) {
      rights.require(image.get(), context.caller(), request);
      if (!context.authentication().byPassword()) {
        rights.requireWithoutPassword(image.get(), context.caller(), request);
      }
    }
  }
}
