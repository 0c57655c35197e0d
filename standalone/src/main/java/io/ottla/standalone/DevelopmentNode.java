package io.ottla.standalone;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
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

  private DevelopmentNode() {
  }

  /** If no roles are set, adds and prints the development defaults for all settings that are not defined. */
  static void complete(ConfigurableEnvironment environment) {
    if (!Binder.get(environment).bind("process.roles", String.class).orElse("").isBlank()) {
      return;
    }
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("process.roles", "controller,broker");
    settings.put("node.id", "1");
    settings.put("listeners", "CLIENT://" + CLIENT + ",INTERNAL://" + INTERNAL);
    settings.put("management.server.address", "127.0.0.1");
    settings.put("management.server.port", "9280");
    settings.put("controller.quorum.initial.voters", "1@" + INTERNAL);
    settings.put("log.dirs", Path.of(home(environment), ".ottla", "dev", "node-1").toString());
    settings.keySet().removeIf(name -> Binder.get(environment).bind(name, String.class).isBound());
    environment.getPropertySources().addLast(new MapPropertySource("development node", settings));
    System.out.println("ottla: a node for development, since process.roles is not set:"
        + settings.entrySet().stream().map(one -> " --" + one).collect(Collectors.joining()));
  }

  private static String home(ConfigurableEnvironment environment) {
    Object variable = environment.getSystemEnvironment().get("HOME");
    return variable == null ? System.getProperty("user.home") : variable.toString();
  }
}
