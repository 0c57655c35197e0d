package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.security.User;
import io.ottla.formats.security.PasswordVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstAdministratorTest {
  private static final String PASSWORD = "a long enough phrase";

  @Test
  void aByteOrderMarkAndALineEndAreNotPartOfThePassword(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "\uFEFF" + PASSWORD + "\r\n");
    User admin = Objects.requireNonNull(FirstAdministrator.of(file, false));
    assertThat(PasswordVerifier.matches(admin.verifier(), PASSWORD)).isTrue();
  }

  @Test
  void aFileWithAnUnusablePasswordIsRejectedWithTheCause(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), PASSWORD + "\nsecond line\n");
    assertThatThrownBy(() -> FirstAdministrator.of(file, false)).isInstanceOf(ConfigException.class)
        .hasMessageContaining("line break").hasMessageNotContaining(PASSWORD);
    Files.writeString(file, PASSWORD, StandardCharsets.UTF_16);
    assertThatThrownBy(() -> FirstAdministrator.of(file, false)).hasMessageContaining("Save it as UTF-8");
  }
}
