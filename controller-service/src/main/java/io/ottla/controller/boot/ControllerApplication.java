package io.ottla.controller.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.boot.ActuatorJson;
import io.ottla.common.boot.NodeApplication;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.Role;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.FaultEndpoints;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.ManagementFilter;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PemBundles;
import io.ottla.common.time.MonotonicClock;
import java.util.Arrays;
import java.util.Set;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import tools.jackson.databind.json.JsonMapper;

/**
 * The Spring Boot application of a controller-only process. It imports only the auto-configurations that
 * {@code META-INF/spring/} lists under this class's name, which starts faster than {@code @EnableAutoConfiguration}.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration
@Import(ControllerWiring.class)
public class ControllerApplication {
  public static void main(String[] arguments) {
    if (arguments.length > 0 && arguments[0].equals("quorum")) {
      RecoveryTool.main(Arrays.copyOfRange(arguments, 1, arguments.length));
      return;
    }
    new NodeApplication(ControllerApplication.class, Set.of(Role.CONTROLLER)).run(arguments);
  }

  /**
   * Loads SSL bundles only if TLS between nodes is enabled, because a configuration that is shared with brokers may
   * refer to certificate files that do not exist on a controller.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnProperty("ssl.bundle.internal")
  @ImportAutoConfiguration(SslAutoConfiguration.class)
  static class Certificates {}

  @Bean
  JsonMapper actuatorJson() {
    return ActuatorJson.mapper();
  }

  @Bean
  MonotonicClock monotonicClock() {
    return MonotonicClock.system();
  }

  /** Lazy, so that the port opens only when the controller starts and adds its routes. */
  @Bean
  @Lazy
  InternalServer internalServer(NodeConfig config, ObjectProvider<SslBundles> bundles, Environment environment,
      MeterRegistry registry) {
    Listener listener = config.listener(Listener.INTERNAL);
    InternalServer server = InternalServer.start(listener.host(), listener.port(),
        NodeCredentials.of(config, new PemBundles(bundles.getIfAvailable(DefaultSslBundleRegistry::new), environment)));
    server.bindTo(registry);
    return server;
  }

  @Bean
  @Lazy
  NodeFaults nodeFaults(NodeConfig config, InternalServer server) {
    return FaultEndpoints.install(config.faults(), server);
  }

  /** A controller's only Spring web server is the management server. */
  @Bean
  ManagementFilter managementFilter(NodeConfig config) {
    return new ManagementFilter(config);
  }

  @Bean
  LoopsHealthIndicator loopsHealthIndicator(ControllerRole role) {
    return new LoopsHealthIndicator(role::beats);
  }
}
