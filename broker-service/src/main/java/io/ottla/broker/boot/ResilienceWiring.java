package io.ottla.broker.boot;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetrics;
import io.github.resilience4j.micrometer.tagged.TaggedRetryMetrics;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.springboot3.circuitbreaker.autoconfigure.CircuitBreakerAutoConfiguration;
import io.github.resilience4j.springboot3.retry.autoconfigure.RetryAutoConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ottla.broker.http.outbound.ControllerResilience;
import io.ottla.common.time.MonotonicClock;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;

/**
 * Configures circuit breakers and retries from {@code resilience4j.*}. The library's own auto-configurations of metrics
 * and health checks do nothing on Spring Boot 4, so this class declares both.
 */
@Configuration(proxyBeanMethods = false)
@PropertySource("classpath:io/ottla/broker/boot/resilience.properties")
@ImportAutoConfiguration({CircuitBreakerAutoConfiguration.class, RetryAutoConfiguration.class})
public class ResilienceWiring {
  @Bean
  ControllerResilience controllerResilience(CircuitBreakerRegistry breakers, RetryRegistry retries,
      MonotonicClock clock) {
    return new ControllerResilience(breakers, retries, clock);
  }

  @Bean
  MeterBinder circuitBreakerMetrics(CircuitBreakerRegistry breakers) {
    return TaggedCircuitBreakerMetrics.ofCircuitBreakerRegistry(breakers);
  }

  @Bean
  MeterBinder retryMetrics(RetryRegistry retries) {
    return TaggedRetryMetrics.ofRetryRegistry(retries);
  }

  @Bean
  HealthIndicator circuitBreakersHealthIndicator(CircuitBreakerRegistry breakers) {
    return new CircuitBreakersHealth(breakers);
  }

  @Bean
  HealthIndicator retriesHealthIndicator(ControllerResilience resilience) {
    return () -> {
      Retry.Metrics calls = resilience.retryMetrics();
      return Health.up().withDetail("successfulWithoutRetry", calls.getNumberOfSuccessfulCallsWithoutRetryAttempt())
          .withDetail("successfulWithRetry", calls.getNumberOfSuccessfulCallsWithRetryAttempt())
          .withDetail("failed",
              calls.getNumberOfFailedCallsWithoutRetryAttempt() + calls.getNumberOfFailedCallsWithRetryAttempt())
          .build();
    };
  }
}
