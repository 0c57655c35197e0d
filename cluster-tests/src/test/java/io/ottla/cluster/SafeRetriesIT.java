package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients retry requests with idempotency keys at random brokers while responses are dropped, brokers are killed with
 * SIGKILL and the topic grows. Then all nodes are killed and restarted, and the requests are repeated. Every record
 * must be stored exactly once, at the offset that every response has reported. The full size is {@code
 * -Dottla.retries.clients=16 -Dottla.retries.requests=20000 -Dottla.retries.kills=20}.
 */
class SafeRetriesIT {
  private static final String TOPIC = "orders";
  private static final int CLIENTS = Integer.getInteger("ottla.retries.clients", 8);
  private static final int REQUESTS = Integer.getInteger("ottla.retries.requests", 600);
  private static final int KILLS = Integer.getInteger("ottla.retries.kills", 2);
  private static final int FIRST_PARTITIONS = 3;
  private static final int PARTITIONS = 5;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3).with("http.produce.timeout.ms", "5000")
      .with("replica.lag.time.max.ms", "4000");
  private final long seed = Long.getLong("ottla.cluster.seed", 1);
  private final Random random = new Random(seed);
  /** The requests that clients may start. It keeps them from finishing before the last kill. */
  private final Semaphore allowed = new Semaphore(0);
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger finished = new AtomicInteger();
  private final List<Future<?>> running = new ArrayList<>();

  @Test
  void blindRetriesStoreEveryRecordOnceAtTheReportedOffsets() throws Exception {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    assertThat(api.createTopic(TOPIC, FIRST_PARTITIONS, 3, PATIENCE).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    List<String> brokers = cluster.brokers().stream().map(Node::clientUrl).toList();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try (RetryingClient client = new RetryingClient(brokers, TOPIC, PATIENCE)) {
      startClients(threads, client::produceWithFaults);
      for (int kill = 1; kill <= KILLS; kill++) {
        killUnderLoad(REQUESTS / (KILLS + 1));
        if (kill == (KILLS + 1) / 2) {
          client.growTopic(PARTITIONS);
        }
      }
      awaitClients();
      System.out.println("seed " + seed + ", after " + KILLS + " kills: " + client.statistics());
      assertThat(client.replays()).as("replayed responses").isPositive();

      cluster.killTogether(cluster.nodes());
      cluster.startAll(cluster.inAnotherOrder(random));
      cluster.awaitReady();
      int replays = client.replays();
      startClients(threads, client::complete);
      awaitClients();
      assertThat(client.replays() - replays).as("replays after the restart").isGreaterThan(REQUESTS / 2);
      System.out.println("after the restart of all nodes: " + client.statistics());

      Map<String, String> stored = new HashMap<>();
      api.readAll(TOPIC, PARTITIONS, PATIENCE).values().stream().flatMap(List::stream)
          .forEach(record -> assertThat(stored.put(record.value(), record.partition() + "@" + record.offset()))
              .as("an earlier copy of %s", record).isNull());
      assertThat(stored).hasSizeGreaterThanOrEqualTo(REQUESTS).isEqualTo(client.reported());
    } finally {
      threads.shutdownNow();
    }
  }

  private interface Request {
    void send(int number, Random choices) throws InterruptedException;
  }

  private void startClients(ExecutorService threads, Request request) {
    started.set(0);
    finished.set(0);
    for (int i = 0; i < CLIENTS; i++) {
      Random choices = new Random(random.nextLong());
      Callable<Boolean> client = () -> {
        for (int number = started.getAndIncrement(); number < REQUESTS; number = started.getAndIncrement()) {
          allowed.acquire();
          request.send(number, choices);
          finished.incrementAndGet();
        }
        return true;
      };
      running.add(threads.submit(client));
    }
  }

  /** Lets the clients send this many requests, and kills a random broker while they are in progress. */
  private void killUnderLoad(int requests) {
    int before = finished.get();
    allowed.release(requests);
    awaitFinished(before + requests / 4);
    Node victim = cluster.brokers().get(random.nextInt(cluster.brokers().size()));
    victim.kill();
    victim.start();
    awaitFinished(before + requests);
    cluster.awaitReady(victim);
    Waiting.until("all replicas are in sync", PATIENCE, () -> cluster.isInSync(TOPIC));
  }

  private void awaitFinished(int requests) {
    Waiting.until(requests + " requests have finished", PATIENCE, () -> {
      for (Future<?> client : running) {
        if (client.state() == Future.State.FAILED) {
          throw new AssertionError("a client has failed", client.exceptionNow());
        }
      }
      return finished.get() >= requests;
    });
  }

  private void awaitClients() {
    allowed.release(REQUESTS);
    awaitFinished(REQUESTS);
  }
}
