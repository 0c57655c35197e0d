package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryFile;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import tools.jackson.databind.JsonNode;

/**
 * Runs workloads while a scenario disturbs the cluster. It then waits for the cluster to recover, and runs each
 * workload's checker and the checker of the history. The run fails if a node exits unexpectedly.
 */
public final class CheckedRun {
  public static final int REPLICAS = 3;
  /** The time after which a wait counts as a hang. With saturated CPUs, a JVM alone can take minutes to start. */
  public static final Duration DEADLINE = Duration.ofMinutes(5);
  /** How long the controller can avoid a broker that has been degraded repeatedly, after its fault has ended. */
  private static final Duration LONGEST_DEGRADATION = Duration.ofMinutes(10);
  /** How long a client retries a request. Consecutive faults can keep the cluster unavailable for minutes. */
  public static final Duration RETRY_DEADLINE = Duration.ofMinutes(10);

  private final ClusterHarness cluster;
  private final RunOptions options;
  private final HistoryWriter history;
  private final ClientThreads threads;
  private final Administrator administrator;
  private final RecordedTopics topics = new RecordedTopics();
  private final Map<String, Workload> workloads = new LinkedHashMap<>();
  private volatile Predicate<Node> reachable = _ -> true;
  private volatile long availableSince = Long.MAX_VALUE;
  private volatile boolean awaitingDegradedBroker;

  private CheckedRun(ClusterHarness cluster, RunOptions options, HistoryWriter history, ClientThreads threads) {
    this.cluster = cluster;
    this.options = options;
    this.history = history;
    this.threads = threads;
    administrator = new Administrator(cluster);
  }

  /**
   * @param cluster a running cluster with three brokers
   * @param file the file to which the history is written
   */
  public static Verdict execute(ClusterHarness cluster, RunOptions options, Path file, Consumer<CheckedRun> scenario)
      throws Exception {
    try (HistoryWriter history = new HistoryWriter(file);
        ClientThreads threads = new ClientThreads(options.seed, options.load)) {
      CheckedRun run = new CheckedRun(cluster, options, history, threads);
      try {
        run.start();
        scenario.accept(run);
        run.finish();
      } finally {
        run.workloads.values().forEach(Workload::close);
      }
    }
    return HistoryChecker.check(new HistoryFile(file), options.terms());
  }

  private void start() throws Exception {
    options.workloads().forEach(this::create);
    // A broker that knows these topics has also applied the earlier users and ACLs.
    RecordedTopics.PARTITIONS.forEach((topic, partitions) -> assertThat(
        adminClient().create("setup", cluster.brokers().getFirst(), topic, partitions, REPLICAS))
        .as("the creation of %s", topic).isEqualTo(Outcome.OK));
    awaitHealthy();
    for (Workload workload : workloads.values()) {
      workload.start();
    }
    awaitProgress();
  }

  private void create(Class<? extends Workload> type) {
    String name = Implementations.name(type);
    workloads.put(name, ReflectionSupport.newInstance(type, new WorkloadContext(this, name)));
  }

  private RecordingClient adminClient() {
    return new RecordingClient(cluster.clientHttp(), history, options.requestTimeout());
  }

  private void finish() throws Exception {
    awaitHealthy();
    awaitProgress();
    workloads.values().forEach(Workload::awaitRecovery);
    threads.stopProducers();
    log("the producers have stopped");
    for (Map.Entry<String, Workload> workload : workloads.entrySet()) {
      workload.getValue().drain();
      log(workload.getKey() + " is drained");
    }
    threads.stop();
    for (Map.Entry<String, Workload> workload : workloads.entrySet()) {
      try {
        log(workload.getKey() + ": " + workload.getValue().check());
      } catch (AssertionError e) {
        history.add(new Event.Observation("the check of " + workload.getKey(), false, e.toString()));
      }
    }
    new FinalInspection(this, adminClient()).inspect();
    checkProcesses();
  }

  /** Fails if a node has exited unexpectedly or a client has failed. */
  public void checkProcesses() {
    assertThat(cluster.nodes().stream().filter(Node::endedByItself)).as("nodes that exited unexpectedly").isEmpty();
    threads.check();
  }

  public void await(String description, BooleanSupplier condition) {
    await(() -> description, condition);
  }

  /** Waits for a condition. After the deadline, it saves the nodes' thread dumps and fails. */
  public void await(Supplier<String> description, BooleanSupplier condition) {
    await(DEADLINE, description, condition);
  }

  private void await(Duration deadline, Supplier<String> description, BooleanSupplier condition) {
    if (!Waiting.holdsWithin(deadline, () -> {
      checkProcesses();
      return condition.getAsBoolean();
    })) {
      cluster.nodes().stream().filter(Node::isRunning).forEach(Node::dumpThreads);
      throw new AssertionError("not within " + deadline.toSeconds() + " s: " + description.get());
    }
  }

  /** Waits until all nodes are ready and all replicas of the permanent and internal topics are in sync. */
  public void awaitHealthy() {
    List<String> incomplete = awaitHealthyExceptDegraded();
    awaitingDegradedBroker = !incomplete.isEmpty();
    try {
      for (String topic : incomplete) {
        await(DEADLINE.plus(LONGEST_DEGRADATION), () -> "the degraded broker's replicas of " + topic + " are in sync",
            () -> cluster.isInSync(topic));
      }
    } finally {
      awaitingDegradedBroker = false;
    }
  }

  /** Returns whether the run waits for the end of a recovery period, which the pause of a node can restart. */
  public boolean isAwaitingDegradedBroker() {
    return awaitingDegradedBroker;
  }

  /** Like {@link #awaitHealthy}, but does not wait for a degraded broker. Returns the topics whose ISRs lack it. */
  List<String> awaitHealthyExceptDegraded() {
    cluster.nodes().forEach(node -> await(() -> node + " is ready; its health is " + cluster.internal().health(node),
        () -> cluster.internal().isReady(node)));
    Node broker = cluster.brokers().getFirst();
    List<String> internal =
        Waiting.until("the internal topics", DEADLINE, cluster.api(broker)::internalTopics, () -> "");
    List<String> incomplete = new ArrayList<>();
    Stream.concat(listTopics(broker).stream(), internal.stream())
        .filter(topic -> !topic.startsWith(RecordedTopics.TEMPORARY))
        .forEach(topic -> await("all replicas of " + topic + " are in sync",
            () -> cluster.isInSync(topic) || (lacksOnlyDegraded(broker, topic) && incomplete.add(topic))));
    return incomplete;
  }

  private boolean lacksOnlyDegraded(Node broker, String topic) {
    BrokerApi api = cluster.api(broker);
    try {
      return cluster.clientHttp().getJson(api.clusterUrl() + "/brokers/-/status", options.requestTimeout())
          .path("data").valueStream()
          .filter(status -> status.hasNonNull("degraded_reason"))
          .anyMatch(status -> api.describe(topic).isInSyncExcept(status.path("broker_id").asInt()));
    } catch (UnansweredException e) {
      return false;
    }
  }

  public boolean isCompacted(String topic) {
    String url = cluster.brokers().getFirst().clientUrl() + "/topics/" + topic;
    return Waiting.until("GET " + url, DEADLINE, () -> cluster.clientHttp().getJson(url, DEADLINE), () -> "")
        .at("/configs/cleanup.policy").asString().contains("compact");
  }

  public List<String> listTopics(Node broker) {
    return Waiting.until("the topics at " + broker, DEADLINE, () -> cluster.api(broker).topics(), () -> "");
  }

  /** Returns a resource below the cluster in the v3 API, as the administrator. */
  public JsonNode query(String path) {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    return Waiting.until("GET " + path, DEADLINE,
        () -> cluster.clientHttp().getJson(api.clusterUrl() + path, options.requestTimeout()), () -> "");
  }

  /** Changes a cluster setting. */
  public void configure(String name, String value) {
    alterConfigs("/broker-configs:alter", Map.of(name, value));
  }

  public void configureTopic(String topic, String name, String value) {
    configureTopic(topic, Map.of(name, value));
  }

  public void configureTopic(String topic, Map<String, String> settings) {
    alterConfigs("/topics/" + topic + "/configs:alter", settings);
  }

  /** Decommissions a stopped broker, and waits until it is unregistered. */
  public void decommission(Node broker) {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    await(broker + " is unregistered", () -> cluster.clientHttp().send("POST",
        api.clusterUrl() + "/brokers/" + broker.id() + "/decommission", Map.of(), Map.of(),
        options.requestTimeout()) instanceof Result.Responded(Reply reply) && reply.status() == 404);
  }

  /** The request is idempotent, so an unknown outcome is retried. */
  private void alterConfigs(String path, Map<String, String> settings) {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    Map<String, ?> body = Map.of("data",
        settings.entrySet().stream().map(one -> Map.of("name", one.getKey(), "value", one.getValue())).toList());
    Supplier<Result> send =
        () -> cluster.clientHttp().send("POST", api.clusterUrl() + path, body, Map.of(), options.requestTimeout());
    await(() -> settings + " is set: " + Http.text(send.get()),
        () -> send.get() instanceof Result.Responded(Reply reply) && reply.ok());
  }

  /** Waits until every workload has completed new work. */
  public void awaitProgress() {
    Map<String, BooleanSupplier> conditions = new LinkedHashMap<>();
    workloads.forEach((name, workload) -> conditions.put(name, workload.progress()));
    long start = System.nanoTime();
    Map<String, Long> seconds = new LinkedHashMap<>();
    await(() -> "progress of " + conditions.keySet(), () -> {
      conditions.keySet().forEach(name -> seconds.put(name, Duration.ofNanos(System.nanoTime() - start).toSeconds()));
      conditions.values().removeIf(BooleanSupplier::getAsBoolean);
      return conditions.isEmpty();
    });
    log("progress after seconds: " + seconds);
  }

  /** Runs a disturbance during which the other brokers must continue to serve requests. */
  public void whileAvailable(Runnable disturbance) {
    availableSince = System.nanoTime();
    disturbance.run();
    availableSince = Long.MAX_VALUE;
  }

  /** Returns whether the cluster has had to be available ever since the given {@link System#nanoTime}. */
  public boolean mustHaveServedSince(long start) {
    return availableSince <= start;
  }

  /** Restricts the brokers that {@link #broker} returns, as a load balancer does. */
  void routeTo(Predicate<Node> brokers) {
    reachable = brokers;
  }

  /** Returns a random broker, which may be down. */
  public Node broker(Random random) {
    return any(cluster.brokers().stream().filter(reachable).toList(), random);
  }

  public <T extends Workload> Optional<T> workload(Class<T> type) {
    return Optional.ofNullable(workloads.get(Implementations.name(type))).map(type::cast);
  }

  public ClusterHarness cluster() {
    return cluster;
  }

  public RunOptions options() {
    return options;
  }

  public HistoryWriter history() {
    return history;
  }

  public ClientThreads threads() {
    return threads;
  }

  public RecordedTopics topics() {
    return topics;
  }

  Administrator administrator() {
    return administrator;
  }

  public static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }

  public static void log(String line) {
    System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + line);
  }
}
