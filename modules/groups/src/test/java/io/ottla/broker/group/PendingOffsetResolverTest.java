package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.transaction.ClusterTransactionGateway;
import io.ottla.broker.transaction.PendingOffsetResolver;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionCalls;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real group coordinator and a real transaction coordinator, between which the test carries the markers. */
class PendingOffsetResolverTest {
  private static final String ID = "t";
  private static final String GROUP = "g";

  private final FixedView view = new FixedView(1, 1, image());
  private long nowMs = 1_000;
  private boolean unavailable;
  /** Whether requests reach a replaced coordinator, which knows no open transaction and cannot commit a record. */
  private boolean replaced;
  private int confirmations;
  private final FakeLeadership offsetsLog = new FakeLeadership(1, List.of());
  private final TransactionCoordinator core = new TransactionCoordinator(
      new TransactionCoordinator.Log(new LeaderStateLog(new FakeLeadership(1, List.of()), () -> 0), 0, 1, 1), List.of(),
      _ -> 2, TransactionMemory.unlimited(), 900_000, now());
  private final AtomicLong serial = new AtomicLong();
  private final GroupCoordinators service = new GroupCoordinators(new FakeOffsetsTopic(1, _ -> offsetsLog),
      (_, task) -> task.run(), this::now, (_, _, _) -> true, GroupMemory.unlimited(),
      _ -> CompletableFuture.completedFuture(serial.get()));
  private final GroupGateway groups = new ClusterGroupGateway(view, service, _ -> service, new NoAdministration(),
      MonotonicClock.system(), () -> true);
  private final TransactionGateway transactions = new ClusterTransactionGateway(view, new Coordinator(),
      _ -> new Coordinator(), new NoAdministration(), () -> nowMs += unavailable || replaced ? 60_000 : 0,
      Runnable::run);
  private final PendingOffsetResolver resolver =
      new PendingOffsetResolver(service::overdueTransactions, view, transactions, groups);
  private final Producer producer = accepted(core.clients().init(ID, "", 60_000, null, now()));

  private static MetadataImage image() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("orders", 1, 1);
    for (InternalTopic topic : List.of(InternalTopic.OFFSETS, InternalTopic.TRANSACTIONS)) {
      log.add(
          new ConfigRecord(ConfigResource.CLUSTER, topic.idSetting(), log.create(topic.usualName(), 1, 1).toString()));
    }
    return log.image();
  }

  private static final class NoAdministration implements AdminGateway {
    @Override
    public <R extends AdminResponse> R administer(AdminRequest<R> request) {
      throw new AssertionError(request);
    }
  }

  private final class Coordinator implements TransactionCalls {
    @Override
    @SuppressWarnings("unchecked") // each case returns the type that its request declares
    public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
      boolean confirmed = call instanceof TransactionCall.ListAll(_, _, boolean confirmedList) ? confirmedList
          : ((TransactionCall.Describe) call).confirmed();
      confirmations += confirmed ? 1 : 0;
      if (unavailable || (replaced && confirmed)) {
        return CompletableFuture.failedFuture(ErrorCode.NOT_COORDINATOR.exception("loading"));
      }
      return CompletableFuture.completedFuture((A) (call instanceof TransactionCall.ListAll list
          ? new TransactionCall.Listing(replaced ? List.of() : accepted(core.list(list.onlyOpen())))
          : accepted(core.describe(call.id()))));
    }
  }

  private Now now() {
    return new Now(nowMs, nowMs);
  }

  private static <A> A accepted(CoordinatorResult<A> result) {
    return ((CoordinatorResult.Accepted<A>) result.result()).value();
  }

  private static List<OffsetCommit> offset(long offset) {
    return List.of(new OffsetCommit(new TopicPartition("orders", 0), new Position(offset, -1), ""));
  }

  @BeforeEach
  void stageAnOffset() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, view.image()));
    service.runtime().round();
    groups.call(new GroupCall.CommitForGroup(GROUP, offset(3)));
    begin(GROUP);
    groups.call(new GroupCall.StageOffsets(GROUP, null, ID, producer, offset(10), null));
  }

  private void begin(String group) {
    serial.set(accepted(core.clients().add(ID, producer, Participants.of(List.of(), List.of(group)), now())));
  }

  private Decision decide(boolean commit) {
    accepted(core.clients().end(ID, producer, commit, false, now()));
    return core.takeDecisions().getFirst();
  }

  /** Lets a day pass, runs the resolver, and returns whether an offset is still pending. */
  private boolean isPendingAfterResolving() {
    nowMs += 86_400_000;
    service.runtime().round();
    assertThat(service.overdueTransactions()).hasSize(1);
    resolver.resolve();
    nowMs += 1_000;
    service.runtime().round();
    return !service.overdueTransactions().isEmpty();
  }

  @Test
  void theOffsetOfAnEndedTransactionIsDroppedAndNeverCommitted() {
    core.complete(decide(false), now());

    assertThat(isPendingAfterResolving()).isFalse();
    assertThat(groups.call(new GroupCall.Committed(GROUP))).isEqualTo(offset(3));
  }

  @Test
  void theOffsetOfADelayedTransactionStaysUntilItsMarkerArrives() {
    assertThat(isPendingAfterResolving()).as("ongoing").isTrue();
    Decision decision = decide(true);
    assertThat(isPendingAfterResolving()).as("committing").isTrue();
    assertThat(confirmations).isZero();

    groups.call(new GroupCall.EndTransaction(GROUP, producer.id(), decision.marker().serial(), true));
    assertThat(groups.call(new GroupCall.Committed(GROUP))).isEqualTo(offset(10));
  }

  @Test
  void nothingIsDroppedWhileATransactionCoordinatorIsUnavailable() {
    unavailable = true;
    assertThat(isPendingAfterResolving()).isTrue();
  }

  @Test
  void aReplacedTransactionCoordinatorCannotMakeAnOpenTransactionLookEnded() {
    replaced = true;
    assertThat(isPendingAfterResolving()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, "another"})
  void aLaterTransactionOfTheProducerDelaysTheResolutionOnlyIfItIncludesTheGroup(String group) {
    core.complete(decide(false), now());
    begin(group);

    assertThat(isPendingAfterResolving()).isEqualTo(group.equals(GROUP));
  }
}
