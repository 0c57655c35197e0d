package io.ottla.standalone;

import io.ottla.broker.boot.BrokerAutoConfiguration;
import io.ottla.broker.boot.BrokerWiring;
import io.ottla.common.boot.NodeApplication;
import io.ottla.common.config.Role;
import io.ottla.controller.boot.ControllerRole;
import io.ottla.controller.boot.ControllerWiring;
import io.ottla.controller.boot.LoopsHealthIndicator;
import java.util.EnumSet;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * The Spring Boot application of a process with both roles, which share one internal server. If {@code process.roles}
 * is not set, the process is a development node.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@BrokerAutoConfiguration
@Import({BrokerWiring.class, ControllerWiring.class})
public class OttlaApplication {
  public static void main(String[] arguments) {
    new NodeApplication(OttlaApplication.class, EnumSet.allOf(Role.class), DevelopmentNode::complete).run(arguments);
  }

  @Bean
  LoopsHealthIndicator controllerLoopsHealthIndicator(ControllerRole role) {
    return new LoopsHealthIndicator(role::beats);
  }
}
