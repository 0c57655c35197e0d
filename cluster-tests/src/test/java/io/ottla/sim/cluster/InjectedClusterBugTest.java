package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.sim.cluster.SimCluster.SimulationFailure;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulator bites: each injected bug breaks an invariant within so many seeds, where production breaks none. */
@ExtendWith(QuietLogs.class)
@Tag("extended")
final class InjectedClusterBugTest {
  private static final int SEEDS = Integer.getInteger("ottla.sim.bugSeeds", 300);

  /** Seeds that found the rare ones, tried first to save time. One that no longer does only costs the search. */
  private static final Map<String, Integer> FOUND_BY = Map.of("NO_ANSWER_IS_A_REFUSAL", 165,
      "FOLLOWER_TRUNCATES_TOO_LITTLE", 34, "ACCEPTS_OLD_PARTITION_EPOCHS", 37, "ACCEPTS_STALE_BROKER_EPOCHS", 37,
      "RECORDS_GET_THE_WALL_CLOCKS_TIME", 41, "LEADER_EPOCHS_ARE_NOT_FORCED", 87, "REMAINS_ARE_FORCED_IN_PLACE", 102,
      "WHO_SLEPT_TRUSTS_ITS_METADATA", 73, "CONFIRMATIONS_OF_OLDER_CONNECTIONS_COUNT", 39, "ISR_FROM_THE_ANSWER", 47);

  static Stream<Arguments> bugs() {
    return InjectedClusterBugs.all().map(bug -> Arguments.of(bug, FOUND_BY.get(bug.getName())));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void injectedBugIsFound(Production broken, @Nullable Integer foundBy) {
    SimulationFailure failure = Optional.ofNullable(foundBy)
        .flatMap(seed -> ClusterSeedRuns.failureOf(new SimCluster(seed, broken, false)))
        .or(() -> ClusterSeedRuns.firstFailure(SEEDS, () -> broken))
        .orElseThrow(() -> new AssertionError("not found within " + SEEDS + " seeds"));
    System.out.printf("%s%n", String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    assertThat(failure).hasMessageContaining("seed " + failure.seed()).hasMessageContaining("ClusterPlan[")
        .hasMessageContaining("-Dottla.sim.seed=" + failure.seed());
    assertThat(ClusterSeedRuns.failureOf(new SimCluster(failure.seed(), Production.AS_IT_IS, false))).isEmpty();
  }
}
