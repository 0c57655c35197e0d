package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.group.AuthorizedGroups;
import io.ottla.broker.group.ClusterGroupGateway;
import io.ottla.broker.group.FakeGroups;
import io.ottla.broker.group.FakeOffsetsTopic;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.MemberOwner;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.kafka.api.group.GroupApis;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.access.AclEnforcer;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The Kafka APIs for groups on a real coordinator, with ACLs. Every request and response is encoded and decoded. */
class GroupApisTest {
  private static final String GROUP = "g";
  private static final String NONE = Errors.NONE.name();

  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final UUID orders = log.create("orders", 2, 1);
  private final Set<Acl> acls = new TreeSet<>();
  private final ClientSecurity security = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
      "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2",
      "authentication.mechanisms", "basic", "super.users", "User:admin", "authorizer", "acl")).security();
  private final Access access = new Access(security, this::securityImage, new SimpleMeterRegistry());

  private GroupGateway groups;
  private MetadataImage image;
  private String caller = "admin";
  private String source = "127.0.0.1";
  private int brokerId = 1;
  private boolean oldest;
  private boolean requireStable;
  private String transactionalId = "t";

  GroupApisTest() {
    log.create("secret", 1, 1);
    log.add(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        log.create("offsets", 1, 1).toString()));

    log.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    image = log.image();
    GroupCoordinators.ReadAuthorizer readable = MemberOwner.readAuthorizer(new AclEnforcer(security, _ -> {}));
    groups = new FakeGroups(image, (_, member, topic) -> readable.allow(securityImage(), member, topic));

  }

  private SecurityImage securityImage() {
    return new SecurityImage(acls.size(), TreePMap.empty(), TreePMap.empty(), TreePSet.from(acls), TreePMap.empty());
  }

  private void allow(AclOperation operation, ResourceType type, String name) {
    acls.add(new Acl(type, name, PatternType.LITERAL, "User:alice", Acl.ANY, operation, Permission.ALLOW));
  }

  /** Returns an implementation of the interface whose methods return the value if they can, and otherwise null. */
  private static <T> T returning(Class<T> type, Object value) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
        (_, method, _) -> method.getReturnType().isInstance(value) ? value : null));
  }

  private <R extends AbstractResponse> R send(ApiKeys key, Class<R> type, Function<Short, ApiMessage> request) {
    BrokerView view = new FixedView(brokerId, 1, image);
    KafkaApi api = new GroupApis(
        new GroupFacade((_, _) -> groups, returning(AdminGatewayFactory.class, groups), view, access),
        new TransactionFacade(mock(TransactionGateway.class), mock(AtomicWriteGateway.class), mock(DirectGateway.class),
            mock(AdminFacade.class), mock(GroupFacade.class), view, access),
        mock(QueueAdmins.class), new KafkaGroupSettings(0, 6_000, 60_000, 5_000), () -> 0).apis().stream()
        .filter(one -> one.key() == key)
        .findFirst().orElseThrow();
    short version = oldest ? api.minVersion() : api.maxVersion();
    AbstractResponse response = api.handler().apply(
        new KafkaCall(context(), version, "\uD83D\uDE00".repeat(1_000), HeldMemory.unlimited(),
            mock(KafkaSession.class)),
        AbstractRequest.parseRequest(key, version,
            MessageUtil.toByteBufferAccessor(request.apply(version), version)).request)
        .join();
    return type
        .cast(AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response.data(), version), version));
  }

  private RequestContext context() {
    return new Admission(new Throttle(() -> SecurityImage.EMPTY, () -> 0, new SimpleMeterRegistry()),
        new UserLimits(100, 2))
        .admit(new Authentication(Caller.user(caller, source), true, () -> true), "KAFKA", new FakeTransport());
  }

  private static String error(short code) {
    return Errors.forCode(code).name();
  }

  private static Set<Errors> errors(AbstractResponse response) {
    return response.errorCounts().keySet().stream().filter(error -> error != Errors.NONE).collect(Collectors.toSet());
  }

  private FindCoordinatorResponse find(int type) {
    return send(ApiKeys.FIND_COORDINATOR, FindCoordinatorResponse.class, version -> new FindCoordinatorRequest.Builder(
        new FindCoordinatorRequestData().setKeyType((byte) type).setCoordinatorKeys(List.of(GROUP))).build(version)
        .data());
  }

  private JoinGroupResponse join(String memberId, int sessionMs) {
    JoinGroupRequestData data = new JoinGroupRequestData().setGroupId(GROUP).setMemberId(memberId)
        .setSessionTimeoutMs(sessionMs).setRebalanceTimeoutMs(60_000).setProtocolType("consumer");
    data.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(
        Utils.toArray(
            ConsumerProtocol.serializeSubscription(new ConsumerPartitionAssignor.Subscription(List.of("orders"))))));
    return send(ApiKeys.JOIN_GROUP, JoinGroupResponse.class, _ -> data);
  }

  private JoinGroupResponseData join() {
    JoinGroupResponse first = join("", 10_000);
    assertThat(first.error()).isEqualTo(oldest ? Errors.NONE : Errors.MEMBER_ID_REQUIRED);
    return oldest ? first.data() : join(first.data().memberId(), 10_000).data();
  }

  private SyncGroupResponse sync(String member, int generation) {
    return send(ApiKeys.SYNC_GROUP, SyncGroupResponse.class, _ -> new SyncGroupRequestData().setGroupId(GROUP)
        .setMemberId(member).setGenerationId(generation)
        .setAssignments(List.of(new SyncGroupRequestAssignment().setMemberId(member).setAssignment(new byte[] {7}))));
  }

  private HeartbeatResponse heartbeat(String member, int generation) {
    return send(ApiKeys.HEARTBEAT, HeartbeatResponse.class,
        _ -> new HeartbeatRequestData().setGroupId(GROUP).setMemberId(member).setGenerationId(generation));
  }

  private LeaveGroupResponse leave(String member) {
    return send(ApiKeys.LEAVE_GROUP, LeaveGroupResponse.class, version -> new LeaveGroupRequest.Builder(GROUP,
        List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member))).build(version).data());
  }

  private ConsumerGroupHeartbeatResponse joinByHeartbeat(@Nullable String regex, String... topics) {
    return send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ConsumerGroupHeartbeatResponse.class,
        _ -> new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId(oldest ? "" : "m")
            .setRebalanceTimeoutMs(1_000).setSubscribedTopicNames(List.of(topics)).setSubscribedTopicRegex(regex)
            .setTopicPartitions(List.of()));
  }

  private OffsetCommitResponse commit(String member, int generation, String... topics) {
    return send(ApiKeys.OFFSET_COMMIT, OffsetCommitResponse.class, _ -> new OffsetCommitRequestData().setGroupId(GROUP)
        .setMemberId(member).setGenerationIdOrMemberEpoch(generation).setRetentionTimeMs(1)
        .setTopics(Stream.of(topics).map(topic -> new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(
            new OffsetCommitRequestPartition().setCommittedOffset(5).setCommittedMetadata(null)))).toList()));
  }

  /** Stages offset 8 of partition 0 for producer 1. */
  private TxnOffsetCommitResponse stage(String member, int generation, String... topics) {
    return send(ApiKeys.TXN_OFFSET_COMMIT, TxnOffsetCommitResponse.class, _ -> new TxnOffsetCommitRequestData()
        .setTransactionalId(transactionalId).setProducerId(1).setGroupId(GROUP).setMemberId(member)
        .setGenerationIdOrMemberEpoch(generation)
        .setTopics(
            Stream.of(topics).map(topic -> new TxnOffsetCommitRequestTopic().setName(topic).setPartitions(List.of(
                new TxnOffsetCommitRequestPartition().setCommittedOffset(8).setCommittedMetadata(null)))).toList()));
  }

  /** Fetches the offsets of partition 0, which the request names twice, or all offsets if no topic is given. */
  private OffsetFetchResponse fetch(String... topics) {
    OffsetFetchRequestGroup group = new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(topics.length == 0 ? null
        : Stream.of(topics)
            .map(topic -> new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0, 0))).toList());
    return send(ApiKeys.OFFSET_FETCH, OffsetFetchResponse.class, version -> OffsetFetchRequest.Builder
        .forTopicNames(new OffsetFetchRequestData().setGroups(List.of(group)).setRequireStable(requireStable), false)
        .build(version).data());
  }

  private List<String> fetched(String... topics) {
    OffsetFetchResponseGroup group = fetch(topics).group(GROUP);
    return group.topics().stream().flatMap(topic -> topic.partitions().stream()
        .map(one -> topic.name() + " " + one.committedOffset() + " " + error(one.errorCode()))).toList();
  }

  private OffsetDeleteResponse deleteOffset(String topic) {
    OffsetDeleteRequestData data = new OffsetDeleteRequestData().setGroupId(GROUP);
    data.topics()
        .add(new OffsetDeleteRequestTopic().setName(topic).setPartitions(List.of(new OffsetDeleteRequestPartition())));
    return send(ApiKeys.OFFSET_DELETE, OffsetDeleteResponse.class, _ -> data);
  }

  private DescribeGroupsResponse describe() {
    return send(ApiKeys.DESCRIBE_GROUPS, DescribeGroupsResponse.class,
        _ -> new DescribeGroupsRequestData().setGroups(List.of(GROUP, GROUP)).setIncludeAuthorizedOperations(!oldest));
  }

  private DescribeGroupsResponseData.DescribedGroup described() {
    assertThat(describe().data().groups()).hasSize(1);
    return describe().data().groups().getFirst();
  }

  private ConsumerGroupDescribeResponse describeConsumerGroup() {
    return send(ApiKeys.CONSUMER_GROUP_DESCRIBE, ConsumerGroupDescribeResponse.class,
        _ -> new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)));
  }

  private ListGroupsResponse list(String... states) {
    return send(ApiKeys.LIST_GROUPS, ListGroupsResponse.class,
        _ -> new ListGroupsRequestData().setStatesFilter(List.of(states)));
  }

  private DeleteGroupsResponse delete() {
    return send(ApiKeys.DELETE_GROUPS, DeleteGroupsResponse.class,
        _ -> new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClassicGroupWorksAtTheLowestAndHighestVersions(boolean lowest) {
    oldest = lowest;
    assertThat(errors(find(0))).as("the broker has no Kafka listener")
        .containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(errors(commit("m", 1, "orders")))
        .containsExactly(lowest ? Errors.ILLEGAL_GENERATION : Errors.GROUP_ID_NOT_FOUND);
    assertThat(join("", 5_999).error()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
    String member = join().leader();
    assertThat(described().groupState()).isEqualTo("CompletingRebalance");
    assertThat(sync(member, 1).data().assignment()).containsExactly(7);
    assertThat(heartbeat(member, 1).error()).isEqualTo(Errors.NONE);
    assertThat(errors(commit(member, 1, "orders", "missing"))).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(fetched("orders", "missing")).containsExactly("orders 5 NONE", "missing -1 NONE");
    assertThat(described().members().getFirst().memberAssignment()).containsExactly(7);
    assertThat(errors(describeConsumerGroup())).containsExactly(Errors.GROUP_ID_NOT_FOUND);
    assertThat(list().data().groups().getFirst().protocolType()).isEqualTo("consumer");
    assertThat(errors(deleteOffset("orders"))).containsExactly(Errors.GROUP_SUBSCRIBED_TO_TOPIC);
    assertThat(errors(delete())).containsExactly(Errors.NON_EMPTY_GROUP);

    assertThat(leave("other").error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(leave(member).error()).isEqualTo(Errors.NONE);
    assertThat(errors(delete())).isEmpty();
    assertThat(described().groupState()).isEqualTo("Dead");
    assertThat(error(described().errorCode())).isEqualTo(lowest ? NONE : "GROUP_ID_NOT_FOUND");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aConsumerGroupWorksAtTheLowestAndHighestVersionsAndKafkaReadsItsEmbeddedAssignments(boolean lowest) {
    oldest = lowest;
    ConsumerGroupHeartbeatResponseData joined = joinByHeartbeat(null, "orders").data();
    assertThat(joined.memberId()).isNotEmpty();
    assertThat(joined.assignment().topicPartitions().getFirst().partitions()).containsExactly(0, 1);
    assertThat(describeConsumerGroup().data().groups().getFirst().groupState()).isEqualTo("Stable");
    DescribeGroupsResponseData.DescribedGroupMember member = described().members().getFirst();
    assertThat(ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(member.memberAssignment())).partitions())
        .hasToString("[orders-0, orders-1]");
    assertThat(ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.memberMetadata())).topics())
        .containsExactly("orders");

    assertThat(join().leader()).isEmpty();
    assertThat(describeConsumerGroup().data().groups().getFirst().groupState()).isEqualTo("Reconciling");
  }

  @Test
  void aMemberThatWasRemovedOrHasAnOldEpochStillFetchesOffsetsButCannotCommit() {
    commit("", -1, "orders");
    ConsumerGroupHeartbeatResponseData joined = joinByHeartbeat(null, "orders").data();
    int wrongEpoch = joined.memberEpoch() + 1;

    for (String member : List.of("removed", joined.memberId())) {
      OffsetFetchRequestGroup group = new OffsetFetchRequestGroup().setGroupId(GROUP).setMemberId(member)
          .setMemberEpoch(wrongEpoch).setTopics(null);
      OffsetFetchResponse response = send(ApiKeys.OFFSET_FETCH, OffsetFetchResponse.class,
          _ -> new OffsetFetchRequestData().setGroups(List.of(group)));
      assertThat(response.group(GROUP).topics().getFirst().partitions().getFirst().committedOffset()).isEqualTo(5);
    }
    assertThat(errors(commit("removed", wrongEpoch, "orders"))).containsExactly(Errors.UNKNOWN_MEMBER_ID);
    assertThat(errors(commit(joined.memberId(), wrongEpoch, "orders"))).containsExactly(Errors.STALE_MEMBER_EPOCH);
  }

  private Stream<AbstractResponse> requestsToTheCoordinator() {
    return Stream.of(join("", 10_000), sync("m", 1), heartbeat("m", 1), leave("m"), joinByHeartbeat(null, "orders"),
        commit("", -1, "orders"), fetch("orders"), deleteOffset("orders"), describe(), describeConsumerGroup(),
        delete());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyApiRequiresAnAclOnTheGroup(boolean lowest) {
    oldest = lowest;
    commit("", -1, "orders");
    caller = "alice";
    allow(AclOperation.ALL, ResourceType.TOPIC, "orders");

    assertThat(Stream.concat(requestsToTheCoordinator(), Stream.of(find(0)))).allSatisfy(
        response -> assertThat(errors(response)).containsExactly(Errors.GROUP_AUTHORIZATION_FAILED));
    assertThat(list().data().groups()).isEmpty();
    allow(AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    assertThat(list().data().groups()).hasSize(1);
  }

  @Test
  void topicsAreAuthorizedOneByOne() {
    commit("", -1, "secret");
    caller = "alice";
    allow(AclOperation.READ, ResourceType.GROUP, GROUP);
    allow(AclOperation.READ, ResourceType.TOPIC, "orders");

    assertThat(commit("", -1, "orders", "secret").errorCounts())
        .isEqualTo(Map.of(Errors.NONE, 1, Errors.TOPIC_AUTHORIZATION_FAILED, 1));
    assertThat(fetched()).containsExactly("orders 5 NONE");
    assertThat(fetched("secret")).containsExactly("secret -1 TOPIC_AUTHORIZATION_FAILED");
    assertThat(errors(delete())).containsExactly(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(described().authorizedOperations()).as("READ and DESCRIBE").isEqualTo(1 << 3 | 1 << 8);
    allow(AclOperation.DELETE, ResourceType.GROUP, GROUP);
    assertThat(errors(deleteOffset("secret"))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(errors(joinByHeartbeat(null, "orders", "secret"))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(joinByHeartbeat(".*").data().assignment().topicPartitions())
        .extracting(one -> one.topicId().getLeastSignificantBits()).containsExactly(orders.getLeastSignificantBits());
  }

  @Test
  void aDescriptionRevealsNoPartitionOfAHiddenTopic() {
    joinByHeartbeat(null, "secret");
    caller = "alice";
    allow(AclOperation.DESCRIBE, ResourceType.GROUP, GROUP);

    assertThat(errors(describeConsumerGroup())).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(
        ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(described().members().getFirst().memberAssignment()))
            .partitions())
        .isEmpty();
    assertThat(list("stable").data().groups()).hasSize(1);
    assertThat(list("Empty").data().groups()).isEmpty();
  }

  @Test
  void theAuditLogNamesOnlyExistingPartitionsAndEachOfThemOnce() {
    source = "127.0.0.2"; // the rate limit for an address is shared by all tests
    String missing = "x".repeat(30_000);
    try (AuditLines audit = new AuditLines()) {
      assertThat(commit("", -1, "orders", missing, "orders").errorCounts())
          .isEqualTo(Map.of(Errors.NONE, 2, Errors.UNKNOWN_TOPIC_OR_PARTITION, 1));
      assertThat(errors(deleteOffset(missing))).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);

      assertThat(audit.of("offsets_committed")).singleElement().asString().containsOnlyOnce("orders-0=5")
          .hasSizeLessThan(200);
      assertThat(audit.of("changed")).isEmpty();
    }
  }

  @Test
  void frequentCommitsOfANonMemberNeitherFloodTheAuditLogNorHideAnotherClientsCommit() {
    try (AuditLines audit = new AuditLines()) {
      source = "127.0.0.3";
      for (int i = 0; i < 100; i++) {
        assertThat(errors(commit("", -1, "orders"))).isEmpty();
      }
      source = "127.0.0.4";
      commit("", -1, "orders");

      assertThat(audit.of("offsets_committed")).hasSizeLessThan(100).last().asString().contains("source=127.0.0.4");
      assertThat(audit.of("changed")).isEmpty();
    }
  }

  @Test
  void aSubscribedNameThatNoResponseCanContainDoesNotPreventADescription() {
    joinByHeartbeat(null, "orders");
    // Each malformed byte is decoded as a replacement character, which takes three bytes in a response.
    byte[] subscription = new byte[20_008];
    Arrays.fill(subscription, (byte) 0xFF);
    ByteBuffer.wrap(subscription).putShort((short) 0).putInt(1).putShort((short) 20_000);
    JoinGroupRequestData data = new JoinGroupRequestData().setGroupId(GROUP).setGroupInstanceId("one")
        .setSessionTimeoutMs(10_000).setProtocolType("consumer");
    data.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
    assertThat(errors(send(ApiKeys.JOIN_GROUP, JoinGroupResponse.class, _ -> data))).isEmpty();

    assertThat(describeConsumerGroup().data().groups().getFirst().members())
        .flatExtracting(member -> member.subscribedTopicNames()).containsExactly("orders");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionsOffsetIsUnstableUntilItCommits(boolean lowest) {
    List<TransactionVerifier.Join> verified = new ArrayList<>();
    ((FakeGroups) groups).verifyWith(join -> {
      verified.add(join);
      return CompletableFuture.completedFuture(1L);
    });
    oldest = lowest;
    assertThat(errors(stage("", -1, "orders", "missing"))).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(verified).extracting(TransactionVerifier.Join::add).containsExactly(!lowest);
    assertThat(fetched("orders")).containsExactly("orders -1 NONE");

    oldest = false;
    requireStable = true;
    assertThat(fetched("orders", "secret")).containsExactly("orders -1 UNSTABLE_OFFSET_COMMIT", "secret -1 NONE");
    assertThat(fetched()).containsExactly("orders -1 UNSTABLE_OFFSET_COMMIT");
    groups.call(new GroupCall.EndTransaction(GROUP, 1, 1, true));
    assertThat(fetched()).containsExactly("orders 8 NONE");
  }

  @Test
  void aTransactionalCommitFailsWithErrorsThatProducersHandle() {
    assertThat(errors(stage("m", 1, "orders"))).containsExactly(Errors.ILLEGAL_GENERATION);
    int epoch = joinByHeartbeat(null, "orders").data().memberEpoch();
    assertThat(errors(stage("m", epoch + 1, "orders"))).containsExactly(Errors.ILLEGAL_GENERATION);
    assertThat(errors(stage("other", epoch, "orders"))).containsExactly(Errors.UNKNOWN_MEMBER_ID);
    assertThat(errors(stage("m", epoch, "orders"))).isEmpty();

    Map.of(ErrorCode.PRODUCER_FENCED, Errors.INVALID_PRODUCER_EPOCH, ErrorCode.INVALID_TXN_STATE,
        Errors.TRANSACTION_ABORTABLE, ErrorCode.CONCURRENT_TRANSACTIONS, Errors.COORDINATOR_LOAD_IN_PROGRESS,
        ErrorCode.INDETERMINATE, Errors.COORDINATOR_NOT_AVAILABLE).forEach((code, error) -> {
          ((FakeGroups) groups).verifyWith(_ -> CompletableFuture.failedFuture(code.exception("rejected")));
          assertThat(errors(stage("m", epoch, "orders"))).containsExactly(error);
        });
    oldest = true;
    ((FakeGroups) groups)
        .verifyWith(_ -> CompletableFuture.failedFuture(ErrorCode.INVALID_TXN_STATE.exception("none")));
    assertThat(errors(stage("", -1, "orders"))).containsExactly(Errors.INVALID_TXN_STATE);
    ((FakeGroups) groups)
        .verifyWith(_ -> CompletableFuture.failedFuture(ErrorCode.CONCURRENT_TRANSACTIONS.exception("retry")));
    assertThat(errors(stage("", -1, "orders"))).as("the error after which kafkajs retries")
        .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void aTransactionalCommitNeedsAclsOnTheIdTheGroupAndTheTopic() {
    caller = "alice";
    assertThat(errors(stage("", -1, "orders"))).containsExactly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    allow(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "t");
    assertThat(errors(stage("", -1, "orders"))).containsExactly(Errors.GROUP_AUTHORIZATION_FAILED);
    allow(AclOperation.READ, ResourceType.GROUP, GROUP);
    allow(AclOperation.READ, ResourceType.TOPIC, "orders");
    assertThat(stage("", -1, "orders", "secret").errorCounts())
        .isEqualTo(Map.of(Errors.NONE, 1, Errors.TOPIC_AUTHORIZATION_FAILED, 1));

    caller = "admin";
    assertThat(errors(stage("", -1, "secret"))).isEmpty();
    transactionalId = TransactionalIds.ATOMIC_WRITE_PREFIX + "1";
    assertThat(errors(stage("", -1, "orders"))).containsExactly(Errors.INVALID_PRODUCER_ID_MAPPING);
    caller = "alice";
    requireStable = true;
    assertThat(fetched()).containsExactly("orders -1 UNSTABLE_OFFSET_COMMIT");
  }

  @Test
  void anAtomicWriteNeedsAclsAndCannotUseAnotherUsersConsumer() {
    new AuthorizedGroups(groups, access, context())
        .call(new GroupCall.CreateMember(GROUP, "admins", new MemberSettings(false, new TreeMap<>())));
    caller = "alice";
    GroupGateway alice = new AuthorizedGroups(groups, access, context());
    List<OffsetCommit> offsets = List.of(new OffsetCommit(new TopicPartition("orders", 0), new Position(8, -1), ""));
    Producer producer = new Producer(1, (short) 0);
    GroupCall<Boolean> stage = new GroupCall.StageOffsets(GROUP, null, "t", producer, offsets, null);

    assertRejected(alice, stage, ErrorCode.NOT_AUTHORIZED);
    allow(AclOperation.READ, ResourceType.GROUP, GROUP);
    assertRejected(alice, stage, ErrorCode.NOT_AUTHORIZED);
    allow(AclOperation.READ, ResourceType.TOPIC, "orders");
    assertRejected(alice, new GroupCall.StageOffsets(GROUP, "admins", "t", producer, offsets, null),
        ErrorCode.UNKNOWN_MEMBER_ID);
    assertRejected(alice, new GroupCall.Rewind(GROUP, "admins"), ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(alice.call(stage)).isTrue();
    assertRejected(alice, new GroupCall.EndTransaction(GROUP, 1, 1, true), ErrorCode.NOT_AUTHORIZED);
  }

  private static void assertRejected(GroupGateway gateway, GroupCall<?> call, ErrorCode code) {
    assertThatThrownBy(() -> gateway.call(call)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(code));
  }

  /** The Java consumer retries COORDINATOR_LOAD_IN_PROGRESS for JoinGroup, but not for SyncGroup or Heartbeat. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberJoinsAgainIfItsCoordinatorReloadsDuringARebalance(boolean oldestVersions) {
    oldest = oldestVersions;
    JoinGroupResponseData joined = join();
    String member = joined.memberId();
    GroupGateway loaded = groups;
    brokerId = 2; // skips the leader's wait for the load
    groups = returning(GroupGateway.class,
        CompletableFuture.failedFuture(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("loading")));

    assertThat(sync(member, joined.generationId()).error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    assertThat(heartbeat(member, joined.generationId()).error()).isEqualTo(Errors.NONE);
    assertThat(join(member, 10_000).error()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

    brokerId = 1;
    groups = loaded;
    assertThat(join(member, 10_000).data().generationId()).isEqualTo(joined.generationId());
    assertThat(sync(member, joined.generationId()).data().assignment()).containsExactly(7);
  }

  @Test
  void aBrokerThatIsNotTheCoordinatorDoesNotForward() {
    brokerId = 2;
    GroupCoordinators idle =
        new GroupCoordinators(new FakeOffsetsTopic(1, _ -> false, _ -> new FakeLeadership(1, List.of())),
            Scheduler.THREADS, () -> new Now(1, 1), (_, _, _) -> true, GroupMemory.unlimited(),
            _ -> CompletableFuture.completedFuture(1L));
    groups = new ClusterGroupGateway(new FixedView(brokerId, 1, image), idle, _ -> {
      throw new AssertionError("the request was forwarded");
    },
        returning(AdminGateway.class, ""), () -> 0, () -> true);

    assertThat(requestsToTheCoordinator())
        .allSatisfy(response -> assertThat(errors(response)).containsExactly(Errors.NOT_COORDINATOR));
  }

  @Test
  void aLookupOfAShareCoordinatorFailsWithAnErrorThatClientsDoNotRetry() {
    FindCoordinatorResponseData.Coordinator result = find(2).coordinators().getFirst();
    assertThat(error(result.errorCode())).isEqualTo("UNSUPPORTED_VERSION");
    assertThat(result.errorMessage()).contains("not supported");
  }
}
