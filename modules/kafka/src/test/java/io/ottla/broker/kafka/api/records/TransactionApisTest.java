package io.ottla.broker.kafka.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.transaction.TransactionApis;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The handlers for transaction coordinators authorize requests, and return the errors that each version knows. */
class TransactionApisTest {
  private static final Producer PRODUCER = new Producer(7, (short) 3);
  private static final Acl ID = allow(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "tx");
  private static final Acl TOPIC = allow(AclOperation.WRITE, ResourceType.TOPIC, "t");
  private static final Acl GROUP = allow(AclOperation.READ, ResourceType.GROUP, "g");

  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);
  private final ScriptedTransactions coordinator = broker.transactions;

  @BeforeEach
  void start() {
    broker.create("t", 2);
    broker.acls(ID, TOPIC, GROUP);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private static Acl allow(AclOperation operation, ResourceType type, String prefix) {
    return new Acl(type, prefix, PatternType.PREFIXED, "User:alice", Acl.ANY, operation, Permission.ALLOW);
  }

  private static InitProducerIdRequestData init() {
    return new InitProducerIdRequestData().setTransactionalId("tx").setTransactionTimeoutMs(1_000);
  }

  private static AddPartitionsToTxnRequestData addPartitions(Map<String, List<Integer>> partitions) {
    var request = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId("tx").setV3AndBelowProducerId(7)
        .setV3AndBelowProducerEpoch((short) 3);
    partitions.forEach((topic, numbers) -> request.v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(numbers)));
    return request;
  }

  private static AddOffsetsToTxnRequestData addOffsets() {
    return new AddOffsetsToTxnRequestData().setTransactionalId("tx").setProducerId(7).setProducerEpoch((short) 3)
        .setGroupId("g");
  }

  private static EndTxnRequestData commit() {
    return new EndTxnRequestData().setTransactionalId("tx").setProducerId(7).setProducerEpoch((short) 3)
        .setCommitted(true);
  }

  private Errors error(ApiMessage request, int version) {
    return client.send(request, version, AbstractResponse.class).join().errorCounts().keySet().stream()
        .max(Comparator.comparing(error -> error != Errors.NONE)).orElseThrow();
  }

  /** Sends each of a producer's requests: InitProducerId in the first version, and the others in the second. */
  private List<Errors> errors(int initVersion, int version) {
    return List.of(error(init(), initVersion), error(addPartitions(Map.of("t", List.of(0))), version),
        error(addOffsets(), version), error(commit(), version));
  }

  @Test
  void aProducersRequestsReachTheCoordinator() {
    assertThat(errors(0, 0)).containsOnly(Errors.NONE);
    assertThat(error(init().setProducerId(7).setProducerEpoch((short) 3), 5)).isEqualTo(Errors.NONE);
    assertThat(error(init().setProducerId(7), 5)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(error(commit().setCommitted(false), 4)).isEqualTo(Errors.NONE);
    assertThat(client.send(commit(), 5, EndTxnResponse.class).join().data().producerEpoch()).isEqualTo((short) 9);

    assertThat(coordinator.calls).containsExactly(new TransactionCall.Init("tx", "User:alice", 1_000, null),
        new TransactionCall.Join("tx", PRODUCER, Participants.of(List.of(broker.id("t", 0)), List.of()), true),
        new TransactionCall.Join("tx", PRODUCER, Participants.of(List.of(), List.of("g")), true),
        new TransactionCall.End("tx", PRODUCER, true, false),
        new TransactionCall.Init("tx", "User:alice", 1_000, PRODUCER),
        new TransactionCall.End("tx", PRODUCER, false, false), new TransactionCall.End("tx", PRODUCER, true, true));
  }

  @Test
  void withoutAHandshakeTheOldVersionsOfEndAreExemptFromTheConnectionCheck() {
    RequestOrigin origin = new RequestOrigin(client, 1, RequestOrigin.NO_HANDSHAKE);
    client.origin = origin;
    client.clientId = "billing";
    error(commit(), 0);
    error(commit(), 1);
    error(commit(), 2);

    var end = new TransactionCall.End("tx", PRODUCER, true, false);
    var exempt = new TransactionCall.FromClient<>(end, origin.asRecent());
    assertThat(coordinator.calls).containsExactly(exempt, exempt, new TransactionCall.FromClient<>(end, origin));
  }

  @Test
  void afterAHandshakeOnlyTheEndOfKafkaJsIsExemptFromTheConnectionCheck() {
    RequestOrigin origin = new RequestOrigin(client, 1, 0);
    client.origin = origin;
    error(commit(), 1);
    client.clientId = "orders-KafkaJS";
    error(commit(), 1);
    error(commit(), 2);
    client.hasLibraryName = true;
    error(commit(), 1);

    var end = new TransactionCall.End("tx", PRODUCER, true, false);
    var checked = new TransactionCall.FromClient<>(end, origin);
    assertThat(coordinator.calls).containsExactly(checked, new TransactionCall.FromClient<>(end, origin.asRecent()),
        checked, checked);
  }

  @Test
  void oldVersionsReportAFencedProducerAsAnInvalidEpoch() {
    coordinator.failure = ErrorCode.PRODUCER_FENCED;
    assertThat(errors(3, 1)).containsOnly(Errors.INVALID_PRODUCER_EPOCH);
    assertThat(errors(4, 2)).containsOnly(Errors.PRODUCER_FENCED);
  }

  @Test
  void anUnknownOutcomeOrATemporaryFailureMakesTheClientRetry() {
    for (ErrorCode code : ErrorCode.values()) {
      coordinator.failure = code;
      if (code.outcome() == Outcome.UNKNOWN) {
        assertThat(errors(5, 3)).as("%s", code).containsOnly(Errors.COORDINATOR_NOT_AVAILABLE);
      } else if (code.retriable()) {
        assertThat(errors(5, 3)).as("%s", code).isSubsetOf(Errors.COORDINATOR_NOT_AVAILABLE, Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.CONCURRENT_TRANSACTIONS);
      }
    }
  }

  @Test
  void theRequestsOfADisconnectedClientAreDropped() {
    when(client.transport.isClientGone()).thenReturn(true);
    assertThat(errors(5, 3)).containsOnly(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(coordinator.calls).isEmpty();
  }

  @Test
  void aProducerNeedsWriteOnItsIdAndReadOnItsGroup() {
    broker.acls(allow(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "tx"), TOPIC, GROUP);
    assertThat(errors(5, 3)).containsOnly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    broker.acls(ID, TOPIC);
    assertThat(error(addOffsets(), 4)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(coordinator.calls).isEmpty();
  }

  @Test
  void partitionsAreAddedAllOrNone() {
    broker.create("t-internal", 1);
    broker.metadata.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        broker.id("t-internal", 0).topicId().toString()));
    var request = addPartitions(Map.of("t", List.of(0, 0, 2, -1), "t-missing", List.of(0), "denied", List.of(0),
        "t-internal", List.of(0)));

    Map<String, Errors> errors = new HashMap<>();
    client.send(request, 3, AddPartitionsToTxnResponse.class).join().errors().values()
        .forEach(ofId -> ofId.forEach((partition, error) -> errors.put(partition.toString(), error)));

    assertThat(errors).isEqualTo(Map.of("t-0", Errors.OPERATION_NOT_ATTEMPTED, "t-2", Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "t--1", Errors.UNKNOWN_TOPIC_OR_PARTITION, "t-missing-0", Errors.UNKNOWN_TOPIC_OR_PARTITION, "denied-0",
        Errors.TOPIC_AUTHORIZATION_FAILED, "t-internal-0", Errors.TOPIC_AUTHORIZATION_FAILED));
    assertThat(coordinator.calls).isEmpty();
  }

  @Test
  void aFailedLookupIsNotRepeatedForTheOtherIdsOfTheRequest() {
    coordinator.failure = ErrorCode.CONTROLLER_NOT_AVAILABLE;
    var request =
        new FindCoordinatorRequestData().setKeyType((byte) 1).setCoordinatorKeys(List.of("tx1", "tx2", "other"));

    assertThat(client.send(request, 4, FindCoordinatorResponse.class).join().data().coordinators())
        .map(one -> Errors.forCode(one.errorCode())).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_NOT_AVAILABLE, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(coordinator.lookups).isOne();
  }

  @Test
  void transactionVersion2IsReported() {
    var apis = new TransactionApis(broker.recordFacade, broker.transactionFacade, () -> 0, () -> 0);
    assertThat(apis.features()).map(KafkaApi.Feature::name).containsExactly("transaction.version");
  }

  private void known(String id, long producerId, TransactionState state, long ageMs) {
    coordinator.known.add(new TransactionDescription(id, new Producer(producerId, (short) 0), state, 60_000,
        state.isOpen() ? TestBroker.NOW - ageMs : -1,
        Participants.of(List.of(broker.id("t", 1), broker.id("secret", 0)), List.of())));
  }

  private List<String> list(ListTransactionsRequestData request) {
    return client.send(request, 1, ListTransactionsResponse.class).join().data().transactionStates().stream()
        .map(ListTransactionsResponseData.TransactionState::transactionalId).toList();
  }

  @Test
  void listingsAndDescriptionsApplyTheirFiltersAndTheAcls() {
    broker.create("secret", 1);
    known("tx-old", 1, TransactionState.ONGOING, 5_000);
    known("tx-new", 3, TransactionState.PREPARE_COMMIT, 10);
    known("tx-idle", 5, TransactionState.EMPTY, 0);
    known("other", 7, TransactionState.ONGOING, 5_000);

    assertThat(list(new ListTransactionsRequestData())).containsExactly("tx-old", "tx-new", "tx-idle");
    assertThat(list(new ListTransactionsRequestData().setDurationFilter(1_000))).containsExactly("tx-old");
    assertThat(list(new ListTransactionsRequestData().setProducerIdFilters(List.of(3L, 7L)))).containsExactly("tx-new");
    assertThat(list(new ListTransactionsRequestData().setStateFilters(List.of("Empty")))).containsExactly("tx-idle");
    assertThat(list(new ListTransactionsRequestData().setStateFilters(List.of("Unknown")))).isEmpty();
    var described = client
        .send(new DescribeTransactionsRequestData().setTransactionalIds(List.of("tx-old", "tx-missing", "other")), 0,
            DescribeTransactionsResponse.class)
        .join().data().transactionStates();
    assertThat(described).map(one -> Errors.forCode(one.errorCode())).containsExactly(Errors.NONE,
        Errors.TRANSACTIONAL_ID_NOT_FOUND, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(described.getFirst().topics()).map(topic -> topic.topic() + topic.partitions()).containsExactly("t[1]");

    broker.acls(new Acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, PatternType.LITERAL, "User:alice", Acl.ANY,
        AclOperation.ALTER, Permission.ALLOW));
    assertThat(list(new ListTransactionsRequestData())).contains("other");
  }

  private List<String> describedPartitions() {
    return client.send(new DescribeTransactionsRequestData().setTransactionalIds(List.of("tx")), 0,
        DescribeTransactionsResponse.class).join().data().transactionStates().getFirst().topics().stream()
        .map(topic -> topic.topic() + topic.partitions()).toList();
  }

  @Test
  void aDescriptionHasTheOffsetsPartitionOfEachGroupIfTheUserMayDescribeThatTopic() {
    UUID offsets = broker.metadata.create("__consumer_offsets", 5, 1);
    broker.metadata.add(
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID, offsets.toString()));
    coordinator.known.add(new TransactionDescription("tx", PRODUCER, TransactionState.ONGOING, 60_000, TestBroker.NOW,
        Participants.of(List.of(broker.id("t", 1)), List.of("g"))));
    assertThat(describedPartitions()).containsExactly("t[1]");

    broker.acls(ID, TOPIC, allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "__consumer_offsets"));
    assertThat(describedPartitions())
        .containsExactlyInAnyOrder("t[1]", "__consumer_offsets[" + StatePartition.partitionOf("g", 5) + "]");
  }
}
