package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.metrics.BrokerMetrics;
import io.ottla.broker.metrics.RecoveryMetrics;
import io.ottla.broker.metrics.RefreshLoop;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.boot.ActuatorJson;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.time.MonotonicClock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.jackson.EndpointJsonMapper;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;
import tools.jackson.databind.json.JsonMapper;

/** The broker's health indicators and metrics, and the {@code /livez} and {@code /readyz} probes. */
@Configuration(proxyBeanMethods = false)
@PropertySource("classpath:io/ottla/broker/boot/management.properties")
public class BrokerHealthWiring {
  @Bean
  EndpointJsonMapper endpointJsonMapper() {
    JsonMapper mapper = ActuatorJson.mapper();
    return () -> mapper;
  }

  @Bean
  BrokerHealth brokerHealth(HealthSource source, MonotonicClock clock, NodeConfig config) {
    return new BrokerHealth(source, clock, config.faults());
  }

  @Bean
  HealthIndicator brokerHealthIndicator(BrokerHealth health) {
    return health::readiness;
  }

  @Bean
  HealthIndicator registrationHealthIndicator(BrokerHealth health) {
    return health::registration;
  }

  @Bean
  HealthIndicator replicasHealthIndicator(BrokerHealth health) {
    return health::replicas;
  }

  @Bean
  HealthIndicator logDirsHealthIndicator(BrokerHealth health) {
    return health::logDirs;
  }

  @Bean
  HealthIndicator latencyHealthIndicator(BrokerHealth health) {
    return health::latency;
  }

  @Bean
  HealthIndicator loopsHealthIndicator(BrokerHealth health) {
    return health::loops;
  }

  /** Hides probe details on the client port. Runs after the API filter has resolved the probe path aliases. */
  @Bean
  FilterRegistrationBean<StatusOnlyProbes> statusOnlyProbes(NodeConfig config, ObjectProvider<HealthEndpoint> health,
      ObjectProvider<HttpCodeStatusMapper> httpStatus) {
    FilterRegistrationBean<StatusOnlyProbes> registration = new FilterRegistrationBean<>(
        new StatusOnlyProbes(health, httpStatus));
    registration.setEnabled(!config.security().mechanisms().isEmpty());
    return registration;
  }

  @Bean(initMethod = "start")
  RefreshLoop recoveryMetrics(MeterRegistry registry, HealthSource source, BrokerView view) {
    return new RefreshLoop("recovery", new RecoveryMetrics(registry, source, view)::refresh);
  }

  @Bean
  BrokerMetrics brokerMetrics(MeterRegistry registry, HealthSource source, BrokerView view, NodeConfig config) {
    return new BrokerMetrics(registry, source, view, config.logDirs());
  }
}
