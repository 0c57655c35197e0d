package io.ottla.common.security;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects ACLs that do not match what their author meant. The controller rejects a new ACL with such a mistake. An ACL
 * that is already stored still loads and can be deleted, and brokers report it.
 */
public final class AclMistakes {
  private static final Pattern TOPIC_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,249}");
  private static final List<String> UNSPECIFIED_ADDRESSES = List.of("0.0.0.0", "0:0:0:0:0:0:0:0");

  private AclMistakes() {
  }

  /** Returns a sentence that names the mistake and its correction, or empty if there is none. */
  public static Optional<String> of(Acl acl) {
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
