package io.ottla.formats.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordVerifierTest {
  /** A test vector of RFC 7914, section 11, cut to the length used here. */
  @Test
  void theHashIsThatOfTheStandard() {
    assertThat(PasswordVerifier.of("Password", "NaCl".getBytes(UTF_8), 80_000))
        .isEqualTo("pbkdf2-sha256$80000$TmFDbA==$TdzY9guYviGDDO5e8icB+WQaRBjQTAQUrv8Ih2s0q1Y=");
  }

  @Test
  void aNewVerifierHasTheRoundsThatOwaspRecommends() {
    assertThat(PasswordVerifier.of("correct horse", new SecureRandom())).startsWith("pbkdf2-sha256$600000$");
  }

  @ParameterizedTest
  @ValueSource(strings = {"correct horse", "pässwörd €😀", " "})
  void onlyThePasswordItselfMatches(String password) {
    String verifier = PasswordVerifier.of(password, new byte[16], 10);

    assertThat(PasswordVerifier.matches(verifier, password)).isTrue();
    assertThat(PasswordVerifier.matches(verifier, password + " ")).isFalse();
    assertThat(PasswordVerifier.matches(verifier, "")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "none", "argon2id$1$AA==$AA=="})
  void whatIsNoVerifierMatchesNothing(String verifier) {
    assertThat(PasswordVerifier.matches(verifier, "")).isFalse();
  }
}
