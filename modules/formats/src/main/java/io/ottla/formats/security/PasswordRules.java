package io.ottla.formats.security;

import java.util.Optional;

/** The rules for a new password. They exclude passwords that a client could never present in HTTP Basic credentials. */
public final class PasswordRules {
  private PasswordRules() {
  }

  /**
   * Returns what is wrong with a password, as the rest of a sentence that starts with "The password". It never quotes
   * the password.
   */
  public static Optional<String> problem(String password) {
    if (password.length() < PasswordVerifier.MIN_LENGTH || password.length() > PasswordVerifier.MAX_LENGTH) {
      return Optional.of("must have " + PasswordVerifier.MIN_LENGTH + " to " + PasswordVerifier.MAX_LENGTH
          + " characters");
    }
    if (password.chars().anyMatch(Character::isISOControl)) {
      return Optional.of("must not contain a line break, a tab or another control character");
    }
    if (password.indexOf('\uFEFF') >= 0) {
      return Optional.of("must not contain a byte order mark (U+FEFF)");
    }
    if (password.codePoints().anyMatch(one -> Character.getType(one) == Character.SURROGATE)) {
      return Optional.of("must be valid Unicode, but has an unpaired surrogate");
    }
    return Optional.empty();
  }
}
