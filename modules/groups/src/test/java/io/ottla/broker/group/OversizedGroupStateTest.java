package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCoordinators.ReadAuthorizer;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A broker takes over far more group state than its memory allows. Partitions load on the test's thread. */
class OversizedGroupStateTest {
  private static final int PARTITIONS = 20;
  private static final long LIMIT = 100_000;
  private static final List<String> GROUPS = IntStream.range(0, 200).mapToObj(i -> "g" + i).toList();
  private static final List<OffsetCommit> LARGE = List
      .of(new OffsetCommit(new TopicPartition("orders", 0), new Position(7, -1), "x".repeat(4_096)));

  private final Map<Integer, FakeLeadership> logs = new HashMap<>();
  private final HeapLedger heap = new HeapLedger(new HeapPlan(12 * LIMIT));
  private int led = PARTITIONS;
  private long nowMs;
  private int loads;
  private GroupMemory memory = GroupMemory.unlimited();
  private ReadAuthorizer rights = (_, _, _) -> true;
  private GroupCoordinators service = start();

  /** Like a real partition, a leadership that is asked for again starts at the current end of the log. */
  private FakeLeadership leadership(int partition) {
    FakeLeadership atEnd = logs.computeIfAbsent(partition, _ -> new FakeLeadership(1, List.of())).atEnd();
    atEnd.beforeReplay = () -> loads++;
    return atEnd;
  }

  private GroupCoordinators start() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("orders", 1, 1);
    log.add(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        log.create("offsets", PARTITIONS, 1).toString()));
    GroupCoordinators started = new GroupCoordinators(
        new FakeOffsetsTopic(PARTITIONS, partition -> partition < led, this::leadership), (_, task) -> {
          task.run();
          assertThat(memory.canKeepLoaded(-LIMIT)).as("at most one partition above the ceiling").isTrue();
        }, () -> new Now(++nowMs, nowMs), rights, memory, _ -> CompletableFuture.completedFuture(1L));
    started.onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
    for (int i = 0; i < 2 * PARTITIONS; i++) {
      started.runtime().round();
    }
    return started;
  }

  /** Sends a request, and retries it once if the coordinator is loading. */
  private <A> A call(GroupCall<A> call) {
    CompletableFuture<A> answer = service.call(call, 0);
    if (answer.isCompletedExceptionally()
        && ((OttlaException) answer.exceptionNow()).code() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
      service.runtime().round();
      answer = service.call(call, 0);
    }
    if (answer.isCompletedExceptionally()) {
      throw (OttlaException) answer.exceptionNow();
    }
    return answer.resultNow();
  }

  private void assertFails(GroupCall<?> call, ErrorCode code) {
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> call(call))
        .satisfies(failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private long restartWithTooMuch() {
    GROUPS.forEach(group -> call(new GroupCall.CommitForGroup(group, LARGE)));
    long stored = memory.used(Kind.OFFSETS);
    memory = new GroupMemory(heap.account(HeapShare.GROUP_OFFSETS), heap.account(HeapShare.GROUP_CONSUMERS));
    service = start();
    return stored;
  }

  @Test
  void everyGroupIsServedAndCanBeDeleted() {
    long stored = restartWithTooMuch();
    assertThat(stored).isGreaterThan(9 * LIMIT);
    assertThat(memory.used(Kind.OFFSETS)).isEqualTo(stored);
    assertThat(service.unloadedPartitions()).isGreaterThan(PARTITIONS / 2);
    assertThat(call(new GroupCall.ListGroups(IntStream.range(0, PARTITIONS).boxed().toList()))).hasSameSizeAs(GROUPS);
    assertFails(new GroupCall.CommitForGroup("new", LARGE), ErrorCode.BUSY);
    for (String group : GROUPS) {
      call(new GroupCall.CommitForGroup(group, LARGE));
      assertThat(call(new GroupCall.Committed(group))).isEqualTo(LARGE);
      call(new GroupCall.DeleteGroup(group));
    }
    nowMs += 30_000;
    IntStream.range(0, PARTITIONS).forEach(_ -> service.runtime().round());
    assertThat(service.unloadedPartitions()).isZero();
    assertThat(memory.used(Kind.OFFSETS)).isZero();
    call(new GroupCall.CommitForGroup("new", LARGE));
  }

  @Test
  void groupsYieldMemoryToTransactionsAndAreStillServed() {
    restartWithTooMuch();
    HeapAccount offsets = heap.account(HeapShare.GROUP_OFFSETS);
    assertThat(offsets.used()).isGreaterThan(2 * LIMIT);
    for (int i = 0; i < 16; i++) {
      heap.account(HeapShare.OPEN_TRANSACTIONS).add(LIMIT / 2);
      service.runtime().round();
    }
    assertThat(offsets.used()).isBetween(1L, LIMIT);
    GROUPS.forEach(group -> assertThat(call(new GroupCall.Committed(group))).isEqualTo(LARGE));
  }

  @Test
  void monitoringCausesNoLoads() {
    restartWithTooMuch();
    int before = loads;
    for (String group : GROUPS) {
      assertThat(service.forMonitoring().call(new GroupCall.Committed(group), 0)).isDone();
      service.runtime().round();
    }
    assertThat(loads).isPositive().isEqualTo(before);
  }

  @Test
  void theLimitAndTheUsageFollowTheLeaderships() {
    restartWithTooMuch();
    led = PARTITIONS / 4;
    service.runtime().round();
    assertThat(memory.limit()).isEqualTo(LIMIT / 4);
    led = 0;
    service.runtime().round();
    assertThat(memory.used(Kind.OFFSETS)).isZero();
  }

  @Test
  void anUnexpectedFailureInOneGroupFailsOnlyItsRequest() {
    rights = (_, _, _) -> {
      throw new IllegalStateException("a bug");
    };
    service = start();
    call(new GroupCall.CreateMember("g", "m", new MemberSettings(true, new TreeMap<>())));
    assertFails(new GroupCall.Subscribe("g", "m", new Subscription.Pattern(".*")), ErrorCode.INTERNAL);
    service.runtime().round();
    GROUPS.forEach(group -> assertThat(call(new GroupCall.CommitForGroup(group, LARGE))).isTrue());
  }
}
