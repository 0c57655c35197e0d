package io.ottla.broker.http.outbound;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.github.resilience4j.retry.RetryRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.boot.ResilienceWiring;
import io.ottla.common.config.Listener;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/**
 * The {@code resilience4j.*} properties govern requests to controllers, and the results appear in health and metrics.
 */
class ControllerResilienceTest {
  private static final AllocateProducerIdsRequest REQUEST = new AllocateProducerIdsRequest("c", 101, 1);
  private static final String RESPONSE = "{\"firstProducerId\":0,\"count\":10}";

  private final WireMockServer controller = new WireMockServer(options().dynamicPort().bindAddress("127.0.0.1"));
  private final ApplicationContextRunner broker = new ApplicationContextRunner()
      .withBean(MonotonicClock.class, MonotonicClock::system).withBean(MeterRegistry.class, SimpleMeterRegistry::new)
      .withConfiguration(AutoConfigurations.of(MetricsAutoConfiguration.class))
      .withUserConfiguration(ResilienceWiring.class);

  @BeforeEach
  void start() {
    controller.start();
  }

  @AfterEach
  void stop() {
    controller.stop();
  }

  @Test
  void theConfiguredNumberOfAttemptsEndsARequest() {
    controller.stubFor(post(anyUrl()).willReturn(okJson("not JSON")));
    broker.withPropertyValues("resilience4j.retry.instances.controller.max-attempts=3").run(context -> {
      AtomicInteger retried = new AtomicInteger();
      context.getBean(RetryRegistry.class).retry("controller").getEventPublisher()
          .onRetry(_ -> retried.incrementAndGet());
      try (ControllerClient client = client(context)) {
        assertThatThrownBy(() -> client.allocateProducerIds(REQUEST)).isInstanceOf(OttlaException.class);
      }
      assertThat(retried).hasValue(2);
      assertThat(retries(context, "failed_with_retry")).isEqualTo(1);
      assertThat(health(context, "retries").getDetails()).containsEntry("failed", 1L);
    });
  }

  @Test
  void aRequestThatSucceedsAfterARetryIsCounted() {
    controller.stubFor(post(anyUrl()).inScenario("s").whenScenarioStateIs(Scenario.STARTED).willSetStateTo("up")
        .willReturn(okJson("not JSON")));
    controller.stubFor(post(anyUrl()).inScenario("s").whenScenarioStateIs("up").willReturn(okJson(RESPONSE)));
    broker.run(context -> {
      try (ControllerClient client = client(context)) {
        client.allocateProducerIds(REQUEST);
      }
      assertThat(retries(context, "successful_with_retry")).isEqualTo(1);
    });
  }

  @Test
  void anOpenCircuitBreakerShowsInHealthAndMetricsWithoutFailingTheBroker() {
    controller.stubFor(post(anyUrl()).willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));
    broker.withPropertyValues("resilience4j.retry.instances.controller.max-attempts=5",
        "resilience4j.circuitbreaker.configs.default.wait-duration-in-open-state=1h").run(context -> {
          try (ControllerClient client = client(context)) {
            assertThatThrownBy(() -> client.allocateProducerIds(REQUEST)).isInstanceOf(OttlaException.class);
          }
          String name = "controller-127.0.0.1-" + controller.port();
          Health health = health(context, "circuitBreakers");
          assertThat(health.getStatus()).isNotEqualTo(Status.DOWN);
          assertThat(health.getDetails().get(name)).asString().contains("state=OPEN");
          assertThat(context.getBean(MeterRegistry.class).get("resilience4j.circuitbreaker.state")
              .tags("name", name, "state", "open").gauge().value()).isEqualTo(1);
        });
  }

  /** The client's clock stands still, so only the retry policy can end a request. */
  private ControllerClient client(ApplicationContext context) {
    return new ControllerClient(List.of(new Listener(Listener.INTERNAL, "127.0.0.1", controller.port())), 3_000,
        () -> 0, new ActiveController(), NodeFaults.OFF, NodeCredentials.NONE, new RecoveryFence(),
        context.getBean(ControllerResilience.class));
  }

  private static double retries(ApplicationContext context, String kind) {
    return context.getBean(MeterRegistry.class).get("resilience4j.retry.calls").tags("name", "controller", "kind", kind)
        .functionCounter().count();
  }

  private static Health health(ApplicationContext context, String name) {
    return Objects.requireNonNull(context.getBean(name + "HealthIndicator", HealthIndicator.class).health());
  }
}
