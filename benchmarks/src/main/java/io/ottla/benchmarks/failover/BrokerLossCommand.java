package io.ottla.benchmarks.failover;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.Cluster;
import io.ottla.cli.bench.Machine;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code broker-loss} benchmark. It creates many partitions on three real brokers, kills one broker, and measures
 * the time until every partition that the broker led has a new leader.
 */
@Command(name = "broker-loss", mixinStandardHelpOptions = true, description = {
    "Kill a broker that leads a third of many partitions, and measure until all of them have leaders again.",
    "Fails if a surviving broker takes over more than 1.5 times its share (M30), or if replicas do not rejoin the "
        + "ISR."})
public final class BrokerLossCommand implements Callable<Integer> {
  private static final String TOPIC = "many";
  private static final int REPLICAS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration CREATION = Duration.ofMinutes(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final double MAX_SHARE = 1.5;

  @Option(names = "--root", required = true, paramLabel = "DIR",
      description = "The checkout whose packaged services are run.")
  private Path root = Path.of("");
  @Option(names = "--data-dir", required = true, paramLabel = "DIR",
      description = "Directory for the nodes' data and logs.")
  private Path dataDir = Path.of("");
  @Option(names = "--base-port", defaultValue = "28000",
      description = "First of the ports used (default: ${DEFAULT-VALUE}).")
  private int basePort;
  @Option(names = "--partitions", defaultValue = "1000",
      description = "Partitions, with three replicas each (default: ${DEFAULT-VALUE}).")
  private int partitions;
  @Option(names = "--kills", defaultValue = "3", description = "Number of brokers to kill, one at a time (default: "
      + "${DEFAULT-VALUE}).")
  private int kills;
  @Option(names = "--json", paramLabel = "FILE", description = "Also write the results to this file as JSON.")
  private @Nullable Path jsonFile;

  private final Api api = new Api();
  private final ObjectNode results = new ObjectMapper().createObjectNode();

  @Override
  public Integer call() throws IOException {
    results.put("cpu", Machine.cpuModel()).put("cores", Runtime.getRuntime().availableProcessors())
        .put("partitions", partitions);
    try (Cluster cluster = new Cluster(root, dataDir, ClusterSpec.cluster(3, REPLICAS, basePort, Map.of()),
        _ -> List.of())) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      cluster.start(cluster.nodes(), LIMIT);
      create(cluster);
      ArrayNode rounds = results.putArray("kills");
      for (int i = 0; i < kills; i++) {
        NodeSpec victim = cluster.brokers().get(i % cluster.brokers().size());
        lose(cluster, victim, rounds.addObject());
      }
    }
    if (jsonFile != null) {
      Files.writeString(jsonFile, results.toPrettyString() + "\n");
    }
    return 0;
  }

  private void create(Cluster cluster) throws IOException {
    String broker = cluster.brokers().getFirst().clientUrl();
    long start = System.nanoTime();
    Api.Response response = api.createTopic(broker, api.clusterId(broker), TOPIC, partitions, REPLICAS, CREATION);
    if (response.status() != 201) {
      throw new BenchmarkFailure("creating " + partitions + " partitions: " + response);
    }
    awaitInSync(cluster);
    report("created, all replicas in sync", "created_ms", millisSince(start), results);
  }

  private void awaitInSync(Cluster cluster) {
    cluster.brokers()
        .forEach(broker -> api.awaitInSync(broker.clientUrl(), TOPIC, partitions, REPLICAS, LIMIT));
  }

  private void lose(Cluster cluster, NodeSpec victim, ObjectNode round) {
    NodeSpec witness = cluster.brokers().stream().filter(node -> node.id() != victim.id()).findFirst().orElseThrow();
    List<Integer> before = leaders(witness);
    long led = before.stream().filter(leader -> leader == victim.id()).count();
    report(victim.title() + " leads " + led + " of " + before.size() + ", SIGKILL", "led", led, round);
    ProcessHandle process = cluster.process(victim);
    long start = System.nanoTime();
    cluster.signal(victim, "KILL");
    List<Integer> now = before;
    long firstMs = -1;
    while (now.contains(victim.id()) || now.contains(-1) || now.isEmpty()) {
      if (millisSince(start) > LIMIT.toMillis()) {
        throw new BenchmarkFailure("not all partitions had a new leader within " + LIMIT.toSeconds() + " s");
      }
      Api.pause(10);
      now = leaders(witness);
      if (firstMs < 0 && !now.isEmpty() && !now.equals(before)) {
        firstMs = millisSince(start);
      }
    }
    report("first new leader", "first_ms", firstMs < 0 ? millisSince(start) : firstMs, round);
    report("all leaders are back", "all_ms", millisSince(start), round);
    checkSpread(before, now, victim.id(), led, cluster.brokers().size() - 1, round);
    Cluster.awaitExit(victim, process);
    long again = System.nanoTime();
    cluster.launch(List.of(victim));
    awaitInSync(cluster);
    report("the broker is back, all replicas in sync", "in_sync_ms", millisSince(again), round);
  }

  private List<Integer> leaders(NodeSpec witness) {
    List<Integer> leaders = new ArrayList<>();
    try {
      api.get(witness.clientUrl() + "/topics/" + TOPIC, REQUEST_TIMEOUT).json().path("partitions")
          .forEach(partition -> leaders.add(partition.path("leader").asInt(-1)));
    } catch (IOException e) {
      // The caller retries when the list is empty.
    }
    return leaders;
  }

  private static void checkSpread(List<Integer> before, List<Integer> now, int victim, long led, int survivors,
      ObjectNode round) {
    Map<Integer, Integer> taken = new TreeMap<>();
    for (int i = 0; i < before.size(); i++) {
      if (before.get(i) == victim) {
        taken.merge(now.get(i), 1, Integer::sum);
      }
    }
    System.out.println("taken over by: " + taken);
    taken.forEach((broker, count) -> round.withObject("taken").put(Integer.toString(broker), count));
    long bound = (long) Math.ceil(MAX_SHARE * led / survivors);
    if (taken.values().stream().anyMatch(count -> count > bound)) {
      throw new BenchmarkFailure("a surviving broker took over more than " + bound + " partitions: " + taken);
    }
  }

  private static long millisSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }

  private static void report(String what, String name, long value, ObjectNode results) {
    System.out.println(what + ": " + value + (name.endsWith("_ms") ? " ms" : ""));
    results.put(name, value);
  }
}
