package io.ottla.broker.runtime;

import static io.ottla.common.metadata.settings.ThrottleConfigs.FOLLOWER_RATE;
import static io.ottla.common.metadata.settings.ThrottleConfigs.LEADER_RATE;
import static io.ottla.common.metadata.settings.ThrottleConfigs.RATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.UsageMessages.CopyUsage;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replication throttle between the production leaders and fetchers of three brokers, on a simulated clock. */
class ThrottledCopyTest extends SteppedBrokers {
  private void setRate(long bytesPerSecond) {
    set(ConfigResource.CLUSTER, RATE.name(), bytesPerSecond);
  }

  @Test
  void aLeaderSharesItsRateAmongFollowersAndPartitions() {
    setRate(-1);
    set(ConfigResource.broker(1), LEADER_RATE.name(), 20_000);
    UUID wide = topic(4, 40, 1);
    UUID narrow = topic(1, 160, 1);
    addReplica(wide, 2);
    addReplica(narrow, 3);
    run(10_000);

    assertThat(broker(1).manager.throttleStats().sent().bytes()).isCloseTo(200_000, withinPercentage(3));
    assertThat(end(3, narrow)).isBetween(95L, 105L);
    assertThat(IntStream.range(0, 4).mapToLong(partition -> replica(2, wide, partition).log().logEndOffset()))
        .allMatch(batches -> batches >= 23 && batches <= 27);
  }

  @Test
  void aFollowerSharesItsRateAmongLeaders() {
    set(ConfigResource.broker(3), FOLLOWER_RATE.name(), 20_000);
    UUID first = topic(1, 150, 1);
    UUID second = topic(1, 150, 2);
    addReplica(first, 3);
    addReplica(second, 3);
    run(10_000);

    assertThat(List.of(end(3, first), end(3, second))).allMatch(batches -> batches >= 95 && batches <= 105);
    assertThat(broker(3).manager.throttleStats().received().bytes()).isCloseTo(200_000, withinPercentage(3));
  }

  @Test
  void aRateBelowOneBatchIsKeptOnAverageAndANewRateAppliesImmediately() {
    setRate(100);
    UUID topic = topic(1, 100, 1);
    addReplica(topic, 2);
    run(25_000);
    assertThat(end(2, topic)).isEqualTo(3);
    assertThat(progress(1).copies().getFirst().stalledMs()).isZero();

    setRate(0);
    run(2_000);
    assertThat(end(2, topic)).isEqualTo(3);
    setRate(20_000);
    run(2_000);
    assertThat(end(2, topic)).isBetween(40L, 45L);
    setRate(-1);
    run(3 * STEP_MS);
    assertThat(end(2, topic)).isEqualTo(100);
  }

  @Test
  void aCopyEndsAlthoughProducersAreFasterAndTheLeaderChanges() {
    setRate(20_000);
    UUID topic = topic(1, 40, 1, 2);
    addReplica(topic, 3);
    run(3 * STEP_MS);
    for (int step = 0; step < 120; step++) {
      if (step == 50) {
        changeIsr(topic, 2, 1, 2);
      }
      if (step == 75) {
        assertThat(end(3, topic)).isBetween(25L, 35L);
      }
      append(topic, 0);
      run(STEP_MS);
    }

    assertThat(end(3, topic)).isEqualTo(160);
    assertThat(broker(3).manager.throttleStats().received().bytes()).isEqualTo(40 * BATCH_BYTES);
  }

  @Test
  void aCopyKeepsItsEndWhenRetentionOvertakesIt() {
    setRate(1_000);
    UUID topic = topic(1, 40, 1);
    addReplica(topic, 2);
    run(200);
    IntStream.range(0, 40).forEach(_ -> append(topic, 0));
    replica(1, topic, 0).changeLog(committed -> replica(1, topic, 0).log().deletion().raiseLogStart(38, committed) > 0);
    run(4_000);

    assertThat(end(2, topic)).isEqualTo(80);
  }

  @Test
  void aThrottledCopyDelaysNoOtherPartitionOfTheSameBrokers() {
    setRate(1);
    UUID moving = topic(1, 10, 1);
    UUID busy = topic(1, 1, 1, 2);
    addReplica(moving, 2);
    run(200);

    CompletableFuture<AppendOutcome> written = append(busy, 0);
    run(2 * STEP_MS);
    assertThat(written).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
    assertThat(end(2, moving)).isEqualTo(1);
  }

  @Test
  void aReplicaThatOnlyCatchesUpAfterARestartIsNotThrottledEvenIfItsLogIsEmpty() throws Exception {
    setRate(1);
    UUID topic = topic(1, 0, 1, 2, 3);
    stop(3);
    changeIsr(topic, 1, 1, 2);
    IntStream.range(0, 20).forEach(_ -> append(topic, 0));
    run(200);
    restart(3);
    run(2 * STEP_MS);

    assertThat(end(3, topic)).isEqualTo(20);
  }

  @Test
  void anAddedReplicaThatWasInSyncCatchesUpUnthrottledWhileItsReassignmentContinues() throws Exception {
    setRate(-1);
    UUID topic = topic(1, 10, 1, 2);
    addReplica(topic, 3);
    run(200);
    changeIsr(topic, 1, 1, 2, 3);
    setRate(0);
    stop(3);
    changeIsr(topic, 1, 1, 2);
    IntStream.range(0, 20).forEach(_ -> append(topic, 0));
    run(200);
    restart(3);
    run(200);

    assertThat(state(topic, 0).adding()).containsExactly(3);
    assertThat(end(3, topic)).isEqualTo(30);
  }

  @ParameterizedTest
  @CsvSource({"false, false, 30", "true, false, 30", "true, true, 0"})
  void aNewLeaderThrottlesAnAddedReplicaThatWasInSyncOnlyIfItsLogIsGone(boolean restarts, boolean losesDisk,
      long expectedEnd) throws Exception {
    setRate(-1);
    UUID topic = topic(1, 10, 1, 2);
    addReplica(topic, 3);
    run(200);
    changeIsr(topic, 1, 1, 2, 3);
    setRate(0);
    if (restarts) {
      stop(3);
    }
    changeIsr(topic, 2, 1, 2);
    IntStream.range(0, 20).forEach(_ -> append(topic, 0));
    if (losesDisk) {
      disks.remove(3);
    }
    if (restarts) {
      run(200);
      restart(3);
    }
    run(200);

    assertThat(end(3, topic)).isEqualTo(expectedEnd);
    assertThat(replica(3, topic, 0).following().copyEnd() != null).as("the follower has started a copy")
        .isEqualTo(restarts);
  }

  @Test
  void aReplacedDiskIsThrottledAcrossARestartUntilThePartitionFallsBelowMinIsr() throws Exception {
    setRate(10_000);
    UUID topic = topic(1, 100, 1, 2, 3);
    stop(3);
    changeIsr(topic, 1, 1, 2);
    disks.remove(3);
    restart(3);
    run(1_000);
    assertThat(end(3, topic)).isBetween(8L, 12L);
    stop(3);
    restart(3);
    run(1_000);
    assertThat(end(3, topic)).isBetween(18L, 24L);

    setRate(0);
    run(200);
    stop(2);
    changeIsr(topic, 1, 1);
    run(2 * STEP_MS);
    assertThat(end(3, topic)).isEqualTo(100);
  }

  @Test
  @Timeout(30)
  void bothBrokersEndAWaitWhenTheirThrottleIsDue() {
    setRate(10_000);
    UUID topic = topic(1, 20, 1);
    addReplica(topic, 2);
    for (int step = 0; step < 10 && end(2, topic) == 0; step++) {
      run(STEP_MS);
    }
    FetchRequest request = Objects.requireNonNull(rounds(2, new FetcherId(1, 1)).next(nowMs));
    assertThat(request.copyBytes()).isNull();
    assertThat(request.maxWaitMs()).isBetween(1, 100);

    FetchRequest accepting = new FetchRequest(request.clusterId(), 2, request.brokerEpoch(), request.requestSeq(), 0, 1,
        request.maxBytes(), request.partitions(), request.session(), BATCH_BYTES);
    assertThat(send(1, accepting, 600_000).join().header().partitions()).isEmpty();
  }

  @Test
  void theLeaderReportsTheBytesTheRateAndAStall() {
    setRate(10_000);
    UUID topic = topic(1, 100, 1);
    addReplica(topic, 2);
    run(4_000);

    assertThat(progress(1).bytes()).isEqualTo(100 * BATCH_BYTES);
    CopyUsage copy = progress(1).copies().getFirst();
    assertThat(copy.bytesRemaining()).isBetween(58_000L, 62_000L);
    assertThat(copy.bytesPerSecond()).isCloseTo(10_000, withinPercentage(5));
    assertThat(copy.stalledMs()).isZero();

    stop(2);
    run(46_000);
    assertThat(progress(1).copies().getFirst().bytesPerSecond()).isZero();
    assertThat(progress(1).copies().getFirst().stalledMs()).isGreaterThanOrEqualTo(46_000);
  }
}
