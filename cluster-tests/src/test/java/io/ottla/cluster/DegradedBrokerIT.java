package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Impairment;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three combined nodes route around an impaired broker, while clients with default timeouts use its coordinators. */
@Tag("replication")
class DegradedBrokerIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String TOPIC = "orders";

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(3).withKafka()
      .with("spring.profiles.active", "test").with("faults.enabled", "true").with("offsets.topic.num.partitions", "3"));

  private final ClusterHarness cluster = SHARED.cluster();

  @BeforeAll
  static void createTopic() {
    SHARED.cluster().api(SHARED.cluster().brokers().getFirst()).createTopic(TOPIC, 6, 3, LIMIT);
  }

  @ParameterizedTest
  @CsvSource({"SLOW_FLUSHES,0,flushes in", "SLOW_LINK,1,round trips to it take", "PAUSES,2,it pauses",
      "UNREACHABLE,-1,other brokers get no response", "HUNG_DISK,1,flushes in"})
  void clientsContinueAndTheBrokerReturns(Impairment impairment, int index, String reason) throws Exception {
    Node victim = index < 0 ? cluster.awaitActiveController(LIMIT) : cluster.brokers().get(index);
    Node healthy = cluster.brokers().get(victim.id() % 3);
    cluster.awaitHealthy(healthy, TOPIC, 6, 3, LIMIT);
    try (CoordinatedClients clients = new CoordinatedClients(cluster, TOPIC, impairment.name(), victim, healthy)) {
      clients.roundTrip();
      Runnable heal = impairment.start(cluster, victim);
      try {
        CompletableFuture<Void> inFlight = CompletableFuture.runAsync(clients::roundTrip, Thread::startVirtualThread);
        Waiting.until(victim + " is degraded", LIMIT, () -> cluster.internal().health(victim).contains("\"reason\""));
        Waiting.until(victim + " has left every ISR", LIMIT, () -> cluster.api(healthy).describe(TOPIC).partitions()
            .stream().allMatch(one -> one.inSync().size() == 2 && !one.inSync().contains(victim.id())));
        inFlight.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        clients.roundTrip();
        assertReported(victim, healthy, reason);
        if (impairment == Impairment.HUNG_DISK) {
          assertThat(cluster.internal().health(victim)).contains("\"hung\"");
        }
      } finally {
        heal.run();
      }
      cluster.awaitHealthy(healthy, TOPIC, 6, 3, LIMIT);
      clients.roundTrip();
    }
    cluster.awaitConverged(TOPIC, 6, LIMIT);
  }

  private void assertReported(Node victim, Node healthy, String reason) {
    String message = "broker " + victim.id() + " is degraded: " + reason;
    assertThat(Ottla.run(List.of("status", "--json", "--server", healthy.clientUrl()))).contains(message);
    JsonNode check = get(cluster.api(healthy).clusterUrl() + "/brokers/" + healthy.id() + "/restart-check");
    assertThat(check.path("is_safe").asBoolean()).isFalse();
    assertThat(check.path("degraded").asText()).startsWith(message);
    assertThat(get(healthy.clientUrl() + "/ottla/v1/history").findValuesAsText("degraded_reason").getFirst())
        .startsWith(reason);
    assertThat(get(victim.managementUrl() + "/actuator/health/latency").path("status").asText()).isEqualTo("DEGRADED");
    assertThat(get(victim.clientUrl() + "/livez").path("status").asText()).isEqualTo("UP");
    assertThat(get(victim.managementUrl() + "/actuator/health/broker").path("status").asText()).isEqualTo("UP");
    assertThat(cluster.api(victim).produce(TOPIC, List.of(BrokerApi.KeyedValue.text("k", "forwarded")), LIMIT))
        .allMatch(WriteOutcome.Acknowledged.class::isInstance);
  }

  private JsonNode get(String url) {
    return Waiting.until("GET " + url, LIMIT, () -> cluster.clientHttp().getJson(url, LIMIT), () -> "");
  }

  @Test
  void aNewBrokerWithACopiedAddressJoinsOnlyAfterItIsCorrected() {
    Node first = cluster.brokers().getFirst();
    Node added = cluster.addBroker();
    added.settings().put("advertised.listeners", "INTERNAL://" + first.internalAddress());
    String problem = first.internalAddress() + ": the address belongs to broker " + first.id();
    added.start();
    try {
      Waiting.until("the broker reports its address", LIMIT, () -> cluster.internal().health(added).contains(problem));
      assertThat(added.logTail(100)).contains("event=address_unverified");
      assertThat(cluster.internal().isReady(added)).isFalse();

      added.kill();
      added.settings().remove("advertised.listeners");
      added.start();
      cluster.awaitReady(added);
    } finally {
      cluster.destroy(added);
    }
  }
}
