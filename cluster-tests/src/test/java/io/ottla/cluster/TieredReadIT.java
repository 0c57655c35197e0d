package io.ottla.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Minio;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.QuorumRecoveries;
import io.ottla.cluster.kit.StoredRecord;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.metadata.json.ImageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every kind of reader gets the records that have left the only replica's disk, through either broker. The readers
 * start while the bucket is down, so each of them must continue at the first record afterwards.
 */
@Tag("recovery")
class TieredReadIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final TopicPartition PARTITION = new TopicPartition("old", 0);
  private static final int RECORDS = 50;
  private static final List<Long> ALL = LongStream.range(0, RECORDS).boxed().toList();
  private static final List<String> RESETS = List.of("earliest", "by_duration:PT1H");
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final String LINES = "application/x-ndjson";
  private static final String TO_THE_END = "?offset=earliest&follow=false";
  private static final String SEARCH = "/ottla/v1/topics/old/search?offset=earliest";
  private static final Executor THREADS = Thread::startVirtualThread;

  private final SoftAssertions softly = new SoftAssertions();
  private final ClusterHarness cluster =
      ClusterHarness.combined(2).withKafka().with("remote.log.manager.task.interval.ms", "200");

  @Test
  void everyReaderGetsTheRecordsFromTheBucket() throws IOException {
    cluster.withBucketLink("read");
    boolean failed = true;
    ClusterHarness.deleteTree(ClusterHarness.place("TieredReadIT"));
    cluster.start(ClusterHarness.place("TieredReadIT"));
    try {
      Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrapServers());
      try (Admin admin = Admin.create(client)) {
        writeAndTier(admin, client);
        cluster.bucketLink().fail();
        List<CompletableFuture<List<Long>>> tails = cluster.brokers().stream().flatMap(this::startTails).toList();
        cluster.brokers().stream().map(broker -> CompletableFuture.runAsync(() -> readWithoutBucket(broker), THREADS))
            .toList().forEach(CompletableFuture::join);
        softly.assertThat(tails).as("the tails wait").noneMatch(CompletableFuture::isDone);
        softly.assertThat(offset(admin, OffsetSpec.latestTiered())).isEqualTo(RECORDS - 1);

        cluster.bucketLink().heal();
        softly.assertThat(consume(client)).isEqualTo(ALL);
        softly.assertThat(offset(admin, OffsetSpec.forTimestamp(1))).isZero();
        tails.forEach(tail -> softly.assertThat(tail.join()).isEqualTo(ALL));
      }
      cluster.brokers().forEach(this::readFromBucket);
      softly.assertAll();
      failed = false;
    } finally {
      cluster.stop(failed);
    }
  }

  /**
   * The recovery loses all uploads, and the enabling of tiering for two topics. Broker 101 loses its disk, so only the
   * topic "intact" has a complete log. This test also covers brokers that use MinIO over HTTPS.
   */
  @Test
  void uploadedRecordsSurviveAQuorumRecoveryFromOlderMetadata(@TempDir Path files) throws IOException {
    ClusterHarness lossy = ClusterHarness.of(1, 2).withKafka().with("remote.log.manager.task.interval.ms", "1000")
        .with("remote.storage.checkpoint.interval.ms", "10000");
    Minio.shared().settings("recovered").forEach(lossy::with);
    boolean failed = true;
    ClusterHarness.deleteTree(ClusterHarness.place("TieredReadIT-recovered"));
    lossy.start(ClusterHarness.place("TieredReadIT-recovered"));
    try {
      Path copy = files.resolve(ImageFile.NAME);
      Map<String, List<StoredRecord>> acknowledged = uploadAfterCopy(lossy, copy);
      lossy.killTogether(lossy.nodes());
      List.of(lossy.node(1), lossy.node(101)).forEach(Node::wipe);
      QuorumRecoveries.recover(copy.toString(), lossy.node(1), "--ignore-newer-copies");
      lossy.startAll(lossy.nodes());
      lossy.awaitReady();

      BrokerApi api = lossy.api(lossy.node(102));
      Map<String, String> environment = new HashMap<>(lossy.environment());
      environment.put("OTTLA_SERVER", api.base());
      for (String topic : List.of("tiered", "lagging")) {
        Waiting.until(topic + " has a leader", LIMIT, () -> InProcessCli
            .run(ClusterHarness.projectRoot(), environment, "partitions", "elect", topic, "--unclean", "--yes")
            .exitCode() == 0);
      }
      acknowledged.forEach((topic, records) -> {
        long last = records.getLast().offset();
        produce(api, topic, records);
        assertThat(records.getLast().offset()).as(topic).isGreaterThan(last);
        assertThat(api.readAll(topic, 1, LIMIT).get(0)).as(topic).containsSubsequence(records);
      });
      failed = false;
    } finally {
      lossy.stop(failed);
    }
  }

  /** Returns the acknowledged records by topic. Broker 102 lacks the last records of the replicated topics. */
  private static Map<String, List<StoredRecord>> uploadAfterCopy(ClusterHarness cluster, Path copy) throws IOException {
    Map<String, String> plain =
        Map.of("remote.flush.ms", "1000", "local.retention.ms", "1000", "min.insync.replicas", "1");
    Map<String, List<StoredRecord>> acknowledged = new TreeMap<>();
    BrokerApi api = cluster.api(cluster.node(101));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaAddress(cluster.node(101))))) {
      admin.createTopics(Stream.of("tiered", "lagging", "intact")
          .map(name -> new NewTopic(name, Map.of(0, name.equals("intact") ? List.of(102) : List.of(101, 102)))
              .configs(plain))
          .toList()).all().toCompletionStage().toCompletableFuture().join();
      enableTiering(admin, "tiered");
      cluster.awaitEqualMetadata(LIMIT);
      QuorumRecoveries.awaitImage(cluster, cluster.node(101), LIMIT);
      Files.copy(QuorumRecoveries.imageOf(cluster.node(101)), copy);
      List.of("lagging", "intact").forEach(topic -> enableTiering(admin, topic));

      List.of("tiered", "lagging", "intact")
          .forEach(topic -> produce(api, topic, acknowledged.computeIfAbsent(topic, _ -> new ArrayList<>())));
      List.of("tiered", "lagging", "intact")
          .forEach(topic -> awaitOffset(admin, topic, OffsetSpec.earliestLocal(), lastOffset(acknowledged, topic) + 1));
      cluster.node(102).kill();
      List.of("tiered", "lagging").forEach(topic -> produce(api, topic, requireNonNull(acknowledged.get(topic))));
    }
    // The first client could send its requests to the killed broker.
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaAddress(cluster.node(101))))) {
      List.of("tiered", "lagging")
          .forEach(topic -> awaitOffset(admin, topic, OffsetSpec.latestTiered(), lastOffset(acknowledged, topic)));
    }
    return acknowledged;
  }

  private static void enableTiering(Admin admin, String topic) {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic),
        List.of(new AlterConfigOp(new ConfigEntry("remote.storage.enable", "true"), AlterConfigOp.OpType.SET))))
        .all().toCompletionStage().toCompletableFuture().join();
  }

  /** Adds a few acknowledged records to the list. */
  private static void produce(BrokerApi api, String topic, List<StoredRecord> acknowledged) {
    int wanted = acknowledged.size() + 3;
    Waiting.until(topic + " acknowledges", LIMIT, () -> {
      KeyedValue sent = KeyedValue.text("k", "v" + acknowledged.size());
      if (api.produce(topic, List.of(sent), LIMIT).getFirst() instanceof WriteOutcome.Acknowledged(_, long offset)) {
        acknowledged.add(new StoredRecord(0, offset, sent.key(), sent.value()));
      }
      return acknowledged.size() == wanted;
    });
  }

  private static long lastOffset(Map<String, List<StoredRecord>> acknowledged, String topic) {
    return requireNonNull(acknowledged.get(topic)).getLast().offset();
  }

  private static void awaitOffset(Admin admin, String topic, OffsetSpec spec, long offset) {
    Waiting.until(spec.getClass().getSimpleName() + " of " + topic + " reaches " + offset, LIMIT,
        () -> offset(admin, new TopicPartition(topic, 0), spec) >= offset);
  }

  private static void writeAndTier(Admin admin, Map<String, Object> client) {
    admin.createTopics(List.of(new NewTopic("old", 1, (short) 1).configs(Map.of("remote.storage.enable", "true",
        "remote.flush.ms", "1000", "local.retention.ms", "1000", "min.insync.replicas", "1")),
        new NewTopic("dead", 1, (short) 1).configs(Map.of("min.insync.replicas", "1")))).all()
        .toCompletionStage().toCompletableFuture().join();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      ALL.forEach(offset -> {
        var _ = producer.send(new ProducerRecord<>("old", Long.toString(offset)));
      });
    }
    Waiting.until("the records have left the disk", LIMIT, () -> offset(admin, OffsetSpec.earliestLocal()) == RECORDS);
  }

  private static long offset(Admin admin, OffsetSpec spec) {
    return offset(admin, PARTITION, spec);
  }

  private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec) {
    try {
      return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static List<Long> consume(Map<String, Object> client) {
    List<Long> offsets = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      Waiting.until("the consumer has all records", LIMIT, () -> {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> offsets.add(record.offset()));
        return offsets.size() >= RECORDS;
      });
    }
    return offsets;
  }

  private Stream<CompletableFuture<List<Long>>> startTails(Node broker) {
    return Stream.of("/topics/old/partitions/0/records" + TO_THE_END, "/topics/old/records" + TO_THE_END,
        "/consumers/tail" + broker.id() + "/records" + TO_THE_END + "&topics=old&commit=auto")
        .map(path -> CompletableFuture.supplyAsync(() -> offsets(get(broker, path, LINES)), THREADS));
  }

  private void readWithoutBucket(Node broker) {
    send(broker, "PUT", queue(broker), Map.of("topic", "old", "dead_letter_topic", "dead"));
    List<Supplier<String>> reads = new ArrayList<>();
    for (String reset : RESETS) {
      send(broker, "POST", group(broker, reset), Map.of("name", "c", "format", "json", "auto.offset.reset", reset));
      send(broker, "POST", group(broker, reset) + "/instances/c/subscription", Map.of("topics", List.of("old")));
      reads.add(() -> reset + " " + poll(broker, reset));
    }
    for (String path : List.of("/topics/old/partitions/0/records", "/topics/old/records")) {
      reads.add(() -> path + " " + get(broker, path + "?offset=earliest&timeout=5000", JSON));
    }
    reads.add(() -> "queue " + receive(broker, 1_000));
    List<CompletableFuture<String>> responses =
        reads.stream().map(read -> CompletableFuture.supplyAsync(read, THREADS)).toList();
    for (String search : List.of(SEARCH, SEARCH + "&order=newest")) {
      softly.assertThat(get(broker, search, LINES)).as(search).contains("\"unavailable\":[0]")
          .doesNotContain("\"hit\"");
    }
    responses.forEach(response -> softly.assertThat(response.join()).contains(" 503 ", "50302", "tiered storage"));
  }

  private void readFromBucket(Node broker) {
    for (String path : List.of("/topics/old/partitions/0/records", "/topics/old/records")) {
      softly.assertThat(offsets(get(broker, path + "?offset=earliest", JSON))).as(path).isEqualTo(ALL);
    }
    RESETS.forEach(reset -> softly.assertThat(offsets(poll(broker, reset))).as(reset).isEqualTo(ALL));
    softly.assertThat(offsets(get(broker, "/topics/old/records" + TO_THE_END + "&filter=value%3E47", LINES)))
        .containsExactly(48L, 49L);
    softly.assertThat(offsets(get(broker, SEARCH + "&q=value%3E47", LINES))).containsExactly(48L, 49L);
    softly.assertThat(offsets(get(broker, SEARCH + "&order=newest", LINES))).isEqualTo(ALL.reversed());

    String message = receive(broker, 20_000);
    softly.assertThat(message).contains("\"offset\":0,", "\"delivery_count\":1");
    List<String> receipts =
        Pattern.compile("\"receipt\":\"([^\"]+)").matcher(message).results().map(one -> one.group(1)).toList();
    send(broker, "POST", queue(broker) + "/reject", Map.of("receipts", receipts));
    int letter = cluster.brokers().indexOf(broker);
    softly.assertThat(get(broker, "/topics/dead/partitions/0/records?timeout=20000&offset=" + letter, JSON))
        .contains("\"value\":0,");
  }

  private static String queue(Node broker) {
    return "/queues/q" + broker.id();
  }

  private static String group(Node broker, String reset) {
    return "/consumers/g" + broker.id() + RESETS.indexOf(reset);
  }

  private String poll(Node broker, String reset) {
    return get(broker, group(broker, reset) + "/instances/c/records?timeout=8000", JSON);
  }

  private String receive(Node broker, int timeoutMs) {
    String url = broker.clientUrl() + queue(broker) + "/receive?timeout=" + timeoutMs;
    return Http.text(cluster.http().post(url, "application/json", "", LIMIT));
  }

  /** Sends a request that must succeed. A cluster that has just started may reject the first attempts. */
  private void send(Node broker, String method, String path, Object body) {
    softly.assertThat(Waiting.<String>until(path + " is accepted", LIMIT, () -> {
      String response = Http.text(cluster.http().send(method, broker.clientUrl() + path, body, Map.of(), LIMIT));
      return response.startsWith("503") ? null : response;
    }, () -> "the status is 503")).startsWith("20");
  }

  private String get(Node broker, String path, String accept) {
    return Http.text(cluster.http().get(broker.clientUrl() + path, accept, LIMIT));
  }

  private static List<Long> offsets(String response) {
    assertThat(response).startsWith("200 ");
    return Pattern.compile("\"offset\":(\\d+)").matcher(response).results().map(one -> Long.valueOf(one.group(1)))
        .toList();
  }
}
