package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;

/** The share group and the topic of one test. Closing it closes its members. */
final class TestShareGroup implements AutoCloseable {
  static final Map<String, String> EXPLICIT = Map.of("share.acknowledgement.mode", "explicit");

  final String id;
  final String topic = KafkaTarget.uniqueName("shared");
  private final Observer cluster;
  private final List<ShareMember> members = new ArrayList<>();

  TestShareGroup(Observer cluster, String prefix) {
    this.cluster = cluster;
    id = KafkaTarget.uniqueName(prefix);
  }

  /** Retries an assertion for less time than a lock lasts. */
  static ConditionFactory soon() {
    return eventually().pollInSameThread().atMost(ShareMember.LIMIT);
  }

  /** Creates the topic, and lets the group start at its first record with the longest lock that Kafka allows. */
  void create(int partitions, Map<String, String> settings) throws Exception {
    cluster.create(topic, partitions);
    Map<String, String> all =
        new HashMap<>(Map.of("share.auto.offset.reset", "earliest", "share.record.lock.duration.ms", "60000"));
    all.putAll(settings);
    configure(all);
  }

  void configure(Map<String, String> settings) throws Exception {
    cluster.admin().incrementalAlterConfigs(Map.of(resource(), settings.entrySet().stream()
        .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
        .toList())).all().get();
    soon().untilAsserted(() -> assertThat(settings()).containsAllEntriesOf(settings));
  }

  Map<String, String> settings() throws Exception {
    Map<String, String> settings = new HashMap<>();
    cluster.admin().describeConfigs(List.of(resource())).all().get().values()
        .forEach(config -> config.entries().forEach(entry -> settings.put(entry.name(), entry.value())));
    return settings;
  }

  private ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.GROUP, id);
  }

  /** Produces the values to partition 0, in one batch. */
  void produce(String... values) throws Exception {
    produce(Map.of(),
        Stream.of(values).map(value -> new ProducerRecord<String, String>(topic, 0, null, value)).toList());
  }

  /** Produces one batch to each partition of the records. */
  void produce(Map<String, ?> added, List<ProducerRecord<String, String>> records) throws Exception {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.servers(), "linger.ms", 60_000));
    settings.putAll(added);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      var results = records.stream().map(producer::send).toList();
      producer.flush();
      for (var result : results) {
        result.get();
      }
    }
  }

  ShareMember join(Map<String, ?> added) {
    return join(added, List.of(topic));
  }

  ShareMember join(Map<String, ?> added, List<String> topics) {
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", cluster.servers(), "group.id", id, "fetch.max.wait.ms", 100));
    settings.putAll(added);
    members.add(new ShareMember(settings, topics));
    return members.getLast();
  }

  ShareGroupDescription describe() throws Exception {
    return Objects.requireNonNull(cluster.admin().describeShareGroups(List.of(id)).all().get().get(id));
  }

  Map<TopicPartition, SharePartitionOffsetInfo> offsets() throws Exception {
    return cluster.admin().listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(id).get();
  }

  /** Waits for this total lag. Kafka stores a start offset only with later changes, so tests cannot wait for that. */
  void awaitLag(long expected) {
    soon().untilAsserted(() -> assertLag(expected));
  }

  void assertLag(long expected) throws Exception {
    var all = offsets().values();
    assertThat(all).isNotEmpty().doesNotContainNull().allMatch(one -> one.lag().isPresent());
    assertThat(all.stream().mapToLong(one -> one.lag().orElseThrow()).sum()).isEqualTo(expected);
  }

  void awaitEmpty() {
    soon().until(() -> describe().groupState() == GroupState.EMPTY);
  }

  @Override
  public void close() {
    members.forEach(ShareMember::close);
  }
}
