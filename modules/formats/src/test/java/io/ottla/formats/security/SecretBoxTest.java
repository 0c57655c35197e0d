package io.ottla.formats.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretBoxTest {
  private static final NodeSecret SECRET = NodeSecret.parse("a".repeat(32)).getFirst();
  private static final NodeSecret OTHER = NodeSecret.parse("b".repeat(32)).getFirst();

  private static String encrypt() {
    return SecretBox.encrypt(SECRET, "c1", "hash".getBytes(UTF_8), new SecureRandom());
  }

  @Test
  void decryptionNeedsTheSecretAndTheContext() {
    String text = encrypt();
    assertThat(SecretBox.decrypt(List.of(OTHER, SECRET), "c1", text).orElseThrow()).asString(UTF_8).isEqualTo("hash");
    assertThat(SecretBox.decrypt(List.of(OTHER), "c1", text)).isEmpty();
    assertThat(SecretBox.decrypt(List.of(SECRET), "c2", text)).isEmpty();
    assertThat(encrypt()).isNotEqualTo(text);
  }

  @Test
  void aChangedOrTruncatedTextIsRejected() {
    String text = encrypt();
    for (int i = 0; i < Base64.getDecoder().decode(text).length; i++) {
      byte[] bytes = Base64.getDecoder().decode(text);
      bytes[i] ^= 1;
      assertThat(SecretBox.decrypt(List.of(SECRET), "c1", Base64.getEncoder().encodeToString(bytes))).isEmpty();
    }
    for (String broken : List.of("", "not base64", text.substring(0, 40))) {
      assertThat(SecretBox.decrypt(List.of(SECRET), "c1", broken)).isEmpty();
    }
  }
}
