package io.ottla.cluster.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kafka.clients.WordCountProcess;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import tools.jackson.databind.JsonNode;

/**
 * A workload whose live data is the same for any number of operations: a table, the word counts of a Kafka Streams
 * application with {@code exactly_once_v2}, and an empty queue. Each operation also creates producers, a transactional
 * id, idempotency keys, groups, a queue and a topic, none of which is used again.
 */
final class MixedWorkload implements AutoCloseable {
  static final int KEYS = 10;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int THREADS = 3;
  private static final String TABLE = "table";
  private static final String EVENTS = "events";
  private static final String JOBS = "jobs";
  private static final String WORDS = "words";
  private static final Map<String, String> EAGER_COMPACTION = Map.of("segment.ms", "1000", "delete.retention.ms",
      "1000", "min.cleanable.dirty.ratio", "0.001", "max.compaction.lag.ms", "1000", "file.delete.delay.ms", "0");
  private static final Map<String, String> SHORT_RETENTION = Map.of("retention.ms", "1000");

  private final Http http;
  private final String url;
  private final String servers;
  private final Admin admin;
  private final Map<String, String> table = new TreeMap<>();
  private final Map<String, String> counts = new TreeMap<>();

  MixedWorkload(ClusterHarness cluster) {
    http = cluster.http();
    url = cluster.brokers().getFirst().clientUrl();
    servers = cluster.bootstrapServers();
    admin = Admin.create(settings(Map.of()));
  }

  /** Runs the operations, of which there must be at least {@link #KEYS}, and closes their clients. */
  void run(int operations, Path streamsState) throws Exception {
    Map<String, String> compacted = Map.of("cleanup.policy", "compact");
    admin.createTopics(List.of(topic(TABLE, compacted), topic(WORDS + "-output", compacted),
        topic(EVENTS, SHORT_RETENTION), topic(JOBS, Map.of()), topic(WORDS + "-input", Map.of()))).all().get();
    send("PUT", "/queues/" + JOBS, Map.of("topic", JOBS));
    try (var streams = new WordCountProcess("ageing-" + operations, servers, WORDS, streamsState,
        "processing.guarantee=exactly_once_v2", "commit.interval.ms=50", "repartition.purge.interval.ms=1000");
        ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      // The first operation creates all internal topics, so that their settings can be changed.
      operate(0);
      streams.await("count the first word", () -> !read(WORDS + "-output").isEmpty());
      for (String topic : admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get()) {
        configure(topic, EAGER_COMPACTION);
      }
      for (Future<Void> result : threads
          .invokeAll(IntStream.range(1, operations).<Callable<Void>>mapToObj(one -> () -> {
            operate(one);
            return null;
          }).toList())) {
        result.get();
      }
      IntStream.range(0, operations).forEach(number -> counts.put(key(number), Integer.toString(number / KEYS + 1)));
      streams.await("count every word", () -> read(WORDS + "-output").equals(counts));
      streams.finish();
    }
    // These topics had consumers that needed every record, however slow the machine is.
    configure(JOBS, SHORT_RETENTION);
    configure(WORDS + "-input", SHORT_RETENTION);
    configure(admin.listTopics().names().get().stream().filter(topic -> topic.endsWith("-repartition")).findFirst()
        .orElseThrow(), SHORT_RETENTION);
    table.putAll(read(TABLE));
    assertThat(table).hasSize(KEYS).doesNotContainValue("aborted");
  }

  /** Appends entries to the metadata log that do not add to the metadata. */
  void changeMetadata(int entries) throws Exception {
    for (int entry = 0; entry < entries; entry++) {
      configure(EVENTS, Map.of("segment.jitter.ms", Integer.toString(1 + entry % 2)));
    }
  }

  /** Fills the bounded list of deleted topics' names, which N operations would not do. */
  void deleteTopics(int count) throws Exception {
    List<String> names = IntStream.range(0, count).mapToObj(number -> "forgotten-" + number).toList();
    admin.createTopics(names.stream().map(name -> topic(name, Map.of())).toList()).all().get();
    admin.deleteTopics(names).all().get();
  }

  /** Sends one request from each of this many new clients. */
  void addClients(long count) {
    for (long number = 0; number < count; number++) {
      send("PUT", "/queues/" + JOBS, Map.of("topic", JOBS), Map.of("User-Agent", "visitor-" + number));
    }
  }

  /** Returns the groups and transactional ids that have not expired yet. */
  List<String> expiringClients() throws Exception {
    return Stream.concat(admin.listGroups().all().get().stream().map(group -> group.groupId()),
        admin.listTransactions().all().get().stream().map(transaction -> transaction.transactionalId())).toList();
  }

  /** Checks that the live data is intact and that no expired client is back. This makes every coordinator load. */
  void checkLiveData(List<String> clientsBefore) throws Exception {
    assertThat(read(TABLE)).isEqualTo(table);
    assertThat(read(WORDS + "-output")).isEqualTo(counts);
    assertThat(expiringClients()).as("groups and transactional ids after the restart").isSubsetOf(clientsBefore);
    JsonNode queue = Waiting.until("the queue's counts", LIMIT,
        () -> http.getJson(url + "/queues/" + JOBS, LIMIT).path("counts"), () -> "");
    assertThat(queue.valueStream().map(JsonNode::asLong)).as("%s", queue).containsOnly(0L);
  }

  private void operate(int number) throws Exception {
    produce(number);
    transact(number);
    consumeWithKafka(number);
    consumeWithHttp(number);
    workOnQueue(number);
    useTemporaryTopic(number);
  }

  private void produce(int number) throws Exception {
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>(WORDS + "-input", key(number))).get();
      producer.send(new ProducerRecord<>(TABLE, key(number), "plain")).get();
      producer.send(new ProducerRecord<>(TABLE, "deleted-" + number, "plain")).get();
      producer.send(new ProducerRecord<>(TABLE, "deleted-" + number, null)).get();
    }
  }

  private void transact(int number) throws Exception {
    boolean aborts = number % 5 == 4;
    try (var producer = producer(Map.of("transactional.id", "transaction-" + number))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(TABLE, key(number), aborts ? "aborted" : "committed")).get();
      producer.send(new ProducerRecord<>(EVENTS, "\"event\"")).get();
      if (aborts) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
    }
    send("POST", "/transactions", Map.of("records", List.of(Map.of("topic", EVENTS, "value", number))),
        Map.of("Idempotency-Key", "write-" + number));
  }

  private void consumeWithKafka(int number) {
    try (var consumer = consumer(
        Map.of("group.id", "kafka-" + number, "group.protocol", number % 2 == 0 ? "classic" : "consumer"))) {
      consumer.subscribe(List.of(EVENTS));
      Waiting.until("the consumer has its partition", LIMIT, () -> {
        consumer.poll(Duration.ofMillis(20));
        return !consumer.assignment().isEmpty();
      });
      consumer.commitSync(Map.of(new TopicPartition(EVENTS, 0), new OffsetAndMetadata(1)));
    }
  }

  private void consumeWithHttp(int number) {
    String group = "/consumers/http-" + number;
    String instance = group + "/instances/only";
    send("POST", group, Map.of("name", "only", "format", "json"));
    send("POST", instance + "/subscription", Map.of("topics", List.of(EVENTS)));
    Http.answered(instance, http.get(url + instance + "/records?timeout=0", "*/*", LIMIT));
    delete(instance);
  }

  private void workOnQueue(int number) {
    send("POST", "/topics/" + JOBS + "/records", Map.of("job", number), Map.of("Idempotency-Key", "job-" + number));
    send("POST", "/queues/" + JOBS + "/ack", Map.of("receipts", List.of(receive(JOBS))));
  }

  /** Deletes a topic that has records, an idempotency key, a committed offset and a queue with a lease. */
  private void useTemporaryTopic(int number) throws Exception {
    String name = "temporary-" + number;
    admin.createTopics(List.of(topic(name, EAGER_COMPACTION))).all().get();
    send("POST", "/topics/" + name + "/records", Map.of("job", number), Map.of("Idempotency-Key", name));
    send("POST", "/topics/" + name + "/records", Map.of("job", number));
    send("PUT", "/queues/" + name, Map.of("topic", name));
    receive(name);
    admin.alterConsumerGroupOffsets("offsets-" + number, Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(1)))
        .all().get();
    admin.deleteTopics(List.of(name)).all().get();
  }

  private String receive(String queue) {
    return Waiting.until("a record of the queue " + queue, LIMIT,
        () -> send("POST", "/queues/" + queue + "/receive?timeout=5000", Map.of()).json().at("/0/receipt")
            .stringValue(),
        () -> "");
  }

  /** Returns the latest committed value of each key. */
  private Map<String, String> read(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    Map<String, String> values = new TreeMap<>();
    try (var consumer = consumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
      Waiting.until(topic + " is read", LIMIT, () -> {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.compute(record.key(), (_, _) -> record.value()));
        return consumer.position(partition) >= end;
      });
    }
    return values;
  }

  private void configure(String topic, Map<String, String> settings) throws Exception {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic),
        settings.entrySet().stream()
            .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
            .toList()))
        .all().get();
  }

  private Reply send(String method, String path, Object body) {
    return send(method, path, body, Map.of());
  }

  private Reply send(String method, String path, Object body, Map<String, String> headers) {
    return successful(path, http.send(method, url + path, body, headers, LIMIT));
  }

  private void delete(String path) {
    successful(path, http.delete(url + path, LIMIT));
  }

  private static Reply successful(String path, Result result) {
    if (result instanceof Result.Responded(Reply reply) && reply.ok()) {
      return reply;
    }
    throw new AssertionError(path + ": " + Http.text(result));
  }

  private KafkaProducer<String, String> producer(Map<String, ?> added) {
    Map<String, Object> settings = settings(added);
    settings.put("linger.ms", 0);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /** A consumer closes only after its pending fetch has returned. */
  private KafkaConsumer<String, String> consumer(Map<String, ?> added) {
    Map<String, Object> settings = settings(added);
    settings.put("fetch.max.wait.ms", 50);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private Map<String, Object> settings(Map<String, ?> added) {
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", servers, "metric.reporters", "", "retry.backoff.ms", 20));
    settings.putAll(added);
    return settings;
  }

  private static NewTopic topic(String name, Map<String, String> settings) {
    return new NewTopic(name, 1, (short) 1).configs(settings);
  }

  private static String key(int number) {
    return "key" + number % KEYS;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
