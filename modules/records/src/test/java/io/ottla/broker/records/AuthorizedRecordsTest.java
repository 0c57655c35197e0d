package io.ottla.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.admission.ThrottledException;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AccessCheck;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.FakeTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.Throttle;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The checks of the record operations, without HTTP. */
class AuthorizedRecordsTest {
  private static final Caller ALICE = Caller.user("alice", "127.0.0.1");
  private static final ReadResult NOTHING = new ReadResult(List.of(), 0, new PartitionOffsets(0, 0), new UUID(0, 1));
  private static final ProduceCommand PRODUCE = new ProduceCommand("a", List.of(), Acks.ALL, 1);
  private static final SecurityImage ALLOWED = new SecurityImage(1, TreePMap.empty(), TreePMap.empty(),
      TreePSet.singleton(new Acl(ResourceType.TOPIC, "a", PatternType.LITERAL, "User:alice", Acl.ANY, AclOperation.ALL,
          Permission.ALLOW)),
      TreePMap.singleton(new QuotaEntity("alice", null, null),
          TreePMap.from(Map.of(Quotas.PRODUCE, 1_000.0, Quotas.CONSUME, 1_000.0))));

  private long nowMs;
  private long aclRemovedMs = Long.MAX_VALUE;
  private long credentialRevokedMs = Long.MAX_VALUE;
  private String authorizer = "acl";
  private final FakeTransport transport = new FakeTransport();
  private final RecordGateway cluster = mock(RecordGateway.class);
  private final Admission admission = new Admission(new Throttle(() -> ALLOWED, () -> nowMs, new SimpleMeterRegistry()),
      new UserLimits(100, 2));

  AuthorizedRecordsTest() {
    when(cluster.read(any(), any())).thenAnswer(call -> {
      ReadCommand command = call.getArgument(0);
      for (long endMs = nowMs + command.timeoutMs(); nowMs < endMs; command.check().run()) {
        nowMs += command.check().untilNextMs(endMs - nowMs);
      }
      return NOTHING;
    });
  }

  private RequestContext request() {
    return admission.admit(new Authentication(ALICE, true, () -> nowMs < credentialRevokedMs), "CLIENT", transport);
  }

  private RecordGateway records(RequestContext context) {
    Access access = new Access(
        NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
            "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2", "authentication.mechanisms",
            "basic", "super.users", "User:admin", "authorizer", authorizer)).security(),
        () -> nowMs < aclRemovedMs ? ALLOWED : SecurityImage.EMPTY, new SimpleMeterRegistry());
    RecordGatewayFactory gateways = mock(RecordGatewayFactory.class);
    when(gateways.records(List.of(ALICE))).thenReturn(cluster);
    return new RecordFacade(gateways, mock(DirectGateway.class), mock(TransactionVerifier.class),
        new AdminFacade(mock(AdminGatewayFactory.class), mock(BrokerView.class), access), access).forClient(context);
  }

  private static ReadCommand waiting(int ms) {
    return new ReadCommand("a", 0, OffsetSpec.latest(), 1, 1, 1, ms, null);
  }

  private static void fails(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aWaitingReadEndsWhenItsAclIsRemoved() {
    aclRemovedMs = 5_500;
    fails(ErrorCode.NOT_AUTHORIZED, () -> records(request()).read(waiting(60_000), HeldMemory.unlimited()));
    assertThat(nowMs).isBetween(5_500L, 6_500L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"acl", "none"})
  void aWaitingReadEndsWhenItsCredentialIsRevoked(String setting) {
    authorizer = setting;
    credentialRevokedMs = 5_500;
    fails(ErrorCode.AUTHENTICATION_FAILED, () -> records(request()).read(waiting(60_000), HeldMemory.unlimited()));
    assertThat(nowMs).isBetween(5_500L, 6_500L);
  }

  @Test
  void recordsThatArriveBetweenTwoChecksAreNotReturnedAfterARevocation() {
    when(cluster.readBatches(any(), any())).thenAnswer(_ -> {
      credentialRevokedMs = 0;
      return null;
    });
    fails(ErrorCode.AUTHENTICATION_FAILED, () -> records(request()).readBatches(waiting(500), HeldMemory.unlimited()));
  }

  @Test
  void anAuthorizedReadWaitsForItsWholeTimeout() {
    assertThat(records(request()).read(waiting(3_300), HeldMemory.unlimited())).isEqualTo(NOTHING);
    assertThat(nowMs).isEqualTo(3_300);
  }

  @Test
  void withoutAnAuthorizerAclsHaveNoEffect() {
    authorizer = "none";
    aclRemovedMs = 0;
    assertThat(records(request()).read(waiting(60_000), HeldMemory.unlimited())).isEqualTo(NOTHING);
  }

  @Test
  void forwardedRequestsNameTheCallerOfTheContext() {
    records(request()).read(waiting(0), HeldMemory.unlimited());
    verify(cluster).read(any(), any()); // the factory returns this gateway only for Alice
  }

  @Test
  void anIdleStreamEndsWhenItsAclOrItsCredentialIsRevoked() {
    AccessCheck check = records(request()).openStream("a");
    check.run();
    aclRemovedMs = 0;
    fails(ErrorCode.NOT_AUTHORIZED, check::run);
    credentialRevokedMs = 0;
    fails(ErrorCode.AUTHENTICATION_FAILED, check::run);
  }

  @Test
  void nothingIsProducedAfterTheCredentialIsRevoked() {
    RecordGateway records = records(request());
    credentialRevokedMs = 0;
    fails(ErrorCode.AUTHENTICATION_FAILED, () -> records.produce(PRODUCE, HeldMemory.unlimited()));
  }

  @Test
  void aProduceIsChargedEvenIfTheAdapterDoesNotRequestAdmission() {
    transport.requestBytes = 5_000;
    records(request()).produce(PRODUCE, HeldMemory.unlimited());
    fails(ErrorCode.THROTTLED, () -> records(request()).produce(PRODUCE, HeldMemory.unlimited()));
    assertThat(records(request()).read(waiting(0), HeldMemory.unlimited())).as("the consumer quota is "
        + "separate").isEqualTo(NOTHING);
  }

  @Test
  void aRequestIsChargedOnceForEachByte() {
    transport.requestBytes = 600;
    RequestContext first = request();
    records(first).admitProduce();
    transport.requestBytes = 5_000;
    records(first).produce(PRODUCE, HeldMemory.unlimited());
    first.usage().close();
    assertThatThrownBy(() -> records(request()).admitProduce()).isInstanceOfSatisfying(ThrottledException.class,
        e -> assertThat(e.waitSeconds()).isEqualTo(4));
  }

  @Test
  void aResponseIsChargedWhenTheRequestEnds() {
    RequestContext first = request();
    records(first).read(waiting(0), HeldMemory.unlimited());
    transport.responseBytes = 5_000;
    first.usage().close();
    transport.responseBytes = 0;
    fails(ErrorCode.THROTTLED, () -> records(request()).read(waiting(0), HeldMemory.unlimited()));
  }

  @Test
  void waitingReadsAndStreamsShareTheUsersLimitUntilTheirRequestsEnd() {
    RequestContext first = request();
    records(first).read(waiting(10), HeldMemory.unlimited());
    RequestContext rejected = request();
    fails(ErrorCode.THROTTLED, () -> records(rejected).read(waiting(10), HeldMemory.unlimited()));
    rejected.usage().close();
    fails(ErrorCode.THROTTLED, () -> records(request()).openStream("a"));
    assertThat(records(request()).read(waiting(0), HeldMemory.unlimited())).isEqualTo(NOTHING);
    first.usage().close();
    assertThat(records(request()).read(waiting(10), HeldMemory.unlimited())).isEqualTo(NOTHING);
  }
}
