package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.DetectingSeeds;
import io.ottla.sim.cluster.SimCluster.SimulationFailure;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each injected bug must violate an invariant with a seed that passes without the bug. */
@ExtendWith(QuietLogs.class)
@Tag("faults")
final class InjectedClusterBugTest {
  private static final DetectingSeeds DETECTING_SEEDS =
      new DetectingSeeds("cluster", Integer.getInteger("ottla.sim.bugSeeds", 2_000));

  static Stream<Arguments> bugs() {
    return InjectedClusterBugs.all().map(bug -> Arguments.of(bug.getName(), bug));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void injectedBugIsFound(String bug, Production broken) {
    long detecting = DETECTING_SEEDS.find(bug, seed -> {
      try {
        new SimCluster(seed, broken, false).run();
        return false;
      } catch (SimulationFailure failure) {
        assertThat(failure).hasMessageContainingAll("seed " + seed, "ClusterPlan[", "-Dottla.sim.seed=" + seed);
        return true;
      }
    });
    new SimCluster(detecting, Production.AS_IT_IS, false).run();
  }
}
