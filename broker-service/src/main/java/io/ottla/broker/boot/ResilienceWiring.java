package io.ottla.broker.boot;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.springboot3.circuitbreaker.autoconfigure.CircuitBreakerAutoConfiguration;
import io.github.resilience4j.springboot3.circuitbreaker.autoconfigure.CircuitBreakerMetricsAutoConfiguration;
import io.github.resilience4j.springboot3.circuitbreaker.autoconfigure.CircuitBreakersHealthIndicatorAutoConfiguration;
import io.github.resilience4j.springboot3.retry.autoconfigure.RetryAutoConfiguration;
import io.github.resilience4j.springboot3.retry.autoconfigure.RetryMetricsAutoConfiguration;
import io.ottla.broker.http.outbound.ControllerResilience;
import io.ottla.common.time.MonotonicClock;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;

/** Configures circuit breakers and retries from {@code resilience4j.*}, with health checks and metrics. */
@Configuration(proxyBeanMethods = false)
@PropertySource("classpath:io/ottla/broker/boot/resilience.properties")
@ImportAutoConfiguration({CircuitBreakerAutoConfiguration.class, CircuitBreakerMetricsAutoConfiguration.class,
    CircuitBreakersHealthIndicatorAutoConfiguration.class, RetryAutoConfiguration.class,
    RetryMetricsAutoConfiguration.class})
public class ResilienceWiring {
  @Bean
  ControllerResilience controllerResilience(CircuitBreakerRegistry breakers, RetryRegistry retries,
      MonotonicClock clock) {
    return new ControllerResilience(breakers, retries, clock);
  }

  /** Resilience4j has a health indicator for circuit breakers, but none for retries. */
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
