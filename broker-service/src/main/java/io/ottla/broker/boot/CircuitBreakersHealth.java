package io.ottla.broker.boot;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.Set;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** The health of the circuit breakers. It is never down, because the cluster tolerates the loss of a controller. */
record CircuitBreakersHealth(CircuitBreakerRegistry breakers) implements HealthIndicator {
  @Override
  public Health health() {
    Set<CircuitBreaker> all = breakers.getAllCircuitBreakers();
    Health.Builder health =
        all.stream().anyMatch(one -> status(one).equals(Status.UP)) ? Health.up() : Health.unknown();
    all.forEach(one -> health.withDetail(one.getName(), describe(one)));
    return health.build();
  }

  private static Status status(CircuitBreaker breaker) {
    return switch (breaker.getState()) {
      case CLOSED -> Status.UP;
      case OPEN -> new Status("CIRCUIT_OPEN");
      case HALF_OPEN -> new Status("CIRCUIT_HALF_OPEN");
      case DISABLED, FORCED_OPEN, METRICS_ONLY -> Status.UNKNOWN;
    };
  }

  private static Health describe(CircuitBreaker breaker) {
    CircuitBreaker.Metrics calls = breaker.getMetrics();
    return Health.status(status(breaker))
        .withDetail("failureRate", calls.getFailureRate() + "%")
        .withDetail("failureRateThreshold", breaker.getCircuitBreakerConfig().getFailureRateThreshold() + "%")
        .withDetail("slowCallRate", calls.getSlowCallRate() + "%")
        .withDetail("slowCallRateThreshold", breaker.getCircuitBreakerConfig().getSlowCallRateThreshold() + "%")
        .withDetail("bufferedCalls", calls.getNumberOfBufferedCalls())
        .withDetail("slowCalls", calls.getNumberOfSlowCalls())
        .withDetail("slowFailedCalls", calls.getNumberOfSlowFailedCalls())
        .withDetail("failedCalls", calls.getNumberOfFailedCalls())
        .withDetail("notPermittedCalls", calls.getNumberOfNotPermittedCalls())
        .withDetail("state", breaker.getState())
        .build();
  }
}
