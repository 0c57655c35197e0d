package io.ottla.common.security;

/**
 * A user who authenticates with a password.
 *
 * @param name the unique user name
 * @param verifier the password hash, in the self-describing format {@code pbkdf2-sha256$ROUNDS$SALT$HASH} with Base64
 *     values
 * @param enabled whether the user may authenticate
 */
public record User(String name, String verifier, boolean enabled) {
  /** Omits the password hash, because this text is written to logs. */
  @Override
  public String toString() {
    return "User[name=" + name + ", enabled=" + enabled + "]";
  }
}
