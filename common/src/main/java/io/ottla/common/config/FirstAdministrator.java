package io.ottla.common.config;

import io.ottla.common.security.User;
import io.ottla.formats.security.PasswordRules;
import io.ottla.formats.security.PasswordVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * Creates the initial {@code admin} user of a new cluster. There is no default password: without a password file, the
 * user is not created.
 */
public final class FirstAdministrator {
  private static final String NAME = "admin";

  private FirstAdministrator() {
  }

  /**
   * Returns the user with the password from the file, or null if no file is configured or the cluster already exists.
   *
   * @param formed whether cluster bootstrap has completed, in which case the file is ignored
   * @throws ConfigException if the file cannot be read or the password is invalid
   */
  public static @Nullable User of(@Nullable Path passwordFile, boolean formed) {
    if (passwordFile == null || formed) {
      return null;
    }
    String password;
    try {
      password = SecretFiles.value(passwordFile);
    } catch (IOException e) {
      throw new ConfigException("bootstrap.admin.password.file cannot be read: " + e);
    }
    PasswordRules.problem(password).ifPresent(problem -> {
      throw new ConfigException("The password in bootstrap.admin.password.file " + problem);
    });
    return new User(NAME, PasswordVerifier.of(password, new SecureRandom()), true);
  }
}
