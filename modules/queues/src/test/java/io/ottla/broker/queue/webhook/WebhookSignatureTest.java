package io.ottla.broker.queue.webhook;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.ottla.common.random.SecureRandomSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares signatures with those of the Standard Webhooks library. */
class WebhookSignatureTest {
  private static final String BODY = "{\"city\":\"Łódź\"}\n";
  private final String secret = WebhookSignature.newSecret(new SecureRandomSource());
  /** The library rejects a timestamp that is more than five minutes from its clock. */
  private final long seconds = System.currentTimeMillis() / 1000;

  private static String secretOf(int bytes) {
    return "whsec_" + Base64.getEncoder().encodeToString("ÿ".repeat(bytes).getBytes(ISO_8859_1));
  }

  private Map<String, List<String>> signed(String... secrets) {
    return Map.of("webhook-id", List.of("msg_1"), "webhook-timestamp", List.of(Long.toString(seconds)),
        "webhook-signature", List.of(WebhookSignature.of(List.of(secrets), "msg_1", seconds, BODY.getBytes(UTF_8))));
  }

  @ParameterizedTest
  @ValueSource(ints = {24, 32, 64})
  void aSignatureEqualsTheLibrarysSignature(int secretBytes) throws Exception {
    String given = secretOf(secretBytes);
    assertThat(WebhookSignature.isSecret(given)).isTrue();
    for (String body : List.of(BODY, "")) {
      assertThat(WebhookSignature.of(List.of(given), "msg_1", seconds, body.getBytes(UTF_8)))
          .isEqualTo(new Webhook(given).sign("msg_1", seconds, body));
    }
  }

  @Test
  void theLibraryAcceptsEachSigningSecretAndRejectsAnotherSecretOrBody() throws Exception {
    Map<String, List<String>> headers = signed(secret, secretOf(24));
    new Webhook(secret).verify(BODY, headers);
    new Webhook(secretOf(24)).verify(BODY, headers);
    assertThatThrownBy(() -> new Webhook(secretOf(25)).verify(BODY, headers))
        .isInstanceOf(WebhookVerificationException.class);
    assertThatThrownBy(() -> new Webhook(secret).verify(BODY.strip(), headers))
        .isInstanceOf(WebhookVerificationException.class);
  }

  @Test
  void aNewSecretHas32RandomBytes() {
    assertThat(Base64.getDecoder().decode(secret.substring("whsec_".length()))).hasSize(32);
    assertThat(secret).startsWith("whsec_").isNotEqualTo(WebhookSignature.newSecret(new SecureRandomSource()));
  }

  @Test
  void aSecretNeedsThePrefixAndTheBase64Of24To64Bytes() {
    assertThat(List.of("", "whsec_", secretOf(23), secretOf(65), secretOf(32).substring("whsec_".length()),
        secretOf(32) + "\n", "whsec_" + "-".repeat(32))).noneMatch(WebhookSignature::isSecret);
  }
}
