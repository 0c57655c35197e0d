package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Impairment;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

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

  /** The broker must create logs and leader epochs before it can apply the entry that replaces it as leader. */
  @Test
  void aReplacedLeaderThatLagsBehindTheMetadataReportsNoStaleEndOffset() {
    cluster.api(cluster.brokers().getFirst()).createTopic("lagging", 1, 3, LIMIT);
    cluster.awaitHealthy(cluster.brokers().getFirst(), "lagging", 1, 3, LIMIT);
    Node victim = Objects.requireNonNull(cluster.leader("lagging", 0));
    Node healthy = cluster.brokers().get(victim.id() % 3);
    BrokerApi api = cluster.api(healthy);
    StorageFaults slow = new StorageFaults(false, 0, 4_000, false, false);
    assertThat(cluster.internal().tell(victim, FaultEndpoints.STORAGE, slow)).isTrue();
    try {
      // The responses wait for the slow broker.
      Thread.startVirtualThread(() -> api.createTopic("slowly-created", 3, 3, LIMIT));
      Waiting.until("the topic exists", LIMIT, () -> api.topics().contains("slowly-created"));
      List<Integer> others = cluster.brokers().stream().limit(3).map(Node::id).filter(id -> id != victim.id()).toList();
      Thread.startVirtualThread(() -> api.administer("POST", "/topics/lagging/partitions/0/reassignment",
          Map.of("replicas", others), LIMIT));
      Waiting.until(victim + " has left the ISR", LIMIT,
          () -> !api.describe("lagging").partitions().getFirst().inSync().contains(victim.id()));
      assertThat(api.produce("lagging", List.of(BrokerApi.KeyedValue.text("k", "v")), LIMIT))
          .containsExactly(new WriteOutcome.Acknowledged(0, 0));
      Waiting.pause(Terms.USUAL.lease().toMillis());

      long end = Waiting.until(victim + " reports the end offset", LIMIT,
          () -> cluster.api(victim).offsets("lagging", 0, LIMIT) instanceof Result.Responded(Reply reply) && reply.ok()
              ? reply.json().path("end_offset")
              : null,
          () -> "").longValue();
      assertThat(end).isEqualTo(1);
    } finally {
      cluster.internal().tell(victim, FaultEndpoints.STORAGE, StorageFaults.NONE);
    }
    cluster.awaitHealthy(healthy, TOPIC, 6, 3, LIMIT);
  }

  private void assertReported(Node victim, Node healthy, String reason) {
    String message = "broker " + victim.id() + " is degraded: " + reason;
    assertThat(Ottla.run(List.of("status", "--json", "--server", healthy.clientUrl()))).contains(message);
    JsonNode check = get(cluster.api(healthy).clusterUrl() + "/brokers/" + healthy.id() + "/restart-check");
    assertThat(check.path("is_safe").asBoolean()).isFalse();
    assertThat(check.path("degraded").asString()).startsWith(message);
    assertThat(get(healthy.clientUrl() + "/ottla/v1/history").findValuesAsString("degraded_reason").getFirst())
        .startsWith(reason);
    assertThat(get(victim.managementUrl() + "/actuator/health/latency").path("status").asString())
        .isEqualTo("DEGRADED");
    assertThat(get(victim.clientUrl() + "/livez").path("status").asString()).isEqualTo("UP");
    assertThat(get(victim.managementUrl() + "/actuator/health/broker").path("status").asString()).isEqualTo("UP");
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
