package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the cluster under many seeds. {@code -Dottla.sim.seed=N} replays one and prints every step. */
@ExtendWith(QuietLogs.class)
final class ClusterSimulationTest {
  private static SimCluster.Result run(long seed, boolean verbose) {
    return new SimCluster(seed, Production.AS_IT_IS, verbose).run();
  }

  @Tag("simulation")
  @Test
  void everySeedKeepsEveryInvariant() {
    SeedRange range = SeedRange.configured();
    if (range.isReplay()) {
      System.out.println(run(range.first(), true));
      return;
    }
    ClusterSeedRuns runs = new ClusterSeedRuns();
    range.forEachPart(part -> {
      runs.runAll(part);
      System.out.println("cluster simulation: " + runs);
      assertThat(runs.failures()).isEmpty();
    }, seeds -> {
      // A simulation in which nothing happens keeps every invariant; make sure that things happened.
      assertThat(runs.acknowledged()).isGreaterThan(50L * seeds);
      assertThat(runs.elections()).isGreaterThan(3L * seeds);
      assertThat(runs.recordsRead()).isGreaterThan(100L * seeds);
      if (range.kind() == SeedRange.Kind.LARGE) {
        assertThat(runs.reports()).isGreaterThan(100L * seeds);
        assertThat(runs.faults()).containsOnlyKeys(ClusterFaults.Kind.values());
      }
    });
  }

  @Test
  void sameSeedGivesTheSameTranscript() {
    for (long seed = 1; seed <= 3; seed++) {
      assertThat(run(seed, false)).isEqualTo(run(seed, false));
    }
    assertThat(run(1, false).hash()).isNotEqualTo(run(2, false).hash());
  }
}
