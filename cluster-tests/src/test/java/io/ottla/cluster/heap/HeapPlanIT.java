package io.ottla.cluster.heap;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapShare;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Fills every kind of state on one small broker, which must keep serving and must restart with that state. */
@Tag("groups")
class HeapPlanIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Set<HeapShare> FILLED = EnumSet.complementOf(EnumSet.of(HeapShare.COMPACTION));
  private static final int MAX_STEPS = 5_000;
  private static final int STEPS_PER_CHECK = 10;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(1).withKafka().withFlag("-Xmx192m")
      .with("idempotency.min.window.ms", "3600000");

  @Test
  void aBrokerThatIsFullOfEveryKindOfStateServesLargeRequestsAndRestarts() throws Exception {
    Node broker = cluster.brokers().getFirst();
    StateWriter writer = new StateWriter(cluster);
    writer.prepare();
    writer.create("large", 1, Map.of());

    together(FILLED.stream().map(share -> (Callable<Integer>) () -> fill(writer, share)).toList());

    Map<String, Double> full = metrics();
    double total = requireNonNull(full.get("ottla_heap_state_limit_bytes"));
    FILLED.forEach(share -> System.out.printf("[HeapPlan] %s: %.0f of %.0f%n", share, used(full, share),
        limit(full, share)));
    // Unchecked growth, such as the state of existing producers, may exceed a limit slightly.
    assertThat(FILLED.stream().mapToDouble(share -> used(full, share)).sum()).isBetween(0.7 * total, 1.05 * total);
    assertThat(sendLargeRequests(writer)).contains(200);

    broker.kill();
    broker.start();
    cluster.awaitReady();
    Waiting.until("the stored offsets are loaded", LIMIT, () -> cluster.clientHttp()
        .getJson(broker.clientUrl() + "/consumers/stored-0/offsets", LIMIT).path("offsets").size() > 0);
    assertThat(sendLargeRequests(writer)).contains(200);
    assertThat(broker.isRunning()).isTrue();
  }

  /** Adds state until the share is nearly full, and then tries to add half as much again. */
  private int fill(StateWriter writer, HeapShare share) throws Exception {
    int step = 0;
    while (!isFull(share)) {
      assertThat(step).as("the steps that %s takes to fill", share).isLessThan(MAX_STEPS);
      for (int i = 0; i < STEPS_PER_CHECK; i++) {
        writer.add(share, step++);
      }
    }
    for (int end = step + step / 2; step < end; step++) {
      writer.add(share, step);
    }
    return step;
  }

  private boolean isFull(HeapShare share) {
    Map<String, Double> metrics = metrics();
    // One large queue cannot use the last third of its share.
    return used(metrics, share) >= (share == HeapShare.QUEUES ? 0.6 : 0.85) * limit(metrics, share);
  }

  private static List<Integer> sendLargeRequests(StateWriter writer) throws Exception {
    Map<String, String> record = Map.of("value", "x".repeat(500_000));
    List<Callable<Integer>> requests = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      requests.add(() -> writer.produce("large", 16, _ -> record, Map.of()));
    }
    return together(requests);
  }

  private static double used(Map<String, Double> metrics, HeapShare share) {
    return requireNonNull(metrics.get("ottla_heap_share_used_bytes{share=\"" + share.label() + "\"}"));
  }

  private static double limit(Map<String, Double> metrics, HeapShare share) {
    return requireNonNull(metrics.get("ottla_heap_share_limit_bytes{share=\"" + share.label() + "\"}"));
  }

  private Map<String, Double> metrics() {
    String url = cluster.brokers().getFirst().managementUrl() + "/actuator/prometheus?includedNames="
        + "ottla_heap_share_used_bytes,ottla_heap_share_limit_bytes,ottla_heap_state_limit_bytes";
    return Http.answered(url, cluster.http().get(url, "text/plain", LIMIT)).text().lines()
        .filter(line -> line.startsWith("ottla_heap_")).map(line -> line.split(" "))
        .collect(Collectors.toMap(parts -> parts[0], parts -> Double.valueOf(parts[1])));
  }

  private static <T> List<T> together(List<Callable<T>> tasks) throws Exception {
    List<T> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size())) {
      for (Future<T> task : threads.invokeAll(tasks)) {
        results.add(task.get());
      }
    }
    return results;
  }
}
