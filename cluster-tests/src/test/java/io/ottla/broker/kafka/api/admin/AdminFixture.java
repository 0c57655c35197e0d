package io.ottla.broker.kafka.api.admin;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.StatusAdmin;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.Throttle;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.Follower;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.VoterWire;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.Decision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/**
 * The admin handlers of broker 1 on top of the controller's real state machine. Requests and responses are serialized
 * on both hops. Brokers 1 and 2 have a Kafka listener, broker 3 has none, and broker 4 is fenced. ACLs are enabled.
 */
final class AdminFixture implements BrokerView, AdminGateway {
  static final String SECRET_FILE = "/run/secrets/broker";
  private static final UUID LEADER = new UUID(9, 1);
  private static final UUID FOLLOWER = new UUID(9, 2);

  /** The requests that have reached the controller. */
  final List<AdminRequest<?>> requests = new CopyOnWriteArrayList<>();
  /** The metadata indexes for which bulk requests have waited. */
  final List<Long> barriers = new CopyOnWriteArrayList<>();
  final AtomicInteger catchUps = new AtomicInteger();
  final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  final Access access;
  final AdminFacade admin;
  String user = "admin";
  MemoryBudget budget = MemoryBudget.unlimited();
  /** The failure of every request to the controllers, or null if they respond. */
  volatile @Nullable ErrorCode outage;
  /** The time by which each request to the controllers advances the clock. */
  volatile long msPerRequest;
  volatile boolean outdated;
  volatile boolean aclsOutdated;
  private volatile @Nullable MetadataImage stale;
  private final ClusterControl control =
      new ClusterControl(ControlSettings.of("c1", new TreeMap<>(), 3_000), new SecureRandomSource());
  private final AclEnforcer controllerAcls;
  private final Map<ApiKeys, KafkaApi> apis = new HashMap<>();
  private final Admission admission = new Admission(
      new Throttle(() -> SecurityImage.EMPTY, () -> 0, new SimpleMeterRegistry()), new UserLimits(100, 100));

  AdminFixture() {
    this(true);
  }

  AdminFixture(boolean acls) {
    NodeConfig node = acls ? Settings.WITH_ACLS : Settings.WITHOUT_ACLS;
    ClientSecurity security = node.security();
    controllerAcls = new AclEnforcer(security, _ -> {});
    access = new Access(security, this::security, new SimpleMeterRegistry());
    admin = new AdminFacade(_ -> this, this, access);
    AdminCalls calls = new AdminCalls(admin, () -> msPerRequest * requests.size());
    ReportedConfigs reported = new ReportedConfigs(node);
    StatusAdmin.Sources sources = new StatusAdmin.Sources(AdminFixture::logDirs, AdminFixture::quorum);
    Stream.of(new MetadataApis(calls), new TopicApis(calls, reported, (_, _, _) -> {}),
        new ConfigApis(calls, reported), new TopicPartitionsApi(calls), new ConfigResourcesApi(calls),
        new AclApis(calls),
        new QuotaApis(calls), new PartitionApis(calls), new LogDirApis(calls, sources), new ClusterApis(calls, sources))
        .flatMap(family -> family.apis().stream()).forEach(api -> apis.put(api.key(), api));

    control.activate(0);
    append(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.SUPPORTED.max()));
    for (int id = 1; id <= 4; id++) {
      append(new MetadataRecord.RegisterBroker(id, new UUID(0, id), List.of(new UUID(1, id)),
          List.of(new Endpoint(id == 3 ? Endpoint.CLIENT : "KAFKA", "broker-" + id, 9092)), null,
          MetadataLevel.FEATURES));
      if (id < 4) {
        append(MetadataRecord.BrokerChange.unfence(id, image().index()));
      }
    }
    createTopic("orders", List.of(List.of(1, 2), List.of(3, 4)));
  }

  private static final class Settings {
    static final NodeConfig WITH_ACLS = read("acl");
    static final NodeConfig WITHOUT_ACLS = read("none");

    private static NodeConfig read(String authorizer) {
      Map<String, String> settings = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
          "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners",
          "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2,KAFKA://127.0.0.1:3", "advertised.listeners",
          "KAFKA://broker-1:9092", "log.dirs", "/a,/b", "log.segment.bytes", "5000000"));
      settings.putAll(Map.of("authentication.mechanisms", "basic", "super.users", "User:admin", "authorizer",
          authorizer, "broker.secret.file", SECRET_FILE));
      return NodeSettings.read(settings);
    }
  }

  private SecurityImage security() {
    if (aclsOutdated) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("The ACLs may be out of date.");
    }
    return image().security();
  }

  private static List<LogDirReport> logDirs() {
    return List.of(new LogDirReport("/a", true, 1_000, 400, List.of(new LogDirReport.Replica("orders", 0, 77))),
        new LogDirReport("/b", false, 0, 0, List.of()));
  }

  private static QuorumStatusResponse quorum() {
    return new QuorumStatusResponse(11, LEADER, "c1", "RUNNING", "", "LEADER", true, 7, 11, null, 40, 40, 42, 42, 1, 0,
        0, -1, null, -1, List.of(new VoterWire(11, LEADER, "c11", 9093), new VoterWire(12, FOLLOWER, "c12", 9093)), 1,
        List.of(), List.of(new Follower(12, FOLLOWER, true, 40, 2, 30, -1)));
  }

  synchronized void append(MetadataRecord... records) {
    long index = control.committed().index() + 1;
    control.appended(index, 1, List.of(records), 0);
    control.applyCommitted(index, 1, List.of(records));
  }

  UUID createTopic(String name, List<List<Integer>> replicas) {
    Map<Integer, List<Integer>> assignments = new TreeMap<>();
    replicas.forEach(partition -> assignments.put(assignments.size(), partition));
    return Objects
        .requireNonNull(decide(new CreateTopicRequest(name, null, null, assignments, Map.of(), false)).topicId());
  }

  /** Creates the offsets topic and returns its name. */
  String createOffsetsTopic() {
    return decide(new CreateOffsetsTopicRequest()).name();
  }

  void enableAutoCreation() {
    append(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.AUTO_CREATE_TOPICS, "true"));
  }

  /** Sends the following requests as the user alice, who also gets this permission. */
  void asAliceWith(AclOperation operation, ResourceType type, String name) {
    user = "alice";
    append(new MetadataRecord.AclRecord(
        new Acl(type, name, PatternType.LITERAL, "User:alice", Acl.ANY, operation, Permission.ALLOW)));
  }

  /** Makes the broker stop applying metadata until it catches up. */
  void fallBehind() {
    stale = image();
  }

  Collection<KafkaApi> apis() {
    return apis.values();
  }

  RequestContext context() {
    ClientTransport transport = mock(ClientTransport.class);
    when(transport.connection()).thenReturn(mock(UserLimits.Connection.class));
    return admission.admit(new Authentication(caller(), true, () -> true), "KAFKA", transport);
  }

  private Caller caller() {
    return Caller.user(user, "127.0.0.1");
  }

  /** Sends a request at the highest version that the broker offers. */
  <T extends ApiMessage> T send(ApiMessage request, Class<T> type) {
    return type
        .cast(send(request, Objects.requireNonNull(apis.get(ApiKeys.forId(request.apiKey()))).maxVersion()).data());
  }

  /** Sends a request at the highest version, and returns the errors in the response. */
  Set<Errors> errors(ApiMessage request) {
    short version = Objects.requireNonNull(apis.get(ApiKeys.forId(request.apiKey()))).maxVersion();
    Set<Errors> errors = new HashSet<>(send(request, version).errorCounts().keySet());
    errors.remove(Errors.NONE);
    return errors;
  }

  AbstractResponse send(ApiMessage request, short version) {
    ApiKeys key = ApiKeys.forId(request.apiKey());
    KafkaSession session = mock(KafkaSession.class);
    when(session.disconnected()).thenReturn(disconnected);
    try (HeldMemory memory = budget.open(MemoryUse.READ)) {
      AbstractResponse response = Objects.requireNonNull(apis.get(key)).handler()
          .apply(new KafkaCall(context(), version, "test", memory, session),
              AbstractRequest.parseRequest(key, version, MessageUtil.toByteBufferAccessor(request, version)).request)
          .join();
      return AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response.data(), version), version);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the copy has the class of the request
  public synchronized <R extends AdminResponse> R administer(AdminRequest<R> request) {
    requests.add(request);
    ErrorCode failure = outage;
    if (failure != null) {
      throw failure.exception("The controllers are unavailable.");
    }
    controllerAcls.require(control.committed().security(), caller(), request);
    try {
      return decide((AdminRequest<R>) WireJson.read(WireJson.write(request), request.getClass()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized Optional<List<AdminResponse>> commitAll(List<AdminRequest<?>> all) {
    if (outage != null || msPerRequest > 0) {
      return Optional.empty();
    }
    Decision<List<AdminResponse>> decision = control.administerAll(all);
    if (decision.hasRecords()) {
      append(decision.records().toArray(MetadataRecord[]::new));
    }
    decision.value().ifPresent(_ -> requests.addAll(all));
    return decision.value();
  }

  @Override
  public void awaitApplied(long metadataIndex) {
    barriers.add(metadataIndex);
  }

  private <R extends AdminResponse> R decide(AdminRequest<R> request) {
    Decision<R> decision = control.administer(request);
    if (decision.result() instanceof Decision.Rejected<R> rejected) {
      throw rejected.code().exception(rejected.message());
    }
    if (decision.hasRecords()) {
      append(decision.records().toArray(MetadataRecord[]::new));
    }
    return decision.value().orElseThrow();
  }

  @Override
  public int brokerId() {
    return 1;
  }

  @Override
  public long brokerEpoch() {
    return 2;
  }

  @Override
  public String clusterId() {
    return "c1";
  }

  @Override
  public synchronized MetadataImage image() {
    return Objects.requireNonNullElse(stale, control.committed());
  }

  @Override
  public boolean outdated() {
    return outdated;
  }

  @Override
  public boolean catchUp(Duration timeout) {
    catchUps.incrementAndGet();
    if (outage == null) {
      stale = null;
      outdated = false;
    }
    return outage == null;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    return image().index() >= index;
  }
}
