package io.ottla.common.security;

import java.util.Optional;
import java.util.regex.Pattern;

/** Detects principals and user names that are typing mistakes, because no client would ever have them. */
public final class Principals {
  /** In an ACL, this principal matches every client. */
  public static final String ALL = "User:*";

  private static final Pattern TYPED = Pattern.compile("(?s)(User|Group):.*");
  private static final Pattern LIST = Pattern.compile("[,;\\s](User|Group):");
  private static final Pattern DISTINGUISHED_NAME = Pattern.compile("[A-Z]+ ?=");
  private static final Pattern SPACED_SEPARATOR = Pattern.compile("(?<!\\\\)(,|^) *([A-Z]+) ?= ?");

  private Principals() {
  }

  /**
   * Returns why a principal matches no client, worded to follow the principal in an error message.
   *
   * @param howToList the advice to give if the principal is a list of several principals
   */
  public static Optional<String> problem(String principal, String howToList) {
    if (!TYPED.matcher(principal).matches()) {
      return Optional.of("is neither User:name nor Group:name");
    }
    if (LIST.matcher(principal).find()) {
      return Optional.of("is a list of principals; " + howToList);
    }
    String name = principal.substring(principal.indexOf(':') + 1);
    return nameProblem(name);
  }

  /** Returns why a user or group name (without its type prefix) matches no client, as the end of an error message. */
  public static Optional<String> nameProblem(String name) {
    if (name.isBlank()) {
      return Optional.of("has an empty name");
    }
    if (TYPED.matcher(name).matches()) {
      return Optional.of("has a prefix that is not part of the name; the name is '"
          + name.substring(name.indexOf(':') + 1) + "'");
    }
    if (!name.equals(name.strip()) || name.charAt(0) == '\uFEFF') {
      return Optional.of("has white space or a byte order mark around the name; remove it");
    }
    // A wildcard certificate makes "*.example.com" a real name.
    if (name.endsWith("*") || name.startsWith("*@")) {
      return Optional.of("has a wildcard, but names are compared literally; name each user or group");
    }
    if (DISTINGUISHED_NAME.matcher(name).lookingAt()) {
      String compact = SPACED_SEPARATOR.matcher(name).replaceAll("$1$2=");
      if (!compact.equals(name)) {
        return Optional.of("has spaces that a certificate's subject (RFC 2253) does not have; the name is '"
            + compact + "'");
      }
    }
    return Optional.empty();
  }
}
