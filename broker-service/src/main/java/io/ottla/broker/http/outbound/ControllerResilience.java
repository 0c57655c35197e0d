package io.ottla.broker.http.outbound;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.ottla.common.time.MonotonicClock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;

/** The Resilience4j circuit breakers and retry policy for requests to the controllers. This class is thread-safe. */
public final class ControllerResilience {
  private static final String NAME = "controller";

  private final CircuitBreakerRegistry breakers;
  private final CircuitBreakerConfig breakerConfig;
  private final Retry retry;

  /** Signals that no controller gave a usable response in one attempt. It is the only failure that is retried. */
  static final class NoActiveController extends Exception {
    NoActiveController() {
      super("No active controller responded.", null, false, false);
    }
  }

  /**
   * @param clock times the circuit breakers; a wall clock that is set back would keep a breaker open for that long
   */
  public ControllerResilience(CircuitBreakerRegistry breakers, RetryRegistry retries, MonotonicClock clock) {
    InstantSource time = () -> Instant.ofEpochMilli(clock.millis());
    this.breakers = breakers;
    this.breakerConfig = CircuitBreakerConfig.from(breakers.getDefaultConfig()).clock(time.withZone(ZoneOffset.UTC))
        .build();
    this.retry = Retry.of(NAME, RetryConfig.from(retries.retry(NAME).getRetryConfig())
        .retryOnException(NoActiveController.class::isInstance).build());
    retries.replace(NAME, retry);
  }

  CircuitBreaker breaker(String host, int port) {
    return breakers.circuitBreaker(NAME + "-" + host + "-" + port, breakerConfig);
  }

  /**
   * Returns a retry context that counts the attempts of one request. The context computes delays but does not sleep, so
   * the caller can stop waiting when a leader is elected.
   */
  <T> Retry.AsyncContext<T> newRequest() {
    return retry.asyncContext();
  }

  /** Returns how many requests succeeded or failed, with and without retries. */
  public Retry.Metrics retryMetrics() {
    return retry.getMetrics();
  }
}
