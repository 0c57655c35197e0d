package io.ottla.common.security;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Detects ACLs that do not match what their author meant. A new ACL with such a mistake is rejected, except that
 * Kafka clients may allow any operation. A stored ACL with a mistake loads and can be deleted, and brokers report it.
 */
public final class AclMistakes {
  static final Pattern TOPIC_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,249}");
  private static final List<String> UNSPECIFIED_ADDRESSES = List.of("0.0.0.0", "0:0:0:0:0:0:0:0");
  private static final Map<ResourceType, Set<AclOperation>> OPERATIONS = new EnumMap<>(Map.of(
      ResourceType.TOPIC, EnumSet.of(AclOperation.READ, AclOperation.WRITE, AclOperation.CREATE, AclOperation.DELETE,
          AclOperation.ALTER, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS),
      ResourceType.GROUP, EnumSet.of(AclOperation.READ, AclOperation.DELETE, AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS),
      ResourceType.CLUSTER, EnumSet.of(AclOperation.CREATE, AclOperation.ALTER, AclOperation.DESCRIBE,
          AclOperation.CLUSTER_ACTION, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS,
          AclOperation.IDEMPOTENT_WRITE),
      ResourceType.TRANSACTIONAL_ID, EnumSet.of(AclOperation.WRITE, AclOperation.DESCRIBE),
      ResourceType.USER, EnumSet.of(AclOperation.ALTER, AclOperation.DESCRIBE),
      ResourceType.SUBJECT, EnumSet.of(AclOperation.WRITE, AclOperation.DELETE, AclOperation.DESCRIBE,
          AclOperation.ALTER_CONFIGS)));

  private AclMistakes() {
  }

  /** Returns a sentence that names the mistake and its correction, or empty if there is none. */
  public static Optional<String> of(Acl acl) {
    return inScope(acl).or(() -> inOperation(acl));
  }

  /** Returns the mistake of an ACL whose operation does not exist for its resource type. */
  public static Optional<String> inOperation(Acl acl) {
    Set<AclOperation> known = OPERATIONS.getOrDefault(acl.type(), Set.of());
    return acl.operation() == AclOperation.ALL || known.contains(acl.operation())
        ? Optional.empty()
        : Optional.of(acl.operation() + " is not a valid operation for resource type " + acl.type()
            + "; use ALL or one of " + known + ".");
  }

  /** Returns the mistake of an ACL whose resource name, principal or host cannot match. */
  public static Optional<String> inScope(Acl acl) {
    return inResource(acl).or(() -> inPrincipal(acl.principal())).or(() -> inHost(acl.host()));
  }

  private static Optional<String> inResource(Acl acl) {
    String name = acl.name();
    if (name.equals(Acl.ANY) && acl.pattern() == PatternType.LITERAL) {
      return Optional.empty();
    }
    String subject = "Resource name '" + name + "' (" + acl.pattern() + ") ";
    int star = name.indexOf('*');
    if (star >= 0) {
      String prefix = name.substring(0, star);
      return Optional.of(subject + "has a '*', which is not a wildcard there. " + wildcardAdvice(name, prefix));
    }
    if (acl.type() == ResourceType.TOPIC && !TOPIC_NAME.matcher(name).matches()) {
      return Optional.of(subject + "matches no topic: a topic name has at most 249 letters, digits, '.', '_' and '-'."
          + " Create one ACL for each topic or prefix.");
    }
    return Optional.empty();
  }

  private static String wildcardAdvice(String name, String prefix) {
    if (name.equals(Acl.ANY) || name.equals(".*")) {
      return "To match all names, use '*' with pattern type LITERAL.";
    }
    return name.equals(prefix + "*")
        ? "To match a prefix, use '" + prefix + "' with pattern type PREFIXED."
        : "An ACL matches one name, one prefix (PREFIXED), or all names ('*', LITERAL).";
  }

  private static Optional<String> inPrincipal(String principal) {
    if (principal.equals(Principals.ALL)) {
      return Optional.empty();
    }
    return Principals.problem(principal, "create one ACL for each").map(problem -> "Principal '" + principal + "' "
        + problem + "." + (principal.endsWith(":*") ? " To match all clients, use " + Principals.ALL + "." : ""));
  }

  private static Optional<String> inHost(String host) {
    boolean valid = host.equals(Acl.ANY)
        || Addresses.canonical(host).filter(address -> !UNSPECIFIED_ADDRESSES.contains(address)).isPresent();
    return valid ? Optional.empty()
        : Optional.of("Host '" + host + "' is not the IP address of a client. Use one address, such as 192.0.2.7 or"
            + " 2001:db8::7, or '*' for all. Host names and address ranges are not supported.");
  }
}
