package io.ottla.common.security;

import java.util.Set;

/**
 * Who sends a request, and from where.
 *
 * @param principal {@code User:name}
 * @param groups {@code Group:name} of each group that the user belongs to
 * @param host address at the other end of the connection
 */
public record Caller(String principal, Set<String> groups, String host) {
  /** Who has not logged in. */
  public static final String ANONYMOUS = "User:ANONYMOUS";

  public Caller {
    groups = Set.copyOf(groups);
  }

  /** A user without groups. */
  public static Caller user(String name, String host) {
    return new Caller("User:" + name, Set.of(), host);
  }

  /** Somebody who has not logged in. */
  public static Caller anonymous(String host) {
    return new Caller(ANONYMOUS, Set.of(), host);
  }

  /** Whether something that names a principal means this one. */
  boolean is(String named) {
    return named.equals(principal) || groups.contains(named);
  }
}
