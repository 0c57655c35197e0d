package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Resilience4j does not support Spring Boot 4, so an upgrade can remove its metrics and health without an error. */
@Tag(Fixture.TAG)
@Tag("smoke")
class ResilienceIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private final Http http = FIXTURE.cluster().http();
  private final Node broker = FIXTURE.cluster().brokers().getLast();

  @Test
  void aBrokerHasTheMetricsOfItsCircuitBreakersAndRetries() {
    String url = broker.managementUrl() + "/actuator/prometheus";
    assertThat(Http.answered(url, http.get(url, "text/plain", LIMIT)).text().lines()
        .filter(line -> line.startsWith("# TYPE resilience4j_")).map(line -> line.split(" ")[2]))
        .contains("resilience4j_circuitbreaker_state", "resilience4j_circuitbreaker_calls_seconds",
            "resilience4j_circuitbreaker_not_permitted_calls_total", "resilience4j_circuitbreaker_buffered_calls",
            "resilience4j_circuitbreaker_slow_calls", "resilience4j_circuitbreaker_failure_rate",
            "resilience4j_circuitbreaker_slow_call_rate", "resilience4j_retry_calls_total");
  }

  @Test
  void aBrokersHealthDescribesTheCircuitBreakerOfEachController() {
    JsonNode components = http.getJson(broker.managementUrl() + "/actuator/health", LIMIT).path("components");
    assertThat(components.at("/circuitBreakers/details")).hasSameSizeAs(FIXTURE.cluster().controllers())
        .allMatch(breaker -> breaker.at("/details/state").isString());
    assertThat(components.at("/retries/status").asString()).isEqualTo("UP");
  }
}
