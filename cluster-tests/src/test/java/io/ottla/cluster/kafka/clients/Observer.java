package io.ottla.cluster.kafka.clients;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;

/** Prepares and inspects a cluster with Kafka's Java client, independently of the program under test. */
final class Observer implements AutoCloseable {
  private final String servers;
  private final Admin admin;

  Observer(String servers) {
    this.servers = servers;
    admin = Admin.create(settings());
  }

  /** Retries an assertion, because a change may reach the brokers after its response. */
  static ConditionFactory eventually() {
    return await().atMost(ClientProcess.LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(ExecutionException.class);
  }

  String servers() {
    return servers;
  }

  Admin admin() {
    return admin;
  }

  void create(String topic, int partitions) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    awaitTopic(topic);
  }

  void awaitTopic(String topic) {
    eventually().until(() -> topics().contains(topic));
  }

  Set<String> topics() throws Exception {
    return admin.listTopics().names().get();
  }

  List<Integer> brokers() throws Exception {
    return admin.describeCluster().nodes().get().stream().map(Node::id).sorted().toList();
  }

  String setting(String topic, String name) throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return Objects.requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource)).get(name).value();
  }

  /** Returns the size of all replicas of a topic. */
  long storedBytes(String topic) throws Exception {
    return admin.describeLogDirs(brokers()).allDescriptions().get().values().stream()
        .flatMap(broker -> broker.values().stream()).flatMap(directory -> directory.replicaInfos().entrySet().stream())
        .filter(replica -> replica.getKey().topic().equals(topic)).mapToLong(replica -> replica.getValue().size())
        .sum();
  }

  /** Returns the sum of a group's committed offsets. */
  long committed(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
        .filter(Objects::nonNull).mapToLong(offset -> offset.offset()).sum();
  }

  void produce(List<ProducerRecord<String, String>> records) throws Exception {
    try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
      for (Future<?> result : records.stream().map(producer::send).toList()) {
        result.get();
      }
    }
  }

  /** Returns an initialized transactional producer. */
  KafkaProducer<String, String> transactionalProducer(String id, int timeoutMs) {
    Map<String, Object> settings = settings();
    settings.putAll(Map.of("transactional.id", id, "transaction.timeout.ms", timeoutMs));
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    try {
      producer.initTransactions();
      return producer;
    } catch (RuntimeException e) {
      producer.close();
      throw e;
    }
  }

  /** Returns the records that a topic currently contains, including those of open and aborted transactions. */
  List<ConsumerRecord<String, String>> read(String topic) {
    return read(topic, "read_uncommitted");
  }

  /** Returns the records that a {@code read_committed} consumer currently receives. */
  List<ConsumerRecord<String, String>> readCommitted(String topic) {
    return read(topic, "read_committed");
  }

  private List<ConsumerRecord<String, String>> read(String topic, String isolation) {
    Map<String, Object> settings = settings();
    settings.put("isolation.level", isolation);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      Set<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
          .map(partition -> new TopicPartition(topic, partition.partition())).collect(Collectors.toSet());
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      List<ConsumerRecord<String, String>> records = new ArrayList<>();
      eventually().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
      });
      return records;
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }

  /** Returns a new, modifiable client configuration. */
  Map<String, Object> settings() {
    return new HashMap<>(
        Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 100));
  }
}
