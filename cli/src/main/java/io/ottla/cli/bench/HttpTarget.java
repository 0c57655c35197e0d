package io.ottla.cli.bench;

import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Benchmarks servers with a Kafka REST Proxy API, on an existing topic or on temporary topics deleted on close. */
public final class HttpTarget implements BenchTarget, AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration IN_SYNC_LIMIT = Duration.ofMinutes(1);
  private static final long STEP_MS = 100;
  private static final int FILL_RECORDS = 100;
  private static final int FILL_CLIENTS = 16;
  /** The number of clients per server that build their own requests. Additional clients reuse those requests. */
  private static final int DISTINCT_CLIENTS = 32;

  private final BenchOptions options;
  private final List<Endpoint> endpoints;
  private final ClusterClient client;
  private final Topics topics;
  private final Map<Integer, SampleRecords> samplesByValueBytes = new HashMap<>();
  private final List<String> createdTopics = new ArrayList<>();
  private final String written;
  private final String drained;
  private final boolean supportsBatches;

  /**
   * @param servers the servers of one cluster; connections are spread evenly over them
   */
  public HttpTarget(List<URI> servers, BenchOptions options, ClientCredentials credentials,
      Consumer<String> warnings) throws InterruptedException {
    this.options = options;
    this.endpoints = servers.stream().map(server -> Endpoint.of(server, credentials)).toList();
    ClusterClient anyServer = new ClusterClient(servers, REQUEST_TIMEOUT, warnings, credentials);
    // Other REST proxies would ignore the idempotency keys.
    this.client = options.idempotent ? anyServer.withVersionCheck() : anyServer;
    this.topics = new Topics(client);
    String name = "bench-" + Long.toString(System.currentTimeMillis(), 36);
    this.written = options.topic.isEmpty() ? createTopic(name) : options.topic;
    if (options.idempotent && !options.topic.isEmpty()) {
      topics.describe(written); // runs the version check
    }
    this.drained =
        options.topic.isEmpty() && options.drain > 0 && supportsPartitionReads() ? createTopic(name + "-drain") : "";
    this.supportsBatches = !drained.isEmpty() && supportsBatches();
  }

  private String createTopic(String name) throws InterruptedException {
    topics.create(
        new NewTopic(name, OptionalInt.of(options.partitions), OptionalInt.of(options.replicas), Map.of()));
    createdTopics.add(name);
    long deadline = System.nanoTime() + IN_SYNC_LIMIT.toNanos();
    while (!Topics.isInSync(topics.describe(name), options.partitions, options.replicas)) {
      if (System.nanoTime() > deadline) {
        throw new CommandFailure(ExitCode.FAILED,
            "not all replicas of " + name + " are in sync after " + IN_SYNC_LIMIT.toSeconds() + " s");
      }
      Thread.sleep(STEP_MS);
    }
    return name;
  }

  /** Returns whether the server can read a partition directly. Other REST proxies require a consumer group. */
  private boolean supportsPartitionReads() {
    return client.read("/topics/" + written + "/partitions/0/records?offset=earliest", "*/*").ok();
  }

  private boolean supportsBatches() {
    String type = ReadFormat.BATCHES.mediaType();
    return client.read("/topics/" + drained + "/partitions/0/records?offset=earliest", type).headers()
        .allValues("Content-Type").contains(type);
  }

  @Override
  public boolean supports(ReadFormat format) {
    return format != ReadFormat.BATCHES || supportsBatches;
  }

  /** Returns the servers' {@code durability} setting, or empty if they do not report it. */
  public Optional<String> durability() {
    Reply clusters = client.read("/v3/clusters", ClusterClient.JSON);
    if (!clusters.ok())
      return Optional.empty();
    String cluster = clusters.json().path("data").path(0).path("cluster_id").asString();
    Reply config = client.read("/v3/clusters/" + ClusterClient.segment(cluster) + "/broker-configs/durability",
        ClusterClient.JSON);
    return config.ok() ? Optional.of(config.json().path("value").asString()) : Optional.empty();
  }

  @Override
  public Measured produce(Shape shape, Schedule schedule) {
    return produce(written, shape, Long.MAX_VALUE, options.overload, schedule);
  }

  private Measured produce(String topic, Shape shape, long requestsEach, boolean overload, Schedule schedule) {
    SampleRecords samples = samplesByValueBytes.computeIfAbsent(shape.valueBytes(),
        bytes -> new SampleRecords(bytes, options.seed));
    List<ProduceScript> scripts = new ArrayList<>();
    int distinct = DISTINCT_CLIENTS * endpoints.size();
    for (int i = 0; i < shape.clients(); i++) {
      ProduceScript like = i < distinct
          ? new ProduceScript(endpoint(i), topic, options.format, shape.records(), samples, requestsEach)
          : scripts.get(i % distinct);
      scripts.add(new ProduceScript(like, i / distinct, overload));
    }
    return LoadLoop.run(options.idempotent ? scripts.stream().map(IdempotentScript::new).toList() : scripts, schedule);
  }

  private Endpoint endpoint(int connection) {
    return endpoints.get(connection % endpoints.size());
  }

  @Override
  public long fill(long records) {
    return drained.isEmpty() ? 0 : produce(drained, new Shape(FILL_RECORDS, options.valueBytes, FILL_CLIENTS),
        Math.ceilDiv(records, FILL_RECORDS * FILL_CLIENTS), false, Schedule.untilDone()).records();
  }

  @Override
  public Measured drain(ReadFormat format) {
    List<DrainScript> scripts = new ArrayList<>();
    for (int i = 0; i < options.partitions; i++) {
      scripts.add(new DrainScript(endpoint(i), drained, i, format, topics.offsets(drained, i).end()));
    }
    return LoadLoop.run(scripts, Schedule.untilDone());
  }

  @Override
  public void close() {
    try {
      createdTopics.forEach(topics::delete);
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(), failure.text(), "delete the benchmark's topics " + createdTopics);
    }
  }
}
