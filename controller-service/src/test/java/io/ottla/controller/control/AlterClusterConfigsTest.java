package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.settings.LogLevels;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changing settings of the whole cluster. */
class AlterClusterConfigsTest {
  private final TestCluster cluster = new TestCluster(Map.of("num.partitions", "4", "min.insync.replicas", "2"));

  private Decision<AlterTopicConfigsResponse> alter(Change... changes) {
    return cluster.run(cluster.control.administer(new AlterClusterConfigsRequest(List.of(changes), false)));
  }

  private Map<String, String> stored() {
    return new TreeMap<>(cluster.image().configs(ConfigResource.CLUSTER));
  }

  @Test
  void settingsNamedAreStoredOrResetAndOthersStay() {
    int size = cluster.log.size();
    alter(new Change("num.partitions", "8"), new Change("log.cleanup.policy", " compact"));
    assertThat(cluster.log).as("one entry").hasSize(size + 1);
    assertThat(stored()).isEqualTo(
        new TreeMap<>(Map.of("num.partitions", "8", "min.insync.replicas", "2", "log.cleanup.policy", "compact")));
    assertThat(alter(new Change("num.partitions", "8")).records()).isEmpty();
    alter(new Change("num.partitions", null), new Change("log.cleanup.policy", null));
    cluster.periodicTasks();
    assertThat(stored()).as("as the controllers were started")
        .isEqualTo(new TreeMap<>(Map.of("num.partitions", "4", "min.insync.replicas", "2")));
  }

  @ParameterizedTest
  @CsvSource({"num.partitions,0", "num.partitions,x", "default.replication.factor,-1", "log.retention.ms,soon",
      "min.insync.replicas,0", "durability,os", "offsets.topic.id,1", "offsets.retention.minutes,0", "retention.ms,5",
      "durability,", "logging.level.root,debug", "logging.level.org.apache.coyote,info", "logging.level.audit,off",
      "logging.level.io.ottlax,debug", "logging.level.io.ottla,loud", "logging.level.io.ottla.a b,info", "nope,1"})
  void whatCannotChangeIsRefusedWithAllOthers(String name, @Nullable String value) {
    assertThat(alter(new Change("log.roll.ms", "5000"), new Change(name, value)).error())
        .contains(ErrorCode.INVALID_CONFIG);
    assertThat(stored()).hasSize(2);
  }

  @Test
  void theErrorForKafkasSelectorClassNamesTheReplicaSelector() {
    assertThat(alter(new Change("replica.selector.class", "RackAwareReplicaSelector")).result()).asString()
        .contains("INVALID_CONFIG", "Set replica.selector to rack or leader");
  }

  @Test
  void automaticTopicCreationIsAFlagThatIsStoredInCanonicalForm() {
    assertThat(alter(new Change("auto.create.topics.enable", "1")).error()).contains(ErrorCode.INVALID_CONFIG);
    alter(new Change("auto.create.topics.enable", " TRUE"));
    assertThat(stored()).containsEntry("auto.create.topics.enable", "true");
  }

  @Test
  void aChangedOrResetMinimumClearsTheEligibleLeadersInTheSameEntry() {
    List.of(1, 2, 3).forEach(cluster::join);
    UUID topic = cluster.topic("t", List.of(List.of(1, 2, 3)));
    alter(new Change("min.insync.replicas", "3"));
    cluster.alter(topic, 0, 1, 2);
    assertThat(cluster.partition(topic, 0).elr()).containsExactly(3);

    alter(new Change("min.insync.replicas", null));
    assertThat(stored()).containsEntry("min.insync.replicas", "2");
    assertThat(cluster.partition(topic, 0).elr()).isEmpty();

    cluster.alter(topic, 0, 1);
    alter(new Change("min.insync.replicas", "1"));
    assertThat(cluster.partition(topic, 0).elr()).isEmpty();
  }

  @Test
  void theDefaultPartitionCountHasTheLimitOfATopic() {
    assertThat(alter(new Change("num.partitions", "9991")).result()).asString()
        .contains("INVALID_CONFIG", "from 1 to 9990.");
    assertThat(alter(new Change("num.partitions", "9990")).error()).isEmpty();

    List.of(1, 2).forEach(cluster::join);
    CreateTopicRequest request = new CreateTopicRequest("t", null, null, null, Map.of("key.format", "json"), false);
    assertThat(cluster.control.administer(request).error()).isEmpty();
  }

  @Test
  void theTimeoutsOfGroupsAreStoredInCanonicalForm() {
    Change change = new Change("consumer.instance.timeout.ms", "6e5");
    alter(change);
    assertThat(stored()).containsEntry(change.name(), "600000");
  }

  @Test
  void theNumberOfLogLevelsIsLimited() {
    for (int i = 0; i < LogLevels.MAX_LOGGERS; i++) {
      assertThat(alter(new Change("logging.level.io.ottla.p" + i, "DEBUG")).error()).isEmpty();
    }
    assertThat(alter(new Change("logging.level.io.ottla", "debug")).error()).contains(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void disabledDeletionAlsoRejectsABatch() {
    cluster.join(1);
    cluster.topic("t", List.of(List.of(1)));
    alter(new Change("delete.topic.enable", "False"));
    assertThat(cluster.control.administerAll(List.of(new DeleteTopicRequest("t"))).error())
        .contains(ErrorCode.TOPIC_DELETION_DISABLED);
    alter(new Change("delete.topic.enable", null));
    assertThat(cluster.control.administer(new DeleteTopicRequest("t")).error()).isEmpty();
  }

  @Test
  void aChangedMinimumKeepsTheEligibleLeadersOfAnOfflinePartitionAndOfATopicWithItsOwnValue() {
    List.of(1, 2, 3).forEach(cluster::join);
    UUID own = cluster.topic("own", List.of(List.of(1, 2)));
    cluster.append(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("own"), "min.insync.replicas", "2")));
    cluster.alter(own, 0, 1);
    UUID offline = cluster.topic("offline", List.of(List.of(3, 2)));
    cluster.alter(offline, 0, 3);
    cluster.kill(2);
    cluster.kill(3);

    assertThat(alter(new Change("min.insync.replicas", "1")).error()).isEmpty();
    assertThat(cluster.partition(own, 0).elr()).containsExactly(2);
    assertThat(cluster.partition(offline, 0).elr()).containsExactlyInAnyOrder(2, 3);
  }

  @Test
  void theErrorForAFixedSettingSaysThatItIsPermanent() {
    cluster.append(List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "durability", "sync")));
    assertThat(alter(new Change("durability", "os")).result()).asString().contains("is permanent");
  }
}
