package io.ottla.common.security;

/** How the name in an ACL is matched against resource names. */
public enum PatternType {
  /** Matches the exact name; {@code *} matches all names. */
  LITERAL,
  /** Matches all names that start with the given prefix. */
  PREFIXED
}
