package io.ottla.cluster.kafka;

import static io.ottla.cluster.kafka.KafkaTarget.uniqueName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Ottla;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Administers a cluster with Kafka's Java admin client. */
@Tag(Fixture.TAG)
@Tag("clients")
class KafkaAdminIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SINGLE);

  private final Admin admin = TARGET.admin();

  @AfterEach
  void close() {
    admin.close();
  }

  /** Ottla responds after a change is visible on every broker. Apache Kafka responds earlier. */
  private static void visible(ThrowingRunnable check) {
    if (TARGET.isOttla()) {
      assertThatCode(check::run).doesNotThrowAnyException();
    } else {
      await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(check);
    }
  }

  private static void fails(KafkaFuture<?> result, Errors error) {
    assertThatThrownBy(result::get).hasCauseInstanceOf(error.exception().getClass());
  }

  private int broker() throws Exception {
    return admin.describeCluster().nodes().get().iterator().next().id();
  }

  /** Creates a topic with one partition on {@link #broker}. */
  private String topic(Map<String, String> settings) throws Exception {
    String name = uniqueName("admin");
    admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(broker()))).configs(settings))).all().get();
    visible(() -> assertThat(describe(name).partitions()).hasSize(1));
    return name;
  }

  private TopicDescription describe(String topic) throws Exception {
    return Objects.requireNonNull(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
  }

  private Config configs(ConfigResource resource) throws Exception {
    return Objects.requireNonNull(admin
        .describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true)).all().get()
        .get(resource));
  }

  private KafkaFuture<Void> alter(ConfigResource resource, OpType operation, String name, @Nullable String value) {
    return admin
        .incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
        .all();
  }

  @Test
  void theClusterAndItsQuorumAreDescribed() throws Exception {
    var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
    assertThat(cluster.clusterId().get()).isNotBlank();
    assertThat(cluster.nodes().get()).contains(cluster.controller().get());
    assertThat(cluster.authorizedOperations().get()).contains(AclOperation.CREATE, AclOperation.ALTER_CONFIGS);

    QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
    assertThat(quorum.highWatermark()).isPositive();
    assertThat(quorum.voters()).filteredOn(voter -> voter.replicaId() == quorum.leaderId()).singleElement()
        .satisfies(leader -> assertThat(leader.logEndOffset()).isGreaterThanOrEqualTo(quorum.highWatermark()));
    assertThat(quorum.nodes()).containsKey(quorum.leaderId());
    fails(admin.unregisterBroker(4711).all(), Errors.BROKER_ID_NOT_REGISTERED);
  }

  @Test
  void oneRequestCreatesChangesOrDeletesManyTopics() throws Exception {
    List<String> names = Stream.generate(() -> uniqueName("bulk")).limit(80).toList();
    String invalid = names.get(10);
    List<String> valid = names.stream().filter(name -> !name.equals(invalid)).toList();
    CreateTopicsResult created = admin.createTopics(
        names.stream().map(name -> new NewTopic(name, 1, (short) (name.equals(invalid) ? 99 : 1))).toList());
    fails(created.topicId(invalid), Errors.INVALID_REPLICATION_FACTOR);
    admin.incrementalAlterConfigs(valid.stream().collect(Collectors.toMap(
        name -> new ConfigResource(ConfigResource.Type.TOPIC, name),
        name -> List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "9" + names.indexOf(name)), OpType.SET)))))
        .all().get();
    for (String name : valid) {
      visible(() -> {
        assertThat(describe(name).topicId()).isEqualTo(created.topicId(name).get());
        assertThat(configs(new ConfigResource(ConfigResource.Type.TOPIC, name)).get("retention.ms").value())
            .isEqualTo("9" + names.indexOf(name));
      });
    }
    admin.deleteTopics(valid).all().get();
    visible(() -> assertThat(admin.listTopics().names().get()).doesNotContainAnyElementsOf(names));
  }

  @Test
  void eachTopicOfACreationHasItsOwnResult() throws Exception {
    String existing = topic(Map.of());
    List<String> names = Stream.generate(() -> uniqueName("admin")).limit(3).toList();
    CreateTopicsResult result = admin.createTopics(List.of(new NewTopic(existing, 1, (short) 1),
        new NewTopic(names.get(0), 2, (short) 1).configs(Map.of("retention.ms", "-1")),
        new NewTopic(names.get(1), 1, (short) 99),
        new NewTopic(names.get(2), 1, (short) 1).configs(Map.of("retention.ms", "soon"))));

    fails(result.topicId(existing), Errors.TOPIC_ALREADY_EXISTS);
    assertThat(result.numPartitions(names.get(0)).get()).isEqualTo(2);
    assertThat(result.config(names.get(0)).get().get("retention.ms").source())
        .isEqualTo(ConfigSource.DYNAMIC_TOPIC_CONFIG);
    fails(result.topicId(names.get(1)), Errors.INVALID_REPLICATION_FACTOR);
    fails(result.topicId(names.get(2)), Errors.INVALID_CONFIG);
    visible(() -> assertThat(admin.listTopics().names().get()).contains(names.get(0)).doesNotContain(names.get(1)));
  }

  @Test
  void validationChangesNothing() throws Exception {
    String name = uniqueName("admin");
    assertThat(admin.createTopics(List.of(new NewTopic(name, Optional.empty(), Optional.of((short) 1))),
        new CreateTopicsOptions().validateOnly(true)).numPartitions(name).get()).isPositive();
    fails(admin.describeTopics(List.of(name)).allTopicNames(), Errors.UNKNOWN_TOPIC_OR_PARTITION);

    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, topic(Map.of("retention.ms", "5000")));
    admin.incrementalAlterConfigs(
        Map.of(topic, List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "1"), OpType.SET))),
        new AlterConfigsOptions().validateOnly(true)).all().get();
    assertThat(configs(topic).get("retention.ms").value()).isEqualTo("5000");
  }

  @Test
  void aTopicGrowsAndIsDeletedById() throws Exception {
    String name = topic(Map.of());
    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(3, List.of(List.of(broker()))))).all().get();
    fails(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all(), Errors.INVALID_PARTITIONS);
    TopicCollection id = TopicCollection.ofTopicIds(List.of(describe(name).topicId()));
    visible(() -> assertThat(admin.describeTopics(id).allTopicIds().get().values())
        .extracting(TopicDescription::name, topic -> topic.partitions().size()).containsExactly(tuple(name, 3)));

    admin.deleteTopics(id).all().get();
    fails(admin.deleteTopics(id).all(), Errors.UNKNOWN_TOPIC_ID);
    fails(admin.deleteTopics(List.of(name)).all(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void theSettingsOfInternalTopicsOfStreamsAndConnectAreReturnedAsSent() throws Exception {
    Map<String, String> sent = Map.of("message.timestamp.type", "CreateTime", "segment.bytes", "52428800",
        "min.compaction.lag.ms", "86400000", "retention.ms", "-1", "cleanup.policy", "compact,delete");
    // Like these clients, the test assigns no replicas, which would add the setting replica.balance.enable.
    String topic = uniqueName("admin");
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(sent))).all().get();
    visible(() -> assertThat(describe(topic).partitions()).hasSize(1));
    Config described = configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));

    assertThat(described.entries().stream().filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value))).isEqualTo(sent);
    assertThat(Stream.of("cleanup.policy", "segment.bytes", "retention.ms", "min.cleanable.dirty.ratio", "preallocate")
        .map(name -> described.get(name).type()))
        .containsExactly(ConfigType.LIST, ConfigType.INT, ConfigType.LONG, ConfigType.DOUBLE, ConfigType.BOOLEAN);
    assertThat(described.get("cleanup.policy").synonyms()).extracting(one -> one.name(), one -> one.value())
        .containsExactly(tuple("cleanup.policy", "compact,delete"), tuple("log.cleanup.policy", "delete"));
  }

  @Test
  void settingsAreChangedIncrementally() throws Exception {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, topic(Map.of("retention.ms", "5000")));
    alter(topic, OpType.APPEND, "cleanup.policy", "compact").get();
    visible(() -> assertThat(configs(topic).get("cleanup.policy").value()).isEqualTo("delete,compact"));
    alter(topic, OpType.SUBTRACT, "cleanup.policy", "delete").get();
    alter(topic, OpType.DELETE, "retention.ms", null).get();
    visible(() -> {
      assertThat(configs(topic).get("cleanup.policy").value()).isEqualTo("compact");
      assertThat(configs(topic).get("retention.ms").isDefault()).isTrue();
    });
    fails(alter(topic, OpType.SET, "no.such.setting", "1"), Errors.INVALID_CONFIG);
    fails(alter(topic, OpType.APPEND, "retention.ms", "1"), Errors.INVALID_CONFIG);
    alter(topic, OpType.DELETE, "leader.replication.throttled.replicas", null).get();
  }

  @Test
  void aBrokersSettingsHaveKafkasNames() throws Exception {
    String id = Integer.toString(broker());
    Config broker = configs(new ConfigResource(ConfigResource.Type.BROKER, id));
    assertThat(broker.get("node.id").value()).isEqualTo(id);
    assertThat(broker.get("node.id").isReadOnly()).isTrue();
    assertThat(broker.get("log.segment.bytes").isReadOnly()).isFalse();
    assertThat(broker.get("auto.create.topics.enable").type()).isEqualTo(ConfigType.BOOLEAN);
    assertThat(broker.get("default.replication.factor").type()).isEqualTo(ConfigType.INT);
    assertThat(broker.get("log.retention.hours").value()).isEqualTo("168");
    assertThat(broker.get("advertised.listeners").value()).contains("://");
    assertThat(broker.get("log.dirs").value()).isNotEmpty();
  }

  @Test
  void aTopicIsCreatedAgainWithItsDescribedSettings() throws Exception {
    Map<String, String> described = values(topic(Map.of("min.insync.replicas", "3", "compression.zstd.level", "9")));
    assertThat(described).containsEntry("min.insync.replicas", "3").containsEntry("compression.zstd.level", "9");
    assertThat(values(topic(described))).isEqualTo(described);
  }

  private Map<String, String> values(String topic) throws Exception {
    return configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)).entries().stream()
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  @Test
  void topicsAreDescribedInPagesAndListedAsResources() throws Exception {
    List<String> names = List.of(topic(Map.of()), topic(Map.of()));
    admin.createPartitions(Map.of(names.getFirst(), NewPartitions.increaseTo(4))).all().get();

    visible(() -> assertThat(admin.describeTopics(names, new DescribeTopicsOptions().partitionSizeLimitPerResponse(2))
        .allTopicNames().get().values()).extracting(topic -> topic.partitions().size())
        .containsExactlyInAnyOrder(4, 1));
    assertThat(describe(names.getLast()).partitions().getFirst().elr()).isEmpty();
    assertThat(admin.listConfigResources().all().get()).contains(
        new ConfigResource(ConfigResource.Type.TOPIC, names.getFirst()),
        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker())));
  }

  @Test
  void aclsNeedAnAuthorizer() {
    fails(admin.describeAcls(AclBindingFilter.ANY).values(), Errors.SECURITY_DISABLED);
    fails(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all(), Errors.SECURITY_DISABLED);
  }

  @Test
  void aUsersQuotaIsSetAndRemoved() throws Exception {
    String name = uniqueName("user");
    ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name));
    ClientQuotaFilter filter =
        ClientQuotaFilter.containsOnly(List.of(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, name)));

    setQuota(user, 1e6);
    visible(() -> assertThat(admin.describeClientQuotas(filter).entities().get())
        .isEqualTo(Map.of(user, Map.of("producer_byte_rate", 1e6))));
    setQuota(user, null);
    visible(() -> assertThat(admin.describeClientQuotas(filter).entities().get()).isEmpty());
  }

  private void setQuota(ClientQuotaEntity user, @Nullable Double value) throws Exception {
    admin.alterClientQuotas(
        List.of(new ClientQuotaAlteration(user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", value)))))
        .all().get();
  }

  @Test
  void reassignmentsAndElectionsReportEachPartition() throws Exception {
    TopicPartition partition = new TopicPartition(topic(Map.of()), 0);
    admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(broker())))))
        .all().get();
    fails(
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(4711)))))
            .all(),
        Errors.INVALID_REPLICA_ASSIGNMENT);
    fails(admin.alterPartitionReassignments(Map.of(partition, Optional.empty())).all(),
        Errors.NO_REASSIGNMENT_IN_PROGRESS);
    assertThat(admin.listPartitionReassignments(Set.of(partition)).reassignments().get()).isEmpty();

    for (ElectionType type : ElectionType.values()) {
      fails(admin.electLeaders(type, Set.of(partition)).all(), Errors.ELECTION_NOT_NEEDED);
    }
    fails(admin.electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(partition.topic(), 9))).all(),
        Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void aReplicaIsFoundInItsLogDirectory() throws Exception {
    int broker = broker();
    TopicPartitionReplica replica = new TopicPartitionReplica(topic(Map.of()), 0, broker);
    visible(() -> {
      String path = admin.describeReplicaLogDirs(List.of(replica)).all().get().values().iterator().next()
          .getCurrentReplicaLogDir();
      LogDirDescription dir = Objects.requireNonNull(
          admin.describeLogDirs(List.of(broker)).allDescriptions().get().values().iterator().next().get(path));
      assertThat(dir.replicaInfos()).containsKey(new TopicPartition(replica.topic(), 0));
      admin.alterReplicaLogDirs(Map.of(replica, path)).all().get();
    });
  }

  @Test
  void bothProtocolsCreateTopicsWhileAutomaticCreationIsEnabled() throws Exception {
    String rest = TARGET.restUrl();
    ConfigResource defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
    List<String> names = Stream.generate(() -> uniqueName("auto")).limit(3).toList();
    String record = "{\"value\":{\"type\":\"JSON\",\"data\":1}}";
    String records = "{\"records\":[{\"value\":1}]}";

    alter(defaults, OpType.SET, "auto.create.topics.enable", "true").get();
    try (var producer = new KafkaProducer<>(TARGET.settings(), new StringSerializer(), new StringSerializer())) {
      assertThat(producer.partitionsFor(names.get(0))).isNotEmpty();
      assertThat(post(rest + "/topics/" + names.get(1), records).body()).contains("\"offset\":0");
      assertThat(post(rest + "/v3/clusters/-/topics/" + names.get(2) + "/records", record).body())
          .contains("\"offset\":0");
    } finally {
      alter(defaults, OpType.DELETE, "auto.create.topics.enable", null).get();
    }
    assertThat(admin.listTopics().names().get()).containsAll(names);
    assertThat(post(rest + "/topics/" + uniqueName("auto"), records).statusCode()).isEqualTo(404);
  }

  @Test
  void aRequestWithAnIdempotencyKeyCreatesItsTopicAndIsThenReplayed() throws Exception {
    String keyed = TARGET.restUrl() + "/topics/" + uniqueName("auto");
    String conditional = TARGET.restUrl() + "/topics/" + uniqueName("auto") + "/partitions/0";
    ConfigResource defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
    String records = "{\"records\":[{\"value\":1}]}";

    alter(defaults, OpType.SET, "auto.create.topics.enable", "true").get();
    try {
      HttpResponse<String> first = post(keyed, records, "Idempotency-Key", "k");
      HttpResponse<String> retry = post(keyed, records, "Idempotency-Key", "k");
      assertThat(retry.body()).contains("\"offset\":0").isEqualTo(first.body());
      assertThat(first.headers().firstValue("Idempotency-Replayed")).isEmpty();
      assertThat(retry.headers().firstValue("Idempotency-Replayed")).hasValue("true");

      assertThat(post(conditional, records, "Idempotency-Key", "k", "Expected-Offset", "1").statusCode())
          .isEqualTo(404);
      assertThat(post(conditional, records, "Idempotency-Key", "k", "Expected-Offset", "0").body())
          .contains("\"offset\":0");
      assertThat(post(conditional, records, "Expected-Offset", "5").statusCode()).isEqualTo(412);
    } finally {
      alter(defaults, OpType.DELETE, "auto.create.topics.enable", null).get();
    }
  }

  /** @param headers names and values, in alternation */
  private static HttpResponse<String> post(String url, String body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).header("Content-Type", "application/json")
        .timeout(Duration.ofSeconds(60)).POST(HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void anOperatorSeesAnOpenTransactionInTheMetricsAndAbortsItWithTheCommandLine() throws Exception {
    String id = uniqueName("billing/eu");
    String server = "--server=" + TARGET.restUrl();
    String topic = topic(Map.of());
    Map<String, Object> settings = TARGET.settings();
    settings.put("transactional.id", id);
    double abortedBefore = abortedTransactions();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      // The age does not depend on the record's timestamp.
      producer.send(new ProducerRecord<>(topic, 0, 1L, "key", "value")).get();
      assertThat(Ottla.run(List.of("transactions", "list", server))).containsPattern(id + " +Ongoing");
      assertThat(Ottla.run(List.of("transactions", "describe", id, server))).containsPattern(topic + " +0");
      assertThat(TARGET.metric("ottla_transactions_open", "")).isEqualTo(1);
      assertThat(TARGET.metric("ottla_transaction_oldest_open_age_seconds", "")).isStrictlyBetween(0.0, 86_400.0);

      Ottla.run(List.of("transactions", "abort", id, "--yes", server));
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
    await().atMost(Duration.ofSeconds(60)).until(() -> abortedTransactions() == abortedBefore + 1);
    assertThat(TARGET.metric("ottla_transaction_oldest_open_age_seconds", "")).isZero();
  }

  private static double abortedTransactions() {
    return TARGET.metric("ottla_transactions_ended_total", "result=\"aborted\"");
  }
}
