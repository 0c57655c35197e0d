package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.kafka.api.admin.Requests.BROKER;
import static io.ottla.broker.kafka.api.admin.Requests.TOPIC;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.APPEND;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SUBTRACT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.junit.jupiter.api.Test;

/** The admin APIs of the Kafka protocol, from the request's bytes to the controller's decision. */
class AdminApisTest {
  private AdminFixture cluster = new AdminFixture();

  /** Returns a valid request for an API. */
  private static ApiMessage sample(ApiKeys key) {
    return switch (key) {
      case METADATA -> Requests.metadata("orders");
      case DESCRIBE_TOPIC_PARTITIONS -> Requests.describePartitions("orders");
      case LIST_CONFIG_RESOURCES -> new ListConfigResourcesRequestData();
      case DESCRIBE_CLUSTER -> new DescribeClusterRequestData();
      case CREATE_TOPICS -> Requests.createTopics("new");
      case DELETE_TOPICS -> new DeleteTopicsRequestData().setTopicNames(List.of("orders"));
      case CREATE_PARTITIONS -> Requests.createPartitions("orders", 3, List.of(List.of(2, 1)));
      case DESCRIBE_CONFIGS -> Requests.describeConfigs(TOPIC, "orders", 1);
      case ALTER_CONFIGS -> Requests.replaceConfigs(TOPIC, "orders", Map.of("retention.ms", "1"));
      case INCREMENTAL_ALTER_CONFIGS -> Requests.alterConfig(BROKER, "", SET, "num.partitions", "2");
      case DESCRIBE_ACLS -> Requests.describeAcls("orders");
      case CREATE_ACLS -> Requests.createAcls("or");
      case DELETE_ACLS -> Requests.deleteAcls(org.apache.kafka.common.resource.ResourceType.ANY);
      case DESCRIBE_CLIENT_QUOTAS -> new DescribeClientQuotasRequestData();
      case ALTER_CLIENT_QUOTAS -> Requests.alterQuota("user", "bob", "producer_byte_rate", 5);
      case ALTER_PARTITION_REASSIGNMENTS -> Requests.reassign("orders", 0, List.of(1, 3));
      case LIST_PARTITION_REASSIGNMENTS -> new ListPartitionReassignmentsRequestData();
      case ELECT_LEADERS -> Requests.elect("moved", 0);
      case DESCRIBE_LOG_DIRS -> new DescribeLogDirsRequestData().setTopics(null);
      case ALTER_REPLICA_LOG_DIRS -> Requests.moveReplica("orders", 0, "/a");
      case DESCRIBE_QUORUM -> DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0));
      case UNREGISTER_BROKER -> new UnregisterBrokerRequestData().setBrokerId(5);
      default -> throw new AssertionError("no sample for " + key);
    };
  }

  /** Sends a valid request for each API to a new cluster, at the API's lowest and highest version. */
  private void forEachApi(String user, BiConsumer<ApiKeys, Set<Errors>> check) {
    for (KafkaApi api : cluster.apis()) {
      for (short version : new short[] {api.minVersion(), api.maxVersion()}) {
        cluster = new AdminFixture();
        cluster.user = user;
        moveLeader(cluster.createTopic("moved", List.of(List.of(1, 2))));
        cluster.append(new MetadataRecord.RegisterBroker(5, new UUID(0, 5), List.of(new UUID(1, 5)), List.of(), null,
            MetadataLevel.FEATURES));
        ApiMessage request = api.key() == ApiKeys.DELETE_TOPICS && version >= 6
            ? Requests.deleteTopic(idOf("orders"))
            : sample(api.key());
        Set<Errors> errors = new HashSet<>(cluster.send(request, version).errorCounts().keySet());
        errors.remove(Errors.NONE);
        check.accept(api.key(), errors);
      }
    }
  }

  private void moveLeader(UUID topic) {
    cluster.append(new MetadataRecord.PartitionChange(topic, 0, null, null, null, null, null, null, 2, null, null));
  }

  private Uuid idOf(String topic) {
    return AdminCalls.toKafka(cluster.image().topic(topic).orElseThrow().id());
  }

  private Set<Errors> errors(ApiMessage request) {
    return cluster.errors(request);
  }

  private Map<String, String> stored(ConfigResource resource) {
    return new TreeMap<>(cluster.image().configs(resource));
  }

  @Test
  void everyApiSucceedsAtItsLowestAndHighestVersion() {
    // Partition 1 of the sample topic has a leader without a Kafka listener, and one log directory is offline.
    Set<Errors> expected = Set.of(Errors.LEADER_NOT_AVAILABLE, Errors.KAFKA_STORAGE_ERROR);
    forEachApi("admin", (key, errors) -> assertThat(errors).as(key.name)
        .isSubsetOf(key == ApiKeys.METADATA || key == ApiKeys.DESCRIBE_LOG_DIRS ? expected : Set.of()));
  }

  @Test
  void aUserWithoutPermissionsIsDeniedBeforeAnyRequestReachesTheController() {
    Set<ApiKeys> onTopic = Set.of(ApiKeys.METADATA, ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS,
        ApiKeys.CREATE_PARTITIONS, ApiKeys.DESCRIBE_CONFIGS, ApiKeys.ALTER_CONFIGS, ApiKeys.DESCRIBE_TOPIC_PARTITIONS);
    forEachApi("mallory", (key, errors) -> {
      assertThat(cluster.requests).as(key.name).isEmpty();
      if (key != ApiKeys.DESCRIBE_CLUSTER && !(key == ApiKeys.DESCRIBE_LOG_DIRS && errors.isEmpty())) {
        assertThat(errors).as(key.name).containsExactly(
            onTopic.contains(key) ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.CLUSTER_AUTHORIZATION_FAILED);
      }
    });
    assertThat(errors(sample(ApiKeys.DESCRIBE_LOG_DIRS))).containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  @Test
  void eachTopicOfACreationSucceedsOrFailsIndependently() {
    assertThat(cluster.send(Requests.createTopics("a", "twice", "orders", "bad name", "twice"),
        CreateTopicsResponseData.class).topics())
        .extracting(topic -> topic.name(), topic -> Errors.forCode(topic.errorCode()))
        .containsExactly(tuple("a", Errors.NONE), tuple("twice", Errors.INVALID_REQUEST),
            tuple("orders", Errors.TOPIC_ALREADY_EXISTS), tuple("bad name", Errors.INVALID_TOPIC_EXCEPTION));
    assertThat(cluster.image().topicIdsByName()).containsOnlyKeys("a", "orders");
  }

  @Test
  void theTopicsOfARequestShareOneWaitForTheBrokers() {
    cluster.asAliceWith(AclOperation.CREATE, ResourceType.TOPIC, "a");
    cluster.asAliceWith(AclOperation.CREATE, ResourceType.TOPIC, "b");
    cluster.asAliceWith(AclOperation.CREATE, ResourceType.TOPIC, "orders");
    assertThat(cluster.send(Requests.createTopics("a", "denied", "orders", "b"), CreateTopicsResponseData.class)
        .topics()).extracting(topic -> Errors.forCode(topic.errorCode()))
        .containsExactly(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED, Errors.TOPIC_ALREADY_EXISTS, Errors.NONE);
    assertThat(cluster.barriers).containsExactly(cluster.image().index());
  }

  @Test
  void eachBulkApiWaitsForTheBrokersBeforeItResponds() {
    for (ApiKeys key : List.of(ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.CREATE_PARTITIONS,
        ApiKeys.ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS, ApiKeys.ALTER_CLIENT_QUOTAS)) {
      cluster = new AdminFixture();
      ApiMessage request = key != ApiKeys.DELETE_TOPICS ? sample(key)
          : Requests.deleteTopic(AdminCalls.toKafka(cluster.image().topic("orders").orElseThrow().id()));
      assertThat(errors(request)).as(key.name).isEmpty();
      assertThat(cluster.barriers).as(key.name).containsExactly(cluster.image().index());
    }
  }

  @Test
  void anUnknownOutcomeIsReportedAsATimeout() {
    cluster.outage = ErrorCode.INDETERMINATE;
    for (ApiKeys key : List.of(ApiKeys.CREATE_TOPICS, ApiKeys.ALTER_CONFIGS, ApiKeys.CREATE_ACLS,
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS)) {
      assertThat(errors(sample(key))).as(key.name).containsExactly(Errors.REQUEST_TIMED_OUT);
    }
  }

  @Test
  void theRemainingItemsAreNotAttemptedWithoutAControllerOrAClient() {
    String[] names = IntStream.range(0, 100).mapToObj(i -> "t" + i).toArray(String[]::new);
    cluster.outage = ErrorCode.CONTROLLER_NOT_AVAILABLE;
    assertThat(errors(Requests.createTopics(names))).containsExactly(Errors.REQUEST_TIMED_OUT);
    assertThat(cluster.requests).hasSizeBetween(1, AdminCalls.ITEMS_PER_REQUEST);

    cluster = new AdminFixture();
    cluster.disconnected.complete(null);
    assertThat(errors(Requests.createTopics(names))).containsExactly(Errors.REQUEST_TIMED_OUT);
    assertThat(cluster.requests).isEmpty();
  }

  @Test
  void noItemIsStartedAfterTheRequestsTimeout() {
    String[] names = IntStream.range(0, 30).mapToObj(i -> "t" + i).toArray(String[]::new);
    cluster.msPerRequest = 1_000;
    var results =
        cluster.send(Requests.createTopics(names).setTimeoutMs(1_500), CreateTopicsResponseData.class).topics();

    assertThat(cluster.requests).hasSizeBetween(2, 1 + AdminCalls.ITEMS_PER_REQUEST);
    assertThat(results).hasSize(names.length).allSatisfy(result -> assertThat(Errors.forCode(result.errorCode()))
        .isEqualTo(cluster.image().topic(result.name()).isPresent() ? Errors.NONE : Errors.REQUEST_TIMED_OUT));
    assertThat(errors(Requests.createTopics(names).setTimeoutMs(0))).containsExactly(Errors.TOPIC_ALREADY_EXISTS);
  }

  @Test
  void aDeletionByIdSparesALaterTopicOfTheSameName() {
    Uuid old = idOf("orders");
    cluster.fallBehind();
    cluster.append(new MetadataRecord.RemoveTopic(AdminCalls.fromKafka(old)));
    UUID later = cluster.createTopic("orders", List.of(List.of(1)));

    assertThat(errors(Requests.deleteTopic(old))).containsExactly(Errors.UNKNOWN_TOPIC_ID);
    assertThat(errors(Requests.deleteTopic(AdminCalls.toKafka(later)))).isEmpty();
    assertThat(cluster.image().topic("orders")).isEmpty();
  }

  @Test
  void newPartitionsGetTheRequestedReplicas() {
    for (List<List<Integer>> invalid : List.of(List.<List<Integer>>of(), List.of(List.of(1)), List.of(List.of(1, 1)),
        List.of(List.of(1, 9)), List.of(List.of(1, 2), List.of(2, 1)))) {
      assertThat(errors(Requests.createPartitions("orders", 3, invalid)))
          .containsExactly(Errors.INVALID_REPLICA_ASSIGNMENT);
    }
    assertThat(errors(Requests.createPartitions("orders", 3, List.of(List.of(3, 1))))).isEmpty();
    assertThat(cluster.image().topic("orders").orElseThrow().partitions().getLast().replicas()).containsExactly(3, 1);
  }

  @Test
  void theControllerAppendsToItsOwnValueEvenIfTheBrokerIsBehind() {
    ConfigResource orders = ConfigResource.topic("orders");
    cluster.fallBehind();
    cluster.append(new MetadataRecord.ConfigRecord(orders, "cleanup.policy", "compact"));
    assertThat(errors(Requests.alterConfig(TOPIC, "orders", APPEND, "cleanup.policy", "compact"))).isEmpty();
    cluster.catchUp(Duration.ZERO);
    assertThat(stored(orders))
        .isEqualTo(Map.of("cleanup.policy", "compact", "key.format", "text", "replica.balance.enable", "false"));

    assertThat(errors(Requests.alterConfig(TOPIC, "orders", SUBTRACT, "cleanup.policy", "compact")))
        .as("an empty policy").containsExactly(Errors.INVALID_CONFIG);
    assertThat(errors(Requests.alterConfig(TOPIC, "orders", APPEND, "retention.ms", "1")))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(errors(Requests.alterConfig(BROKER, "", APPEND, "log.cleanup.policy", "compact"))).isEmpty();
    assertThat(stored(ConfigResource.CLUSTER)).isEqualTo(Map.of("log.cleanup.policy", "delete,compact"));
  }

  @Test
  void replacingTheClusterDefaultsKeepsTheSettingsThatCannotChange() {
    cluster.append(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "durability", "sync"),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "min.insync.replicas", "2"),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "log.roll.ms", "5"));
    assertThat(errors(Requests.replaceConfigs(BROKER, "", Map.of("durability", "os"))))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(errors(Requests.replaceConfigs(BROKER, "", Map.of("durability", "sync", "num.partitions", "3"))))
        .isEmpty();
    assertThat(stored(ConfigResource.CLUSTER))
        .isEqualTo(Map.of("durability", "sync", "min.insync.replicas", "2", "num.partitions", "3"));
  }

  @Test
  void aKafkaSettingForAMissingFeatureIsAcceptedOnlyIfItDisablesTheFeature() {
    assertThat(errors(Requests.alterConfig(TOPIC, "orders", SET, "remote.storage.enable", "false"))).isEmpty();
    assertThat(errors(Requests.alterConfig(TOPIC, "orders", SET, "remote.storage.enable", "true")))
        .containsExactly(Errors.INVALID_CONFIG);
    assertThat(stored(ConfigResource.topic("orders")))
        .isEqualTo(Map.of("key.format", "text", "remote.storage.enable", "false", "replica.balance.enable", "false"));
  }

  @Test
  void thePermissionsForSettingsSufficeWithoutDescribe() {
    cluster.asAliceWith(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "orders");
    assertThat(errors(sample(ApiKeys.ALTER_CONFIGS))).isEmpty();
    assertThat(errors(sample(ApiKeys.DESCRIBE_CONFIGS))).isEmpty();
  }

  @Test
  void aRequestThatRepeatsAResourceCannotExceedTheMemoryBudget() {
    cluster.budget = new MemoryBudget(4 << 20);
    assertThat(errors(Requests.describeConfigs(TOPIC, "orders", 10))).isEmpty();
    assertThat(errors(Requests.describeConfigs(TOPIC, "orders", 1_000))).containsExactly(Errors.REQUEST_TIMED_OUT);
  }

  @Test
  void anInvalidAclDoesNotPreventTheOthers() {
    assertThat(cluster.send(Requests.createAcls("or", "a*", "pay"), CreateAclsResponseData.class).results())
        .extracting(result -> Errors.forCode(result.errorCode()))
        .containsExactly(Errors.NONE, Errors.INVALID_REQUEST, Errors.NONE);
    assertThat(cluster.send(Requests.describeAcls("orders"), DescribeAclsResponseData.class).resources())
        .extracting(resource -> resource.resourceName()).containsExactly("or");
  }

  @Test
  void anOperationThatTheResourceLacksCanBeAllowedOnlyOverTheKafkaProtocolAndNeverDenied() {
    CreateAclsRequestData request = Requests.createAcls("or");
    var entry =
        request.creations().getFirst().setOperation(org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE.code());
    assertThat(errors(request)).isEmpty();
    List<Acl> stored = List.copyOf(cluster.image().security().acls());
    assertThat(stored).singleElement().satisfies(acl -> assertThat(AclMistakes.of(acl)).as("the warning").isPresent());

    assertThatThrownBy(() -> new SecurityAdmin(cluster.admin.forClient(cluster.context())).createAcls(stored))
        .hasMessageContaining("IDEMPOTENT_WRITE is not a valid operation for resource type TOPIC");
    entry.setPermissionType(AclPermissionType.DENY.code());
    assertThat(errors(request)).containsExactly(Errors.INVALID_REQUEST);
  }

  @Test
  void removingAQuotaThatIsNotSetSucceeds() {
    AlterClientQuotasRequestData request = Requests.alterQuota("user", "bob", "producer_byte_rate", 9);
    var entry = request.entries().getFirst();
    List<OpData> removals = Stream.of("consumer_byte_rate", "request_percentage", "controller_mutation_rate")
        .map(key -> new OpData().setKey(key).setRemove(true)).toList();
    entry.setOps(Stream.concat(entry.ops().stream(), removals.stream()).toList());
    assertThat(errors(request)).isEmpty();

    entry.setOps(List.of(new OpData().setKey("producer_byte_rate").setRemove(true)));
    entry.entity().getFirst().setEntityType("client-id");
    assertThat(errors(request)).isEmpty();
    entry.entity().getFirst().setEntityType("users");
    assertThat(errors(request)).containsExactly(Errors.INVALID_REQUEST);
    assertThat(cluster.image().security().quotas().values()).singleElement()
        .isEqualTo(Map.of("producer_byte_rate", 9.0));
  }

  @Test
  void eachDeletionFilterReportsItsOwnMatches() {
    assertThat(errors(Requests.createAcls("or", "pay"))).isEmpty();
    assertThat(cluster.requests).as("one change for all ACLs").hasSize(1);
    assertThat(cluster.send(Requests.deleteAcls(org.apache.kafka.common.resource.ResourceType.DELEGATION_TOKEN,
        org.apache.kafka.common.resource.ResourceType.TOPIC, org.apache.kafka.common.resource.ResourceType.ANY),
        DeleteAclsResponseData.class).filterResults())
        .extracting(result -> result.matchingAcls().size()).containsExactly(0, 2, 2);
    assertThat(cluster.image().security().acls()).isEmpty();
  }

  @Test
  void aclsOnSubjectsAreNeitherListedNorDeleted() {
    Acl acl = new Acl(ResourceType.SUBJECT, "orders", PatternType.LITERAL, "User:bob", Acl.ANY, AclOperation.WRITE,
        Permission.ALLOW);
    new SecurityAdmin(cluster.admin.forClient(cluster.context())).createAcls(List.of(acl));

    assertThat(cluster.send(Requests.describeAcls("orders")
        .setResourceTypeFilter(org.apache.kafka.common.resource.ResourceType.ANY.code()),
        DescribeAclsResponseData.class).resources()).isEmpty();
    assertThat(errors(Requests.deleteAcls(org.apache.kafka.common.resource.ResourceType.ANY))).isEmpty();
    assertThat(cluster.image().security().acls()).containsExactly(acl);
  }

  @Test
  void aclsCannotBeManagedWithoutAnAuthorizer() {
    cluster = new AdminFixture(false);
    for (ApiKeys key : List.of(ApiKeys.DESCRIBE_ACLS, ApiKeys.CREATE_ACLS, ApiKeys.DELETE_ACLS)) {
      assertThat(errors(sample(key))).as(key.name).containsExactly(Errors.SECURITY_DISABLED);
    }
  }

  @Test
  void alterConfigsOnTheClusterPermitsQuotasButNoAcls() {
    cluster.asAliceWith(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    assertThat(errors(Requests.alterQuota("user", "bob", "producer_byte_rate", 9).setValidateOnly(true))).isEmpty();
    assertThat(errors(Requests.alterQuota("user", "bob", "request_percentage", 9).setValidateOnly(true)))
        .containsExactly(Errors.INVALID_REQUEST);
    assertThat(errors(Requests.alterQuota("client-id", "app", "producer_byte_rate", 9)))
        .containsExactly(Errors.INVALID_REQUEST);
    assertThat(errors(Requests.alterQuota("user", null, "consumer_byte_rate", 7))).isEmpty();
    assertThat(cluster.send(new DescribeClientQuotasRequestData(), DescribeClientQuotasResponseData.class).entries())
        .extracting(entry -> entry.entity().getFirst().entityName(), entry -> entry.values().getFirst().value())
        .containsExactly(tuple(null, 7.0));
    assertThat(errors(Requests.createAcls("or"))).containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  @Test
  void aReassignmentIsListedUntilItIsCancelled() {
    assertThat(errors(Requests.reassign("orders", 0, List.of(1, 3)))).isEmpty();
    assertThat(cluster.send(new ListPartitionReassignmentsRequestData(), ListPartitionReassignmentsResponseData.class)
        .topics().getFirst().partitions())
        .extracting(one -> one.partitionIndex(), one -> one.addingReplicas(), one -> one.removingReplicas())
        .containsExactly(tuple(0, List.of(3), List.of(2)));
    assertThat(errors(Requests.reassign("orders", 0, null))).isEmpty();
    assertThat(errors(Requests.reassign("orders", 0, null))).containsExactly(Errors.NO_REASSIGNMENT_IN_PROGRESS);
  }

  @Test
  void onlyThePartitionsThatNeedAnElectionCostARequest() {
    moveLeader(AdminCalls.fromKafka(idOf("orders")));
    assertThat(cluster.send(Requests.elect("orders", 0, 1, 2, 0), ElectLeadersResponseData.class)
        .replicaElectionResults().getFirst().partitionResult()).extracting(one -> Errors.forCode(one.errorCode()))
        .containsExactly(Errors.NONE, Errors.ELECTION_NOT_NEEDED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(cluster.requests).hasSize(1);

    moveLeader(AdminCalls.fromKafka(idOf("orders")));
    assertThat(cluster.send(new ElectLeadersRequestData().setTopicPartitions(null), ElectLeadersResponseData.class)
        .replicaElectionResults().getFirst().partitionResult())
        .extracting(one -> one.partitionId(), one -> Errors.forCode(one.errorCode()))
        .containsExactly(tuple(0, Errors.NONE));
    assertThat(cluster.image().topic("orders").orElseThrow().partitions().getFirst().leader()).isEqualTo(1);
  }

  @Test
  void describeOnTheClusterShowsTheReplicasAndReassignmentsOfAllTopics() {
    assertThat(errors(Requests.reassign("orders", 0, List.of(1, 3)))).isEmpty();
    cluster.asAliceWith(AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    assertThat(cluster.send(new ListPartitionReassignmentsRequestData(), ListPartitionReassignmentsResponseData.class)
        .topics()).extracting(topic -> topic.name()).containsExactly("orders");
    assertThat(cluster.send(sample(ApiKeys.DESCRIBE_LOG_DIRS), DescribeLogDirsResponseData.class).results())
        .extracting(dir -> Errors.forCode(dir.errorCode()), dir -> dir.usableBytes(), dir -> dir.topics().size())
        .containsExactly(tuple(Errors.NONE, 400L, 1), tuple(Errors.KAFKA_STORAGE_ERROR, -1L, 0));
  }

  @Test
  void aReplicaIsNotMovedToAnotherLogDirectory() {
    assertThat(errors(Requests.moveReplica("orders", 0, "/b"))).containsExactly(Errors.POLICY_VIOLATION);
    assertThat(errors(Requests.moveReplica("orders", 0, "/c"))).containsExactly(Errors.LOG_DIR_NOT_FOUND);
    assertThat(errors(Requests.moveReplica("orders", 1, "/a"))).containsExactly(Errors.REPLICA_NOT_AVAILABLE);
  }

  @Test
  void theQuorumReportsEachVotersProgress() {
    assertThat(cluster.send(sample(ApiKeys.DESCRIBE_QUORUM), DescribeQuorumResponseData.class).topics().getFirst()
        .partitions().getFirst().currentVoters())
        .extracting(voter -> voter.replicaId(), voter -> voter.logEndOffset(),
            voter -> voter.lastCaughtUpTimestamp() > 0)
        .containsExactly(tuple(11, 42L, true), tuple(12, 40L, false));
  }
}
