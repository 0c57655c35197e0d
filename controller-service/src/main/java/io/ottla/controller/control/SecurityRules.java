package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.Principals;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What users, access control entries and quotas can be. Refusals have the number that those of Kafka have. */
final class SecurityRules {
  /** Every node holds all of them, and every request is judged by them. */
  private static final int MAX_OF_EACH = 10_000;
  /** Names stand in URLs, and before the colon of a login. */
  private static final String USER_NAME = "(?!\\.{1,2}$)[\\p{L}\\p{N}._@+=-]{1,255}";
  private static final String PRINCIPAL = "(User|Group):[^\\p{Cntrl}]{1,255}";
  private static final String RESOURCE = "[^\\p{Cntrl}]{1,255}";
  private static final String HOST = "\\*|[0-9.]{7,15}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*";
  private static final int MAX_ADDRESS = 45;
  private static final Set<String> QUOTAS = Set.of("producer_byte_rate", "consumer_byte_rate", "request_rate");
  private static final Map<ResourceType, Set<AclOperation>> OPERATIONS = new EnumMap<>(Map.of(
      ResourceType.TOPIC, EnumSet.of(AclOperation.READ, AclOperation.WRITE, AclOperation.CREATE, AclOperation.DELETE,
          AclOperation.ALTER, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS),
      ResourceType.GROUP, EnumSet.of(AclOperation.READ, AclOperation.DELETE, AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS),
      ResourceType.CLUSTER, EnumSet.of(AclOperation.CREATE, AclOperation.ALTER, AclOperation.DESCRIBE,
          AclOperation.CLUSTER_ACTION, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS,
          AclOperation.IDEMPOTENT_WRITE),
      ResourceType.TRANSACTIONAL_ID, EnumSet.of(AclOperation.WRITE, AclOperation.DESCRIBE),
      ResourceType.USER, EnumSet.of(AclOperation.ALTER, AclOperation.DESCRIBE)));

  private SecurityRules() {
  }

  static void checkUserName(String name) {
    require(name.matches(USER_NAME),
        "A user's name has 1 to 255 letters, digits or characters of ._@+=- and is not a dot or two.");
  }

  static void check(Acl acl) {
    require(acl.name().matches(RESOURCE), "A resource's name has 1 to 255 characters.");
    require(acl.principal().matches(PRINCIPAL), "A principal is User:NAME, Group:NAME, or User:* for all.");
    require(acl.host().length() <= MAX_ADDRESS && acl.host().matches(HOST),
        "A host is an address, or * for all; names are not looked up.");
    require(acl.type() != ResourceType.CLUSTER
        || (acl.name().equals(Acl.CLUSTER_NAME) && acl.pattern() == PatternType.LITERAL),
        "The cluster's resource is called " + Acl.CLUSTER_NAME + ", with the pattern LITERAL.");
    Set<AclOperation> known = OPERATIONS.getOrDefault(acl.type(), Set.of());
    require(acl.operation() == AclOperation.ALL || known.contains(acl.operation()),
        acl.operation() + " cannot be done to a " + acl.type() + "; ALL or one of " + known + " can.");
  }

  static void check(QuotaChange quota) {
    QuotaEntity entity = quota.entity();
    require(entity.user() != null && entity.clientId() == null && entity.ip() == null,
        "Quotas are for users, each one's own or the default of all; not for client ids or addresses.");
    require(QUOTAS.contains(quota.key()), "A quota is one of " + QUOTAS.stream().sorted().toList() + ".");
    Double value = quota.value();
    require(value == null || (value > 0 && value < Double.POSITIVE_INFINITY), "A quota is more than 0.");
  }

  static void checkSize(String what, int size) {
    require(size <= MAX_OF_EACH, "The cluster has room for " + MAX_OF_EACH + " " + what + ".");
  }

  /**
   * Whether somebody may change the cluster: a user who can log in, or a group. Who belongs to a group is known
   * elsewhere, and so are users who log in elsewhere.
   */
  static boolean hasAdministrator(SecurityImage security) {
    List<Acl> changes = security.acls().stream().filter(acl -> acl.type() == ResourceType.CLUSTER
        && (acl.operation() == AclOperation.ALL || acl.operation() == AclOperation.ALTER)).toList();
    return changes.stream().map(Acl::principal)
        .filter(principal -> principal.startsWith("Group:") && Principals.problem(principal, "").isEmpty())
        .anyMatch(group -> mayChange(changes, group))
        || security.users().values().stream().filter(User::enabled)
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
