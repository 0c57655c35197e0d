package io.ottla.cluster.faults;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients at work until they are stopped, each a process of its own in the history: producers of values that exist
 * once, readers at any offset of any broker, consumers that read everything in order, and askers for the end. Their
 * choices follow from the seed; their pace does not.
 */
public final class Workload implements AutoCloseable {
  /** The topics everything goes to, with their numbers of partitions. */
  static final Map<String, Integer> TOPICS = Map.of("orders", 6, "audit", 2);
  private static final int MOST_RECORDS = 4;
  private static final int READ_BYTES = 32 * 1024;
  private static final int POLL_MS = 400;
  private static final long JOIN_MS = 60_000;

  private final ClusterHarness cluster;
  private final RecordingClient client;
  private final long seed;
  private final Map<String, AtomicLong> ends = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<Thread> producers = new ArrayList<>();
  private volatile Predicate<Node> reachable = _ -> true;
  private final AtomicLong acknowledged = new AtomicLong();
  private volatile boolean stopping;
  private volatile boolean producing = true;
  private volatile @Nullable Throwable failure;

  /** One client: what it does again and again. */
  interface Client {
    void act(Random random);
  }

  Workload(ClusterHarness cluster, RecordingClient client, long seed) {
    this.cluster = cluster;
    this.client = client;
    this.seed = seed;
  }

  /** Clients ask only brokers for which this holds; at first all. */
  void reach(Predicate<Node> brokers) {
    reachable = brokers;
  }

  /** Starts the clients. */
  void start(CheckedRun.Clients clients) {
    for (int i = 0; i < clients.producers(); i++) {
      String name = "producer-" + i;
      String topic = i % 4 == 3 ? "audit" : "orders";
      AtomicLong number = new AtomicLong();
      startProducer(name, random -> produce(name, topic, number, clients.pauseMs(), random));
    }
    for (int i = 0; i < clients.readers(); i++) {
      String name = "reader-" + i;
      start(name, random -> readSomewhere(name, random));
    }
    for (int i = 0; i < clients.consumers(); i++) {
      String name = "consumer-" + i;
      Map<String, Long> positions = new ConcurrentHashMap<>();
      start(name, random -> poll(name, positions, random));
    }
    start("asker", random -> {
      TopicPick pick = pick(random);
      client.end("asker", broker(random), pick.topic(), pick.partition());
      Waiting.pause(random.nextInt(100));
    });
    if (clients.churn()) {
      TopicChurn churn = new TopicChurn(client);
      start("churn", random -> {
        churn.round(random, () -> broker(random));
        Waiting.pause(random.nextInt(1_500));
      });
    }
  }

  /** Starts a client that runs until {@link #stopProducing}. */
  void startProducer(String name, Client client) {
    producers.add(start(name, client, this::isProducing));
  }

  /** Starts a client that runs until {@link #close}. */
  void start(String name, Client client) {
    threads.add(start(name, client, this::isRunning));
  }

  boolean isRunning() {
    return !stopping;
  }

  boolean isProducing() {
    return producing && !stopping;
  }

  private Thread start(String name, Client client, BooleanSupplier continues) {
    Random random = new Random(seed ^ name.hashCode());
    return Thread.ofPlatform().name(name).start(() -> {
      try {
        while (continues.getAsBoolean()) {
          client.act(random);
        }
      } catch (RuntimeException e) {
        failure = e;
        stopping = true;
      }
    });
  }

  /** A partition of a topic. */
  private record TopicPick(String topic, int partition) {
    String key() {
      return topic + "-" + partition;
    }
  }

  private static TopicPick pick(Random random) {
    String topic = random.nextInt(4) == 0 ? "audit" : "orders";
    return new TopicPick(topic, random.nextInt(TOPICS.getOrDefault(topic, 1)));
  }

  Node broker(Random random) {
    List<Node> brokers = cluster.brokers().stream().filter(reachable).toList();
    return FaultInjector.any(brokers, random);
  }

  private void produce(String name, String topic, AtomicLong number, int pauseMs, Random random) {
    List<KeyedValue> messages = new ArrayList<>();
    for (int i = random.nextInt(4) == 0 ? MOST_RECORDS : 1; i > 0; i--) {
      messages.add(KeyedValue.text(name + "." + random.nextInt(3), name + "#" + number.incrementAndGet()));
    }
    List<Event.Produce> told = client.produce(name, broker(random), topic, messages);
    told.forEach(this::produced);
    boolean refused = told.getFirst().outcome() == Outcome.FAIL;
    Waiting.pause(refused ? 100 + random.nextInt(100) : random.nextInt(pauseMs + 1));
  }

  /** Counts a record if it was acknowledged. */
  void produced(Event.Produce produce) {
    if (produce.outcome() == Outcome.OK) {
      acknowledged.incrementAndGet();
      end(produce.topic() + "-" + produce.partition()).accumulateAndGet(produce.offset() + 1, Math::max);
    }
  }

  /** Returns the offset after the last record that is known to be in the partition. */
  long knownEnd(String topic, int partition) {
    return end(topic + "-" + partition).get();
  }

  private AtomicLong end(String partition) {
    return ends.computeIfAbsent(partition, _ -> new AtomicLong());
  }

  private void readSomewhere(String name, Random random) {
    TopicPick pick = pick(random);
    long known = end(pick.key()).get();
    long from = switch (random.nextInt(5)) {
      case 0 -> 0;
      case 1, 2 -> known;
      default -> known == 0 ? 0 : random.nextLong(known);
    };
    client.read(name, Event.Reader.RAW, broker(random), pick.topic(), pick.partition(), from, random.nextInt(POLL_MS),
        READ_BYTES);
    Waiting.pause(random.nextInt(150));
  }

  private void poll(String name, Map<String, Long> positions, Random random) {
    TopicPick pick = pick(random);
    long from = positions.getOrDefault(pick.key(), 0L);
    RecordingClient.ReadEnd read = client.read(name, Event.Reader.POLL, broker(random), pick.topic(), pick.partition(),
        from, random.nextInt(POLL_MS), READ_BYTES);
    if (read.outcome() == Outcome.OK) {
      positions.put(pick.key(), read.next());
      end(pick.key()).accumulateAndGet(read.next(), Math::max);
    } else {
      Waiting.pause(50 + random.nextInt(100));
    }
    Waiting.pause(random.nextInt(30));
  }

  /** Waits until that many more records are acknowledged than are now. */
  public void awaitMore(long records, Duration limit) {
    long goal = acknowledged.get() + records;
    Waiting.until(goal + " acknowledged records", limit, () -> {
      check();
      return acknowledged.get() >= goal;
    });
  }

  /** Stops the producers and waits for their last outcomes. The other clients continue. */
  void stopProducing() {
    producing = false;
    join(producers);
  }

  /** The failure of a client that is a failure of the test itself. */
  void check() {
    Throwable thrown = failure;
    if (thrown != null) {
      throw new IllegalStateException("a client failed", thrown);
    }
  }

  /** Ends all clients; returns when each has noted its last call. */
  @Override
  public void close() {
    stopping = true;
    join(producers);
    join(threads);
  }

  private static void join(List<Thread> clients) {
    try {
      for (Thread thread : clients) {
        thread.join(JOIN_MS);
        if (thread.isAlive()) {
          throw new IllegalStateException(thread.getName() + " does not end");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
