package io.ottla.broker.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.formats.security.SecretBox;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class CheckpointWriterTest {
  private static final String VERIFIER = "pbkdf2-sha256$1$c2FsdA==$aGFzaA==";

  private final TestCluster cluster = new TestCluster();
  private final CheckpointWriter writer = cluster.writer(1);

  private long offset(String group) {
    return cluster.newest().path("groups").valueStream().filter(one -> one.path("group").asString().equals(group))
        .findFirst().orElseThrow().at("/offsets/0/offset").asLong(-1);
  }

  private void addUser(String verifier) {
    cluster.log.add(new MetadataRecord.UserRecord(new User("alice", verifier, true)));
  }

  private void addAcl() {
    cluster.log.add(new MetadataRecord.AclRecord(new Acl(ResourceType.TOPIC, "orders", PatternType.LITERAL,
        "User:alice", Acl.ANY, AclOperation.READ, Permission.ALLOW)));
  }

  private void writeOffsets(int count) throws InterruptedException {
    for (long offset = 1; offset <= count; offset++) {
      cluster.offsets.put("a", offset);
      writer.write(false);
    }
  }

  @Test
  void aWriteChargesItsOffsetsToTheMemoryForRequestsUntilItEnds() throws InterruptedException {
    for (int group = 0; group < 100; group++) {
      cluster.offsets.put("a" + group, 1L);
    }
    cluster.addQueue("queue");
    cluster.offsets.put("queue", 1L);
    AtomicLong afterGroups = new AtomicLong();
    cluster.beforeQueue = () -> afterGroups.set(cluster.budget.used(MemoryUse.FORWARDED_READ));

    assertThat(writer.write(false).problems()).isEmpty();

    assertThat(afterGroups.get()).isEqualTo(
        4L * cluster.newest().path("groups").valueStream().mapToInt(group -> group.toString().length()).sum());
    assertThat(cluster.budget.used(MemoryUse.FORWARDED_READ)).isZero();
  }

  @Test
  void anUnchangedStateIsNotWrittenAgainByAnyBroker() throws InterruptedException {
    addUser(VERIFIER);
    writer.write(false);
    cluster.log.change(cluster.log.image().topic("orders").orElseThrow().id(), 0, List.of(1), null);
    cluster.nowMs += 60_000;
    cluster.bucket.clearRequests();
    assertThat(writer.write(false).index()).isEqualTo(cluster.log.end());
    assertThat(cluster.bucket.requests()).hasSize(1);
    cluster.writer(2).write(false);
    assertThat(cluster.bucket.keys()).hasSize(1);

    addUser(VERIFIER.replace("$1$", "$2$"));
    writer.write(false);
    assertThat(cluster.bucket.keys()).hasSize(2);
  }

  @Test
  void anUnavailableCoordinatorKeepsItsValuesAlsoWithAnotherWriter() throws InterruptedException {
    String other = Stream.of("b", "c", "d", "e", "f")
        .filter(name -> TestCluster.partition(name) != TestCluster.partition("a")).findFirst().orElseThrow();
    cluster.addQueue("jobs");
    List.of("a", other, "jobs").forEach(name -> cluster.offsets.put(name, 5L));
    writer.write(false);
    cluster.addQueue("new");
    cluster.offsets.replaceAll((_, _) -> 9L);
    cluster.unavailable.addAll(List.of("a", "jobs", "new"));
    for (int round = 0; round < 2; round++) {
      cluster.offsets.merge(other, 1L, Long::sum);
      assertThat(cluster.writer(2).write(false).complete()).isFalse();
    }

    assertThat(List.of(offset("a"), offset(other))).containsExactly(5L, 11L);
    JsonNode queues = cluster.newest().path("queues");
    assertThat(queues.at("/0/positions/0").asLong()).isEqualTo(5);
    assertThat(queues.at("/0/checkpoint/unsettled/0/offset").asLong()).isEqualTo(5);
    assertThat(queues.get(1).propertyNames()).containsExactly("name", "queue_id");
    assertThat(cluster.newest().path("stale").toString()).contains("offsets topic", "jobs, new");

    cluster.unavailable.clear();
    assertThat(writer.write(false).problems()).isEmpty();
    assertThat(offset("a")).isEqualTo(9);
  }

  /** Consumers would skip the first records of the new topic. */
  @Test
  void aTopicThatIsCreatedAgainGetsNoPreviousOffsets() throws InterruptedException {
    writeOffsets(1);
    cluster.log.delete("orders");
    cluster.log.create("orders", 1, 1, 2);
    cluster.unavailable.add("a");
    writer.write(false);
    assertThat(offset("a")).isEqualTo(-1);
  }

  @Test
  void aLatePutOfAnOlderStateDoesNotBecomeTheNewest() throws InterruptedException {
    cluster.offsets.put("a", 1L);
    try (var _ = cluster.bucket.delayPuts(_ -> true)) {
      assertThatThrownBy(() -> writer.write(false)).isInstanceOf(BucketException.class);
    }
    cluster.nowMs++;
    cluster.offsets.put("a", 2L);
    cluster.writer(2).write(false);
    assertThat(cluster.bucket.completeLatePuts()).isEqualTo(1);
    assertThat(offset("a")).isEqualTo(2);
  }

  @Test
  void aWriterWithASlowClockStillWritesTheNewest() throws InterruptedException {
    writeOffsets(1);
    cluster.nowMs -= 3_600_000;
    cluster.offsets.put("a", 2L);
    cluster.writer(2).write(false);
    assertThat(offset("a")).isEqualTo(2);
  }

  @Test
  void theLastTenAreKeptAndACorruptOneIsReportedAndReplaced() throws InterruptedException {
    cluster.bucket.store("cluster/checkpoints/notes.txt", new byte[1]);
    writeOffsets(15);
    assertThat(cluster.bucket.keys()).hasSize(CheckpointStore.KEPT + 1);
    String newest = cluster.store.list(MetadataLog.CLUSTER).getFirst().key();
    cluster.bucket.corrupt(newest, 200);
    assertThat(offset("a")).isEqualTo(14);
    assertThat(cluster.newest().path("stale").toString()).contains(newest);

    cluster.writer(2).write(false);
    assertThat(offset("a")).isEqualTo(15);
  }

  @Test
  void aCheckpointThatIsPrunedAfterTheListingIsSkipped() throws InterruptedException {
    writeOffsets(2);
    List<CheckpointStore.Name> listed = cluster.store.list(MetadataLog.CLUSTER);
    cluster.bucket.remove(listed.getFirst().key());
    assertThat(cluster.store.firstValid(MetadataLog.CLUSTER, listed, _ -> {})).extracting(CheckpointStore.Loaded::name)
        .isEqualTo(listed.getLast());
  }

  @Test
  void aCheckpointHasTheSettingThatKeepsTheMeaningOfSchemaIds() throws InterruptedException {
    String maxId = "/read_only_configs/schema.registry.first.message.max.id";
    writeOffsets(1);
    assertThat(cluster.newest().at(maxId).asString()).isEqualTo("0");
  }

  @Test
  void aCheckpointWithoutItsClusterIdIsReportedWithTheFieldName() {
    cluster.store.put(MetadataLog.CLUSTER, 2, 2, CheckpointJson.object().put("format", 2));
    assertThatThrownBy(cluster::newest).hasMessageContaining("cluster_id is missing");
    cluster.store.put(MetadataLog.CLUSTER, 1, 1, CheckpointJson.object().put("cluster_id", MetadataLog.CLUSTER));
    assertThat(cluster.newest().path("stale").toString()).contains("cluster_id is missing");
  }

  @Test
  void anUnavailableBucketIsNotMistakenForACorruptCheckpoint() throws InterruptedException {
    writeOffsets(2);
    String newest = cluster.store.list(MetadataLog.CLUSTER).getFirst().key();
    cluster.bucket.fail(BucketException.Reason.UNAVAILABLE, request -> request.key().equals(newest));
    assertThatThrownBy(cluster::newest).isInstanceOf(BucketException.class);
  }

  @Test
  void nothingIsPrunedDuringAQuorumRecovery() throws InterruptedException {
    cluster.log.add(QuorumRecovery.recordsOfStart(1).toArray(MetadataRecord[]::new));
    writeOffsets(12);
    assertThat(cluster.bucket.count(Operation.DELETE)).isZero();
  }

  @Test
  void aNewClusterWithTheSameIdChangesNothing() throws InterruptedException {
    writeOffsets(CheckpointStore.KEPT);
    List<String> keys = cluster.bucket.keys();
    TestCluster successor = new TestCluster(new MetadataLog(), cluster.bucket);
    // The new cluster's metadata index eventually passes that of the lost one.
    while (successor.log.end() < cluster.log.end() + 3) {
      successor.log.add(new MetadataRecord.RegisterBroker(1, new UUID(9, successor.log.end()), List.of(new UUID(9, 9)),
          List.of(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", 1)), null, new TreeMap<>()));
      assertThatThrownBy(() -> successor.writer(1).write(false)).hasMessageContaining("another cluster.id");
      assertThatThrownBy(() -> successor.writer(1).newestIndex()).hasMessageContaining("another cluster.id");
    }
    assertThat(cluster.bucket.keys()).isEqualTo(keys);
  }

  @Test
  void aClusterThatHasDeletedAllItsTopicsKeepsWriting() throws InterruptedException {
    TestCluster small = new TestCluster(MetadataLog.withBrokers(1), cluster.bucket);
    small.log.create("orders", 1, 1);
    small.writer(1).write(false);
    small.log.delete("orders");
    small.writer(1).write(false);
    assertThat(small.newest().path("topics")).isEmpty();
  }

  @Test
  void credentialsAreEncryptedForTheStorageSecretAndTheBrokersSecret() throws InterruptedException {
    addUser(VERIFIER);
    addAcl();
    writer.write(false);
    JsonNode checkpoint = cluster.newest();
    assertThat(checkpoint.toString()).doesNotContain("pbkdf2").contains("User:alice");
    JsonNode copies = checkpoint.path("encrypted_credentials");
    byte[] plaintext = SecretBox.decrypt(TestCluster.STORAGE_SECRET, "cluster", copies.get(0).asString()).orElseThrow();
    assertThat(plaintext).asString(UTF_8).contains(VERIFIER);
    assertThat(SecretBox.decrypt(TestCluster.BROKER_SECRET, "cluster", copies.get(1).asString())).contains(plaintext);
  }

  @Test
  void withoutASecretUsersAreOmittedAndAclsAreKept() throws InterruptedException {
    addUser(VERIFIER);
    addAcl();
    cluster.writer(1, List.of(), 1 << 20).write(false);
    JsonNode checkpoint = cluster.newest();
    assertThat(checkpoint.path("users_omitted").asBoolean()).isTrue();
    assertThat(checkpoint.toString()).doesNotContain("pbkdf2", "credentials").contains("User:alice");
  }

  @Test
  void aQueueThatExceedsTheLimitKeepsItsPositionsAndBlocksNothing() throws InterruptedException {
    cluster.addQueue("jobs");
    List.of("a", "jobs").forEach(name -> cluster.offsets.put(name, 5L));
    cluster.unsettled = 100;
    assertThat(cluster.writer(1, List.of(), 1_000).write(false).problems()).singleElement().asString().contains("jobs");
    assertThat(offset("a")).isEqualTo(5);
    assertThat(cluster.newest().at("/queues/0").propertyNames()).contains("positions")
        .doesNotContain("checkpoint");

    assertThat(cluster.writer(1, List.of(), 10).write(false).problems().getFirst()).contains("are omitted");
    assertThat(cluster.newest().path("topics")).hasSize(1);
  }

  @Test
  void theStoredFormatDoesNotChange() throws IOException, InterruptedException {
    addAcl();
    cluster.addQueue("jobs");
    cluster.log.add(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "retention.ms", "1000"),
        new MetadataRecord.NextSchemaId(7));
    writeOffsets(1);
    GoldenFile golden = GoldenFile.open("cluster-checkpoint.txt");
    String key = cluster.bucket.keys().getFirst();
    golden.encoded("key", key.getBytes(UTF_8));
    for (byte[] stored : List.of(golden.released("checkpoint"),
        golden.encoded("checkpoint with coverage", cluster.bucket.bytes(key)))) {
      assertThat(CheckpointJson.encode(Objects.requireNonNull(CheckpointJson.decode(stored)))).isEqualTo(stored);
    }
    golden.verify();
  }

  @Test
  void aSlowWriterDoesNotReplaceTheOffsetsOfALaterSync() throws InterruptedException {
    cluster.addQueue("jobs");
    cluster.offsets.put("a", 1L);
    cluster.beforeQueue = () -> {
      cluster.beforeQueue = () -> {};
      cluster.nowMs += 1_000;
      cluster.offsets.put("a", 2L);
      assertThatCode(() -> cluster.writer(2).write(true)).doesNotThrowAnyException();
    };
    writer.write(false);
    assertThat(offset("a")).isEqualTo(2);
  }
}
