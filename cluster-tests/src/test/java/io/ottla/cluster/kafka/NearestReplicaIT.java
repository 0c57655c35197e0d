package io.ottla.cluster.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real clients read from the follower on broker 2, while broker 1 leads. Each broker has its own rack. */
@Tag("replication")
@Timeout(300)
class NearestReplicaIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String FOLLOWER_BYTES = "ottla_follower_read_bytes_total";

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(3).withKafka().withRacks()
      .with("broker.session.timeout.ms", "20000").with("offsets.topic.num.partitions", "1"));

  private final ClusterHarness cluster = SHARED.cluster();
  private final Node leader = cluster.node(1);
  private final Node follower = cluster.node(2);

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
  }

  private void create(String topic) throws Exception {
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2, 3))))).all().get();
    }
    cluster.awaitHealthy(follower, topic, 1, 3, LIMIT);
  }

  private double metric(Node node, String name) {
    return cluster.internal().metric(node, name, "");
  }

  private KafkaProducer<String, String> producer(String transactionalId) {
    KafkaProducer<String, String> producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", transactionalId),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static void commit(KafkaProducer<String, String> producer, String topic, String value) {
    producer.beginTransaction();
    var _ = producer.send(new ProducerRecord<>(topic, value));
    producer.flush();
    producer.commitTransaction();
  }

  private static void expect(KafkaConsumer<String, String> consumer, String value) {
    List<String> values = new ArrayList<>();
    Waiting.until("the consumer receives " + value, LIMIT, () -> {
      consumer.poll(Duration.ofMillis(100)).forEach(one -> values.add(one.value()));
      return !values.isEmpty();
    });
    assertThat(values).containsExactly(value);
  }

  private void setSelector(AlterConfigOp.OpType operation, String value) throws Exception {
    try (Admin admin = admin()) {
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""),
          List.of(new AlterConfigOp(new ConfigEntry("replica.selector", value), operation)))).all().get();
    }
  }

  @Test
  void theJavaConsumerReadsCommittedRecordsInItsRackAndSurvivesTheShutdownOfTheFollower() throws Exception {
    create("kafka");
    try (KafkaProducer<String, String> producer = producer("kafka");
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.rack", "rack-2", "isolation.level",
                "read_committed", "auto.offset.reset", "none"),
            new StringDeserializer(), new StringDeserializer())) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("kafka", "aborted")).get();
      producer.abortTransaction();
      commit(producer, "kafka", "first");
      double before = metric(follower, FOLLOWER_BYTES);
      consumer.assign(List.of(new TopicPartition("kafka", 0)));
      consumer.seek(new TopicPartition("kafka", 0), 0);
      expect(consumer, "first");
      commit(producer, "kafka", "second");
      expect(consumer, "second");
      assertThat(metric(follower, FOLLOWER_BYTES)).isGreaterThan(before);
      assertThat(metric(leader, "ottla_follower_read_redirects_total")).isPositive();

      setSelector(AlterConfigOp.OpType.SET, "leader");
      commit(producer, "kafka", "from the leader");
      expect(consumer, "from the leader");
      setSelector(AlterConfigOp.OpType.DELETE, "");
      awaitReadsFromFollower(producer, consumer);

      follower.terminate();
      try {
        commit(producer, "kafka", "without the follower");
        expect(consumer, "without the follower");
      } finally {
        follower.start();
        cluster.awaitReady();
      }
      awaitReadsFromFollower(producer, consumer);
    }
  }

  private void awaitReadsFromFollower(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
    double before = metric(follower, FOLLOWER_BYTES);
    Waiting.until("the consumer returns to the follower", LIMIT, () -> {
      commit(producer, "kafka", "again");
      expect(consumer, "again");
      return metric(follower, FOLLOWER_BYTES) > before;
    });
  }

  @Test
  void httpReadsTailsAndCommandsUseTheFollowerOnlyIfTheyOptIn(@TempDir Path home) throws Exception {
    create("http");
    try (KafkaProducer<String, String> producer = producer("http")) {
      commit(producer, "http", "value");
    }
    String records = "/topics/http/partitions/0/records";
    double before = metric(follower, FOLLOWER_BYTES);
    assertThat(get(records + "?offset=0&format=text&timeout=30000", "*/*")).contains("\"offset\":0");
    assertThat(metric(follower, FOLLOWER_BYTES)).isEqualTo(before);

    String query = "?offset=earliest&format=text&replica=nearest";
    for (String path : List.of(records, "/topics/http/records")) {
      readsFollower(path, () -> get(path + query + "&timeout=30000", "*/*"));
      readsFollower("tail " + path, () -> get(path + query + "&follow=false", "application/x-ndjson"));
    }
    readsFollower("one record", () -> get(records + "/0?format=text&replica=nearest", "*/*"));
    readsFollower("group tail",
        () -> get("/consumers/tail/records" + query + "&topics=http&commit=auto&follow=false",
            "application/x-ndjson"));
    for (String command : List.of("consume http", "consume http --group polls", "tail http")) {
      readsFollower(command, () -> InProcessCli.run(home, Map.of("OTTLA_SERVER", follower.clientUrl()),
          (command + " --from-beginning --max 1 --replica nearest").split(" ")).out());
    }
  }

  private String get(String path, String accept) {
    String url = follower.clientUrl() + path;
    return Http.answered(url, cluster.clientHttp().get(url, accept, LIMIT)).text();
  }

  private void readsFollower(String name, Supplier<String> read) {
    double before = metric(follower, FOLLOWER_BYTES);
    assertThat(read.get()).as(name).contains("\"offset\":0");
    assertThat(metric(follower, FOLLOWER_BYTES)).as(name).isGreaterThan(before);
  }
}
