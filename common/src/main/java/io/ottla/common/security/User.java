package io.ottla.common.security;

/**
 * A user who authenticates with a password, a SCRAM credential or an API key.
 *
 * @param name the unique user name
 * @param verifier the password hash, in the self-describing format {@code pbkdf2-sha256$ROUNDS$SALT$HASH} with Base64
 *     values, or {@link #NO_PASSWORD}
 * @param enabled whether the user may authenticate
 */
public record User(String name, String verifier, boolean enabled) {
  /** The verifier of a user who was created with only a SCRAM credential. No password matches it. */
  public static final String NO_PASSWORD = "";

  public boolean hasPassword() {
    return !verifier.equals(NO_PASSWORD);
  }

  /** Omits the password hash, because this text is written to logs. */
  @Override
  public String toString() {
    return "User[name=" + name + ", enabled=" + enabled + "]";
  }
}
