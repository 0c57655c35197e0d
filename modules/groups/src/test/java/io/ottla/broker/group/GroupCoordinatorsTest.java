package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Coordinators come and go with the leaderships of this broker; calls find the one that serves. */
class GroupCoordinatorsTest {
  private static final OffsetCommit COMMIT = new OffsetCommit(new TopicPartition("orders", 0), new Position(7, -1), "");
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final MetadataImage image = image();
  private FakeLeadership leadership = new FakeLeadership(1, List.of());
  private final AtomicLong nowMs = new AtomicLong(1);
  private final GroupCoordinators service = coordinators(_ -> leadership, (_, task) -> task.run());
  private final GroupGateway gateway = new ClusterGroupGateway(new FixedView(1, 1, image), service, _ -> service,
      new NoAdministration(), MonotonicClock.system(), () -> true);

  private GroupCoordinators coordinators(IntFunction<Leadership> leaderships, Scheduler scheduler) {
    return new GroupCoordinators(new FakeOffsetsTopic(3, leaderships), scheduler,
        () -> new Now(nowMs.get(), nowMs.get()),
        (_, _, _) -> true, GroupMemory.unlimited(), _ -> CompletableFuture.completedFuture(1L));
  }

  private static MetadataImage image() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("orders", 1, 1);
    log.add(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        log.create("offsets", 3, 1).toString()));
    return log.image();
  }

  /** The topic is there. */
  private static final class NoAdministration implements AdminGateway {
    @Override
    public <R extends AdminResponse> R administer(AdminRequest<R> request) {
      throw new AssertionError(request);
    }
  }

  @Test
  void aNewLeadershipGoesOnWithWhatTheLastCommitted() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    service.runtime().round();
    assertThat(gateway.call(new GroupCall.CommitForGroup("g", List.of(COMMIT)))).isTrue();
    leadership = leadership.next();
    service.runtime().round();
    assertThat(gateway.call(new GroupCall.Committed("g"))).containsExactly(COMMIT);
  }

  /** While a broker has not heard from the controllers it refuses appends, and may lead on afterwards. */
  @Test
  void aCoordinatorThatHadToGiveUpIsReplacedInTheSameLeadership() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    service.runtime().round();
    assertThat(gateway.call(new GroupCall.CommitForGroup("g", List.of(COMMIT)))).isTrue();
    leadership.over = true;
    OffsetCommit late = new OffsetCommit(COMMIT.partition(), new Position(8, -1), "");
    assertThat(service.call(new GroupCall.CommitForGroup("g", List.of(late)), 0)).isCompletedExceptionally();
    leadership = leadership.again();
    nowMs.addAndGet(1_000); // the back-off between two loads
    service.runtime().round();
    assertThat(gateway.call(new GroupCall.Committed("g"))).containsExactly(COMMIT);
  }

  @Test
  void aCommitWhoseClientHasDisconnectedDoesNotOverwriteANewerOne() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    service.runtime().round();
    assertThat(gateway.call(new GroupCall.CommitForGroup("g", List.of(COMMIT)))).isTrue();
    GroupGateway stalled = new ClusterGroupGateway(new FixedView(1, 1, image), service, _ -> service,
        new NoAdministration(), MonotonicClock.system(), () -> false);
    List<OffsetCommit> older = List.of(new OffsetCommit(COMMIT.partition(), new Position(0, -1), ""));
    for (GroupCall<?> late : List.<GroupCall<?>>of(new GroupCall.CommitForGroup("g", older),
        new GroupCall.Commit("g", "m", older), new GroupCall.CommitDelivered("g", "m"),
        new GroupCall.Seek("g", "m", List.of()))) {
      assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> stalled.call(late))
          .withMessageContaining("closed the connection");
    }
    assertThat(gateway.call(new GroupCall.Committed("g"))).containsExactly(COMMIT);
  }

  /** The first attempt may have committed, whatever the second is told. */
  @Test
  void aCommitWhoseAnswerWasLostIsNeverCalledRefused() {
    Queue<ErrorCode> answers = new ArrayDeque<>(List.of(ErrorCode.INDETERMINATE, ErrorCode.NOT_AUTHORIZED));
    GroupCalls coordinators = new GroupCalls() {
      @Override
      public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
        return CompletableFuture.failedFuture(new OttlaException(answers.remove(), "no"));
      }
    };
    GroupGateway unlucky = new ClusterGroupGateway(new FixedView(1, 1, image), coordinators, _ -> coordinators,
        new NoAdministration(), MonotonicClock.system(), () -> true);
    assertThatExceptionOfType(OttlaException.class)
        .isThrownBy(() -> unlucky.call(new GroupCall.CommitForGroup("g", List.of(COMMIT))))
        .matches(failure -> failure.code() == ErrorCode.INDETERMINATE);
    assertThat(answers).isEmpty();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPartitionOnAHungDiskDoesNotStopTheOthersFromLoadingAndExpiringSessions() {
    int hung = (StatePartition.partitionOf("g", 3) + 1) % 3;
    CompletableFuture<Void> recovery = new CompletableFuture<>();
    AtomicInteger hungLookups = new AtomicInteger();
    GroupCoordinators coordinators = coordinators(partition -> {
      if (partition == hung) {
        hungLookups.incrementAndGet();
        recovery.join(); // the replica's lock is held by a blocked write
      }
      return new FakeLeadership(1, List.of());
    }, Scheduler.THREADS);
    coordinators.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    Callable<Boolean> created = () -> {
      coordinators.runtime().round();
      return !coordinators.call(new GroupCall.CreateMember("g", "m", new MemberSettings(false, new TreeMap<>())), 0)
          .isCompletedExceptionally();
    };
    await().atMost(PATIENCE).until(created);

    await().atMost(PATIENCE).until(() -> {
      nowMs.addAndGet(Duration.ofHours(1).toMillis());
      coordinators.runtime().round();
      return coordinators.call(new GroupCall.DescribeMember("g", "m"), 0).isCompletedExceptionally();
    });
    assertThat(hungLookups).hasValue(1);

    recovery.complete(null);
    await().atMost(PATIENCE).until(() -> {
      coordinators.runtime().round();
      return !coordinators.call(new GroupCall.ListGroups(List.of(hung)), 0).isCompletedExceptionally();
    });
  }

  @Test
  void aRoundIsDueEarlyOnlyForAMemberThatIsAboutToTimeOut() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    service.runtime().round();
    assertThat(service.call(new GroupCall.CreateMember("g", "m", new MemberSettings(false, new TreeMap<>())), 0))
        .isCompleted();
    nowMs.addAndGet(1_000);
    service.runtime().round();
    assertThat(service.runtime().round()).isEqualTo(250);

    nowMs.set(1 + GroupSettings.DEFAULT.memberTimeoutMs() - 99);
    service.runtime().round();
    assertThat(service.call(new GroupCall.DescribeGroup("g"), 0)).isCompleted();
    assertThat(service.runtime().round()).isEqualTo(100);

    nowMs.addAndGet(100);
    service.runtime().round();
    assertThat(service.call(new GroupCall.DescribeGroup("g"), 0)).isCompletedExceptionally();
    assertThat(service.runtime().round()).isEqualTo(250);
  }

  /** Time goes on whenever it is asked for. */
  private static MonotonicClock clock(long stepMs) {
    AtomicLong time = new AtomicLong();
    return () -> time.addAndGet(stepMs);
  }

  @Test
  void allGroupsAreListedOrNone() {
    service.onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
    GroupGateway impatient = new ClusterGroupGateway(new FixedView(1, 1, image), service, _ -> service,
        new NoAdministration(), clock(1_000), () -> true);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(impatient::groups)
        .matches(refusal -> refusal.code() == ErrorCode.LEADER_NOT_AVAILABLE);
    service.runtime().round();
    List<String> names = IntStream.range(0, 10).mapToObj(i -> "g" + i).toList();
    names.forEach(name -> gateway.call(new GroupCall.CommitForGroup(name, List.of(COMMIT))));
    assertThat(gateway.groups()).extracting(GroupDescription.Summary::group).isEqualTo(names);
  }

  @Test
  void lookingForGroupsMakesNoRoomForThem() {
    GroupGateway empty = new ClusterGroupGateway(new FixedView(1, 1, MetadataImage.EMPTY), service, _ -> service,
        new NoAdministration(), MonotonicClock.system(), () -> true);
    assertThat(empty.groups()).isEmpty();
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> empty.call(new GroupCall.DescribeGroup("g")))
        .matches(refusal -> refusal.code() == ErrorCode.GROUP_ID_NOT_FOUND);
  }
}
