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
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.web.context.support.StandardServletEnvironment;

/**
 * A node as a Spring Boot application: settings come from Spring's environment, and {@link NodeConfig} is a bean before
 * any other is made. Expected reasons not to start are told in one line. Exit codes: 1 not started, 2 a failure that a
 * restart may cure.
 */
public class NodeApplication {
  private static final int EXIT_NOT_STARTED = 1;

  private final Class<?> wiring;
  private final Set<Role> roles;

  /**
   * @param wiring the beans
   * @param roles what the application runs; other settings of {@code process.roles} are refused
   */
  public NodeApplication(Class<?> wiring, Set<Role> roles) {
    this.wiring = wiring;
    this.roles = roles;
  }

  /** Starts the node; it runs until the process is told to stop. */
  public final void run(String... arguments) {
    NodeThreads.guardProcess();
    SigtermExit.installIfRequested();
    HostNames.expireSoon();
    try {
      TemporaryFiles.begin();
      String[] settings = NodeSettings.arguments(arguments);
      SpringApplication application = new SpringApplication(wiring);
      application.setEnvironment(environment(NodeSettings.variables(System.getenv())));
      application.setDefaultProperties(defaults());
      application.addListeners(new LogFileCheck());
      application.addInitializers(this::configure);
      application.run(settings);
    } catch (RuntimeException e) {
      String reason = StartFailure.reason(e);
      System.err.println("ottla: " + (reason == null ? "cannot start" : reason));
      if (reason == null) {
        e.printStackTrace(); // the log has ended with the application
      }
      System.exit(EXIT_NOT_STARTED);
    }
  }

  private ConfigurableEnvironment environment(Map<String, Object> variables) {
    return new StandardServletEnvironment() {
      @Override
      public Map<String, Object> getSystemEnvironment() {
        return variables;
      }

      // Spring Boot refuses a management address where the management server is the only one, as on a controller.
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
    complete(context.getEnvironment());
    NodeConfig config = NodeSettings.read(context.getEnvironment());
    if (!config.roles().equals(roles)) {
      throw new ConfigException("process.roles must be " + String.join(",", names(roles)) + " here, not "
          + String.join(",", names(config.roles())) + ": each of these has an application of its own");
    }
    context.getBeanFactory().registerSingleton("nodeConfig", config);
    // The management server has an environment of its own, which would read all variables of the machine.
    SpringProperties.setFlag(AbstractEnvironment.IGNORE_GETENV_PROPERTY_NAME);
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("listeners", servers(config)));
  }

  private static List<String> names(Set<Role> roles) {
    return roles.stream().sorted().map(role -> role.name().toLowerCase(Locale.ROOT)).toList();
  }

  /** Adds what an application has instead of a missing setting. */
  protected void complete(ConfigurableEnvironment environment) {
    // A node is told everything that has no default.
  }

  /** Addresses of Spring Boot's web servers. The only one of a controller is its management server. */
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
