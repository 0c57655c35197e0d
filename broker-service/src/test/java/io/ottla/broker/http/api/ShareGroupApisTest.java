package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.kafka.api.group.GroupApis;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.FakeTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.mockito.Mockito;
import tools.jackson.databind.JsonNode;

/** The Kafka APIs for share groups together with the REST API for queues, on real coordinators and with ACLs. */
@Tag("queues")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShareGroupApisTest {
  private static final String GROUP = "jobs";
  private static final String QUEUE = "/queues/jobs";

  private ClosedServer server;
  private GroupApis apis;
  private String user = "admin";

  @BeforeAll
  void start() throws Exception {
    server = new ClosedServer(Map.of("webhook.allowed.destinations", "127.0.0.1:8000"));
    apis = new GroupApis(server.bean(GroupFacade.class), server.bean(TransactionFacade.class),
        server.bean(QueueAdmins.class), new KafkaGroupSettings(0, 6_000, 60_000, 5_000), () -> 0);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    user = "admin";
    server.reset();
    prepare(server.cluster);
    append(server.cluster, 5);
    server.cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER,
        ClusterConfigs.OFFSETS_TOPIC_ID, createTopic("offsets").toString())));
  }

  private UUID createTopic(String name) {
    UUID id = new UUID(5, name.hashCode());
    PartitionState led = server.cluster.image().topic("work").orElseThrow().partitions().getFirst();
    server.cluster
        .change(List.of(new MetadataRecord.TopicRecord(id, name), new MetadataRecord.PartitionRecord(id, 0, led)));
    return id;
  }

  private void allow(AclOperation operation, ResourceType type, String name) {
    server.cluster.change(List.of(ClosedServer.allow("bob", operation, type, name)));
  }

  private HttpResponse<String> http(String method, String path, String body) throws Exception {
    return server.send("admin", method, path, "application/json", body.replace('\'', '"'));
  }

  /** Sends a request, and encodes and decodes both messages. */
  private AbstractResponse send(int version, ApiMessage request) {
    ApiKeys key = ApiKeys.forId(request.apiKey());
    short sent = (short) version;
    KafkaApi api = apis.apis().stream().filter(one -> one.key() == key).findFirst().orElseThrow();
    RequestContext context = server.bean(Admission.class)
        .admit(new Authentication(Caller.user(user, "127.0.0.1"), true, () -> true), "KAFKA", new FakeTransport());
    AbstractResponse response = api.handler()
        .apply(new KafkaCall(context, sent, "app", HeldMemory.unlimited(), Mockito.mock(KafkaSession.class)),
            AbstractRequest.parseRequest(key, sent, MessageUtil.toByteBufferAccessor(request, sent)).request)
        .join();
    return AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response.data(), sent), sent);
  }

  private static List<Errors> errors(AbstractResponse response) {
    return response.errorCounts().keySet().stream().filter(error -> error != Errors.NONE).toList();
  }

  private ShareGroupHeartbeatResponse heartbeat(int epoch, String... topics) {
    return (ShareGroupHeartbeatResponse) send(1, new ShareGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId("m")
        .setMemberEpoch(epoch).setSubscribedTopicNames(topics.length == 0 ? null : List.of(topics)));
  }

  private ShareGroupDescribeResponse describe() {
    return (ShareGroupDescribeResponse) send(1, new ShareGroupDescribeRequestData().setGroupIds(List.of(GROUP)));
  }

  private List<String> list(int version, String... types) {
    return ((ListGroupsResponse) send(version, new ListGroupsRequestData().setTypesFilter(List.of(types)))).data()
        .groups().stream().map(one -> one.groupId() + " " + one.groupType() + " " + one.groupState()).toList();
  }

  /** Describes partition 0 of the topics, or all offsets if no topic is given. */
  private DescribeShareGroupOffsetsResponse describeOffsets(String... topics) {
    return (DescribeShareGroupOffsetsResponse) send(1, new DescribeShareGroupOffsetsRequestData().setGroups(
        List.of(new DescribeShareGroupOffsetsRequestGroup().setGroupId(GROUP).setTopics(topics.length == 0 ? null
            : Stream.of(topics).map(
                topic -> new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(List.of(0)))
                .toList()))));
  }

  private List<String> offsets(String... topics) {
    return describeOffsets(topics).data().groups().getFirst().topics().stream().flatMap(topic -> topic.partitions()
        .stream().map(one -> topic.topicName() + " " + one.startOffset() + " " + one.lag())).toList();
  }

  private List<Errors> alter(String topic, int partition, long offset) {
    AlterShareGroupOffsetsRequestData data = new AlterShareGroupOffsetsRequestData().setGroupId(GROUP);
    data.topics().add(new AlterShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(
        List.of(new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(partition).setStartOffset(offset))));
    return errors(send(0, data));
  }

  private List<Errors> deleteOffsets(String topic) {
    return errors(send(0, new DeleteShareGroupOffsetsRequestData().setGroupId(GROUP)
        .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)))));
  }

  private List<Errors> delete() {
    return errors(send(2, new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP))));
  }

  @Test
  void theFirstHeartbeatFixesTheStartOfEachTopicThatItAssigns() {
    ShareGroupHeartbeatResponse joined = heartbeat(0, "work", "later", "orders"); // orders-1 has no leader
    assertThat(joined.data().assignment().topicPartitions()).hasSize(1);
    assertThat(joined.data().heartbeatIntervalMs()).isEqualTo(1_000);
    append(server.cluster, 2);
    createTopic("later");

    assertThat(heartbeat(joined.data().memberEpoch()).data().assignment().topicPartitions()).hasSize(2);
    assertThat(offsets()).containsExactlyInAnyOrder("work 5 2", "later 0 7");
    assertThat(describe().data().groups().getFirst().members().getFirst().assignment().topicPartitions())
        .extracting(one -> one.topicName()).containsExactly("later", "work");
  }

  @Test
  void aQueueIsListedOnlyToClientsThatKnowGroupTypes() throws Exception {
    json(http("PUT", QUEUE, "{'topic':'work'}"));
    json(http("PUT", "/subscriptions/hook", "{'topic':'work','url':'http://127.0.0.1:8000/','start':'latest'}"));
    assertThat(list(5)).isEmpty();
    assertThat(list(5, "share")).containsExactly("jobs share Empty");
    heartbeat(0, "work");
    assertThat(list(5)).containsExactly("jobs share Stable");
    assertThat(list(5, "Share")).containsExactly("jobs share Stable");
    assertThat(list(5, "consumer", "classic")).isEmpty();
    assertThat(list(4)).isEmpty();
    assertThat(server.cluster.groups()).isEmpty();

    heartbeat(-1);
    server.cluster.change(
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID, null)));
    assertThat(list(5, "share")).as("without an offsets topic").containsExactly("jobs share Empty");
  }

  @Test
  void deletingGroupsSparesAQueueThatWasCreatedOverHttp() throws Exception {
    json(http("PUT", QUEUE, "{'topic':'work'}"));
    assertThat(delete()).containsExactly(Errors.GROUP_ID_NOT_FOUND);
    assertThat(alter("b1", 0, 0)).isEmpty();
    assertThat(delete()).containsExactly(Errors.GROUP_ID_NOT_FOUND);
    assertThat(server.cluster.image().queues().values()).hasSize(2);
  }

  private void grantDeadLettersToBob() {
    ConfigResource group = ConfigResource.group(GROUP);
    server.cluster.change(List.of(
        new MetadataRecord.ConfigRecord(group, ShareGroupConfigs.DEAD_LETTER_TOPIC.name(), "dead"),
        new MetadataRecord.ConfigRecord(group, ShareGroupConfigs.OWNER,
            QueueOwner.of(Caller.user("admin", "127.0.0.1"), server.cluster.image().security()).text())));
    allow(READ, ResourceType.GROUP, GROUP);
    allow(READ, ResourceType.TOPIC, "*");
    user = "bob";
  }

  @Test
  void aConsumerCannotWriteItsOwnRecordsToTheDeadLetterTopicAsAnotherOwner() throws Exception {
    grantDeadLettersToBob();
    createTopic("own");
    allow(AclOperation.WRITE, ResourceType.TOPIC, "own");
    assertThat(errors(heartbeat(0, "work", "own"))).isEmpty();

    assertThat(json(http("GET", QUEUE + "?topic=work", "")).path("owner").asString()).isEqualTo("User:admin");
    assertThat(json(http("GET", QUEUE + "?topic=own", "")).path("blocked_reason").asString())
        .contains("User:bob lacks WRITE on the dead-letter topic");
  }

  @Test
  void consumersCannotUseUpTheShareOfTheDeadLetterOwner() {
    grantDeadLettersToBob();
    String[] topics = IntStream.range(0, 101).mapToObj(number -> "t" + number).toArray(String[]::new);
    Stream.of(topics).forEach(this::createTopic);
    assertThat(errors(heartbeat(0, topics))).isEmpty();

    assertThat(server.cluster.image().queues().values()).extracting("owner.principal").hasSize(101)
        .containsOnlyOnce("User:bob");
  }

  @Test
  void theLagOmitsTheRecordsThatWereSettledOutOfOrder() throws Exception {
    json(http("PUT", QUEUE, "{'topic':'work'}"));
    JsonNode received = json(http("POST", QUEUE + "/receive?max_records=3", ""));
    json(http("POST", QUEUE + "/ack", "{'receipts':[" + received.at("/2/receipt") + "]}"));

    assertThat(offsets("work", "b1", "missing")).containsExactly("work 0 4", "b1 -1 -1", "missing -1 -1");
  }

  @Test
  void membersPreventChangesOfOffsetsAndDeletions() throws Exception {
    heartbeat(0, "work");
    assertThat(List.of(alter("work", 0, 1), deleteOffsets("work"), delete()))
        .containsOnly(List.of(Errors.NON_EMPTY_GROUP));
    assertThat(outcome(http("DELETE", QUEUE, ""))).isEqualTo("409/40903");
    JsonNode description = json(http("GET", QUEUE, ""));
    assertThat(description.path("members"))
        .hasToString("[{\"member_id\":\"m\",\"client_id\":\"app\",\"client_host\":\"/127.0.0.1\"}]");
    assertThat(http("PUT", QUEUE, description.toString()).headers().allValues("Warning"))
        .noneMatch(warning -> warning.contains("members"));
    assertThat(outcome(http("POST", QUEUE + "/seek", "{'to':'earliest'}"))).isEqualTo("204");

    server.cluster.skip(45_001);
    assertThat(json(http("GET", QUEUE, "")).has("members")).isFalse();
    assertThat(outcome(http("DELETE", QUEUE, ""))).isEqualTo("204");
    assertThat(list(5)).isEmpty();
  }

  @Test
  void theQueueOfAShareGroupIsNotDeletedWhileItsMembersAreUnknown() throws Exception {
    heartbeat(0, "work");
    json(http("PUT", "/queues/plain", "{'topic':'work'}"));
    server.cluster.reloadGroups();

    assertThat(delete()).containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(http("DELETE", QUEUE, "").statusCode()).isEqualTo(503);
    assertThat(outcome(http("DELETE", "/queues/plain", ""))).isEqualTo("204");
    server.cluster.skip(10_000);
    assertThat(outcome(http("DELETE", QUEUE, ""))).isEqualTo("204");
  }

  @Test
  void deletingOffsetsKeepsAQueueThatWasCreatedOverHttp() throws Exception {
    json(http("PUT", QUEUE, "{'topic':'work','ordering':'key'}"));
    assertThat(deleteOffsets("work")).containsExactly(Errors.GROUP_ID_NOT_FOUND);
    assertThat(json(http("GET", QUEUE, "")).path("ordering").asString()).isEqualTo("key");
  }

  @Test
  void aResetCreatesTheGroupWhichOutlivesItsOffsets() {
    assertThat(List.of(errors(describe()), deleteOffsets("work"), delete()))
        .containsOnly(List.of(Errors.GROUP_ID_NOT_FOUND));
    assertThat(alter("work", 1, 0)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(alter("work", 0, -1)).containsExactly(Errors.INVALID_REQUEST);
    assertThat(list(5)).isEmpty();
    assertThat(alter("work", 0, 2)).isEmpty();
    assertThat(alter("b1", 0, 99)).isEmpty();
    assertThat(offsets()).containsExactlyInAnyOrder("work 2 3", "b1 5 0");

    assertThat(deleteOffsets("work")).isEmpty();
    assertThat(deleteOffsets("work")).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(deleteOffsets("b1")).isEmpty();
    assertThat(list(5)).containsExactly("jobs share Empty");
    assertThat(alter("work", 0, 2)).isEmpty();
    assertThat(delete()).isEmpty();
    assertThat(list(5)).isEmpty();
    assertThat(server.cluster.image().queues().values()).isEmpty();
  }

  @Test
  void aResetNeedsOnlyTheLeadersOfItsPartitions() throws Exception {
    json(http("PUT", QUEUE, "{'topic':'orders'}"));
    assertThat(alter("orders", 0, 3)).isEmpty();
    assertThat(alter("orders", 1, 3)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(offsets()).containsExactly("orders 3 2", "orders 0 -1");
    assertThat(errors(heartbeat(0, "orders"))).as("the failed reset has released its lock").isEmpty();
  }

  @Test
  void theNameOfASubscriptionOrAConsumerGroupIsNotAShareGroup() throws Exception {
    json(http("PUT", "/subscriptions/jobs", "{'topic':'work','url':'http://127.0.0.1:8000/','start':'latest'}"));
    assertThat(List.of(errors(heartbeat(0, "work")), errors(describe()), alter("work", 0, 0), deleteOffsets("work"),
        delete())).containsOnly(List.of(Errors.GROUP_ID_NOT_FOUND));
    assertThat(offsets("work")).containsExactly("work -1 -1");
    assertThat(outcome(http("DELETE", "/subscriptions/jobs", ""))).isEqualTo("204");

    server.cluster.call(new GroupCall.CreateMember(GROUP, "http", new MemberSettings(false, new TreeMap<>())));
    assertThat(List.of(errors(heartbeat(0, "work")), errors(describe()), alter("work", 0, 0)))
        .containsOnly(List.of(Errors.GROUP_ID_NOT_FOUND));
    assertThat(delete()).isEmpty();
  }

  @Test
  void eachRequestNeedsKafkasAcls() {
    user = "bob";
    assertThat(List.of(errors(heartbeat(0, "work")), errors(describe()), errors(describeOffsets()),
        alter("work", 0, 0), deleteOffsets("work"), delete())).containsOnly(List.of(Errors.GROUP_AUTHORIZATION_FAILED));
    allow(READ, ResourceType.GROUP, GROUP);
    allow(DESCRIBE, ResourceType.TOPIC, "dead");
    assertThat(List.of(errors(heartbeat(0, "work")), errors(heartbeat(0, "dead")), errors(describeOffsets("work")),
        alter("dead", 0, 0))).containsOnly(List.of(Errors.TOPIC_AUTHORIZATION_FAILED));
    assertThat(server.cluster.image().queues().values()).isEmpty();
    assertThat(errors(heartbeat(0, "b1"))).isEmpty();

    user = "admin";
    heartbeat(0, "b1", "work");
    user = "alice";
    assertThat(list(5)).isEmpty();
    user = "bob";
    assertThat(errors(describe())).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(offsets()).containsExactly("b1 5 0");
    heartbeat(-1);
    assertThat(alter("b1", 0, 1)).isEmpty();
    assertThat(List.of(deleteOffsets("b1"), delete())).containsOnly(List.of(Errors.GROUP_AUTHORIZATION_FAILED));
    allow(DELETE, ResourceType.GROUP, GROUP);
    assertThat(deleteOffsets("work")).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(deleteOffsets("b1")).isEmpty();
    assertThat(delete()).isEmpty();
  }

  @Test
  void theShareVersionIsReported() {
    assertThat(apis.features()).extracting(KafkaApi.Feature::name).containsExactly("share.version");
  }
}
