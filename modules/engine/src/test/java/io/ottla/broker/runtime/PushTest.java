package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 leads, and pushes to brokers 2 and 3. */
class PushTest extends PushingBrokers {
  private static final int OVERDUE_MS = 1_000;
  private static final int WINDOW_BYTES = 10 << 20;
  private static final int LAG_MS = 40_000;

  private UUID topic = new UUID(0, 0);

  @BeforeEach
  void createTopic() {
    log.setLevel(MetadataLevel.RELEASE_0_5);
    topic = topic(3, 0, 1, 2, 3);
  }

  private CompletableFuture<AppendOutcome> append() {
    CompletableFuture<AppendOutcome> outcome = append(topic, 0);
    runTasks();
    return outcome;
  }

  private long highWatermark(int broker) {
    return replica(broker, topic, 0).highWatermark();
  }

  private int flushes(int broker) {
    return Objects.requireNonNull(disks.get(broker)).flushes();
  }

  private LeaderReplica leader() {
    return Objects.requireNonNull(replica(1, topic, 0).core().leader());
  }

  private List<Integer> proposedIsr() {
    return leader().propose(broker(1).manager, nowMs).stream().flatMap(proposal -> proposal.newIsr().stream())
        .map(IsrProposal.Member::brokerId).toList();
  }

  /** Checks that the next append reaches both followers without a fetch. */
  private void assertPushed() {
    CompletableFuture<AppendOutcome> outcome = append();
    finish();
    assertThat(outcome.getNow(null)).isInstanceOf(AppendOutcome.Ok.class);
    assertThat(List.of(end(2, topic), end(3, topic))).containsOnly(end(1, topic));
  }

  @Test
  void aRequestCostsTwoPushesTwoReportsAndOneConcurrentFlushOnEachBroker() {
    assertPushed(); // creates the journals
    run(100);
    List<Integer> before = Stream.of(1, 2, 3).map(this::flushes).toList();
    CompletableFuture<AppendOutcome> outcome = append();
    assertThat(pushes).extracting(Sent::to).containsExactlyInAnyOrder(2, 3);
    deliverPushes();
    assertThat(Stream.of(1, 2, 3).map(this::flushes)).as("flushes before the transfer").isEqualTo(before);
    assertThat(reports).isEmpty();
    List.of(1, 2, 3).forEach(this::flush);
    assertThat(Stream.of(1, 2, 3).map(this::flushes)).isEqualTo(before.stream().map(count -> count + 1).toList());
    assertThat(reports).extracting(Sent::to).containsExactly(1, 1);
    deliverReports();
    assertThat(outcome).isDone();
    assertThat(pushes).isEmpty();
    assertThat(fetchedBytes).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void nothingIsAcknowledgedBeforeEveryReplicaHasFlushed(int slow) {
    hung.add(slow);
    CompletableFuture<AppendOutcome> outcome = append();
    run(500);
    assertThat(end(slow, topic)).isEqualTo(1);
    assertThat(outcome).isNotDone();
    hung.clear();
    finish();
    assertThat(outcome).isDone();
  }

  @Test
  void aFollowerReceivesWhileItFlushesAndReportsOnlyWhatItHasFlushed() {
    assertPushed();
    CompletableFuture<AppendOutcome> first = append();
    deliverPushes();
    List<CompletableFuture<AppendOutcome>> second = new ArrayList<>();
    Objects.requireNonNull(disks.get(2)).duringNextForce(() -> {
      second.add(append());
      deliverPushes();
    });
    List.of(2, 3, 1).forEach(this::flush);
    deliverReports();
    assertThat(end(2, topic)).isEqualTo(3);
    assertThat(first).isDone();
    assertThat(second.getFirst()).isNotDone();
    finish();
    assertThat(second.getFirst()).isDone();
  }

  @Test
  void partitionsShareAPushAndAReport() {
    EventLoop.coalescing(() -> IntStream.range(0, 3).forEach(partition -> append(topic, partition)));
    assertThat(pushes).hasSize(2).allSatisfy(sent -> assertThat(sent.message().partitions()).hasSize(3));
    deliverPushes();
    flush(2);
    assertThat(reports).singleElement().satisfies(sent -> assertThat(sent.message().partitions()).hasSize(3));
  }

  @Test
  void theHighWatermarkFollowsAfterADelayAndThenNothingIsSent() {
    assertPushed();
    assertThat(highWatermark(2)).isZero();
    run(100);
    assertThat(highWatermark(2)).isEqualTo(1);
    nowMs += 2 * OVERDUE_MS;
    FetchRequest idle = Objects.requireNonNull(rounds(2, 1).next(nowMs));
    assertThat(idle.partitions()).isEmpty();
    assertThat(exchange(1, idle).header().partitions()).isEmpty();
  }

  @Test
  void aFollowerWithConsumersGetsTheHighWatermarkImmediately() {
    var _ = Objects.requireNonNull(broker(2).manager.nearest(new TopicIdPartition(topic, 0), new OffsetSpec.At(0)))
        .read(new TopicIdPartition(topic, 0), new OffsetSpec.At(0), Isolation.READ_COMMITTED, 1_000, 1, 0,
            HeldMemory.unlimited())
        .join();
    assertPushed();
    assertThat(List.of(highWatermark(2), highWatermark(3))).containsExactly(1L, 0L);
  }

  @Test
  void aLostPushIsFetchedOnceItIsOverdue() {
    CompletableFuture<AppendOutcome> outcome = append();
    pushes.clear();
    run(OVERDUE_MS);
    assertThat(outcome).isNotDone();
    run(100);
    assertThat(outcome).isDone();
    assertPushed();
  }

  @Test
  void aLostReportIsRepeatedInAFetch() {
    CompletableFuture<AppendOutcome> outcome = append();
    deliverPushes();
    List.of(1, 2, 3).forEach(this::flush);
    reports.clear();
    run(OVERDUE_MS + 100);
    assertThat(outcome).isDone();
    assertThat(fetchedBytes).isZero();
  }

  @Test
  void aLostHighWatermarkIsRepeated() {
    assertPushed();
    notReading.put(2, new ArrayList<>());
    nowMs += 50;
    runTimers();
    assertThat(pushes.removeIf(sent -> sent.to() == 2)).isTrue();
    Objects.requireNonNull(notReading.remove(2)).forEach(Runnable::run);
    run(OVERDUE_MS + 100);
    assertThat(highWatermark(2)).isEqualTo(1);
  }

  @Test
  void aNewConnectionRepeatsTheUnconfirmedPushesImmediately() {
    CompletableFuture<AppendOutcome> outcome = append();
    pushes.clear();
    connection++;
    run(3 * STEP_MS);
    assertThat(outcome).isDone();
  }

  @Test
  void aGapMakesTheFollowerFetchImmediately() {
    append();
    pushes.clear();
    CompletableFuture<AppendOutcome> outcome = append();
    finish();
    assertThat(end(2, topic)).isZero();
    run(2 * STEP_MS);
    assertThat(outcome).isDone();
    assertPushed();
  }

  @Test
  void aRepeatedPushAddsNoRecords() {
    append();
    Sent<Push> push = pushes.element();
    finish();
    deliver(push);
    assertThat(end(push.to(), topic)).isEqualTo(1);
    run(5 * STEP_MS);
    CompletableFuture<AppendOutcome> outcome = append();
    run(2 * STEP_MS);
    assertThat(outcome).isDone();
  }

  @Test
  void aPushOfADeposedLeaderIsIgnored() {
    append();
    Sent<Push> late = pushes.stream().filter(sent -> sent.to() == 3).findFirst().orElseThrow();
    pushes.clear();
    changeIsr(topic, 2, 1, 2, 3);
    run(100);
    deliver(late);
    assertThat(end(3, topic)).isZero();
    assertPushed();
  }

  @Test
  void aPushForAnotherLastEpochIsRejected() {
    assertPushed();
    append();
    Sent<Push> real = pushes.remove();
    Push.Partition part = real.message().partitions().getFirst();
    deliver(new Sent<>(real.to(), new Push(1, 0, List.of(new Push.Partition(topic, 0, part.fetchSeq(),
        part.leaderEpoch(), part.offset(), part.lastEpoch() + 1, part.highWatermark(), part.batches())))));
    assertThat(end(real.to(), topic)).isEqualTo(1);
  }

  @Test
  void aReportOfAnEarlierLeadershipConfirmsNothing() {
    append();
    pushes.removeIf(sent -> sent.to() == 2);
    deliverPushes();
    flush(3);
    Sent<Report> late = reports.remove();
    changeIsr(topic, 2, 1, 2, 3);
    run(100);
    changeIsr(topic, 1, 1, 2, 3);
    run(100);
    hung.add(3);
    CompletableFuture<AppendOutcome> outcome = append();
    reports.add(late);
    finish();
    assertThat(late.message().partitions().getFirst().durableOffset()).isEqualTo(end(1, topic));
    assertThat(outcome).isNotDone();
  }

  @Test
  void theRefreshOfASessionKeepsTheNewerReports() {
    assertPushed();
    run(31_000);
    assertThat(leader().followerLag()).isZero();
    assertPushed();
    assertThat(fetchedBytes).isZero();
  }

  @Test
  void aNewLogStartReachesFollowersThatReceivePushes() {
    assertPushed();
    CompletableFuture<Long> deleted = Objects.requireNonNull(broker(1).manager.direct(new TopicIdPartition(topic, 0)))
        .deleteRecords(1, 60_000);
    for (int i = 0; i < 10; i++) {
      append();
      run(STEP_MS);
    }
    assertThat(deleted).isCompletedWithValue(1L);
    assertThat(replica(2, topic, 0).log().logStartOffset()).isEqualTo(1);
    assertPushed();
  }

  @Test
  void aFollowerThatDoesNotReadHoldsOnePush() {
    notReading.put(2, new ArrayList<>());
    IntStream.range(0, 50).forEach(_ -> append());
    assertThat(pushes).filteredOn(sent -> sent.to() == 2).hasSize(1);
    Objects.requireNonNull(notReading.remove(2)).forEach(Runnable::run);
    runTasks();
    assertThat(pushes).filteredOn(sent -> sent.to() == 2).hasSize(2);
    finish();
    assertThat(highWatermark(1)).isEqualTo(50);
  }

  @Test
  void pushesPauseUntilAnOverdueFollowerFetchesAgain() {
    nowMs += OVERDUE_MS;
    append();
    assertThat(pushes).isEmpty();
    fetch(2);
    assertThat(pushes).extracting(Sent::to).containsExactly(2);
  }

  @Test
  void aPushThatWaitsForASlowLinkIsNotOverdue() {
    notReading.put(2, new ArrayList<>());
    append();
    pushes.removeIf(sent -> sent.to() == 2);
    run(3 * OVERDUE_MS);
    assertThat(fetchedBytes).isZero();
  }

  /** The follower has received the whole log, so only its durable offset shows the lag. */
  @Test
  void aFollowerWhoseFlushHangsLeavesTheIsrOfAnIdlePartition() {
    hung.add(3);
    append();
    run(LAG_MS);
    assertThat(end(3, topic)).isEqualTo(1);
    assertThat(proposedIsr()).containsExactly(1, 2);
  }

  @Test
  void aFollowerWhoseFlushHangsGetsOneWindowAndRejoinsUnderLoad() {
    hung.add(3);
    for (int i = 0; i < 3 * WINDOW_BYTES / BATCH_BYTES / 2; i++) {
      append(topic, 0);
      if (i % 100 == 0) {
        finish();
      }
    }
    finish();
    assertThat(end(3, topic) * BATCH_BYTES).isBetween(WINDOW_BYTES / 2L, (long) WINDOW_BYTES + BATCH_BYTES);
    changeIsr(topic, 1, 1, 2);
    run(5 * OVERDUE_MS);
    assertThat(end(3, topic) * BATCH_BYTES).as("with one response").isLessThan(WINDOW_BYTES + (2 << 20));
    assertThat(highWatermark(1)).isEqualTo(end(1, topic));

    hung.clear();
    for (int round = 0; round < 20 && !leader().maximalIsr().contains(3); round++) {
      nowMs += STEP_MS;
      fetch(2);
      fetch(3);
      append(); // each fetch of broker 3 finds that the high watermark has advanced
      finish();
    }
    assertThat(leader().maximalIsr()).contains(3);
  }

  @Test
  void aFollowerThatIsAlwaysOnePushBehindStaysInTheIsr() {
    append();
    for (long end = nowMs + LAG_MS; nowMs < end; nowMs += 100) {
      List.of(2, 3).forEach(this::fetch);
      deliverPushes();
      append();
      List.of(1, 2, 3).forEach(this::flush);
      append();
      deliverReports();
    }
    assertThat(proposedIsr()).isEmpty();
    assertThat(fetchedBytes).isZero();
  }
}
