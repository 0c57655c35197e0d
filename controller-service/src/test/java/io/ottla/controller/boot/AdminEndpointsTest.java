package io.ottla.controller.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.QuorumMessages.CredentialsChanged;
import io.ottla.common.wire.QuorumMessages.CredentialsResponse;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreatePartitionsResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DecommissionBrokerResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.TopicBatch;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.broker.EndpointWire;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.replica.AppliedResponse;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.controller.runtime.RuntimeObserver;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.netty.resources.LoopResources;

/** One controller over real HTTP: what administrators ask for gets through, and so do refusals, by their names. */
@Tag("always")
final class AdminEndpointsTest {
  private static final Duration CALL = Duration.ofSeconds(10);
  private static final String CREDENTIALS = "/cluster/v1/credentials";

  @TempDir
  Path path;
  private final LoopResources loops = PeerClient.loops("test", 1);
  /** The indexes that the controller has waited for at the brokers, which confirm only from the third query on. */
  private final List<Long> appliedQueries = new CopyOnWriteArrayList<>();
  private InternalServer server;
  private ControllerNode node;
  private PeerClient client;
  private String clusterId = "";

  @BeforeEach
  void start() throws Exception {
    int port;
    try (ServerSocket socket = new ServerSocket(0)) {
      port = socket.getLocalPort();
    }
    server = InternalServer.start("127.0.0.1", port);
    server.route("GET", AppliedResponse.PATH, (in, out) -> {
      long index = InternalExchange.longParameter(in, "index", 0);
      boolean applied = appliedQueries.size() >= 2;
      appliedQueries.add(index);
      InternalExchange.reply(out, new AppliedResponse(applied ? index : index - 1));
    });
    server.route("POST", BrokerIdentity.PATH, (_, out) -> InternalExchange.reply(out, Map.of()));
    node = ControllerNode.start(
        NodeSettings.read(Map.ofEntries(Map.entry("process.roles", "controller"), Map.entry("node.id", "1"),
            Map.entry("listeners", "INTERNAL://127.0.0.1:" + port), Map.entry("management.server.port", "0"),
            Map.entry("controller.quorum.initial.voters", "1@127.0.0.1:" + port),
            Map.entry("log.dirs", path.toString()),
            Map.entry("broker.session.timeout.ms", "120000"), Map.entry("min.insync.replicas", "1"),
            Map.entry("authorizer", "acl"), Map.entry("authentication.mechanisms", "basic"),
            Map.entry("super.users", "User:admin"), Map.entry("default.replication.factor", "1"))),
        server, RuntimeObserver.NONE, MonotonicClock.system(), (thread, cause) -> {
          throw new AssertionError(thread + " failed", cause);
        }, NodeFaults.OFF);
    client = new PeerClient("test", "127.0.0.1", port, 4, loops, NodeFaults.OFF, NodeCredentials.NONE);
    await().atMost(Duration.ofSeconds(60)).until(() -> joined(1));
    joined(2);
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
    server.close();
    loops.dispose();
  }

  private boolean joined(int broker) throws Exception {
    PeerResponse registered = post("/cluster/v1/brokers/register",
        new RegisterBrokerRequest(null, broker, new UUID(1, broker), List.of(new UUID(2, broker)),
            List.of(new EndpointWire("INTERNAL", "127.0.0.1", server.port())), null, -1, RestartClass.LOSSY, "sync",
            MetadataLevel.FEATURES));
    if (!registered.ok()) {
      return false;
    }
    RegisterBrokerResponse answer = registered.json(RegisterBrokerResponse.class);
    clusterId = answer.clusterId();
    await().atMost(Duration.ofSeconds(60))
        .until(() -> !ok("/cluster/v1/brokers/heartbeat", new HeartbeatRequest(clusterId, broker,
            answer.brokerEpoch(), answer.brokerEpoch(), false, false, List.of(), List.of(), List.of(),
            null), HeartbeatResponse.class).fenced());
    return true;
  }

  private PeerResponse post(String uri, Object body) throws Exception {
    return PeerClient.await(client.postJson(uri, body, CALL));
  }

  private <T> T ok(String uri, Object body, Class<T> type) throws Exception {
    PeerResponse response = post(uri, body);
    assertThat(response.ok()).as(response.ok() ? "" : response.error().message()).isTrue();
    return response.json(type);
  }

  private void refused(String uri, Object body, ErrorCode code) throws Exception {
    PeerResponse response = post(uri, body);
    assertThat(response.ok()).isFalse();
    assertThat(response.error().code()).as(response.error().message()).isEqualTo(code);
    assertThat(response.error().message()).isNotBlank();
  }

  /** Together, the bodies exceed the controller's memory for registrations in progress. */
  @Test
  void theLargestSchemasRegisterOneAfterAnother() throws Exception {
    for (String subject : List.of("a", "b", "c")) {
      SchemaContent content = new SchemaContent(SchemaType.AVRO, "\"int\"", List.of(), "\1".repeat(680_000));
      PeerResponse response = post(AdminCall.REGISTER_SCHEMA.path(),
          new RegisterSchemaRequest(subject, content, MetadataImage.EMPTY.registry().revisions(subject, List.of())));

      assertThat(response.ok()).as("subject %s", subject).isTrue();
    }
  }

  @Test
  void theItemsOfABatchShareOneEntry() throws Exception {
    List<AlterTopicConfigsRequest.Change> changes = List.of(new AlterTopicConfigsRequest.Change("retention.ms", "5"));
    long previous = 0;
    for (Function<String, AdminRequest<?>> request : List.<Function<String, AdminRequest<?>>>of(
        name -> new CreateTopicRequest(name, 1, 1, null, Map.of(), false),
        name -> new AlterTopicConfigsRequest(name, changes, false), DeleteTopicRequest::new)) {
      AdminCall call = AdminCall.of(request.apply("a"));
      refused(TopicBatch.path(call), TopicBatch.of(List.of(request.apply("a"), request.apply("?")), null),
          call == AdminCall.CREATE_TOPIC ? ErrorCode.INVALID_TOPIC_NAME : ErrorCode.UNKNOWN_TOPIC);
      refused(TopicBatch.path(call),
          TopicBatch.of(List.of(request.apply("a")), List.of(new Caller("User:alice", Set.of(), "127.0.0.1"))),
          ErrorCode.NOT_AUTHORIZED);
      AdminResponse[] responses = (AdminResponse[]) ok(TopicBatch.path(call),
          TopicBatch.of(List.of(request.apply("a"), request.apply("b")), null), call.response().arrayType());
      assertThat(responses[0].metadataIndex()).isEqualTo(responses[1].metadataIndex()).isGreaterThan(previous);
      previous = responses[0].metadataIndex();
    }
  }

  @Test
  void aLogReportMayBeLargerThanOtherRequests() throws Exception {
    String topic = "t".repeat(249);
    List<ReportLogsRequest.Log> logs = IntStream.range(0, 50_000)
        .mapToObj(number -> new ReportLogsRequest.Log(new UUID(3, 3), topic, number, 0, 0, false)).toList();

    // The controller compares the broker epoch only after it has read the body of about 19 MB.
    refused(ReportLogsRequest.PATH, new ReportLogsRequest(clusterId, 1, -1, logs, List.of()),
        ErrorCode.STALE_BROKER_EPOCH);
  }

  @Test
  void changesOfTopicsPartitionsAndBrokersGetThrough() throws Exception {
    ok("/cluster/v1/topics", new CreateTopicRequest("t", null, null, Map.of(0, List.of(1)), Map.of(), false),
        CreateTopicResponse.class);
    AlterTopicConfigsResponse altered = ok("/cluster/v1/topics/configs", new AlterTopicConfigsRequest("t",
        List.of(new AlterTopicConfigsRequest.Change("retention.ms", "5"),
            new AlterTopicConfigsRequest.Change("segment.bytes", null)),
        false), AlterTopicConfigsResponse.class);
    CreatePartitionsResponse grown = ok("/cluster/v1/topics/partitions", new CreatePartitionsRequest("t", 3, false),
        CreatePartitionsResponse.class);
    assertThat(grown.partitions()).isEqualTo(3);
    assertThat(grown.metadataIndex()).isGreaterThan(altered.metadataIndex());
    assertThat(ok("/cluster/v1/partitions/reassign", new ReassignPartitionsRequest(
        List.of(new ReassignPartitionsRequest.Target("t", 0, List.of(2)),
            new ReassignPartitionsRequest.Target("t", 9, List.of(2)))),
        ReassignPartitionsResponse.class).answers()).extracting(ReassignPartitionsResponse.PartitionResult::error)
        .containsExactly(null, ErrorCode.UNKNOWN_PARTITION);
    assertThat(ok("/cluster/v1/partitions/elect",
        new ElectLeadersRequest(ElectLeadersRequest.Type.PREFERRED, "t", 0), ElectLeadersResponse.class).failures())
        .extracting(ElectLeadersResponse.Failure::code).containsExactly(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    assertThat(ok("/cluster/v1/partitions/reassign", new ReassignPartitionsRequest(
        List.of(new ReassignPartitionsRequest.Target("t", 0, null))), ReassignPartitionsResponse.class).answers())
        .extracting(ReassignPartitionsResponse.PartitionResult::error).containsExactly((ErrorCode) null);
    assertThat(ok("/cluster/v1/brokers/decommission", new DecommissionBrokerRequest(1, false),
        DecommissionBrokerResponse.class).replicas()).isPositive();
    ok("/cluster/v1/brokers/decommission", new DecommissionBrokerRequest(1, true), DecommissionBrokerResponse.class);
  }

  /** So a backup of them is the way back, too. */
  @Test
  void credentialsAreToldAsTheRequestThatMakesThem() throws Exception {
    AlterSecurityRequest all = new AlterSecurityRequest(
        List.of(new UserChange("alice", UserAction.CREATE, "pbkdf2-sha256$1$a$x", false)),
        List.of(new ApiKey("k1", "alice", "hash", "import", 7, ApiKey.NEVER)), List.of(),
        List.of(new Acl(ResourceType.TOPIC, "a-*", PatternType.PREFIXED, "User:alice", Acl.ANY, AclOperation.READ,
            Permission.DENY)),
        List.of(), List.of(new QuotaChange(new QuotaEntity("alice", null, null), "request_rate", 1e7)));
    CredentialsChanged changed = ok(CREDENTIALS, all, CredentialsChanged.class);
    assertThat(appliedQueries).hasSizeGreaterThanOrEqualTo(4).containsOnly(changed.metadataIndex());
    assertThat(changed.unconfirmedBrokers()).isEmpty();
    PeerResponse told = PeerClient.await(client.get(CREDENTIALS, CALL));
    assertThat(told.json(CredentialsResponse.class))
        .isEqualTo(new CredentialsResponse(clusterId, all, MetadataLevel.SUPPORTED.max()));
    refused(CREDENTIALS, AlterSecurityRequest.of(new UserChange("bob", UserAction.UPDATE, "x", null)),
        ErrorCode.UNKNOWN_USER);
  }

  @Test
  void refusalsKeepTheirNames() throws Exception {
    refused("/cluster/v1/topics/configs", new AlterTopicConfigsRequest("u", List.of(), false),
        ErrorCode.UNKNOWN_TOPIC);
    refused("/cluster/v1/topics/configs", Map.of("topic", "u"), ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/topics/configs", Map.of("changes", List.of()), ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/topics/configs", new AlterTopicConfigsRequest("u",
        List.of(new AlterTopicConfigsRequest.Change("a", "1"), new AlterTopicConfigsRequest.Change("a", "2")), false),
        ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/topics/partitions", new CreatePartitionsRequest("u", 2, false), ErrorCode.UNKNOWN_TOPIC);
    refused("/cluster/v1/partitions/elect", Map.of("topic", "u"), ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/partitions/elect", new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, null, null),
        ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/partitions/reassign", Map.of(), ErrorCode.INVALID_REQUEST);
    refused("/cluster/v1/brokers/decommission", new DecommissionBrokerRequest(9, false), ErrorCode.UNKNOWN_BROKER);
    refused("/cluster/v1/brokers/unregister", new UnregisterBrokerRequest(1), ErrorCode.BROKER_IN_USE);
  }

  @Test
  void aMalformedAddressKeepsItsBrokerFencedAndTheControllerRunning() throws Exception {
    long epoch = ok("/cluster/v1/brokers/register",
        new RegisterBrokerRequest(null, 9, new UUID(1, 9), List.of(new UUID(2, 9)),
            List.of(new EndpointWire("INTERNAL", "127.0.0.1:x", server.port())), null, -1, RestartClass.LOSSY, "sync",
            MetadataLevel.FEATURES),
        RegisterBrokerResponse.class).brokerEpoch();
    HeartbeatRequest request =
        new HeartbeatRequest(clusterId, 9, epoch, epoch, false, false, List.of(), List.of(), List.of(), null);

    HeartbeatResponse beat = await().atMost(Duration.ofSeconds(60)).until(
        () -> ok("/cluster/v1/brokers/heartbeat", request, HeartbeatResponse.class),
        one -> one.addressProblem() != null);

    assertThat(beat.fenced()).isTrue();
    assertThat(beat.addressProblem()).contains("127.0.0.1:x");
  }
}
