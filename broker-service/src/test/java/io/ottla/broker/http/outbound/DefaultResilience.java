package io.ottla.broker.http.outbound;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.ottla.broker.boot.ResilienceWiring;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The production defaults of circuit breakers and retries, for brokers that tests assemble without Spring. */
public final class DefaultResilience {
  private static final CircuitBreakerConfig BREAKER;
  private static final RetryConfig RETRY;

  static {
    try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
      context.registerBean(MonotonicClock.class, MonotonicClock::system);
      context.register(ResilienceWiring.class);
      context.refresh();
      BREAKER = context.getBean(CircuitBreakerRegistry.class).getDefaultConfig();
      RETRY = context.getBean(RetryRegistry.class).retry("controller").getRetryConfig();
    }
  }

  private DefaultResilience() {
  }

  /** Returns an instance that shares no state with other instances. */
  public static ControllerResilience create(MonotonicClock clock) {
    return new ControllerResilience(CircuitBreakerRegistry.of(BREAKER), RetryRegistry.of(RETRY), clock);
  }
}
