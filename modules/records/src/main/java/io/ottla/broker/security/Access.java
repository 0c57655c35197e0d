package io.ottla.broker.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.wire.admin.AdminRequest;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authorizes operations for a {@link RequestContext} against the current ACLs. Thread-safe. */
public final class Access {
  private final AclEnforcer enforcer;
  private final boolean isAuthenticationEnabled;
  private final Supplier<SecurityImage> image;

  public Access(ClientSecurity settings, Supplier<SecurityImage> image, MeterRegistry meters) {
    this.enforcer = new AclEnforcer(settings, operation -> denied(meters, operation).increment());
    this.isAuthenticationEnabled = !settings.mechanisms().isEmpty();
    this.image = image;
    for (AclOperation operation : AclOperation.values()) {
      denied(meters, operation);
    }
  }

  private static Counter denied(MeterRegistry meters, AclOperation operation) {
    return Counter.builder("ottla.authz.denied").description("Requests denied by ACLs")
        .tag("operation", operation.name().toLowerCase(Locale.ROOT)).register(meters);
  }

  /** Returns whether ACLs are enforced. If not, every client may perform every operation. */
  public boolean enforcesAcls() {
    return enforcer.isEnabled();
  }

  /** Returns whether authentication is enabled, so that clients have distinct principals. */
  public boolean isAuthenticationEnabled() {
    return isAuthenticationEnabled;
  }

  public boolean allows(RequestContext context, AclOperation operation, ResourceType type, String name) {
    return allows(context.caller(), operation, type, name);
  }

  public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
    return !enforcesAcls() || enforcer.allow(image.get(), caller, operation, type, name);
  }

  /** Returns whether there is a resource name, existing or not, on which the ACLs allow the operation. */
  public boolean allowsOnAny(RequestContext context, AclOperation operation, ResourceType type) {
    // No topic or queue has this character in its name, so no ACL for a longer prefix or for a real one matches.
    String rest = "?";
    return allows(context, operation, type, rest) || image.get().acls().stream()
        .filter(acl -> acl.type() == type && acl.permission() == Permission.ALLOW)
        .map(acl -> acl.pattern() == PatternType.PREFIXED ? acl.name() + rest : acl.name()).distinct()
        .anyMatch(name -> allows(context, operation, type, name));
  }

  /**
   * Checks that the credentials are still valid and that the ACLs allow the operation. Long-lived requests call this
   * method repeatedly.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED; or NOT_AUTHORIZED, whether or not the resource
   *     exists
   */
  public void require(RequestContext context, AclOperation operation, ResourceType type, String name) {
    context.authentication().revalidate();
    if (enforcesAcls()) {
      enforcer.require(image.get(), context.caller(), operation, type, name);
    }
  }

  /** Checks the credentials and the ACLs for each action. */
  public void requireAll(RequestContext context, List<Action> actions) {
    actions.forEach(one -> require(context, one.operation(), one.type(), one.name()));
  }

  /** Returns false instead of throwing NOT_AUTHORIZED. Unlike {@link #allows}, it counts and audits a denial. */
  public boolean tryRequire(RequestContext context, AclOperation operation, ResourceType type, String name) {
    try {
      require(context, operation, type, name);
      return true;
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.NOT_AUTHORIZED) {
        throw e;
      }
      return false;
    }
  }

  /** Returns whether the caller may alter the cluster, which every caller may unless ACLs are enforced. */
  public boolean isAdministrator(RequestContext context) {
    return allows(context, AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
  }

  /**
   * Returns the user to charge for the memory of committed offsets and transactional ids, or null if no per-user limit
   * applies. Administrators are exempt, because restoring a backup writes the groups of all users.
   */
  public @Nullable String limitedUser(RequestContext context) {
    boolean exempt = enforcesAcls() && isAdministrator(context);
    return isAuthenticationEnabled && !exempt ? context.caller().principal() : null;
  }

  /** Checks the credentials and the ACLs for an operation on the cluster resource. */
  public void requireOnCluster(RequestContext context, AclOperation operation) {
    require(context, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
  }

  /** Checks the credentials and the ACLs for an admin request. */
  public void require(RequestContext context, AdminRequest<?> request) {
    context.authentication().revalidate();
    if (enforcesAcls()) {
      enforcer.require(image.get(), context.caller(), request);
      if (!context.authentication().byPassword()) {
        enforcer.requireWithoutPassword(image.get(), context.caller(), request);
      }
    }
  }
}
