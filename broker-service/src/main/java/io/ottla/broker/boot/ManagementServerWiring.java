package io.ottla.broker.boot;

import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.ManagementFilter;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.context.annotation.Bean;

/** The filter of the management server, which has its own Spring context. {@code META-INF/spring/} lists this class. */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
class ManagementServerWiring {
  @Bean
  ManagementFilter managementFilter(NodeConfig config) {
    return new ManagementFilter(config);
  }
}
