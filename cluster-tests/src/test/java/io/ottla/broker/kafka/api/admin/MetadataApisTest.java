package io.ottla.broker.kafka.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.Mockito.mock;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.security.AuditLines;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Metadata requests, and automatic topic creation for both protocols. */
class MetadataApisTest {
  private final AdminFixture cluster = new AdminFixture();

  private MetadataResponseData send(MetadataRequestData request) {
    return cluster.send(request, MetadataResponseData.class);
  }

  private List<Errors> errors(String... topics) {
    return send(Requests.metadata(topics)).topics().stream().map(topic -> Errors.forCode(topic.errorCode())).toList();
  }

  @Test
  void brokersThatAreFencedOrLackTheListenerAreOffline() {
    MetadataResponseData response = send(Requests.metadata("orders"));
    assertThat(response.brokers()).extracting(broker -> broker.host()).containsExactly("broker-1", "broker-2");
    assertThat(response.controllerId()).isEqualTo(1);
    assertThat(response.topics().find("orders").partitions())
        .extracting(one -> one.leaderId(), one -> Errors.forCode(one.errorCode()), one -> one.offlineReplicas())
        .containsExactly(tuple(1, Errors.NONE, List.of()), tuple(-1, Errors.LEADER_NOT_AVAILABLE, List.of(3, 4)));
  }

  @Test
  void anEmptyListSelectsAllTopicsOnlyAtVersion0() {
    assertThat(((MetadataResponse) cluster.send(Requests.metadata(), (short) 0)).data().topics()).hasSize(1);
    assertThat(((MetadataResponse) cluster.send(Requests.metadata(), (short) 1)).data().topics()).isEmpty();
  }

  @Test
  void knownTopicsCostNoRequestToTheController() {
    assertThat(errors("orders", "orders", "bad name")).containsExactly(Errors.NONE, Errors.INVALID_TOPIC_EXCEPTION);
    assertThat(send(new MetadataRequestData().setTopics(null)).topics()).hasSize(1);
    assertThat(cluster.catchUps).hasValue(0);
  }

  @Test
  void aTopicIsUnknownOnlyAfterTheBrokerHasCaughtUp() {
    cluster.fallBehind();
    cluster.createTopic("new", List.of(List.of(1)));
    cluster.outage = ErrorCode.CONTROLLER_NOT_AVAILABLE;
    assertThat(errors("orders", "new")).containsExactly(Errors.NONE, Errors.LEADER_NOT_AVAILABLE);

    cluster.outage = null;
    assertThat(errors("new", "a", "b"))
        .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(cluster.catchUps).as("once for each request").hasValue(2);
  }

  @Test
  void aBrokerWithOutdatedMetadataListsNoTopicsUntilItHasCaughtUp() {
    cluster.fallBehind();
    cluster.createTopic("new", List.of(List.of(1)));
    cluster.outdated = true;
    cluster.outage = ErrorCode.CONTROLLER_NOT_AVAILABLE;
    assertThatThrownBy(() -> send(new MetadataRequestData().setTopics(null))).isInstanceOf(OttlaException.class);

    cluster.outage = null;
    assertThat(send(new MetadataRequestData().setTopics(null)).topics()).hasSize(2);
  }

  @Test
  void aBrokerThatCannotAuthorizeReportsNoTopicAsMissing() {
    cluster.aclsOutdated = true;
    assertThatThrownBy(() -> errors("orders")).isInstanceOf(OttlaException.class);
  }

  @Test
  void aTopicThatTheCallerMayNotDescribeIsHidden() {
    Uuid secret = AdminCalls.toKafka(cluster.createTopic("secret", List.of(List.of(1))));
    cluster.asAliceWith(AclOperation.READ, ResourceType.TOPIC, "orders");

    int readAndDescribe = 1 << 3 | 1 << 8;
    assertThat(send(new MetadataRequestData().setTopics(null).setIncludeTopicAuthorizedOperations(true)).topics())
        .extracting(MetadataResponseTopic::name, MetadataResponseTopic::topicAuthorizedOperations)
        .containsExactly(tuple("orders", readAndDescribe));
    assertThat(errors("secret", "missing")).containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(send(new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setTopicId(secret),
        new MetadataRequestTopic().setTopicId(new Uuid(5, 5))))).topics())
        .extracting(MetadataResponseTopic::name, topic -> Errors.forCode(topic.errorCode()))
        .containsExactly(tuple(null, Errors.TOPIC_AUTHORIZATION_FAILED), tuple(null, Errors.UNKNOWN_TOPIC_ID));
  }

  @Test
  void aTopicIsCreatedOnlyIfTheClusterAndTheClientAllowIt() {
    assertThat(errors("new")).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    cluster.enableAutoCreation();
    send(Requests.metadata("new").setAllowAutoTopicCreation(false));
    assertThat(errors("__consumer_offsets")).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(cluster.requests).isEmpty();

    assertThat(send(Requests.metadata("new")).topics().find("new").partitions()).hasSize(1);
  }

  @Test
  void automaticCreationIsAuditedAsAChangeByTheClient() {
    cluster.enableAutoCreation();
    cluster.asAliceWith(AclOperation.ALL, ResourceType.TOPIC, "new");
    try (AuditLines audit = new AuditLines()) {
      errors("new");
      assertThat(audit.of("changed")).singleElement().asString().contains("User:alice", "name=new");
    }
  }

  @Test
  void oneRequestCreatesAtMostTenTopics() {
    cluster.enableAutoCreation();
    String[] names = IntStream.range(0, 12).mapToObj(i -> "t" + i).toArray(String[]::new);
    assertThat(errors(names)).endsWith(Errors.NONE, Errors.LEADER_NOT_AVAILABLE, Errors.LEADER_NOT_AVAILABLE);
    assertThat(errors(names)).containsOnly(Errors.NONE);
  }

  @Test
  void automaticCreationNeedsTheCreatePermission() {
    cluster.enableAutoCreation();
    cluster.asAliceWith(AclOperation.WRITE, ResourceType.TOPIC, Acl.ANY);
    cluster.asAliceWith(AclOperation.CREATE, ResourceType.TOPIC, "mine");
    assertThat(errors("other", "mine")).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED, Errors.NONE);
    assertThat(produceOverHttp("other")).isEqualTo(ErrorCode.NOT_AUTHORIZED);
    assertThat(cluster.image().topicIdsByName()).containsOnlyKeys("orders", "mine");
  }

  @Test
  void anHttpProduceRequestCreatesItsTopic() {
    assertThat(produceOverHttp("new")).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    cluster.enableAutoCreation();
    assertThat(produceOverHttp("bad name")).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    assertThat(produceOverHttp("new")).isNull();
  }

  @Test
  void anHttpProduceRequestUsesATopicThatAnotherBrokerHasJustCreated() {
    cluster.enableAutoCreation();
    cluster.fallBehind();
    cluster.createTopic("new", List.of(List.of(2)));
    assertThat(produceOverHttp("new")).isNull();
  }

  @Test
  void theRecordsAreRejectedIfTheOutcomeOfTheCreationIsUnknown() {
    cluster.enableAutoCreation();
    cluster.outage = ErrorCode.INDETERMINATE;
    assertThat(produceOverHttp("new")).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
  }

  /** Returns the error of a produce request through the REST API's gateway, or null if the request succeeds. */
  private @Nullable ErrorCode produceOverHttp(String topic) {
    RecordGateway records = mock(RecordGateway.class, _ -> cluster.image().topic(topic).map(_ -> List.of())
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic not found.")));
    RecordFacade facade = new RecordFacade(_ -> records, mock(DirectGateway.class), mock(TransactionVerifier.class),
        cluster.admin, cluster.access);
    try {
      facade.forClient(cluster.context())
          .produce(new ProduceCommand(topic, List.of(), Acks.ALL, 1_000), HeldMemory.unlimited());
      return null;
    } catch (OttlaException e) {
      return e.code();
    }
  }
}
