package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.kafka.api.admin.Requests.BROKER;
import static io.ottla.broker.kafka.api.admin.Requests.GROUP;
import static io.ottla.broker.kafka.api.admin.Requests.TOPIC;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.APPEND;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.DELETE;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.ThrottleRate;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.jupiter.api.Test;

/** The settings of one group or one broker over the Kafka protocol. */
class GroupAndBrokerConfigsTest {
  private static final String SESSION = "consumer.session.timeout.ms";
  private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
  private static final String THROTTLED_REPLICAS = "leader.replication.throttled.replicas";
  private static final String RELOGIN = "sasl.kerberos.min.time.before.relogin";

  private AdminFixture cluster = new AdminFixture();

  private Set<Errors> set(byte type, String name, String key, String value) {
    return cluster.errors(Requests.alterConfig(type, name, SET, key, value));
  }

  private List<DescribeConfigsResourceResult> describe(byte type, String name) {
    return cluster.send(Requests.describeConfigs(type, name, 1).setIncludeDocumentation(true),
        DescribeConfigsResponseData.class).results().getFirst().configs();
  }

  private List<String> listedGroups() {
    return cluster.send(new ListConfigResourcesRequestData().setResourceTypes(List.of(GROUP)),
        ListConfigResourcesResponseData.class).configResources().stream().map(one -> one.resourceName()).toList();
  }

  @Test
  void aGroupIsListedWhileItHasASetting() {
    assertThat(set(GROUP, "g", SESSION, "50000")).isEmpty();

    assertThat(describe(GROUP, "g")).filteredOn(one -> one.name().startsWith("consumer."))
        .extracting(one -> one.name(), one -> one.value(), one -> one.configSource())
        .containsExactly(tuple(HEARTBEAT, "5000", ConfigSource.DEFAULT_CONFIG.id()),
            tuple(SESSION, "50000", ConfigSource.GROUP_CONFIG.id()));
    assertThat(listedGroups()).containsExactly("g");

    assertThat(cluster.errors(Requests.replaceConfigs(GROUP, "g", Map.of(HEARTBEAT, "15000")))).isEmpty();
    assertThat(cluster.image().configs(ConfigResource.group("g"))).isEqualTo(Map.of(HEARTBEAT, "15000"));
    assertThat(cluster.errors(Requests.alterConfig(GROUP, "g", DELETE, HEARTBEAT, null))).isEmpty();
    assertThat(listedGroups()).isEmpty();
  }

  @Test
  void theSettingsOfAShareGroupShowAndChangeItsQueue() {
    cluster.createTopic("dead", List.of(List.of(1)));
    cluster.append(new MetadataRecord.QueueRecord(
        new QueueDefinition("g", new UUID(1, 1), 1, cluster.image().topic("orders").orElseThrow().id(), 0, "latest", 0,
            List.of(), new QueueSettings(9_000, 5, List.of(0L), "dead", 2_000), null)));
    assertThat(listedGroups()).containsExactly("g");
    assertThat(set(GROUP, "g", "share.delivery.count.limit", "3")).isEmpty();
    assertThat(cluster.image().queues().named("g").getFirst().settings().maxDeliveries()).isEqualTo(3);

    cluster.asAliceWith(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, "g");
    assertThat(describe(GROUP, "g")).filteredOn(one -> one.configSource() == ConfigSource.GROUP_CONFIG.id())
        .extracting(one -> one.name() + "=" + one.value()).containsExactly("errors.deadletterqueue.topic.name=(hidden)",
            "share.delivery.count.limit=3", "share.record.lock.duration.ms=9000");

    cluster.user = "admin";
    assertThat(set(GROUP, "g", "errors.deadletterqueue.topic.name", "dead")).isEmpty();
    assertThat(cluster.image().queues().named("g").getFirst().owner()).extracting(QueueOwner::principal)
        .isEqualTo("User:admin");
    assertThat(describe(GROUP, "g")).noneMatch(one -> one.name().startsWith("ottla."));
  }

  @Test
  void anInvalidChangeOfAGroupStoresNothing() {
    List.of("44999", "60001", "soon")
        .forEach(value -> assertThat(set(GROUP, "g", SESSION, value)).containsExactly(Errors.INVALID_CONFIG));
    List.of("4999", "15001")
        .forEach(value -> assertThat(set(GROUP, "g", HEARTBEAT, value)).containsExactly(Errors.INVALID_CONFIG));
    assertThat(cluster.errors(Requests.replaceConfigs(GROUP, "g", Map.of(SESSION, "50000", "unknown", "1"))))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(cluster.errors(Requests.alterConfig(GROUP, "g", APPEND, SESSION, "50000")))
        .containsExactly(Errors.INVALID_CONFIG);
    List.of("", "g".repeat(256))
        .forEach(id -> assertThat(set(GROUP, id, SESSION, "50000")).containsExactly(Errors.INVALID_REQUEST));
    assertThat(cluster.errors(Requests.alterConfig(GROUP, "g", SET, SESSION, "50000").setValidateOnly(true))).isEmpty();
    assertThat(listedGroups()).isEmpty();
  }

  @Test
  void theSettingsOfAGroupNeedPermissionsOnThatGroup() {
    assertThat(set(GROUP, "other", SESSION, "50000")).isEmpty();
    cluster.asAliceWith(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    cluster.asAliceWith(AclOperation.READ, ResourceType.GROUP, "g");
    assertThat(cluster.errors(Requests.describeConfigs(GROUP, "g", 1)))
        .containsExactly(Errors.GROUP_AUTHORIZATION_FAILED);

    cluster.asAliceWith(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, "g");
    assertThat(describe(GROUP, "g")).hasSize(14);
    assertThat(set(GROUP, "g", SESSION, "50000")).containsExactly(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThatThrownBy(
        () -> cluster.administer(new AlterResourceConfigsRequest(ConfigResource.Type.GROUP, "g", List.of(), false)))
        .as("at the controller").hasMessageContaining("ALTER_CONFIGS on group g");

    cluster.asAliceWith(AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "g");
    assertThat(set(GROUP, "g", SESSION, "50000")).isEmpty();
    assertThat(listedGroups()).containsExactly("g");
  }

  @Test
  void aBrokerSettingWithoutEffectIsStoredAndReportedForThatBroker() {
    assertThat(set(BROKER, "2", RELOGIN, "58000")).isEmpty();

    assertThat(describe(BROKER, "2")).filteredOn(one -> one.name().equals(RELOGIN)).singleElement().satisfies(one -> {
      assertThat(one.value()).isEqualTo("58000");
      assertThat(one.configSource()).isEqualTo(ConfigSource.DYNAMIC_BROKER_CONFIG.id());
      assertThat(one.readOnly()).isFalse();
      assertThat(one.documentation()).contains("has no effect");
    });
    assertThat(describe(BROKER, "1")).extracting(one -> one.name(), one -> one.value())
        .contains(tuple(RELOGIN, "60000"));
    assertThat(set(BROKER, "9", RELOGIN, "58000")).containsExactly(Errors.BROKER_ID_NOT_REGISTERED);
  }

  @Test
  void replacingABrokersSettingsKeepsTheValuesSentBackAndTheDecommissioning() {
    ConfigResource broker = ConfigResource.broker(2);
    cluster.append(new ConfigRecord(broker, BrokerConfigs.DECOMMISSION, "true"),
        new ConfigRecord(broker, RELOGIN, "58000"));

    assertThat(cluster.errors(Requests.replaceConfigs(BROKER, "2", Map.of(RELOGIN, "58000", "node.id", "2"))))
        .isEmpty();
    assertThat(cluster.errors(Requests.replaceConfigs(BROKER, "2", Map.of(RELOGIN, "1", "log.retention.ms", "1"))))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(cluster.image().configs(broker)).containsEntry(RELOGIN, "58000");
    assertThat(cluster.errors(Requests.replaceConfigs(BROKER, "2", Map.of()))).isEmpty();
    assertThat(cluster.image().configs(broker)).containsOnlyKeys(BrokerConfigs.DECOMMISSION);
  }

  @Test
  void kafkasThrottleRatesOverrideTheClusterRateUntilTheyAreDeleted() {
    String rate = "leader.replication.throttled.rate";
    assertThat(set(BROKER, "", "replica.recovery.max.bytes.per.second", "7")).isEmpty();
    assertThat(set(BROKER, "", rate, "5")).containsExactly(Errors.INVALID_CONFIG);
    assertThat(set(BROKER, "1", rate, "-1")).containsExactly(Errors.INVALID_CONFIG);
    assertThat(set(BROKER, "1", rate, "5")).isEmpty();

    assertThat(describe(BROKER, "1")).extracting(one -> one.name(), one -> one.value()).contains(tuple(rate, "5"));
    assertThat(describe(BROKER, "2")).noneMatch(one -> one.name().equals(rate));
    assertThat(ThrottleRate.sending(cluster.image(), 1).bytesPerSecond()).isEqualTo(5);
    assertThat(ThrottleRate.receiving(cluster.image(), 1).bytesPerSecond()).isEqualTo(7);
    deleteThrottles();
    assertThat(ThrottleRate.sending(cluster.image(), 1).bytesPerSecond()).isEqualTo(7);
  }

  /** Deletes what kafka-reassign-partitions --verify deletes, also on a broker that is not registered. */
  private void deleteThrottles() {
    for (String name : List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate",
        "replica.alter.log.dirs.io.max.bytes.per.second")) {
      List.of("1", "9").forEach(
          id -> assertThat(cluster.errors(Requests.alterConfig(BROKER, id, DELETE, name, null))).as(name).isEmpty());
    }
    assertThat(cluster.errors(Requests.alterConfig(TOPIC, "orders", DELETE, THROTTLED_REPLICAS, null))).isEmpty();
  }

  @Test
  void kafkasListsOfThrottledReplicasAreStoredAndReturned() {
    for (String list : List.of("*", "0:1,0:2")) {
      assertThat(set(TOPIC, "orders", THROTTLED_REPLICAS, list)).isEmpty();
      assertThat(describe(TOPIC, "orders")).extracting(one -> one.name(), one -> one.value())
          .contains(tuple(THROTTLED_REPLICAS, list));
    }
    List.of("0", "*,0:1", "0:1,".repeat(10_000)).forEach(
        list -> assertThat(TopicConfigs.problem(THROTTLED_REPLICAS, list)).isPresent());
  }
}
