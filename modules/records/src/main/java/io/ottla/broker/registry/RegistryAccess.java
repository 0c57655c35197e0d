package io.ottla.broker.registry;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Authorizes reads of schemas. A caller may read a version with DESCRIBE on its subject, or if a schema that the
 * caller may read refers to it. A caller may read an id if it may read any version with that id. Thread-safe.
 */
public final class RegistryAccess {
  private final Access access;
  private final BrokerView view;

  public RegistryAccess(Access access, BrokerView view) {
    this.access = access;
    this.view = view;
  }

  public boolean mayRead(RequestContext context, int id) {
    return mayRead(context.caller(), id);
  }

  public boolean mayRead(Caller caller, int id) {
    return !access.enforcesAcls() || mayReadAny(caller, view.image().registry().versionsOf(id));
  }

  boolean mayDescribe(Caller caller, String subject) {
    return access.allows(caller, AclOperation.DESCRIBE, ResourceType.SUBJECT, subject);
  }

  /** Searches the versions and their transitive referrers breadth-first for a subject that the caller may describe. */
  boolean mayReadAny(Caller caller, Collection<SubjectVersion> versions) {
    RegistryImage image = view.image().registry();
    Deque<SubjectVersion> pending = new ArrayDeque<>(versions);
    Set<Integer> visited = new HashSet<>();
    while (!pending.isEmpty()) {
      SubjectVersion next = pending.remove();
      if (mayDescribe(caller, next.subject())) {
        return true;
      }
      for (int referrer : image.referrers(next.subject(), next.version())) {
        if (visited.add(referrer)) {
          pending.addAll(image.versionsOf(referrer));
        }
      }
    }
    return false;
  }

  void require(RequestContext context, AclOperation operation, String subject) {
    RegistryErrors.requireValidSubject(subject);
    access.require(context, operation, ResourceType.SUBJECT, subject);
  }

  /** Requires DESCRIBE on a subject, unless the caller may read one of these versions of it as a reference. */
  void requireReadable(RequestContext context, String subject, Collection<SubjectVersion> versions) {
    if (!access.enforcesAcls() || !mayReadAny(context.caller(), versions)) {
      require(context, AclOperation.DESCRIBE, subject);
    }
  }

  /** Requires that the caller may read an id. The audit log names a subject, but the error does not. */
  void requireReadable(RequestContext context, int id) {
    if (!mayRead(context, id)) {
      view.image().registry().versionsOf(id).stream().findFirst()
          .ifPresent(one -> access.tryRequire(context, AclOperation.DESCRIBE, ResourceType.SUBJECT, one.subject()));
      throw ErrorCode.NOT_AUTHORIZED
          .exception("Not authorized: this needs DESCRIBE on a subject with schema " + id + ".");
    }
  }

  /** Requires DESCRIBE or DESCRIBE_CONFIGS, which ALTER_CONFIGS implies. */
  void requireSettingsReadable(RequestContext context, String subject) {
    boolean byConfigs = access.allows(context, AclOperation.DESCRIBE_CONFIGS, ResourceType.SUBJECT, subject);
    require(context, byConfigs ? AclOperation.DESCRIBE_CONFIGS : AclOperation.DESCRIBE, subject);
  }
}
