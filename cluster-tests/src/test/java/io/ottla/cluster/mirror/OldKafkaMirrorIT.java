package io.ottla.cluster.mirror;

import static io.ottla.cluster.mirror.KafkaSide.get;
import static io.ottla.cluster.mirror.MirrorApi.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mirrors Apache Kafka 2.1, the oldest supported source, which has no topic ids and writes old record formats. */
@Tag("mirror")
class OldKafkaMirrorIT {
  private static final MirrorApi API = new MirrorApi(
      ClusterHarness.combined(1).withKafka().with("offsets.topic.num.partitions", "1"), "OldKafkaMirrorIT");

  @RegisterExtension
  static final OldKafka KAFKA = new OldKafka();
  @RegisterExtension
  static final SharedCluster OTTLA = new SharedCluster(API.cluster());

  private final KafkaSide source = new KafkaSide(KAFKA.bootstrapServers());
  private final KafkaSide local = new KafkaSide(API.cluster().bootstrapServers());

  @BeforeEach
  void writeSource() {
    API.writeSource("old", "bootstrap.servers=" + KAFKA.bootstrapServers());
  }

  @AfterEach
  void closeClients() {
    source.close();
    local.close();
  }

  @Test
  void transactionsOldFormatsNewPartitionsAndOffsetsAreCopiedAndPromoted() {
    source.create("shop.orders", 1, Map.of("retention.ms", "3600000"));
    source.create("shop.legacy", 1, Map.of("message.format.version", "0.10.2"));
    try (var producer = source.producer("transactional.id", "writer", "compression.type", "gzip")) {
      producer.initTransactions();
      for (String value : List.of("committed", "aborted", "committed too")) {
        producer.beginTransaction();
        get(producer.send(new ProducerRecord<>("shop.orders", "key", value)));
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    for (String compression : List.of("none", "gzip", "snappy", "lz4")) {
      try (var producer = source.producer("enable.idempotence", "false", "compression.type", compression)) {
        List.of("a", "b", "c").stream().map(key -> producer.send(new ProducerRecord<>("shop.legacy", key, compression)))
            .toList().forEach(KafkaSide::get);
      }
    }
    source.commit("billing", "shop.orders", new OffsetAndMetadata(2));

    API.put("move", "old", "shop.*");
    local.awaitCommitted("billing", "shop.orders", 2);
    get(source.admin().createPartitions(Map.of("shop.orders", NewPartitions.increaseTo(2))).all());
    source.produce("shop.orders", 1, 3, "new");
    API.ok("POST", "/mirrors/move/promote", Map.of("all", true));

    assertThat(local.records("shop.orders")).hasSize(5).isEqualTo(source.records("shop.orders"));
    assertThat(local.records("shop.legacy")).hasSize(12).isEqualTo(source.records("shop.legacy"));
    assertThat(local.setting("shop.orders", "retention.ms")).isEqualTo("3600000");
  }

  @Test
  void aRecreatedTopicChangesNeitherTheSettingsNorThePartitionsNorTheOffsetsOfTheCopy() {
    source.create("again", 1, Map.of());
    source.produce("again", 0, 5, "old");
    source.commit("reader", "again", new OffsetAndMetadata(2));
    API.put("stay", "old", "again");
    local.awaitCommitted("reader", "again", 2);
    API.awaitEnds("stay", "again", List.of(5L));
    List<String> copied = local.records("again");

    API.ok("POST", "/mirrors/stay/pause", Map.of());
    get(source.admin().deleteTopics(List.of("again")).all());
    Waiting.until("the topic is created again", LIMIT, () -> tryCreate("again", Map.of("cleanup.policy", "compact")));
    source.produce("again", 0, 9, "new");
    source.commit("reader", "again", new OffsetAndMetadata(4));
    API.ok("POST", "/mirrors/stay/resume", Map.of());

    API.awaitTopic("stay", "again", "has diverged", json -> json.path("reason").asString().equals("diverged"));
    assertThat(local.setting("again", "cleanup.policy")).isEqualTo("delete");
    assertThat(local.partitions("again")).hasSize(1);
    assertThat(local.committed("reader", "again").offset()).isEqualTo(2);
    assertThat(local.records("again")).isEqualTo(copied);
  }

  /** Returns false while the deletion of the previous topic is incomplete. */
  private boolean tryCreate(String topic, Map<String, String> settings) {
    try {
      source.create(topic, 2, settings);
      return true;
    } catch (IllegalStateException e) {
      if (e.getCause() instanceof TopicExistsException) {
        return false;
      }
      throw e;
    }
  }
}
