package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PreferredLeaderBalancerTest {
  /** Two full batches leave an imbalance below the threshold. */
  private static final int PARTITIONS = 2_100;

  private final TestCluster cluster = TestCluster.withBrokers(3);

  private long returned(UUID topic) {
    return IntStream.range(0, PARTITIONS).filter(i -> cluster.partition(topic, i).leader() == 1).count();
  }

  @Test
  void theBatchesFollowEachOtherUntilAllLeadershipsAreBack() {
    UUID topic = cluster.topic("t", Collections.nCopies(PARTITIONS, List.of(1, 2, 3)));
    cluster.kill(1);
    cluster.join(1);
    for (int i = 0; i < PARTITIONS; i++) {
      assertThat(cluster.alter(topic, i, 2, 3, 1).error()).isNull();
    }
    for (int second = 0; second < 120 && returned(topic) == 0; second++) {
      cluster.pass(1_000, 1, 2, 3);
    }

    cluster.pass(1_000, 1, 2, 3);

    assertThat(returned(topic)).isEqualTo(PARTITIONS);
  }
}
