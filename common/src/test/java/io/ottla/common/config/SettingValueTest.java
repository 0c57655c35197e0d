package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingValueTest {
  private static final Map<String, String> BROKER = Map.of("process.roles", "broker", "node.id", "1",
      "controller.quorum.bootstrap.servers", "c1:9090,[::1]:9091", "listeners",
      "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2");

  private static NodeConfig read(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(BROKER);
    settings.putAll(more);
    return NodeSettings.read(settings);
  }

  @Test
  void theValuesOfAllSettingsYieldTheSameConfigurationAgain() {
    NodeConfig config = read(Map.of("process.roles", "controller,broker", "controller.quorum.initial.voters",
        "1@127.0.0.1:2", "log.dirs", "/a,/b", "durability", "os", "http.api.dialect", "strimzi",
        "http.cors.allowed.origins", "https://a.example,CLIENT=https://b.example", "http.trusted.proxies",
        "10.0.0.0/8,::1", "webhook.allowed.destinations", "public,10.1.0.0/16,hook.example:8443",
        "authorizer", "none", "authentication.mechanisms", "basic"));
    List<SettingValue> values = SettingValue.of(config);
    Map<String, String> reported = new HashMap<>();
    values.stream().filter(one -> one.value() != null).forEach(one -> reported.put(one.name(), one.value()));

    assertThat(values).extracting(SettingValue::name).isEqualTo(Setting.all().stream().map(Setting::name).toList());
    assertThat(NodeSettings.read(reported)).isEqualTo(config);
    assertThat(values).filteredOn(SettingValue::isDefault).extracting(SettingValue::name)
        .contains("broker.rack", "super.users", "kafka.api.max.versions", "http.max.records")
        .doesNotContain("durability", "log.dirs", "node.id");
  }

  @Test
  void settingsThatHoldOrLocateACredentialHaveNoValue() {
    List<SettingValue> values = SettingValue.of(read(Map.of("broker.secret.file", "/hidden/secret",
        "bootstrap.admin.password.file", "/hidden/password", "authorizer", "none", "authentication.mechanisms",
        "bearer",
        "sasl.oauthbearer.expected.issuer", "issuer", "sasl.oauthbearer.expected.audience", "ottla",
        "sasl.oauthbearer.jwks.endpoint.url", "https://127.0.0.1:1/keys?key=hidden",
        "sasl.oauthbearer.jwks.endpoint.token.file", "/hidden/token")));

    assertThat(values).extracting(SettingValue::value).noneMatch(value -> value != null && value.contains("hidden"));
    assertThat(values).filteredOn(SettingValue::isSecret).extracting(SettingValue::name).containsExactlyInAnyOrder(
        "broker.secret.file", "controller.secret.file", "bootstrap.admin.password.file",
        "sasl.oauthbearer.jwks.endpoint.url", "sasl.oauthbearer.jwks.endpoint.token.file",
        "remote.storage.s3.credentials.file", "remote.storage.s3.credentials.provider", "remote.storage.secret.file");
  }
}
