package io.ottla.common.boot;

import io.ottla.common.config.ConfigException;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.config.Role;
import io.ottla.common.http.HostNames;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.process.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.web.context.support.StandardServletEnvironment;

/**
 * Runs a node's Spring Boot application. It binds {@link NodeConfig} from Spring's environment before any other bean is
 * created, and reports each expected start-up problem in one line. Exit code 1 means that the node did not start, and 2
 * that it failed and a restart may help.
 */
public final class NodeApplication {
  private static final int EXIT_NOT_STARTED = 1;
  /** The system property with the container image's {@code listeners}, which every source of settings overrides. */
  private static final String DEFAULT_LISTENERS = "ottla.default.listeners";

  private final Class<?> source;
  private final Set<Role> roles;
  private final Consumer<ConfigurableEnvironment> fallbacks;

  /** @param roles the only value of {@code process.roles} that this application accepts */
  public NodeApplication(Class<?> source, Set<Role> roles) {
    this(source, roles, _ -> {});
  }

  /** Creates an application whose {@code fallbacks} add values for settings that the environment lacks. */
  public NodeApplication(Class<?> source, Set<Role> roles, Consumer<ConfigurableEnvironment> fallbacks) {
    this.source = source;
    this.roles = roles;
    this.fallbacks = fallbacks;
  }

  /** Starts the node, which then runs until the process is stopped. */
  public void run(String... arguments) {
    NodeThreads.guardProcess();
    SigtermExit.installIfRequested();
    HostNames.expireSoon();
    try {
      TemporaryFiles.prepare();
      String[] settings = NodeSettings.arguments(arguments);
      SpringApplication application = new SpringApplication(source);
      application.setEnvironment(environment(NodeSettings.variables(System.getenv())));
      application.setDefaultProperties(defaults());
      application.addListeners(Boolean.getBoolean(SettingsCheck.PROPERTY) ? new SettingsCheck() : new LogFileCheck());
      application.addInitializers(this::configure);
      application.run(settings);
    } catch (RuntimeException e) {
      String reason = StartFailure.reason(e);
      System.err.println("ottla: " + (reason == null ? "cannot start" : reason.replace("\n", "\nottla: ")));
      if (reason == null) {
        e.printStackTrace(); // Logging has already shut down with the application.
      }
      System.exit(reason != null && Boolean.getBoolean(SettingsCheck.PROPERTY) ? SettingsCheck.EXIT_INVALID
          : EXIT_NOT_STARTED);
    }
  }

  private ConfigurableEnvironment environment(Map<String, Object> variables) {
    return new StandardServletEnvironment() {
      @Override
      public Map<String, Object> getSystemEnvironment() {
        return variables;
      }

      // Spring Boot rejects a management address if the management server is the only web server, as on a controller.
      @Override
      public @Nullable String getProperty(String key) {
        return key.equals("management.server.address") && !roles.contains(Role.BROKER) ? null : super.getProperty(key);
      }
    };
  }

  private Properties defaults() {
    try {
      Properties defaults = PropertiesLoaderUtils
          .loadProperties(new ClassPathResource("node.properties", NodeApplication.class));
      defaults.setProperty(NodeConfig.HOST_NAME, hostName());
      String listeners = System.getProperty(DEFAULT_LISTENERS);
      if (listeners != null) {
        defaults.setProperty("listeners", listeners);
      }
      return defaults;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String hostName() {
    try {
      InetAddress host = InetAddress.getLocalHost();
      return roles.contains(Role.BROKER) ? host.getCanonicalHostName() : host.getHostName();
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }

  private void configure(ConfigurableApplicationContext context) {
    fallbacks.accept(context.getEnvironment());
    NodeConfig config = NodeSettings.read(context.getEnvironment());
    if (!config.roles().equals(roles)) {
      throw new ConfigException("process.roles must be " + String.join(",", names(roles)) + " here, not "
          + String.join(",", names(config.roles())) + ": each combination of roles has a separate application");
    }
    context.getBeanFactory().registerSingleton("nodeConfig", config);
    LoggingSystem logging = LoggingSystem.get(source.getClassLoader());
    ConfigException.throwIfAny(LibraryLogLevels.problems(context.getEnvironment()));
    LibraryLogLevels.limit(logging);
    context.getBeanFactory().registerSingleton("clusterSettingsListener",
        new ClusterSettingsListener(logging, NodeSettings.specified(config, context.getEnvironment())));
    // The management server creates its own Spring environment, which would otherwise read all environment variables.
    SpringProperties.setFlag(AbstractEnvironment.IGNORE_GETENV_PROPERTY_NAME);
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("listeners", servers(config)));
  }

  private static List<String> names(Set<Role> roles) {
    return roles.stream().sorted().map(role -> role.name().toLowerCase(Locale.ROOT)).toList();
  }

  /** Returns the address properties of the web servers. A controller has only the management server. */
  private static Map<String, Object> servers(NodeConfig config) {
    if (!config.has(Role.BROKER)) {
      return Map.of("server.address", config.managementHost(), "server.port", config.managementPort(),
          "management.server.port", "");
    }
    Listener client = config.listener(Listener.CLIENT);
    return Map.of("server.address", client.host(), "server.port", client.port(), "management.server.address",
        config.managementHost(), "management.server.port", config.managementPort());
  }
}
