package io.ottla.common.config;

import io.ottla.common.security.User;
import io.ottla.formats.security.PasswordRules;
import io.ottla.formats.security.PasswordVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/** The user whom a new cluster begins with. There is no default password: without a file there is no such user. */
public final class FirstAdministrator {
  private static final String NAME = "admin";

  private FirstAdministrator() {
  }

  /**
   * The user with the password in a file, or null.
   *
   * @param formed whether the cluster has begun: then the file does not matter any more
   * @throws ConfigException when the file is of no use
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
