package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.kafka.api.admin.Requests.BROKER;
import static io.ottla.broker.kafka.api.admin.Requests.GROUP;
import static io.ottla.broker.kafka.api.admin.Requests.TOPIC;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.DELETE;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ottla.common.config.Setting;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.jupiter.api.Test;

/** The broker accepts every setting that it reports, and reports every setting that it accepts. */
class ConfigRoundTripTest {
  private static final String MIN_ISR = TopicConfigs.MIN_INSYNC_REPLICAS;

  private AdminFixture cluster = new AdminFixture();

  private List<DescribeConfigsResourceResult> describe(byte type, String name) {
    var result =
        cluster.send(Requests.describeConfigs(type, name, 1), DescribeConfigsResponseData.class).results().getFirst();
    assertThat(result.errorMessage()).isNull();
    return result.configs();
  }

  private Map<String, String> values(byte type, String name) {
    Map<String, String> values = new TreeMap<>();
    describe(type, name).forEach(setting -> values.put(setting.name(), setting.value()));
    return values;
  }

  /** Creates a topic with one replica, and returns the settings in the response. */
  private Map<String, String> create(String name, Map<String, String> settings) {
    CreateTopicsRequestData request = Requests.createTopics(name);
    settings.forEach((key, value) -> request.topics().find(name).configs()
        .add(new CreateTopicsRequestData.CreatableTopicConfig().setName(key).setValue(value)));
    var result = cluster.send(request, CreateTopicsResponseData.class).topics().find(name);
    assertThat(result.errorMessage()).isNull();
    Map<String, String> values = new TreeMap<>();
    result.configs().forEach(setting -> values.put(setting.name(), setting.value()));
    return values;
  }

  private void assertRoundTrip(byte type, String name) {
    Map<String, String> reported = values(type, name);
    assertThat(reported).isNotEmpty().allSatisfy((key, value) -> assertThat(
        cluster.errors(Requests.alterConfig(type, name, SET, key, value))).as(key).isEmpty());
    assertThat(cluster.errors(Requests.replaceConfigs(type, name, reported))).isEmpty();
    assertThat(values(type, name)).isEqualTo(reported);
  }

  private TopicImage topic(String name) {
    return cluster.image().topic(name).orElseThrow();
  }

  @Test
  void aTopicWithOneReplicaCanBeCopiedAndSavedWithItsReportedSettings() {
    Map<String, String> created = create("single", Map.of());

    assertThat(values(TOPIC, "single")).isEqualTo(created).containsEntry(MIN_ISR, "2")
        .containsOnlyKeys(TopicConfigs.all().keySet());
    assertThat(create("copy", created)).isEqualTo(created);
    assertThat(describe(TOPIC, "copy")).filteredOn(setting -> !setting.readOnly())
        .extracting(setting -> setting.configSource())
        .containsOnly(ConfigSource.TOPIC_CONFIG.id());
    assertRoundTrip(TOPIC, "single");
  }

  /** MirrorMaker copies a topic's own settings to a Kafka cluster, which rejects unknown ones. */
  @Test
  void theKeyFormatSurvivesAlterConfigsAndIsNoSettingThatToolsCopy() {
    assertThat(create("t", Map.of())).containsEntry(TopicConfigs.KEY_FORMAT, "text");
    assertThat(cluster.errors(Requests.replaceConfigs(TOPIC, "t", Map.of()))).isEmpty();

    assertThat(values(TOPIC, "t")).containsEntry(TopicConfigs.KEY_FORMAT, "text");
    assertThat(describe(TOPIC, "t")).extracting(setting -> setting.configSource())
        .doesNotContain(ConfigSource.TOPIC_CONFIG.id());
  }

  @Test
  void theKeyVersionSurvivesResetsAndToolsCopyItOnlyWithTypedKeys() {
    String version = TopicTyping.KEY_VERSION;
    create("t", Map.of(version, "1"));
    assertThat(cluster.errors(Requests.replaceConfigs(TOPIC, "t", Map.of()))).isEmpty();
    assertThat(cluster.errors(Requests.alterConfig(TOPIC, "t", DELETE, version, ""))).isEmpty();
    assertThat(values(TOPIC, "t")).containsEntry(version, "1");
    assertThat(ownSettings("t")).isEmpty();

    assertThat(cluster.errors(Requests.replaceConfigs(TOPIC, "t", Map.of(version, "2", "key.schema.validation", "id"))))
        .isEmpty();
    assertThat(values(TOPIC, "t")).containsEntry(version, "2");
    assertThat(ownSettings("t")).contains(version);
  }

  private List<String> ownSettings(String topic) {
    return describe(TOPIC, topic).stream().filter(setting -> setting.configSource() == ConfigSource.TOPIC_CONFIG.id())
        .map(DescribeConfigsResourceResult::name).toList();
  }

  @Test
  void anInternalTopicAcceptsItsReportedSettingsButNoOtherCleanupPolicy() {
    String offsets = cluster.createOffsetsTopic();

    assertRoundTrip(TOPIC, offsets);
    assertThat(cluster.errors(Requests.alterConfig(TOPIC, offsets, SET, "cleanup.policy", "delete")))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(cluster.errors(Requests.replaceConfigs(TOPIC, offsets, Map.of()))).as("a reset")
        .containsExactly(Errors.INVALID_CONFIG);
  }

  @Test
  void everyClusterDefaultThatIsAcceptedIsReportedAndAcceptedAgain() {
    cluster.append(new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync"),
        new ConfigRecord(ConfigResource.CLUSTER, MIN_ISR, "2"));
    cluster.createOffsetsTopic();
    Map<String, String> ofBroker = values(BROKER, "1");

    for (String name : ClusterConfigs.dynamicNames()) {
      String value = Objects.requireNonNull(ofBroker.get(name), name);
      assertThat(cluster.errors(Requests.alterConfig(BROKER, "", SET, name, value))).as(name).isEmpty();
      assertThat(values(BROKER, "")).containsEntry(name, value);
    }
    assertRoundTrip(BROKER, "");
  }

  @Test
  void aBrokerAcceptsItsReportedSettingsButNoOtherValue() {
    cluster.append(new ConfigRecord(ConfigResource.CLUSTER, "num.partitions", "6"));

    assertRoundTrip(BROKER, "1");
    assertRoundTrip(BROKER, "2");
    assertThat(cluster.requests).as("only values without effect reach the controller")
        .flatMap(request -> ((AlterResourceConfigsRequest) request).changes())
        .filteredOn(change -> change.value() != null)
        .allMatch(change -> BrokerConfigs.key(change.name()).orElseThrow().withoutEffect() != null);
    Map.of("log.dirs", "/c", "num.partitions", "1", "compression.zstd.level", "9", "broker.secret.file",
        AdminFixture.SECRET_FILE)
        .forEach((name, value) -> assertThat(cluster.errors(Requests.alterConfig(BROKER, "1", SET, name, value)))
            .as(name).containsExactly(Errors.INVALID_CONFIG));
  }

  @Test
  void aGroupAcceptsItsReportedSettings() {
    assertRoundTrip(GROUP, "g");
    assertThat(values(GROUP, "g")).hasSize(14)
        .containsAllEntriesOf(Map.of("consumer.heartbeat.interval.ms", "5000", "consumer.session.timeout.ms", "45000"));
  }

  @Test
  void aGroupAcceptsReportedDefaultsThatAreOutsideTheBoundsOfItsOwnValues() {
    cluster.append(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, "6000"));

    assertRoundTrip(GROUP, "g");
    assertThat(values(GROUP, "g"))
        .containsAllEntriesOf(Map.of("consumer.heartbeat.interval.ms", "2000", "consumer.session.timeout.ms", "6000"));
    assertThat(cluster.image().configs(ConfigResource.group("g")).keySet())
        .noneMatch(name -> name.startsWith("consumer."));
  }

  @Test
  void sendingBackABrokersSettingNeedsThePermissionToChangeIt() {
    cluster.asAliceWith(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    assertThat(cluster.errors(Requests.alterConfig(BROKER, "1", SET, "node.id", "1")))
        .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  @Test
  void aBrokerReportsAllNodeSettingsAndKafkasNamesButNoSecret() {
    assertThat(values(BROKER, "1")).containsKeys(Setting.all().stream().map(Setting::name).toArray(String[]::new))
        .containsEntry("advertised.listeners", "KAFKA://broker-1:9092,CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2")
        .containsEntry("log.dirs", "/a,/b").containsEntry("log.retention.hours", "168")
        .containsEntry("broker.id", "1").doesNotContainValue(AdminFixture.SECRET_FILE);
    assertThat(describe(BROKER, "1")).filteredOn(setting -> setting.name().equals("broker.secret.file"))
        .extracting(setting -> setting.isSensitive(), setting -> setting.synonyms())
        .containsExactly(tuple(true, List.of()));
    assertThat(values(BROKER, "2")).as("another broker").containsEntry("broker.id", "2")
        .containsEntry("log.segment.bytes", "1073741824").doesNotContainKey("log.dirs");
  }

  @Test
  void theRetentionInHoursFollowsTheClusterDefault() {
    Map.of("-1", "-1", "9000000", "2", "" + Long.MAX_VALUE, "" + Integer.MAX_VALUE).forEach((ms, hours) -> {
      cluster.append(new ConfigRecord(ConfigResource.CLUSTER, "log.retention.ms", ms));
      assertThat(values(BROKER, "1")).containsEntry("log.retention.hours", hours);
    });
  }

  @Test
  void aBrokersOwnSegmentSizeIsReportedUntilTheClusterSetsOne() {
    assertThat(values(TOPIC, "orders")).containsEntry("segment.bytes", "5000000");
    assertThat(values(BROKER, "1")).containsEntry("log.segment.bytes", "5000000");

    cluster.append(new ConfigRecord(ConfigResource.CLUSTER, "log.segment.bytes", "7000000"));
    assertThat(create("new", Map.of())).containsEntry("segment.bytes", "7000000");
    assertThat(values(TOPIC, "orders")).containsEntry("segment.bytes", "7000000");
    assertThat(values(BROKER, "1")).containsEntry("log.segment.bytes", "7000000");
  }

  @Test
  void aSettingWithoutEffectIsStoredAndReported() {
    Map<String, String> settings = Map.of("compression.zstd.level", "9", "remote.storage.enable", "false");
    create("new", settings);

    assertThat(cluster.image().configs(ConfigResource.topic("new"))).containsAllEntriesOf(settings)
        .hasSize(settings.size() + 1);
    assertThat(values(TOPIC, "new")).containsAllEntriesOf(settings);
  }

  @Test
  void aMinIsrAboveTheReplicationFactorIsStoredAndCapped() {
    assertThat(create("single", Map.of(MIN_ISR, "3"))).containsEntry(MIN_ISR, "3");
    assertThat(cluster.errors(Requests.alterConfig(TOPIC, "orders", SET, MIN_ISR, "5"))).isEmpty();

    assertThat(values(TOPIC, "orders")).containsEntry(MIN_ISR, "5");
    assertThat(cluster.image().effectiveMinIsr(topic("single").id())).isOne();
    assertThat(cluster.image().effectiveMinIsr(topic("orders").id())).isEqualTo(2);
  }

  @Test
  void theRequestsOfTheRestApiAcceptSuchAMinIsrOnlyIfItIsTheReportedValue() {
    cluster.administer(new CreateTopicRequest("default", 1, 1, null, Map.of(MIN_ISR, "2"), false));
    assertThatThrownBy(() -> cluster.administer(new CreateTopicRequest("new", 1, 1, null, Map.of(MIN_ISR, "3"), false)))
        .hasMessageContaining("more than the replication factor");

    create("single", Map.of(MIN_ISR, "3"));
    cluster.administer(setMinIsr("3"));
    assertThatThrownBy(() -> cluster.administer(setMinIsr("2")))
        .hasMessageContaining("more than the replication factor");
  }

  private static AlterTopicConfigsRequest setMinIsr(String value) {
    return new AlterTopicConfigsRequest("single", List.of(new AlterTopicConfigsRequest.Change(MIN_ISR, value)), false);
  }
}
