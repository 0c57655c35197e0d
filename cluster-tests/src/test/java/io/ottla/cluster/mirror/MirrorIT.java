package io.ottla.cluster.mirror;

import static io.ottla.cluster.mirror.KafkaSide.get;
import static io.ottla.cluster.mirror.MirrorApi.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;

/** Mirrors two Apache Kafka brokers into three combined nodes, and compares both with an ordinary consumer. */
@Tag("mirror")
class MirrorIT {
  private static final int READ_ONLY = 40918;
  private static final int OBSTACLE = 40919;
  private static final int BAD_SOURCE = 42214;
  private static final Map<String, Object> ALL = Map.of("all", true);
  private static final MirrorApi API =
      new MirrorApi(ClusterHarness.combined(3).withKafka().with("offsets.topic.num.partitions", "1"), "MirrorIT");

  @RegisterExtension
  static final ApacheKafka KAFKA = new ApacheKafka(2).with("share.coordinator.state.topic.replication.factor", "1")
      .with("share.coordinator.state.topic.min.isr", "1").with("share.coordinator.state.topic.num.partitions", "1");
  @RegisterExtension
  static final SharedCluster OTTLA = new SharedCluster(API.cluster());

  private final ClusterHarness cluster = API.cluster();
  private final KafkaSide source = new KafkaSide(KAFKA.bootstrapServers());
  private final KafkaSide local = new KafkaSide(cluster.bootstrapServers());

  @BeforeEach
  void writeSource() {
    API.writeSource("old", "bootstrap.servers=" + KAFKA.bootstrapServers());
  }

  @AfterEach
  void deleteMirrors() {
    source.close();
    local.close();
    API.ok("GET", "/mirrors", null).path("mirrors").forEach(mirror -> {
      API.ok("POST", "/mirrors/" + mirror.path("name").asString() + "/failover", ALL);
      API.ok("DELETE", "/mirrors/" + mirror.path("name").asString(), null);
    });
    assertThat(cluster.nodes()).noneMatch(Node::endedByItself);
  }

  @Test
  void theCopyEqualsTheSourceAlthoughLeadersAreKilledInBothClusters() throws Exception {
    source.create(new NewTopic("shop.orders", Map.of(0, List.of(2, 1), 1, List.of(1, 2), 2, List.of(2, 1)))
        .configs(Map.of("retention.ms", "3600000")));
    source.create("shop.events", 1, Map.of("message.timestamp.type", "LogAppendTime"));
    source.create("shop.taken", 1, Map.of());
    local.create("shop.taken", 1, Map.of());
    source.produce("shop.events", 0, 5, "event");
    assertThat(API.put("m", "old", "shop.*", "absent").path("source_cluster_id").asString())
        .isEqualTo(ApacheKafka.CLUSTER_ID);

    writeTransactions("shop.orders", "gzip");
    awaitCopy("shop.orders");
    Node leader = cluster.leader("shop.orders", 0);
    leader.kill();
    writeTransactions("shop.orders", "zstd");
    KAFKA.kill(2);
    leader.start();
    writeTransactions("shop.orders", "lz4");
    KAFKA.start(2);
    cluster.awaitReady();
    writeTransactions("shop.orders", "none");

    awaitCopy("shop.orders");
    awaitCopy("shop.events");
    assertThat(local.records("shop.orders")).hasSize(4 * 4 * 30);
    assertThat(local.setting("shop.orders", "retention.ms")).isEqualTo("3600000");
    assertThat(API.ok("GET", "/mirrors/m/topics/shop.taken", null).path("state").asString()).isEqualTo("conflict");
    assertThat(get(source.admin().listTopics().names())).doesNotContain("absent");
    assertThat(API.ok("GET", "/mirrors/m/topics/shop.orders/partitions/1/verification", null).toString())
        .isEqualTo("{\"compared_records\":160,\"first_difference\":null,\"next_offset\":null}");
    API.assertQueueLosesNothing("shop.orders", 4 * 4 * 30);
  }

  /** Commits four of six transactions. The log ends with a marker. */
  private void writeTransactions(String topic, String compression) {
    try (var producer = source.producer("transactional.id", "writer", "compression.type", compression)) {
      producer.initTransactions();
      for (int round = 0; round < 6; round++) {
        producer.beginTransaction();
        List<Future<RecordMetadata>> sent = IntStream.range(0, 30)
            .mapToObj(i -> producer.send(new ProducerRecord<>(topic, i % 3, i % 7 == 0 ? null : "k" + i,
                compression + i, List.of(new RecordHeader("trace", new byte[] {(byte) i})))))
            .toList();
        sent.forEach(KafkaSide::get);
        if (round % 3 == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
  }

  private void awaitCopy(String topic) {
    List<String> expected = source.records(topic);
    API.awaitTopic("m", topic, "has the source's ends", json -> json.path("state").asString().equals("mirroring")
        && json.findValues("end_offset").stream().map(JsonNode::asLong).toList().equals(source.ends(topic)));
    assertThat(local.records(topic)).containsAll(expected).isEqualTo(source.records(topic));
  }

  @Test
  void aVerificationAdvancesAlthoughTheSourceEnforcesAQuota() {
    source.create("throttled", 1, Map.of());
    source.produce("throttled", 0, 50, "x".repeat(100_000));
    API.put("m", "old", "throttled");
    API.awaitEnds("m", "throttled", List.of(50L));
    API.ok("POST", "/mirrors/m/pause", Map.of());
    limitConsumers(300_000.0);
    try {
      long compared = 0;
      for (JsonNode next = IntNode.valueOf(0); !next.isNull();) {
        JsonNode page = API.ok("GET", "/mirrors/m/topics/throttled/partitions/0/verification?offset=" + next, null);
        assertThat(page.path("next_offset").asLong(Long.MAX_VALUE)).isGreaterThan(next.asLong());
        compared += page.path("compared_records").asLong();
        next = page.path("next_offset");
      }
      assertThat(compared).isEqualTo(50);
    } finally {
      limitConsumers(null);
    }
  }

  private void limitConsumers(Double bytesPerSecond) {
    get(source.admin().alterClientQuotas(List.of(new ClientQuotaAlteration(
        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ANONYMOUS")),
        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond))))).all());
  }

  @Test
  void aMirrorTopicRejectsEveryChangeOfAClient() {
    source.create("fixed", 1, Map.of());
    source.produce("fixed", 0, 3, "a");
    API.put("m", "old", "fixed");
    API.awaitEnds("m", "fixed", List.of(3L));
    String topic = "/v3/clusters/" + get(local.admin().describeCluster().clusterId()) + "/topics/fixed";

    API.rejected("POST", "/topics/fixed/records", Map.of("n", 1), READ_ONLY);
    API.rejected("POST", "/transactions", Map.of("records", List.of(Map.of("topic", "fixed", "value", 1))), READ_ONLY);
    API.rejected("POST", topic + "/partitions/0/records:delete", Map.of("before_offset", 1), READ_ONLY);
    API.rejected("PATCH", topic, Map.of("partitions_count", 2), READ_ONLY);
    API.rejected("PUT", topic + "/configs/retention.ms", Map.of("value", "1"), READ_ONLY);
    API.rejected("DELETE", "/mirrors/m", null, OBSTACLE);
    assertThatThrownBy(() -> local.produce("fixed", 0, 1, "b")).hasCauseInstanceOf(PolicyViolationException.class);
    try (var producer = local.producer("transactional.id", "rejected")) {
      producer.initTransactions();
      producer.beginTransaction();
      Future<RecordMetadata> sent = producer.send(new ProducerRecord<>("fixed", "c"));
      assertThatThrownBy(() -> get(sent)).hasCauseInstanceOf(PolicyViolationException.class);
      producer.abortTransaction();
    }
    local.set("fixed", "min.insync.replicas", "1");

    source.produce("fixed", 0, 2, "d");
    source.set("fixed", "retention.ms", "1234567");
    awaitCopy("fixed"); // no marker has taken an offset
    Waiting.until("the setting is copied", LIMIT, () -> local.setting("fixed", "retention.ms").equals("1234567"));
  }

  @Test
  void aPromotionWaitsForAQuietSourceAndIncludesItsLastChanges() {
    source.create("pay", 1, Map.of());
    source.produce("pay", 0, 10, "a");
    API.put("m", "old", "pay");
    API.awaitEnds("m", "pay", List.of(10L));
    try (var producer = source.producer("transactional.id", "open")) {
      producer.initTransactions();
      producer.beginTransaction();
      get(producer.send(new ProducerRecord<>("pay", "open")));
      assertThat(API.rejected("POST", "/mirrors/m/promote", Map.of("all", true, "timeout_ms", 4_000), OBSTACLE))
          .contains("open transaction");
      producer.commitTransaction();
    }
    CompletableFuture<String> promotion =
        CompletableFuture.supplyAsync(() -> API.rejected("POST", "/mirrors/m/promote", ALL, OBSTACLE));
    try (var producer = source.producer()) {
      while (!promotion.isDone()) {
        get(producer.send(new ProducerRecord<>("pay", "busy")));
        Waiting.pause(50);
      }
    }
    assertThat(get(promotion)).contains("still changing");
    assertThat(API.ok("POST", "/mirrors/m/promote", Map.of("all", true, "dry_run", true)).findValuesAsString("state"))
        .containsExactly("active", "mirroring");

    get(source.admin().createPartitions(Map.of("pay", NewPartitions.increaseTo(2))).all());
    Waiting.until("the partition has a leader", LIMIT, () -> source.ends("pay").size() == 2);
    source.produce("pay", 1, 4, "late");
    source.commit("payers", "pay", new OffsetAndMetadata(7, Optional.of(50), "note"));
    JsonNode promoted = API.ok("POST", "/mirrors/m/promote", ALL);

    List<Long> ends = source.ends("pay");
    assertThat(promoted.path("topics")).isEmpty();
    assertThat(local.records("pay")).isEqualTo(source.records("pay"));
    assertThat(local.committed("payers", "pay")).isEqualTo(new OffsetAndMetadata(7, "note"));
    try (var consumer = local.consumer("group.id", "payers", "auto.offset.reset", "none")) {
      consumer.assign(List.of(new TopicPartition("pay", 0)));
      assertThat(consumer.poll(LIMIT).iterator().next().offset()).isEqualTo(7);
    }
    local.produce("pay", 0, 1, "new");
    source.produce("pay", 1, 3, "forgotten");
    assertThat(API.awaitTopic("m", "pay", "has stranded offsets", json -> json.path("stranded_offsets").asLong() == 3)
        .findValues("promoted_offset")).map(JsonNode::asLong).isEqualTo(ends);
    API.ok("POST", "/mirrors/m/promote", ALL);
  }

  @Test
  void oneReportHasEverythingThatAPromotionWouldLeaveBehind() {
    List<String> topics = List.of("left.orders", "left.taken", "__left_offsets");
    topics.forEach(topic -> source.create(topic, 1, Map.of()));
    topics.forEach(topic -> source.produce(topic, 0, 40, "a"));
    local.create("left.taken", 1, Map.of());
    List<String> groups = List.of("left-same", "left-reset", "left-deleted", "left-tried");
    groups.forEach(group -> source.commit(group, "left.orders", new OffsetAndMetadata(15)));
    source.commit("", "left.orders", new OffsetAndMetadata(1));
    get(source.admin().alterShareGroupOffsets("left-shared", Map.of(new TopicPartition("left.orders", 0), 5L)).all());
    API.put("m", "old", "left.*", "__left_offsets", "lfet.typo");
    groups.forEach(group -> local.awaitCommitted(group, "left.orders", 15));
    get(source.admin().deleteConsumerGroupOffsets("left-reset", Set.of(new TopicPartition("left.orders", 0))).all());
    get(source.admin().deleteConsumerGroups(List.of("left-deleted")).all());
    local.commit("left-tried", "left.orders", new OffsetAndMetadata(30));
    local.commit("left-trial", "left.orders", new OffsetAndMetadata(30));

    JsonNode rejection = API.call("POST", "/mirrors/m/promote", ALL).json();
    assertThat(ids(rejection.path("obstacles"))).as("%s", rejection).containsExactlyInAnyOrder("topic:left.taken",
        "topic:lfet.typo", "group:", "group:left-reset", "group:left-deleted", "group:left-tried",
        "share_group:left-shared");
    assertThat(ids(API.ok("POST", "/mirrors/m/failover", Map.of("all", true, "dry_run", true))
        .at("/report/left_behind"))).contains("topic:left.taken", "topic:lfet.typo", "group:");

    get(local.admin().deleteConsumerGroups(List.of("left-deleted", "left-tried")).all());
    API.ok("PUT", "/mirrors/m", Map.of("source", "old", "topics", List.of("left.*", "__left_offsets"),
        "exclude_groups", List.of("")));
    JsonNode report = API.ok("POST", "/mirrors/m/promote",
        Map.of("all", true, "accept", List.of("topic:left.taken", "group:left-reset", "share_group:*")))
        .path("report");
    assertThat(ids(report.path("left_behind")))
        .containsExactlyInAnyOrder("topic:left.taken", "group:left-reset", "share_group:left-shared");
    assertThat(local.committed("left-tried", "left.orders").offset()).isEqualTo(15);
    assertThat(local.records("__left_offsets")).hasSize(40);
    assertThat(API.ok("POST", "/mirrors/m/promote", ALL).at("/report/topics")).isEmpty();
    assertThat(API.rejected("POST", "/mirrors/m/attach", ALL, OBSTACLE)).contains("selects no topic");
  }

  private static List<String> ids(JsonNode entries) {
    return entries.valueStream().map(one -> one.path("kind").asString() + ":" + one.path("name").asString()).toList();
  }

  @Test
  void aSilentSourceDelaysNeitherAShutdownNorAFailoverAndNewProducersLoseNothing() throws Exception {
    source.create("silent", 1, Map.of());
    for (int producer = 0; producer < 5; producer++) {
      source.produce("silent", 0, 10, "old");
    }
    API.put("m", "old", "silent");
    API.awaitEnds("m", "silent", List.of(50L));
    KAFKA.signal("STOP");
    try {
      API.awaitTopic("m", "silent", "falls behind", json -> json.path("lag_ms").asLong() > 3_000);
      Node leader = cluster.leader("silent", 0);
      leader.terminate();
      assertThat(API.ok("POST", "/mirrors/m/failover", ALL).findValuesAsString("state")).contains("promoted");
      for (int producer = 0; producer < 5; producer++) {
        local.produce("silent", 0, 10, "new");
      }
      leader.start();
      cluster.awaitReady();
    } finally {
      KAFKA.signal("CONT");
    }
    assertThat(local.records("silent")).hasSize(100);
    Waiting.until("the source has recovered", LIMIT, () -> get(source.admin().describeCluster().nodes()).size() == 2);
  }

  @Test
  void theLogStartFollowsTheSourceExactly() {
    source.create("trimmed", 1, Map.of());
    source.produce("trimmed", 0, 100, "a");
    deleteBelow("trimmed", 30); // inside a batch
    API.put("m", "old", "trimmed");
    awaitCopy("trimmed");
    awaitStart("trimmed", 30);

    Node leader = cluster.leader("trimmed", 0);
    leader.kill();
    deleteBelow("trimmed", 45);
    leader.start();
    cluster.awaitReady();
    awaitStart("trimmed", 45);
    deleteBelow("trimmed", 100);
    awaitStart("trimmed", 100);

    API.ok("POST", "/mirrors/m/pause", Map.of());
    source.produce("trimmed", 0, 50, "b");
    deleteBelow("trimmed", 120);
    assertThat(local.ends("trimmed")).containsExactly(100L);
    API.ok("POST", "/mirrors/m/resume", Map.of());
    awaitStart("trimmed", 120);
    awaitCopy("trimmed");
    assertThat(cluster.brokers().stream()
        .mapToDouble(node -> cluster.internal().metric(node, "ottla_mirror_skipped_offsets_total", "")).sum())
        .isEqualTo(20);
  }

  private void deleteBelow(String topic, long offset) {
    get(source.admin().deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset))).all());
  }

  private void awaitStart(String topic, long start) {
    Waiting.until(topic + " starts at " + start, LIMIT, () -> local.starts(topic).equals(List.of(start)));
  }

  @Test
  void aResetPropagatesButAMovedGroupKeepsItsOffset() {
    source.create("read", 1, Map.of());
    source.produce("read", 0, 20, "a");
    source.commit("moved", "read", new OffsetAndMetadata(5));
    source.commit("reset", "read", new OffsetAndMetadata(1_000));
    API.put("m", "old", "read");
    local.awaitCommitted("moved", "read", 5);
    local.awaitCommitted("reset", "read", 20);
    try (var consumer = local.consumer("group.id", "moved")) {
      consumer.subscribe(List.of("read"));
      assertThat(consumer.poll(LIMIT).count()).isEqualTo(15);
      consumer.commitSync();
    }

    cluster.killTogether(cluster.nodes());
    cluster.startAll(cluster.nodes());
    cluster.awaitReady();
    source.commit("reset", "read", new OffsetAndMetadata(3));
    local.awaitCommitted("reset", "read", 3);
    assertThat(local.committed("moved", "read").offset()).isEqualTo(20);
  }

  @Test
  void aTopicFailsIfItsSourceDivergesOrIsReplaced() throws Exception {
    for (String topic : List.of("bad.cached", "bad.recreated", "bad.deleted", "huge")) {
      source.create(new NewTopic(topic, Map.of(0, List.of(2))));
    }
    source.produce("bad.cached", 0, 5, "flushed");
    Path segment = KAFKA.logDirectory(2).resolve("bad.cached-0/00000000000000000000.log");
    long flushedBytes = Files.size(segment);
    List.of("bad.cached", "bad.recreated", "bad.deleted").forEach(topic -> source.produce(topic, 0, 5, "old"));
    API.put("m", "old", "bad.*");
    List.of("bad.cached", "bad.recreated", "bad.deleted").forEach(this::awaitCopy);
    List<String> copied = local.records("bad.cached");

    API.ok("POST", "/mirrors/m/pause", Map.of());
    KAFKA.kill(2);
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(flushedBytes);
    }
    Path huge = KAFKA.logDirectory(2).resolve("huge-0");
    for (String suffix : List.of(".log", ".index", ".timeindex")) {
      Files.move(huge.resolve("0".repeat(20) + suffix), huge.resolve("00000000005000000000" + suffix));
    }
    KAFKA.start(2);
    source.produce("bad.cached", 0, 20, "other");
    get(source.admin().deleteTopics(List.of("bad.recreated", "bad.deleted")).all());
    source.create("bad.recreated", 1, Map.of());
    source.produce("bad.recreated", 0, 50, "new");
    source.commit("far", "huge", new OffsetAndMetadata(5_000_000_000L));
    API.ok("POST", "/mirrors/m/resume", Map.of());
    API.put("m", "old", "bad.*", "huge");

    API.awaitEnds("m", "huge", List.of(5_000_000_000L));
    awaitStart("huge", 5_000_000_000L);
    local.awaitCommitted("far", "huge", 5_000_000_000L);
    Map.of("bad.cached", "diverged", "bad.recreated", "source_recreated", "bad.deleted", "source_deleted")
        .forEach((topic, reason) -> assertThat(API
            .awaitTopic("m", topic, "fails", json -> json.path("state").asString().equals("failed")).path("reason")
            .asString()).isEqualTo(reason));
    assertThat(local.records("bad.cached")).isEqualTo(copied);
    assertThat(local.ends("bad.recreated")).containsExactly(5L);
    assertThat(API.rejected("POST", "/mirrors/m/promote", ALL, OBSTACLE)).contains("has failed (diverged)");
    assertThat(API.ok("GET", "/mirrors/m/topics/bad.cached/partitions/0/verification", null).path("first_difference")
        .asLong()).isEqualTo(5);

    get(local.admin().deleteTopics(List.of("bad.cached")).all());
    awaitCopy("bad.cached");
  }

  @Test
  void anExpiredTombstoneBlocksAPromotionUntilItIsAccepted() {
    source.create("table", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "100", "segment.ms", "100",
        "min.cleanable.dirty.ratio", "0.01"));
    source.produce("table", 0, 3, "a");
    API.put("m", "old", "table");
    API.awaitEnds("m", "table", List.of(3L));
    API.ok("POST", "/mirrors/m/pause", Map.of());
    source.produce("table", 0, 3, null);
    Waiting.until("the source has removed a tombstone", LIMIT, () -> {
      source.produce("table", 0, 1, "b");
      return source.records("table").stream().noneMatch(record -> record.contains("k2="));
    });
    API.ok("POST", "/mirrors/m/resume", Map.of());

    API.awaitTopic("m", "table", "is flagged", json -> json.path("may_lack_tombstones").asBoolean());
    assertThat(API.rejected("POST", "/mirrors/m/promote", ALL, OBSTACLE)).contains("may lack tombstones");
    API.ok("POST", "/mirrors/m/promote", Map.of("all", true, "accept_missing_tombstones", true, "accept",
        List.of("setting:table/min.cleanable.dirty.ratio")));
    assertThat(local.ends("table")).isEqualTo(source.ends("table"));
  }

  @Test
  void aSwitchKeepsWhatTheSourceKeepsAndReportsTheSettingsThatAreNotCopied() {
    source.create("kept.all", 1, Map.of("cleanup.policy", "", "retention.ms", "1000", "flush.messages", "1"));
    source.create("kept.keys", 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.99"));
    source.produce("kept.all", 0, 3, "a");
    API.put("m", "old", "kept.*");
    API.awaitEnds("m", "kept.all", List.of(3L));
    API.awaitTopic("m", "kept.keys", "has a warning", json -> json.path("warnings").toString().contains("ratio=0.99"));

    assertThat(API.rejected("POST", "/mirrors/m/promote", ALL, OBSTACLE))
        .contains("Topic kept.keys: The source's setting min.cleanable.dirty.ratio=0.99").doesNotContain("kept.all");
    assertThat(API.ok("POST", "/mirrors/m/promote", Map.of("topics", List.of("kept.all"))).findValue("left_behind")
        .findValuesAsString("name")).containsExactly("kept.all/flush.messages", "kept.all/cleanup.policy");
    assertThat(API.ok("POST", "/mirrors/m/failover", ALL).findValue("left_behind").findValuesAsString("name"))
        .contains("kept.keys/min.cleanable.dirty.ratio").doesNotContain("kept.all/flush.messages");
    assertThat(API.ok("GET", "/v3/clusters/-/topics/kept.all/configs/retention.ms", null).path("value").asString())
        .isEqualTo("-1");
    assertThat(API.ok("GET", "/mirrors/m/topics/kept.all", null).path("warnings").toString())
        .contains("keeps all records");
  }

  @Test
  void everyWrongSourceGivesAnErrorThatNamesTheCause(@TempDir Path other) throws Exception {
    TestCertificate.of("other").writeTo(other);
    String secure = KAFKA.secureSource(ApacheKafka.PASSWORD, KAFKA.certificate());
    String sasl = secure.replace("SASL_SSL", "SASL_PLAINTEXT").replaceAll("ssl\\..*\n", "");
    String http = cluster.node(1).managementUrl().replace("http://", "");
    assertRejected("bootstrap.servers=" + cluster.freeAddress(), "refuses connections");
    assertRejected("bootstrap.servers=" + cluster.bootstrapServers(), "listener of this cluster");
    assertRejected("bootstrap.servers=" + http, "listener of this cluster");
    assertRejected("bootstrap.servers=" + KAFKA.secureAddress(), "security.protocol");
    assertRejected(sasl, "security.protocol");
    assertRejected(KAFKA.secureSource("wrong", KAFKA.certificate()), "password");
    assertRejected(KAFKA.secureSource(ApacheKafka.PASSWORD, other.resolve("tls.crt")), "TLS handshake");
    assertRejected(secure.replace("password=\"", "password \""), "sasl.jaas.config");
    API.rejected("PUT", "/mirrors/m", Map.of("source", "../old", "topics", List.of()), BAD_SOURCE);
    API.rejected("PUT", "/mirrors/m", Map.of("source", "absent", "topics", List.of()), BAD_SOURCE);
    API.rejected("PUT", "/mirrors/m", Map.of("source", "old", "topics", List.of(), "sasl.jaas.config", "x"), 400);
    API.rejected("GET", "/mirrors/m", null, 40415);

    source.create("secret", 1, Map.of());
    source.produce("secret", 0, 3, "a");
    API.writeSource("new", secure);
    API.put("m", "new", "secret");
    API.await("m", "needs READ", json -> json.path("error").asString().contains("READ on topic secret"));
    allow(ResourceType.TOPIC, "secret", AclOperation.READ);
    API.await("m", "needs DESCRIBE_CONFIGS", json -> json.path("error").asString().contains("DESCRIBE_CONFIGS"));
    allow(ResourceType.TOPIC, "secret", AclOperation.DESCRIBE_CONFIGS);
    API.await("m", "needs the cluster", json -> json.path("error").asString().contains("DESCRIBE on the cluster"));
    allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
    awaitCopy("secret");
    Waiting.until("the ACLs are listed", LIMIT, () -> API.ok("GET", "/mirrors/m/acls", null).path("acls").size() == 3);

    API.writeSource("new", KAFKA.secureSource("rotated", KAFKA.certificate()));
    API.awaitTopic("m", "secret", "shows the error",
        json -> json.findValuesAsString("error").toString().contains("SASL"));
    source.produce("secret", 0, 3, "b");
    API.writeSource("new", secure);
    awaitCopy("secret");
    cluster.nodes().forEach(node -> assertThat(node.logFile()).content().doesNotContain(ApacheKafka.PASSWORD));
  }

  private void assertRejected(String file, String cause) {
    API.writeSource("new", file);
    assertThat(API.rejected("PUT", "/mirrors/m", Map.of("source", "new", "topics", List.of("*")), BAD_SOURCE))
        .contains(cause).doesNotContain(ApacheKafka.PASSWORD);
  }

  private void allow(ResourceType type, String name, AclOperation operation) {
    get(source.admin().createAcls(List.of(new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + ApacheKafka.USER, "*", operation, AclPermissionType.ALLOW)))).all());
  }
}
