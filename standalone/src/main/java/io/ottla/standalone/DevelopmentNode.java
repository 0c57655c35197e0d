package io.ottla.standalone;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The default configuration of a process without {@code process.roles}: the same local-only single node that
 * {@code ottla dev} starts.
 */
final class DevelopmentNode {
  private static final String CLIENT = "127.0.0.1:8080";
  private static final String INTERNAL = "127.0.0.1:9080";
  private static final String HOST = "127.0.0.1";
  private static final int FIRST_KAFKA_PORT = 9092;
  private static final int LAST_KAFKA_PORT = 9179;

  private DevelopmentNode() {
  }

  /** If no roles are set, adds and prints the development defaults for all settings that are not defined. */
  static void complete(ConfigurableEnvironment environment) {
    complete(environment, DevelopmentNode::isFree);
  }

  /** @param free whether no process uses a port */
  static void complete(ConfigurableEnvironment environment, IntPredicate free) {
    if (!Binder.get(environment).bind("process.roles", String.class).orElse("").isBlank()) {
      return;
    }
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("process.roles", "controller,broker");
    settings.put("node.id", "1");
    settings.put("listeners", "CLIENT://" + CLIENT + ",INTERNAL://" + INTERNAL + kafkaListener(environment, free));
    settings.put("management.server.address", HOST);
    settings.put("management.server.port", "9280");
    settings.put("controller.quorum.initial.voters", "1@" + INTERNAL);
    settings.put("log.dirs", Path.of(home(environment), ".ottla", "dev", "node-1").toString());
    settings.keySet().removeIf(name -> Binder.get(environment).bind(name, String.class).isBound());
    environment.getPropertySources().addLast(new MapPropertySource("development node", settings));
    System.out.println("ottla: a node for development, since process.roles is not set:"
        + settings.entrySet().stream().map(one -> " --" + one).collect(Collectors.joining()));
  }

  /** Returns the list element for a Kafka listener on the first free port, or an empty string if no port is free. */
  private static String kafkaListener(ConfigurableEnvironment environment, IntPredicate free) {
    String management = Binder.get(environment).bind("management.server.port", String.class).orElse("").strip();
    return IntStream.rangeClosed(FIRST_KAFKA_PORT, LAST_KAFKA_PORT)
        .filter(port -> !management.equals(Integer.toString(port)) && free.test(port))
        .mapToObj(port -> ",KAFKA://" + HOST + ":" + port).findFirst().orElse("");
  }

  /** Checks both addresses, because macOS allows a loopback listener on a port that is in use on all addresses. */
  static boolean isFree(int port) {
    return canBind(new InetSocketAddress(port)) && canBind(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
  }

  private static boolean canBind(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static String home(ConfigurableEnvironment environment) {
    Object variable = environment.getSystemEnvironment().get("HOME");
    return variable == null ? System.getProperty("user.home") : variable.toString();
  }
}
