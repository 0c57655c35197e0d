package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.gaps.SequentialClient;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Options;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import io.ottla.benchmarks.scale.Controllers.Reply;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.NodeSpec;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Measures three real controllers that manage many partitions on simulated brokers. Each step builds on the state that
 * the previous steps have left.
 */
public final class ScaleRun {
  private static final int PARTITIONS = 100;
  private static final int REPLICAS = 3;
  private static final int BROKERS = 10;
  private static final int FIRST_BROKER = 201;
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CHANGES_AROUND = 10;

  private final OttlaCluster cluster;
  private final Controllers client;
  private final MetadataWatch watch;
  private final Table table = new Table("Measurement", "Result");

  private ScaleRun(OttlaCluster cluster, Controllers client, MetadataWatch watch) {
    this.cluster = cluster;
    this.client = client;
    this.watch = watch;
  }

  public static Table measure(Lab lab) throws Exception {
    lab.stopClusters();
    // The layout needs a broker, which is never started. Without secrets, the simulated brokers need not sign requests.
    OttlaCluster cluster = lab.newOttla(ClusterSpec.cluster(3, 1, lab.options().basePort(), Map.of()), List.of());
    List<NodeSpec> controllers = cluster.spec().controllers();
    for (NodeSpec controller : controllers) {
      cluster.launch(controller.id());
    }
    cluster.awaitReady(controllers);
    List<String> urls = controllers.stream().map(NodeSpec::internalUrl).toList();
    Controllers heartbeats = new Controllers(urls);
    List<FakeBroker> brokers =
        IntStream.range(0, BROKERS).mapToObj(number -> new FakeBroker(FIRST_BROKER + number, heartbeats)).toList();
    try (MetadataWatch watch = new MetadataWatch(urls)) {
      return new ScaleRun(cluster, new Controllers(urls), watch).run(brokers, lab.options());
    } finally {
      brokers.forEach(FakeBroker::close);
      lab.stopClusters();
    }
  }

  private Table run(List<FakeBroker> brokers, Options options) throws Exception {
    brokers.forEach(FakeBroker::register);
    brokers.forEach(FakeBroker::startBeating);
    watch.await("all brokers are unfenced", image -> activeBrokers(image) == BROKERS, TIMEOUT);
    create(options.size(1_000));
    killActive(options.rounds());
    watch.await("all brokers are unfenced", image -> activeBrokers(image) == BROKERS, TIMEOUT);
    lose("hangs", brokers.getFirst(), FakeBroker::stopBeating);
    lose("crashes", brokers.getLast(), FakeBroker::die);
    brokers.forEach(FakeBroker::check);
    // This step is last, because the full garbage collection pauses the controller.
    double heapMib = Processes.liveHeapMib(cluster.process(active().id()));
    return table.row("Live heap of the active controller (MiB)", Samples.format(heapMib));
  }

  private static long activeBrokers(MetadataImage image) {
    return image.brokers().values().stream().filter(BrokerRegistration::active).count();
  }

  private void create(int topics) {
    long start = System.nanoTime();
    for (int number = 0; number < topics; number++) {
      mustCreate("scale-" + number, PARTITIONS);
    }
    table.row("Create all topics sequentially (s)", Samples.format(Wait.secondsSince(start)));
    watch.await("all topics are seen", image -> image.topicCount() == topics, TIMEOUT);
    for (TopicImage topic : watch.image().topics()) {
      if (topic.partitions().size() != PARTITIONS) {
        throw new BenchmarkFailure(topic.name() + " has " + topic.partitions().size() + " partitions");
      }
    }
  }

  /** Creates a topic, retrying after a rejection or an unknown outcome, because the active controller may change. */
  private void mustCreate(String name, int partitions) {
    Wait.until(name + " is created", () -> switch (createOnce(name, partitions)) {
      case Reply.Done<CreateTopicResponse> _ -> true;
      case Reply.Refused<CreateTopicResponse> refused -> refused.code() == ErrorCode.TOPIC_EXISTS;
      case Reply.Unknown<CreateTopicResponse> _ -> false;
    });
  }

  private Reply<CreateTopicResponse> createOnce(String name, int partitions) {
    return client.post("/cluster/v1/topics", new CreateTopicRequest(name, partitions, REPLICAS, null, Map.of(), false),
        CreateTopicResponse.class, REQUEST_LIMIT);
  }

  private void killActive(int kills) throws Exception {
    List<Double> gaps = new ArrayList<>();
    List<Double> restarts = new ArrayList<>();
    for (int round = 0; round < kills; round++) {
      String prefix = "failover-" + round + "-";
      NodeSpec victim = active();
      long start = System.nanoTime();
      try (SequentialClient creator = new SequentialClient("creator",
          number -> createOnce(prefix + number, 1) instanceof Reply.Done<CreateTopicResponse>)) {
        creator.await(CHANGES_AROUND, start, TIMEOUT.toSeconds());
        long killedAt = System.nanoTime();
        cluster.kill(victim.id());
        creator.await(CHANGES_AROUND, System.nanoTime(), TIMEOUT.toSeconds());
        gaps.add(creator.timeline().longestGapMs(killedAt));
      }
      start = System.nanoTime();
      cluster.launch(victim.id());
      long index = watch.image().index();
      Wait.until(victim.title() + " has caught up", () -> hasApplied(victim, index));
      restarts.add(Wait.secondsSince(start));
    }
    table.row("Gap between topic creations after the active controller crashes (ms)", new Samples(gaps).summary());
    table.row("Restart of that controller, until it has caught up (s)", new Samples(restarts).summary());
  }

  private NodeSpec active() {
    mustCreate("finds-the-active-" + System.nanoTime(), 1);
    return cluster.spec().controllers().stream().filter(node -> node.internalUrl().equals(client.active())).findFirst()
        .orElseThrow();
  }

  private static boolean hasApplied(NodeSpec node, long index) {
    try {
      JsonNode quorum = HttpConnection.once("GET", node.managementUrl() + "/actuator/health/readiness", "",
          REQUEST_LIMIT).json().path("components").path("quorum");
      return quorum.path("status").asString().equals("UP")
          && quorum.path("details").path("appliedIndex").asLong() >= index;
    } catch (IOException e) {
      return false; // The node is still starting.
    }
  }

  /**
   * @param end makes the broker fail and returns the {@code nanoTime} from which the recovery time is measured
   */
  private void lose(String fault, FakeBroker broker, ToLongFunction<FakeBroker> end) {
    long failedAt = end.applyAsLong(broker);
    MetadataWatch.Seen elected = watch.await("all partitions have another leader",
        image -> all(image, state -> state.hasLeader() && state.leader() != broker.id()), TIMEOUT);
    MetadataWatch.Seen recovered = watch.await("the broker is in no ISR",
        image -> !image.isActive(broker.id()) && all(image, state -> !state.isr().contains(broker.id())), TIMEOUT);
    table.row("A broker " + fault + ", until all its partitions have a new leader (s)",
        Samples.format((elected.atNanos() - failedAt) / 1e9));
    table.row("A broker " + fault + ", until it has left every ISR (s)",
        Samples.format((recovered.atNanos() - failedAt) / 1e9));
  }

  private static boolean all(MetadataImage image, Predicate<PartitionState> condition) {
    boolean[] holds = {true};
    image.forEachPartition((_, _, state) -> holds[0] &= condition.test(state));
    return holds[0];
  }
}
