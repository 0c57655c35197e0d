package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Runs MirrorMaker 2 back to a new Apache Kafka node, with the settings in docs/guides/migrating-from-kafka.md. */
final class MigrationScenario {
  private static final Pattern SETTINGS = Pattern.compile("```properties\n(clusters=.*?)```", Pattern.DOTALL);
  /** The settings that adapt the guide's file to a single Kafka node and shorten its intervals. */
  private static final String OVERRIDES = """
      replication.factor=1
      checkpoints.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      config.storage.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      offset.storage.partitions=1
      status.storage.partitions=1
      kafka.plugin.discovery=service_load
      kafka.offset.flush.interval.ms=1000
      emit.checkpoints.interval.seconds=1
      sync.group.offsets.interval.seconds=1
      """;

  private MigrationScenario() {
  }

  static void run(Observer source, Path directory) throws Exception {
    ClientPackage.KAFKA.require();
    ClientPackage.MIRROR_MAKER.require();
    FreePorts ports = new FreePorts();
    String port = Integer.toString(ports.next());
    var command = new ProcessBuilder("bash", ClientPackage.PROGRAMS.resolve("apache-kafka.sh").toString(), port,
        Integer.toString(ports.next()), Integer.toString(ports.next()));
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try (var _ = new ClientProcess("apache-kafka", command); var target = new Observer("127.0.0.1:" + port)) {
      eventually().until(() -> !target.brokers().isEmpty());
      migrate(source, target, directory);
    } finally {
      ClusterHarness.deleteTree(ClusterHarness.projectRoot().resolve("cluster-tests/target/apache-kafka-" + port));
    }
  }

  private static void migrate(Observer source, Observer target, Path directory) throws Exception {
    String topic = KafkaTarget.uniqueName("orders");
    String group = KafkaTarget.uniqueName("billing");
    String lagging = KafkaTarget.uniqueName("audit");
    var partition = new TopicPartition(topic, 1);
    var settings = Map.of("retention.ms", "-1");
    source.admin().createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(settings))).all().get();
    source.awaitTopic(topic);
    source.produce(records(topic, 0, 100));
    // The copy starts at offset 0, so deleting 10 records makes the offsets of the two clusters differ.
    source.admin().deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(10))).all().get();
    commit(source, group, partition, 50);
    commit(source, lagging, partition, 10);

    Path file = Files.writeString(directory.resolve("mm2.properties"),
        settingsOfTheGuide() + OVERRIDES + String.join("\n", "ottla.bootstrap.servers=" + source.servers(),
            "kafka.bootstrap.servers=" + target.servers(), "topics=" + topic, "groups=" + group + "," + lagging));
    try (var mirror = new ClientProcess("mirror-maker", ClientPackage.MIRROR_MAKER
        .java("org.apache.kafka.connect.mirror.MirrorMaker", file.toString(), "--clusters", "kafka"))) {
      target.awaitTopic(topic);
      mirror.await("copy the existing records", () -> target.read(topic).size() >= 90);
      // MirrorMaker may skip the mappings of all offsets but the last, and cannot translate an offset before them.
      eventually().untilAsserted(() -> assertThat(target.committed(group)).isEqualTo(40));
      source.produce(records(topic, 100, 120));
      mirror.await("copy the new records", () -> target.read(topic).size() >= 110);
      assertThat(contents(target, topic)).containsExactlyElementsOf(contents(source, topic));
      assertThat(target.setting(topic, "retention.ms")).isEqualTo("-1");
      assertThat(settingNames(source, topic)).as("the settings that Kafka would reject")
          .filteredOn(not(settingNames(target, topic)::contains)).filteredOn(not(excludedSettings())).isEmpty();

      // A group with lag may be translated to an earlier offset, but never to a later one.
      commit(source, lagging, partition, 55);
      eventually().untilAsserted(() -> assertThat(target.committed(lagging)).isBetween(1L, 45L));
      commit(source, group, partition, 60);
      eventually().untilAsserted(() -> assertThat(target.committed(group)).isEqualTo(50));
    }
  }

  private static String settingsOfTheGuide() throws IOException {
    String guide = Files.readString(ClusterHarness.projectRoot().resolve("docs/guides/migrating-from-kafka.md"));
    return SETTINGS.matcher(guide).results().findFirst().orElseThrow().group(1);
  }

  private static Predicate<String> excludedSettings() throws IOException {
    var settings = new Properties();
    settings.load(new StringReader(settingsOfTheGuide()));
    return Pattern.compile(settings.getProperty("config.properties.exclude").replace(',', '|')).asMatchPredicate();
  }

  /** Returns the names of a topic's settings, except the read-only ones, which MirrorMaker never copies. */
  private static List<String> settingNames(Observer cluster, String topic) throws Exception {
    return cluster.admin().describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic))).all().get()
        .values().stream().flatMap(config -> config.entries().stream()).filter(not(ConfigEntry::isReadOnly))
        .map(ConfigEntry::name).toList();
  }

  private static List<ProducerRecord<String, String>> records(String topic, int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> {
      var record = new ProducerRecord<>(topic, n % 2, 1_700_000_000_000L + n, "key-" + n, "value-" + n);
      record.headers().add("trace", ("trace-" + n).getBytes(StandardCharsets.UTF_8));
      return record;
    }).toList();
  }

  private static void commit(Observer cluster, String group, TopicPartition partition, long offset) throws Exception {
    cluster.admin().alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset))).all().get();
  }

  /** Returns everything but the offsets of a topic's records, in the order of each partition. */
  private static List<List<Object>> contents(Observer cluster, String topic) {
    return cluster.read(topic).stream().sorted((a, b) -> Integer.compare(a.partition(), b.partition()))
        .map(record -> List.<Object>of(record.partition(), record.timestamp(), record.key(), record.value(),
            List.of(record.headers().toArray())))
        .toList();
  }
}
