package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaSecurityTest {
  private static final Map<String, String> NAMES = Map.of("auth", "authentication.mechanisms", "tls",
      "ssl.bundle.client", "map", "listener.security.protocol.map", "anonymous", "allow.anonymous", "advertised",
      "advertised.listeners");

  private static KafkaSecurity read(String host, String settings) {
    Map<String, String> all = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "h:9", "listeners",
        "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2,KAFKA://" + host + ":3", "sasl.oauthbearer.expected.issuer", "i",
        "sasl.oauthbearer.expected.audience", "a", "sasl.oauthbearer.jwks.endpoint.url", "https://h/keys", "authorizer",
        "none"));
    for (String setting : settings.split(" ", -1)) {
      all.put(NAMES.get(setting.substring(0, setting.indexOf('='))), setting.substring(setting.indexOf('=') + 1));
    }
    NodeConfig config = NodeSettings.read(all);
    return KafkaSecurity.of(config.security(), config.listener("KAFKA"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      0.0.0.0   | anonymous=true                            | PLAINTEXT      | false | true
      0.0.0.0   | tls=web                                   | SSL            | false | true
      0.0.0.0   | tls=web auth=mtls                         | SSL            | true  | false
      0.0.0.0   | tls=web auth=mtls,basic                   | SASL_SSL       | true  | false
      0.0.0.0   | tls=web auth=bearer                       | SASL_SSL       | false | false
      0.0.0.0   | tls=web auth=basic map=CLIENT:PLAINTEXT   | SASL_SSL       | false | false
      127.0.0.1 | auth=basic                                | SASL_PLAINTEXT | false | false
      127.0.0.1 | auth=basic anonymous=true                 | SASL_PLAINTEXT | false | true
      0.0.0.0   | auth=basic map=CLIENT:PLAINTEXT           | PLAINTEXT      | false | false
      0.0.0.0   | auth=basic map=KAFKA:SASL_PLAINTEXT       | SASL_PLAINTEXT | false | false
      0.0.0.0   | tls=web auth=mtls,basic map=KAFKA:SSL     | SSL            | true  | false
      0.0.0.0   | tls=web auth=mtls map=KAFKA:SASL_SSL      | SASL_SSL       | false | false
      0.0.0.0   | tls=web map=KAFKA:PLAINTEXT               | PLAINTEXT      | false | true
      """)
  void aKafkaListenerAdmitsNoClientThatTheRestApiRejects(String host, String settings, String protocol,
      boolean certificates, boolean anonymous) {
    KafkaSecurity security = read(host, settings);

    assertThat(security.protocol()).isEqualTo(protocol);
    assertThat(security.certificates()).isEqualTo(certificates);
    assertThat(security.anonymous()).isEqualTo(anonymous);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      auth=basic                                | in plain text
      tls=web auth=basic map=KAFKA:PLAINTEXT    | no way to authenticate
      tls=web auth=basic map=KAFKA:SSL          | no way to authenticate
      map=KAFKA:SSL                             | needs ssl.bundle.client
      map=KAFKA:SASL_PLAINTEXT                  | needs authentication.mechanisms
      map=KAFKA:TLS                             | must name a Kafka listener
      map=KAFKA_HOST:PLAINTEXT                  | must name a Kafka listener
      tls=web map=KAFKA:SSL,KAFKA:PLAINTEXT     | must name a Kafka listener once
      advertised=KAFKA://0.0.0.0:3              | cannot connect to
      advertised=KAFKA://h:0                    | cannot connect to
      """)
  void inconsistentSettingsAreRejectedWithTheRemedy(String settings, String problem) {
    assertThatThrownBy(() -> read("0.0.0.0", settings)).isInstanceOf(ConfigException.class)
        .hasMessageContaining(problem);
  }
}
