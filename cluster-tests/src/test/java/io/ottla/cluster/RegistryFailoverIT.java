package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The schema registry on three controllers and three brokers, with the heaps of a local cluster. */
@Tag("schemas")
class RegistryFailoverIT {
  private static final Duration CALL = Duration.ofSeconds(30);
  private static final Duration STEP = Duration.ofMinutes(2);
  private static final int KILLS = 3;
  private static final int IDS_PER_STEP = 20;
  private static final int SCHEMAS = 10_000;
  private static final int LOADERS = 12;

  // A busy machine must not fence a broker, because a registration waits only for the brokers that are in service.
  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 3).with("broker.session.timeout.ms", "30000");

  /** The name of the Avro record for which each id was returned. */
  private final Map<Integer, String> names = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  @Test
  void concurrentRegistrationsNeverShareAnIdWhileControllersAreKilled() throws Exception {
    cluster.awaitReady();
    List<Future<?>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (Node broker : cluster.brokers()) {
          // All brokers register the same names in one subject, and their own names in their own subjects.
          clients.add(threads.submit(() -> registerUntilStopped(broker, "shared", "Shared")));
          clients.add(threads.submit(() -> registerUntilStopped(broker, "own" + broker.id(), "Own" + broker.id())));
        }
        for (int kill = 0; kill < KILLS; kill++) {
          awaitProgress(clients);
          Node active = cluster.awaitActiveController(STEP);
          active.kill();
          awaitProgress(clients);
          active.start();
          cluster.awaitReady(active);
        }
      } finally {
        stopped = true;
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    assertThat(names.values()).as("each schema has one id").doesNotHaveDuplicates();
    cluster.awaitEqualMetadata(STEP);
    names.forEach(this::assertResolvesEverywhere);
  }

  @Test
  void tenThousandSchemasFitTheDefaultHeapsAndSurviveARestart() throws Exception {
    cluster.awaitReady();
    String doc = "x".repeat(2_000);
    try (ExecutorService threads = Executors.newFixedThreadPool(LOADERS)) {
      List<Future<?>> requests = new ArrayList<>();
      for (int number = 0; number < SCHEMAS; number++) {
        Node broker = cluster.brokers().get(number % cluster.brokers().size());
        String name = "Record" + number;
        requests.add(threads.submit(() -> Waiting.until("the registration of " + name, STEP,
            () -> register(broker, name + "-value", name, doc), () -> "")));
      }
      try {
        for (Future<?> request : requests) {
          request.get();
        }
      } finally {
        requests.forEach(request -> request.cancel(false));
      }
    }
    assertThat(names).hasSize(SCHEMAS);
    assertThat(cluster.nodes()).allMatch(Node::isRunning);

    cluster.killTogether(cluster.nodes());
    cluster.startAll(cluster.nodes());
    cluster.awaitReady();
    cluster.awaitEqualMetadata(STEP);
    names.entrySet().stream().filter(one -> one.getKey() % 500 == 0)
        .forEach(one -> assertResolvesEverywhere(one.getKey(), one.getValue()));
  }

  /** Also returns if a client has failed, so that the test reports that failure. */
  private void awaitProgress(List<Future<?>> clients) {
    int wanted = names.size() + IDS_PER_STEP;
    Waiting.until("further registrations", STEP,
        () -> names.size() >= wanted || clients.stream().anyMatch(Future::isDone));
  }

  private void registerUntilStopped(Node broker, String subject, String prefix) {
    Waiting.until("the config of " + subject, STEP, () -> Http.answered(subject, cluster.clientHttp().send("PUT",
        broker.clientUrl() + "/config/" + subject, Map.of("compatibility", "NONE"), Map.of(), CALL)).ok());
    for (int number = 0; !stopped; number++) {
      String name = prefix + "_" + number;
      Integer id = register(broker, subject, name, "");
      if (id != null) {
        assertResolvesEverywhere(id, name);
      }
      Waiting.pause(20);
    }
  }

  /** Returns the id, or null if the request has failed with a retriable error. */
  private @Nullable Integer register(Node broker, String subject, String name, String doc) {
    String schema = "{\"type\":\"record\",\"name\":\"" + name + "\",\"doc\":\"" + doc + "\",\"fields\":[]}";
    Result result = cluster.clientHttp().send("POST", broker.clientUrl() + "/subjects/" + subject + "/versions",
        Map.of("schema", schema), Map.of(), CALL);
    if (!(result instanceof Result.Responded(Reply reply)) || reply.status() == 503) {
      return null;
    }
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    int id = reply.json().path("id").asInt();
    assertThat(names.computeIfAbsent(id, _ -> name)).as("the schema of id %s", id).isEqualTo(name);
    return id;
  }

  /** A broker that lacks the entry may return 503 while there is no active controller, but never 404. */
  private void assertResolvesEverywhere(int id, String name) {
    for (Node broker : cluster.brokers()) {
      Reply found = Waiting.until("a response for id " + id, STEP,
          () -> cluster.clientHttp().get(broker.clientUrl() + "/schemas/ids/" + id, "*/*",
              CALL) instanceof Result.Responded(Reply reply) && reply.status() != 503 ? reply : null,
          () -> "");
      assertThat(found.status()).as("id %s on %s: %s", id, broker, found.text()).isEqualTo(200);
      assertThat(found.json().path("schema").asString()).contains("\"" + name + "\"");
    }
  }
}
