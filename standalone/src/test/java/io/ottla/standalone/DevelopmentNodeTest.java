package io.ottla.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.config.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.mock.env.MockEnvironment;

class DevelopmentNodeTest {
  private static ConfigurableEnvironment environment(Map<String, String> settings) {
    return environment(settings, _ -> true);
  }

  private static ConfigurableEnvironment environment(Map<String, String> settings, IntPredicate free) {
    MockEnvironment environment = new MockEnvironment() {
      @Override
      public Map<String, Object> getSystemEnvironment() {
        return Map.of("HOME", "/home/someone");
      }
    };
    settings.forEach(environment::setProperty);
    DevelopmentNode.complete(environment, free);
    return environment;
  }

  @Test
  void withoutSettingsBothRolesServeThisMachineOnly() {
    NodeConfig config = NodeSettings.read(environment(Map.of()));
    assertThat(config.roles()).containsExactlyInAnyOrder(Role.CONTROLLER, Role.BROKER);
    assertThat(config.listeners()).allMatch(listener -> listener.host().equals("127.0.0.1"));
    assertThat(config.managementHost()).isEqualTo("127.0.0.1");
    assertThat(config.logDirs()).containsExactly(Path.of("/home/someone/.ottla/dev/node-1"));
  }

  private static List<Integer> kafkaPorts(Map<String, String> settings, IntPredicate free) {
    return NodeSettings.read(environment(settings, free)).kafkaListeners().stream().map(Listener::port).toList();
  }

  @Test
  void theKafkaListenerTakesTheFirstFreePortFrom9092() {
    assertThat(kafkaPorts(Map.of(), _ -> true)).containsExactly(9092);
    assertThat(kafkaPorts(Map.of(), port -> port != 9092)).containsExactly(9093);
    assertThat(kafkaPorts(Map.of("management.server.port", "9092"), _ -> true)).containsExactly(9093);
  }

  @Test
  void thereIsNoKafkaListenerIfNoPortIsFreeOrTheListenersAreGiven() {
    assertThat(kafkaPorts(Map.of(), _ -> false)).isEmpty();
    assertThat(kafkaPorts(Map.of("listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:9080"), _ -> true)).isEmpty();
  }

  @Test
  void aPortWithAListenerIsNotFree() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(DevelopmentNode.isFree(server.getLocalPort())).isFalse();
    }
  }

  @Test
  void whatIsGivenCounts() {
    NodeConfig config = NodeSettings.read(environment(
        Map.of("log.dirs", "/data", "node.id", "7", "controller.quorum.initial.voters", "7@127.0.0.1:9080")));
    assertThat(config.logDirs()).containsExactly(Path.of("/data"));
    assertThat(config.nodeId()).isEqualTo(7);
  }

  @Test
  void aNodeWithRolesGetsNothingAdded() {
    assertThat(environment(Map.of("process.roles", "broker")).getPropertySources()).hasSize(1);
  }
}
