package io.ottla.broker.admin;

import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Addresses;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Selects ACLs, like Kafka's ACL binding filter. A null component matches any value.
 *
 * @param covering whether wildcard and prefixed ACLs that apply to {@code name} match too (pattern type MATCH)
 */
public record AclFilter(@Nullable ResourceType type, @Nullable String name, @Nullable PatternType pattern,
    boolean covering, @Nullable String principal, @Nullable String host, @Nullable AclOperation operation,
    @Nullable Permission permission) {

  boolean matches(Acl acl) {
    return matches(type, acl.type()) && matchesName(acl) && matches(pattern, acl.pattern())
        && matches(principal, acl.principal()) && (host == null || Addresses.same(host, acl.host()))
        && matches(operation, acl.operation()) && matches(permission, acl.permission());
  }

  private static boolean matches(@Nullable Object wanted, Object found) {
    return wanted == null || wanted.equals(found);
  }

  private boolean matchesName(Acl acl) {
    if (name == null || name.equals(acl.name())) {
      return true;
    }
    return covering
        && (acl.pattern() == PatternType.PREFIXED ? name.startsWith(acl.name()) : acl.name().equals(Acl.ANY));
  }
}
