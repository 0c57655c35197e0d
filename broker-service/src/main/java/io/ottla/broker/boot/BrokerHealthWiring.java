package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.metrics.BrokerMetrics;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.time.MonotonicClock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.HttpCodeStatusMapper;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;

/**
 * What a broker tells of its health and in numbers, on the management server and at {@code /livez} and {@code /readyz}
 * for clients.
 */
@Configuration(proxyBeanMethods = false)
@PropertySource("classpath:io/ottla/broker/boot/management.properties")
public class BrokerHealthWiring {
  @Bean
  CatchUp catchUp(HealthSource source, MonotonicClock clock) {
    return new CatchUp(source::status, clock);
  }

  @Bean
  HealthIndicator brokerHealthIndicator(HealthSource source, CatchUp catchUp, ObjectProvider<NodeFaults> faults) {
    return new BrokerReadiness(source::status, catchUp, faults.getIfAvailable(() -> NodeFaults.OFF).isEnabled());
  }

  @Bean
  HealthIndicator registrationHealthIndicator(HealthSource source) {
    return new RegistrationHealth(source::status);
  }

  @Bean
  HealthIndicator replicasHealthIndicator(HealthSource source, CatchUp catchUp) {
    return new ReplicasHealth(source::status, catchUp, source::topicProblems);
  }

  @Bean
  HealthIndicator logDirsHealthIndicator(HealthSource source) {
    return new LogDirsHealth(source::status);
  }

  @Bean
  HealthIndicator loopsHealthIndicator(HealthSource source) {
    return new LoopsHealth(source::heartbeatAgeMs);
  }

  /** Runs after the API's filter, which has resolved the aliases of the probe paths. */
  @Bean
  FilterRegistrationBean<StatusOnlyProbes> statusOnlyProbes(NodeConfig config, ObjectProvider<HealthEndpoint> health,
      ObjectProvider<HttpCodeStatusMapper> httpStatus) {
    FilterRegistrationBean<StatusOnlyProbes> registration = new FilterRegistrationBean<>(
        new StatusOnlyProbes(health, httpStatus));
    registration.setEnabled(!config.security().mechanisms().isEmpty());
    return registration;
  }

  @Bean
  BrokerMetrics brokerMetrics(MeterRegistry registry, HealthSource source, BrokerView view, NodeConfig config) {
    return new BrokerMetrics(registry, source, view, config.logDirs());
  }
}
