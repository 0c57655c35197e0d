package io.ottla.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
  private static final String PASSWORD = "correct hörse battery";

  @TempDir
  private Path directory;

  private Path file(String text, String charset) throws IOException {
    return Files.write(directory.resolve("password"), text.getBytes(Charset.forName(charset)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void thePasswordIsWhatAnEditorShows(String charset) throws IOException {
    for (String mark : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
      for (String end : List.of("", "\n", "\r\n", "\r", " \r\n\r\n")) {
        assertThat(SecretFile.read(file(mark + PASSWORD + end, charset))).isEqualTo(PASSWORD);
      }
    }
  }

  @Test
  void aByteOrderMarkIsNotPartOfANodeSecret() throws IOException {
    assertThat(SecretFile.nodeSecrets(List.of(file("\uFEFFsecret\r\n", "UTF-8"))).all())
        .map(secret -> new String(secret.key().getEncoded(), StandardCharsets.UTF_8)).containsExactly("secret");
  }

  @ParameterizedTest
  @CsvSource({"'hörse|', windows-1252, is not text in UTF-8", "'hörse|second|', UTF-8, has more than one line",
      "'|hörse', UTF-8, has more than one line", "'|', UTF-8, is empty",
      "'horse|', UTF-16LE, with a byte order mark"})
  void anAmbiguousFileIsRejectedWithoutQuotingIt(String text, String charset, String reason) throws IOException {
    Path file = file(text.replace('|', '\n'), charset);
    assertThatThrownBy(() -> SecretFile.read(file)).hasMessageContaining(reason).message().doesNotContain("rse");
  }
}
