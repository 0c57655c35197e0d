package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaAccessTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"CLIENT://a:1,INTERNAL://a:2 | '' | none",
      "CLIENT://a:1, KAFKA://127.0.0.1:3 | CLIENT://b:1 | 127.0.0.1:3", "KAFKA_HOST://0.0.0.0:3 | '' | 127.0.0.1:3",
      "KAFKA://0.0.0.0:3,KAFKA_HOST://a:4 | KAFKA_HOST://b:5,KAFKA://c:6 | c:6"})
  void theAddressIsTheAdvertisedAddressOfTheFirstKafkaListener(String listeners, String advertised, String address) {
    assertThat(KafkaAccess.of(Map.of("listeners", listeners, "advertised.listeners", advertised))
        .map(KafkaAccess::address).orElse("none")).isEqualTo(address);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"'' | '' | '' | ''", "web | '' | '' | security.protocol=SSL",
      "web | mtls | '' | security.protocol=SSL",
      "web | basic,mtls | '' | security.protocol=SASL_SSL sasl.mechanism=PLAIN",
      "'' | bearer | '' | security.protocol=SASL_PLAINTEXT sasl.mechanism=OAUTHBEARER",
      "web | basic | KAFKA:SASL_PLAINTEXT | security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN",
      "web | '' | KAFKA:PLAINTEXT | ''"})
  void theClientSettingsFollowTheNodesSecuritySettings(String bundle, String mechanisms, String protocols,
      String expected) {
    KafkaAccess access = KafkaAccess.of(Map.of("listeners", "KAFKA://a:1", "ssl.bundle.client", bundle,
        "authentication.mechanisms", mechanisms, "listener.security.protocol.map", protocols)).orElseThrow();
    assertThat(String.join(" ", access.clientSettings())).isEqualTo(expected);
  }
}
