package io.ottla.broker.boot;

import io.ottla.common.boot.NodeApplication;
import io.ottla.common.config.Role;
import java.util.Set;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.annotation.Import;

/** The Spring Boot application of a broker-only process. */
@SpringBootConfiguration(proxyBeanMethods = false)
@BrokerAutoConfiguration
@Import(BrokerWiring.class)
public class BrokerApplication {
  public static void main(String[] arguments) {
    new NodeApplication(BrokerApplication.class, Set.of(Role.BROKER)).run(arguments);
  }
}
