package io.ottla.common.security;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The principal and address of the client that sends a request.
 *
 * @param principal the principal, as {@code User:name}
 * @param groups the groups that the user belongs to, each as {@code Group:name}
 * @param host the client's address
 */
public record Caller(String principal, Set<String> groups, String host) {
  /** The principal of an unauthenticated client. */
  public static final String ANONYMOUS = "User:ANONYMOUS";

  public Caller {
    groups = Set.copyOf(groups);
  }

  /** Returns a caller for a user without groups. */
  public static Caller user(String name, String host) {
    return new Caller("User:" + name, Set.of(), host);
  }

  public static Caller anonymous(String host) {
    return new Caller(ANONYMOUS, Set.of(), host);
  }

  /** Returns the principal that a per-user limit applies to, or null because anonymous clients are not one user. */
  public @Nullable String limitedPrincipal() {
    return principal.equals(ANONYMOUS) ? null : principal;
  }

  /** Returns whether the given principal is this caller's user or one of its groups. */
  boolean is(String named) {
    return named.equals(principal) || groups.contains(named);
  }
}
