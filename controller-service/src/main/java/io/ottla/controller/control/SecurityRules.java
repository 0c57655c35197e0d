package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.Principals;
import io.ottla.common.security.Quota;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import java.util.List;
import java.util.Optional;

/** The validation rules for users, ACLs and quotas. Violations are reported with the same error code as in Kafka. */
final class SecurityRules {
  /** The limit per item type, such as ACLs. Every node stores all items and checks every request against them. */
  private static final int MAX_OF_EACH = 10_000;
  /** User names must be valid in URL paths, and before the colon in HTTP Basic credentials. */
  private static final String USER_NAME = "(?!\\.{1,2}$)[\\p{L}\\p{N}._@+=-]{1,255}";
  private static final String PRINCIPAL = "(User|Group):[^\\p{Cntrl}]{1,255}";
  private static final String RESOURCE = "[^\\p{Cntrl}]{1,255}";
  private static final String HOST = "\\*|[0-9.]{7,15}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*";
  private static final int MAX_ADDRESS = 45;

  private SecurityRules() {
  }

  static void checkUserName(String name) {
    require(name.matches(USER_NAME),
        "A user name must consist of 1 to 255 letters, digits or the characters ._@+=- and must not be '.' or '..'.");
  }

  static void check(Acl acl) {
    require(acl.name().matches(RESOURCE), "A resource name must have 1 to 255 characters, none of them control "
        + "characters.");
    require(acl.principal().matches(PRINCIPAL), "A principal must be User:NAME, Group:NAME, or User:* for all users.");
    require(acl.host().length() <= MAX_ADDRESS && acl.host().matches(HOST),
        "A host must be an IP address, or * for all hosts; host names are not resolved.");
    require(acl.type() != ResourceType.CLUSTER
        || (acl.name().equals(Acl.CLUSTER_NAME) && acl.pattern() == PatternType.LITERAL),
        "The cluster resource must have the name " + Acl.CLUSTER_NAME + " and the pattern type LITERAL.");
    // Kafka stores any operation, so imported lists contain such entries. A DENY entry would feign a protection.
    if (acl.permission() == Permission.DENY) {
      requireNone(AclMistakes.inOperation(acl));
    }
  }

  static void check(QuotaChange quota) {
    requireNone(Quota.problem(quota.entity(), quota.key(), quota.value()));
  }

  static void checkSize(String what, int size) {
    require(size <= MAX_OF_EACH, "The cluster supports at most " + MAX_OF_EACH + " " + what + ".");
  }

  /**
   * Returns whether the ACLs allow a group, or an enabled user with a password or a SCRAM credential, to alter the
   * cluster. A group is assumed to have members, because the controller does not know group memberships or externally
   * authenticated users.
   */
  static boolean hasAdministrator(SecurityImage security) {
    List<Acl> changes = security.acls().stream().filter(acl -> acl.type() == ResourceType.CLUSTER
        && (acl.operation() == AclOperation.ALL || acl.operation() == AclOperation.ALTER)).toList();
    return changes.stream().map(Acl::principal)
        .filter(principal -> principal.startsWith("Group:") && Principals.problem(principal, "").isEmpty())
        .anyMatch(group -> mayChange(changes, group))
        || security.users().values().stream().filter(User::enabled)
            .filter(user -> user.hasPassword() || !security.scram().ofUser(user.name()).isEmpty())
            .anyMatch(user -> mayChange(changes, "User:" + user.name()));
  }

  private static boolean mayChange(List<Acl> changes, String principal) {
    List<Acl> own = changes.stream()
        .filter(acl -> acl.principal().equals(principal) || acl.principal().equals("User:*"))
        .toList();
    return own.stream().anyMatch(acl -> acl.host().equals(Acl.ANY))
        && own.stream().allMatch(acl -> acl.permission() == Permission.ALLOW);
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG, rule);
    }
  }

  static void requireNone(Optional<String> mistake) {
    require(mistake.isEmpty(), mistake.orElse(""));
  }
}
