package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.wire.broker.LostReplica;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Broker 1 is elected with a copy of its disk that has 3 of the 10 committed records (P48, P49). */
class RestoredLeaderTest extends SteppedBrokers {
  private UUID electRestoredBroker(List<Integer> elr) throws InterruptedException {
    UUID topic = topic(1, 3, 1, 2, 3);
    MemoryDisk copy = Objects.requireNonNull(disks.get(1)).snapshot(new Random(1));
    IntStream.range(0, 7).forEach(_ -> append(topic, 0));
    run(5 * STEP_MS);
    stop(1);
    disks.put(1, copy);
    log.change(topic, 0, List.of(2, 3), 2);
    restart(1);
    log.add(new PartitionChange(topic, 0, null, List.of(1), elr, null, null, null, 1, null, null));
    publish();
    return topic;
  }

  private List<LostReplica> reportedAsLost(UUID topic) {
    replica(1, topic, 0).isr().check();
    return broker(1).manager.storageReport().lostReplicas();
  }

  @Test
  void theLeaderResignsAndThePartitionKeepsItsRecords() throws InterruptedException {
    UUID topic = electRestoredBroker(List.of(2));
    assertThat(reportedAsLost(topic)).isEmpty();
    run(1_000);

    assertThat(List.of(end(1, topic), end(2, topic), end(3, topic))).containsExactly(3L, 10L, 10L);
    assertThat(reportedAsLost(topic)).containsExactly(
        new LostReplica(topic, 0, state(topic, 0).leaderEpoch(), state(topic, 0).partitionEpoch()));
    assertThat(append(topic, 0).join()).isInstanceOfSatisfying(AppendOutcome.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));

    log.add(new PartitionChange(topic, 0, null, List.of(2), List.of(), null, null, null, 2, null, null));
    publish();
    run(1_000);
    assertThat(List.of(end(1, topic), end(2, topic), end(3, topic))).containsOnly(10L);
    assertThat(reportedAsLost(topic)).isEmpty();
    assertThat(replica(2, topic, 0).following().isDiverged()).isFalse();
  }

  @Test
  void withoutAnEligibleReplicaTheLeaderFirstAddsItsSuccessorToTheIsr() throws InterruptedException {
    UUID topic = electRestoredBroker(List.of());
    run(1_000);
    assertThat(reportedAsLost(topic)).isEmpty();
    assertThat(Objects.requireNonNull(replica(1, topic, 0).core().leader()).maximalIsr()).containsExactly(1, 2);

    changeIsr(topic, 1, 1, 2);
    assertThat(reportedAsLost(topic)).hasSize(1);
  }

  @Test
  void aLeaderThatHasCommittedOtherRecordsContinues() throws InterruptedException {
    UUID topic = electRestoredBroker(List.of());
    set(ConfigResource.topic(log.image().topic(topic).orElseThrow().name()), "min.insync.replicas", 1);
    assertThat(append(topic, 0).join()).isInstanceOf(AppendOutcome.Ok.class);
    run(1_000);

    assertThat(reportedAsLost(topic)).isEmpty();
    assertThat(append(topic, 0).join()).isInstanceOf(AppendOutcome.Ok.class);
    assertThat(List.of(end(1, topic), end(2, topic), end(3, topic))).containsExactly(5L, 10L, 10L);
    assertThat(Objects.requireNonNull(replica(1, topic, 0).core().leader()).maximalIsr()).containsExactly(1);
    assertThat(replica(2, topic, 0).following().isDiverged()).isTrue();
    assertThat(ObsoleteLogs.mayBeOnlyCopy(log.image(), replica(2, topic, 0), state(topic, 0))).isTrue();
  }
}
