package io.ottla.cli.mirrors;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Decides whether the REST API accepts an ACL of another cluster. These are the rules of the server's
 * {@code AclMistakes}, {@code Principals} and {@code SecurityRules}, on which the CLI must not depend. If they ever
 * accept too much, the server rejects the whole import.
 */
final class AclSupport {
  private static final Map<String, Set<String>> OPERATIONS = Map.of(
      "TOPIC", Set.of("READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"),
      "GROUP", Set.of("READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"),
      "CLUSTER",
      Set.of("CREATE", "ALTER", "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE"),
      "TRANSACTIONAL_ID", Set.of("WRITE", "DESCRIBE"),
      "USER", Set.of("ALTER", "DESCRIBE"),
      "SUBJECT", Set.of("WRITE", "DELETE", "DESCRIBE", "ALTER_CONFIGS"));
  private static final Pattern NAME = Pattern.compile("[^\\p{Cntrl}]{1,255}");
  private static final Pattern TOPIC_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,249}");
  private static final Pattern TYPED = Pattern.compile("(?s)(User|Group):.*");
  private static final Pattern LIST = Pattern.compile("[,;\\s](User|Group):");
  private static final Pattern DISTINGUISHED_NAME = Pattern.compile("[A-Z]+ ?=");
  private static final Pattern SPACED_SEPARATOR = Pattern.compile("(?<!\\\\)(,|^) *([A-Z]+) ?= ?");
  private static final Pattern ADDRESS =
      Pattern.compile("(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}|(?=.*:)[0-9a-fA-F:.]{2,45}");
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private AclSupport() {
  }

  /** Returns whether omitting an ACL could grant access. An unknown permission may be a denial. */
  static boolean mayDeny(JsonNode acl) {
    return !acl.path("permission").asString().equals("ALLOW");
  }

  /** Returns why this cluster cannot store an ACL, or nothing if it can. */
  static Optional<String> problem(JsonNode acl) {
    String type = acl.path("resource_type").asString();
    String operation = acl.path("operation").asString();
    String pattern = acl.path("pattern_type").asString();
    Set<String> operations = OPERATIONS.get(type);
    if (operations == null) {
      return Optional.of("the resource type is not supported");
    }
    if (!operation.equals("ALL") && !operations.contains(operation)) {
      return Optional.of("the operation is not supported for this resource type");
    }
    if (!pattern.equals("LITERAL") && !pattern.equals("PREFIXED")) {
      return Optional.of("the pattern type is not supported");
    }
    if (mayDeny(acl) && !acl.path("permission").asString().equals("DENY")) {
      return Optional.of("the permission is not supported");
    }
    if (!isResource(type, acl.path("resource_name").asString(""), pattern.equals("LITERAL"))) {
      return Optional.of("the name is not valid for this resource type and pattern type");
    }
    return principalProblem(acl.path("principal").asString("")).or(() -> isHost(acl.path("host").asString(""))
        ? Optional.empty() : Optional.of("the host is neither * nor the IP address of a client"));
  }

  private static boolean isResource(String type, String name, boolean literal) {
    if (type.equals("CLUSTER")) {
      return literal && name.equals("kafka-cluster");
    }
    if (name.contains("*")) {
      return literal && name.equals("*");
    }
    return (type.equals("TOPIC") ? TOPIC_NAME : NAME).matcher(name).matches();
  }

  private static Optional<String> principalProblem(String principal) {
    if (!TYPED.matcher(principal).matches()) {
      return Optional.of("the principal is neither User:NAME nor Group:NAME");
    }
    String name = principal.substring(principal.indexOf(':') + 1);
    if (!principal.equals("User:*") && (name.endsWith("*") || name.startsWith("*@"))) {
      return Optional.of("the principal has a wildcard, and only User:* is supported");
    }
    boolean valid = NAME.matcher(name).matches() && name.equals(name.strip()) && name.charAt(0) != BYTE_ORDER_MARK
        && !TYPED.matcher(name).matches() && !LIST.matcher(principal).find()
        && (!DISTINGUISHED_NAME.matcher(name).lookingAt()
            || SPACED_SEPARATOR.matcher(name).replaceAll("$1$2=").equals(name));
    return valid ? Optional.empty() : Optional.of("no client of this cluster can have the principal's name");
  }

  private static boolean isHost(String host) {
    try {
      return host.equals("*") || (ADDRESS.matcher(host).matches() && !InetAddress.ofLiteral(host).isAnyLocalAddress());
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
