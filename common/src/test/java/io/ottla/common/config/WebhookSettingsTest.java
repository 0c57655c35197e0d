package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookSettingsTest {
  private static final String NAME = "webhook.allowed.destinations";

  private static List<AllowedDestination> read(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(
        Map.of("process.roles", "broker", "node.id", "101", "controller.quorum.bootstrap.servers", "localhost:9090",
            NodeConfig.HOST_NAME, "this-host"));
    return NodeSettings.read(all).webhooks().allowed();
  }

  @Test
  void noDestinationIsAllowedByDefault() {
    assertThat(read(Map.of())).isEmpty();
    assertThat(read(Map.of(NAME, " "))).isEmpty();
  }

  @Test
  void theListHasPublicHostsAndRanges() {
    assertThat(read(Map.of(NAME, "public, my_app:8000,,[fd00::1]:80, 10.0.0.0/8,fd00::1"))).containsExactly(
        new AllowedDestination.Public(), new AllowedDestination.Host(new HostAndPort("my_app", 8000)),
        new AllowedDestination.Host(new HostAndPort("[fd00::1]", 80)),
        new AllowedDestination.Range(AddressRange.valueOf("10.0.0.0/8")),
        new AllowedDestination.Range(AddressRange.valueOf("fd00::1/128")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "private", "a.example", "*.example:443", "a.example:*", "a.example:65536", ":80",
      "https://a.example", "a.example/8", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/", "10.0.0/8", "10.0.0.0/8:80",
      "fd00::/129", "public 10.0.0.0/8"})
  void anInvalidEntryIsAnErrorThatNamesTheSettingAndTheEntry(String entry) {
    assertThatThrownBy(() -> read(Map.of(NAME, "public," + entry))).isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(NAME).hasMessageContaining(entry);
  }
}
