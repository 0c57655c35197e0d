package io.ottla.cluster.kit;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cli.local.AotTraining;
import io.ottla.cli.local.App;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.Installation;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.common.config.Dialect;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import io.ottla.formats.security.NodeSecrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a cluster of real processes on loopback for one test. It starts the cluster before the
 * test and always stops it afterwards, even if the test fails or its JVM is killed. After a failure, it prints the last
 * lines of each node's log and keeps the cluster's directory.
 */
public final class ClusterHarness implements BeforeEachCallback, AfterEachCallback {
  /** The startup timeout of a node. On a busy machine, raise it with {@code -Dottla.cluster.ready.minutes=N}. */
  private static final Duration READY_LIMIT = Duration.ofMinutes(Long.getLong("ottla.cluster.ready.minutes", 5));
  private static final int LOG_TAIL_LINES = 60;
  private static final int FIRST_BROKER_ID = 101;
  private static final String TLS_BUNDLE = "cluster";
  private static final String INITIAL_VOTERS = "controller.quorum.initial.voters";
  /** Most nodes run for only a few seconds, so the optimizing JIT compiler is disabled. */
  private static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1");

  private final int controllerCount;
  private final int brokerCount;
  private final boolean combined;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final List<String> flags = new ArrayList<>(JVM_OPTIONS);
  private List<String> logDirs = List.of();
  private List<Dialect> dialects = List.of();
  private final FreePorts ports = new FreePorts();
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private Http http = new Http(this::secrets, null);
  private final Map<Integer, String> kafkaAddresses = new ConcurrentHashMap<>();
  private final Set<String> internalAddresses = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Http authenticated;
  private @Nullable Trust trust;
  private int nextBrokerId = FIRST_BROKER_ID;
  private boolean kafka;
  private boolean racks;
  private boolean open;
  private boolean trained = Boolean.getBoolean("ottla.cluster.aot");
  private final String java = ProcessHandle.current().info().command().orElseThrow();
  private Distribution distribution = new Distribution(new Installation(projectRoot()), java);
  private @Nullable String bucketPrefix;
  private boolean linksBucket;
  private @Nullable BucketLink bucketLink;
  private @Nullable OrphanGuard guard;
  private @Nullable Path directory;

  private ClusterHarness(int controllerCount, int brokerCount, boolean combined) {
    this.controllerCount = controllerCount;
    this.brokerCount = brokerCount;
    this.combined = combined;
    // Most tests expect that replicas and leaders stay where they are.
    settings.put("replica.balance.stable.ms", "86400000");
  }

  public static ClusterHarness of(int controllers, int brokers) {
    return new ClusterHarness(controllers, brokers, false);
  }

  /** Creates a cluster in which each node is both a controller and a broker. */
  public static ClusterHarness combined(int count) {
    return new ClusterHarness(count, 0, true);
  }

  /** Runs {@code ottla quorum} against these controllers, with their shared secret. The command must succeed. */
  public String quorum(List<Node> controllers, String... arguments) {
    List<String> words = new ArrayList<>(List.of("quorum"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--controller",
        controllers.stream().map(Node::internalAddress).collect(Collectors.joining(","))));
    return Ottla.run(words, environment());
  }

  /** Returns the environment variables with which CLI commands find the controllers and authenticate to them. */
  public Map<String, String> environment() {
    Map<String, String> known = new HashMap<>();
    known.put("OTTLA_CONTROLLERS", controllers().stream().map(Node::internalAddress).collect(Collectors.joining(",")));
    Path secret = directory == null ? null : new DataDirectory(directory).secretFiles().get("controller");
    if (secret != null) {
      known.put("OTTLA_CONTROLLER_SECRET_FILE", secret.toString());
    }
    return known;
  }

  /** Applies a setting to every node. */
  public ClusterHarness with(String setting, String value) {
    settings.put(setting, value);
    return this;
  }

  /**
   * Gives the cluster a prefix in the bucket of {@link SeaweedFs}. The server starts with the cluster, or the test is
   * skipped. A setting of {@link #with}, such as another endpoint, takes precedence.
   */
  public ClusterHarness withBucket(String prefix) {
    bucketPrefix = prefix;
    return this;
  }

  /** Like {@link #withBucket}, but through a {@link #bucketLink}, and with frequent uploads and checkpoints. */
  public ClusterHarness withBucketLink(String prefix) {
    linksBucket = true;
    return withBucket(prefix);
  }

  public BucketLink bucketLink() {
    return Objects.requireNonNull(bucketLink, "the cluster was not started with withBucketLink");
  }

  private void connectBucket(String prefix) {
    Map<String, String> bucket = new HashMap<>(SeaweedFs.shared().settings(prefix));
    if (linksBucket) {
      bucketLink = new BucketLink(ports.next(), SeaweedFs.shared().address());
      bucket.putAll(Map.of("remote.storage.s3.endpoint", bucketLink().endpoint(),
          "remote.log.manager.task.interval.ms", "1000", "remote.storage.checkpoint.interval.ms", "10000"));
    }
    bucket.forEach(settings::putIfAbsent);
  }

  public boolean hasSetting(String setting) {
    return settings.containsKey(setting);
  }

  /** Makes the nodes that start from now on run the jars of the given checkout. */
  public void useBuildOf(Path checkout) {
    distribution = new Distribution(new Installation(checkout), java);
  }

  /** Stops a node with SIGTERM, and starts it with the jars of the given checkout. Does not wait until it is ready. */
  public void restartWithBuildOf(Path checkout, Node node) {
    node.terminate();
    useBuildOf(checkout);
    node.start();
  }

  /** Sets the credentials of {@link #api} and {@link #clientHttp}. */
  public void authenticateAs(Account account) {
    authenticated = new Http(account);
  }

  /** Starts nodes as {@code ottla up} does, with AOT caches and both JIT compilers. Use this for measurements. */
  public ClusterHarness asOttlaUpDoes() {
    trained = true;
    flags.removeAll(JVM_OPTIONS);
    return this;
  }

  /** Starts the cluster without shared secrets between the nodes. */
  public ClusterHarness open() {
    open = true;
    return this;
  }

  /** Enables TLS for clients and between the nodes, with one self-signed certificate in the given directory. */
  public ClusterHarness withTls(Path files) throws IOException, GeneralSecurityException, InterruptedException {
    TestCertificate certificate = TestCertificate.of("ottla");
    certificate.writeTo(files);
    trust = new Trust(files.resolve("tls.crt"), certificate.trusted());
    callWith(new NodeCertificate(certificate.trusting(certificate), false, internalAddresses));
    authenticateAs(account("", ""));
    String bundle = "spring.ssl.bundle.pem." + TLS_BUNDLE;
    return with(bundle + ".keystore.certificate", files + "/tls.crt")
        .with(bundle + ".keystore.private-key", files + "/tls.key")
        .with(bundle + ".truststore.certificate", files + "/tls.crt").with("ssl.bundle.internal", TLS_BUNDLE);
  }

  /** Returns the account of a client of this cluster. The name is empty for an anonymous client. */
  public Account account(String name, String secret) {
    return new Account(name, secret, trust);
  }

  /** Uses this certificate for all later requests to the nodes. */
  public void callWith(NodeCertificate certificate) {
    http = new Http(this::secrets, certificate);
  }

  private NodeSecrets secrets() {
    return directory == null ? NodeSecrets.NONE : new DataDirectory(directory).secrets();
  }

  /** Adds a JVM flag to every node. To remove it from one node, change {@link Node#flags}. */
  public ClusterHarness withFlag(String flag) {
    flags.add(flag);
    return this;
  }

  /** Gives every broker-only node log directories with these names, instead of a single directory. */
  public ClusterHarness withLogDirs(String... names) {
    logDirs = List.of(names);
    return this;
  }

  /** Gives every broker a listener for each of these dialects, in addition to the default listener. */
  public ClusterHarness withListeners(Dialect... added) {
    dialects = List.of(added);
    return this;
  }

  /** Gives every broker a listener named KAFKA. */
  public ClusterHarness withKafka() {
    kafka = true;
    return this;
  }

  /** Returns the {@code host:port} of the broker's Kafka listener. */
  public String kafkaAddress(Node broker) {
    return Objects.requireNonNull(kafkaAddresses.get(broker.id()), "the broker has no Kafka listener");
  }

  /** Returns an unused {@code host:port} for an additional listener. */
  public String freeAddress() {
    return NodeSpec.HOST + ":" + ports.next();
  }

  /** Returns the value of {@code bootstrap.servers} for a Kafka client. */
  public String bootstrapServers() {
    return brokers().stream().map(this::kafkaAddress).collect(Collectors.joining(","));
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    start(context.getRequiredTestClass().getSimpleName() + "-" + context.getRequiredTestMethod().getName());
  }

  /** Starts all nodes in an empty directory with the given name, and waits until they are ready. */
  void start(String name) throws IOException {
    deleteTree(place(name));
    start(place(name));
  }

  /** Returns the directory of the test cluster with the given name. */
  public static Path place(String name) {
    return projectRoot().resolve("cluster-tests/target/clusters").resolve(name);
  }

  /** Puts each broker into its own rack, {@code rack-ID}. */
  public ClusterHarness withRacks() {
    racks = true;
    return this;
  }

  /** Starts all nodes in the given directory, and waits until they are ready. */
  public void start(Path home) throws IOException {
    prepare(home);
    startAll(nodes);
    awaitReady();
  }

  /** Creates all nodes in the given directory, without starting them. */
  public void prepare(Path home) throws IOException {
    if (bucketPrefix != null) {
      connectBucket(bucketPrefix);
    }
    directory = Files.createDirectories(home);
    if (!open && new DataDirectory(home).secretFiles().isEmpty()) {
      new DataDirectory(home).createSecrets();
    }
    guard = new OrphanGuard();
    for (int id = 1; id <= controllerCount; id++) {
      add(id, combined ? App.COMBINED : App.CONTROLLER);
    }
    for (int i = 0; i < brokerCount; i++) {
      addBroker();
    }
    settings.putIfAbsent(INITIAL_VOTERS, voters());
    if (trained) {
      train();
    }
  }

  private void train() {
    Set<App> apps = nodes.stream().map(node -> node.spec().app()).collect(Collectors.toSet());
    try {
      new AotTraining(distribution, new NodeCommandLine(java), System.out::println).train(apps);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private Node add(int id, App app) {
    if (directory == null || guard == null) {
      throw new IllegalStateException("the cluster has not been started");
    }
    DataDirectory place = new DataDirectory(directory);
    NodeSpec spec = new NodeSpec(id, app, app.isBroker() ? ports.next() : 0, ports.next(), ports.next());
    Node node = new Node(spec, place, guard, (_, marker) -> commandLine(place, spec, marker));
    node.flags().addAll(flags);
    if (app == App.BROKER && !logDirs.isEmpty()) {
      node.settings().put("log.dirs",
          logDirs.stream().map(name -> node.data().resolve(name).toString()).collect(Collectors.joining(",")));
    }
    if (app.isBroker() && !dialects.isEmpty()) {
      node.settings().put("listeners",
          "CLIENT://" + NodeSpec.HOST + ":" + spec.clientPort() + ",INTERNAL://" + node.internalAddress()
              + dialects.stream().map(dialect -> "," + dialect + "://" + NodeSpec.HOST + ":" + ports.next())
                  .collect(Collectors.joining()));
    }
    if (app.isBroker() && kafka) {
      kafkaAddresses.put(id, freeAddress());
      node.settings().put("listeners", node.settings().getOrDefault("listeners",
          "CLIENT://" + NodeSpec.HOST + ":" + spec.clientPort() + ",INTERNAL://" + node.internalAddress())
          + ",KAFKA://" + kafkaAddress(node));
    }
    if (app.isBroker() && racks) {
      node.settings().put("broker.rack", "rack-" + id);
    }
    if (app.isBroker() && trust != null) {
      node.settings().put("ssl.bundle.client", TLS_BUNDLE);
    }
    internalAddresses.add(node.internalAddress());
    nodes.add(node);
    return node;
  }

  private List<String> commandLine(DataDirectory place, NodeSpec spec, String marker) {
    ClusterSpec layout = new ClusterSpec(ClusterSpec.VERSION, 0, settings, nodes.stream().map(Node::spec).toList());
    return new NodeCommandLine(java).of(place, layout.withSettings(node(spec.id()).settings()), spec,
        distribution.unpacked(spec.app()), marker, node(spec.id()).flags());
  }

  /** Adds a controller without starting it. It is configured with the initial voters, but is not one of them. */
  public Node addController(int id) {
    return add(id, App.CONTROLLER);
  }

  /** Adds a node with both roles, without starting it. */
  public Node addCombined(int id) {
    return add(id, App.COMBINED);
  }

  /** Adds a broker with an unused id, without starting it. */
  public Node addBroker() {
    return add(nextBrokerId++, App.BROKER);
  }

  /** Kills a node, deletes its data, and removes it from this harness. The cluster is not notified. */
  public void destroy(Node node) {
    node.kill();
    nodes.remove(node);
    node.wipe();
  }

  /** Returns all controllers in the format of {@code controller.quorum.initial.voters}. */
  private String voters() {
    return controllers().stream().map(one -> one.id() + "@" + one.internalAddress()).collect(Collectors.joining(","));
  }

  /** Sets the addresses at which a node connects to the controllers. The change takes effect at its next start. */
  public void lookForVotersAt(Node node, String voters) {
    node.settings().put(INITIAL_VOTERS, voters);
  }

  /** Returns the root directory of the checkout that contains these tests. */
  public static Path projectRoot() {
    String root = System.getProperty("ottla.root");
    if (root == null) {
      throw new IllegalStateException("system property ottla.root must name the checkout");
    }
    return Path.of(root);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    stop(context.getExecutionException().isPresent());
  }

  /** Stops all nodes. After a failure, prints the last lines of their logs and keeps the directory. */
  public void stop(boolean failed) throws IOException {
    try {
      if (failed) {
        nodes.forEach(
            node -> System.out.println("---- " + node + ", running: " + node.isRunning() + ", " + node.logFile()
                + "\n" + node.logTail(LOG_TAIL_LINES)));
      }
    } finally {
      stopEverything();
    }
    if (!failed && directory != null && directory.startsWith(place(""))) {
      deleteTree(directory);
    }
  }

  private void stopEverything() {
    killTogether(nodes);
    if (bucketLink != null) {
      bucketLink.close();
    }
    if (guard != null) {
      guard.close();
    }
  }

  /** Deletes a directory recursively. Does nothing if the directory does not exist. */
  public static void deleteTree(Path top) throws IOException {
    if (!Files.exists(top)) {
      return;
    }
    try (Stream<Path> all = Files.walk(top)) {
      all.sorted(Comparator.reverseOrder()).forEach(path -> {
        try {
          Files.delete(path);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    }
  }

  public void startAll(List<Node> inOrder) {
    inOrder.forEach(Node::start);
  }

  /** Sends SIGKILL to all of the nodes first, and then waits for them to exit. */
  public void killTogether(List<Node> victims) {
    victims.forEach(Node::signalKill);
    victims.forEach(Node::awaitDeath);
  }

  /** Returns all nodes in a random order that differs from the order of the first start. */
  public List<Node> inAnotherOrder(Random random) {
    List<Node> order = new ArrayList<>(nodes);
    while (order.equals(nodes)) {
      Collections.shuffle(order, random);
    }
    return order;
  }

  public List<Node> nodes() {
    return Collections.unmodifiableList(nodes);
  }

  public List<Node> controllers() {
    return nodes.stream().filter(Node::isController).toList();
  }

  public List<Node> brokers() {
    return nodes.stream().filter(Node::isBroker).toList();
  }

  public Node node(int id) {
    return nodes.stream().filter(one -> one.id() == id).findFirst().orElseThrow();
  }

  public Http http() {
    return http;
  }

  /** Returns the client for the brokers' REST API. */
  public Http clientHttp() {
    return Objects.requireNonNullElse(authenticated, http);
  }

  public BrokerApi api(Node broker) {
    return new BrokerApi(clientHttp(), broker.clientUrl());
  }

  public InternalApi internal() {
    return new InternalApi(http());
  }

  /** Waits until every node reports that it is ready. Fails if a node is not running. */
  public void awaitReady() {
    nodes.forEach(this::awaitReady);
  }

  /** Waits until the node reports that it is ready. Fails if the node is not running. */
  public void awaitReady(Node node) {
    Waiting.until(node + " is ready", READY_LIMIT, () -> {
      if (!node.isRunning()) {
        throw new AssertionError(node + " ended while starting\n" + node.logTail(LOG_TAIL_LINES));
      }
      return internal().isReady(node);
    });
  }

  /** Waits until exactly one running controller is the leader in the highest term that any controller reports. */
  public Node awaitActiveController(Duration limit) {
    return Waiting.until("one active controller", limit, this::activeController, () -> controllers().toString());
  }

  /** Returns the leader in the highest term that any running controller reports, or null if there is none. */
  public @Nullable Node activeController() {
    List<QuorumView> views = new ArrayList<>();
    for (Node controller : controllers()) {
      if (controller.isRunning()) {
        try {
          views.add(internal().quorum(controller));
        } catch (UnansweredException e) {
          // Ignore a controller that is starting or paused.
        }
      }
    }
    long highestTerm = views.stream().mapToLong(QuorumView::term).max().orElse(-1);
    List<QuorumView> leaders = views.stream().filter(one -> one.leads() && one.term() == highestTerm).toList();
    return leaders.size() == 1 ? node(leaders.getFirst().nodeId()) : null;
  }

  /**
   * Waits until all controllers have applied the same metadata (I13). Fails immediately if their metadata differs at
   * the same index.
   */
  public void awaitEqualMetadata(Duration limit) {
    awaitEqualMetadata(controllers(), limit);
  }

  /** Like {@link #awaitEqualMetadata(Duration)}, but for the given controllers. */
  public void awaitEqualMetadata(List<Node> some, Duration limit) {
    List<QuorumView> last = new ArrayList<>();
    Waiting.until("all controllers hold the same metadata", limit, () -> {
      last.clear();
      some.forEach(controller -> last.add(internal().quorum(controller)));
      if (last.stream().mapToLong(QuorumView::appliedIndex).distinct().count() > 1) {
        return null;
      }
      if (last.stream().map(view -> String.valueOf(view.imageDigest())).distinct().count() > 1) {
        throw new AssertionError("metadata differs at the same index: " + last);
      }
      return last.getFirst().imageDigest();
    }, last::toString);
  }

  /** Waits until the broker reports a leader and a full ISR for every partition of the topic. */
  public TopicView awaitHealthy(Node broker, String topic, int partitions, int replicas, Duration limit) {
    return Waiting.until(topic + " is fully in sync at " + broker, limit, () -> {
      TopicView view = api(broker).describe(topic);
      return view.isHealthy(partitions, replicas) ? view : null;
    }, () -> api(broker).describe(topic).toString());
  }

  /** Returns whether every broker reports a leader and a full ISR for every partition of the topic. */
  public boolean isInSync(String topic) {
    try {
      return brokers().stream().allMatch(broker -> api(broker).describe(topic).isInSync());
    } catch (UnansweredException e) {
      return false;
    }
  }

  /** Returns a partition's leader according to the first broker that responds, or null if no leader is known. */
  public @Nullable Node leader(String topic, int partition) {
    for (Node broker : brokers()) {
      try {
        int leader = api(broker).describe(topic).leaderOf(partition);
        return nodes.stream().filter(node -> node.id() == leader).findFirst().orElse(null);
      } catch (UnansweredException e) {
        // Try the next broker.
      }
    }
    return null;
  }

  /**
   * Waits until all replicas of the topic have the same log end offset, high watermark and content (I33). Returns the
   * log end offset of each partition.
   */
  public Map<Integer, Long> awaitConverged(String topic, int partitions, Duration limit) {
    List<ReplicaStatusResponse> last = new ArrayList<>();
    return Waiting.until("all replicas of " + topic + " are equal", limit, () -> {
      last.clear();
      brokers().forEach(broker -> last.add(internal().replicas(broker)));
      return ReplicaComparison.agreedEnds(last, topic, partitions);
    }, () -> ReplicaComparison.describe(last, topic));
  }
}
