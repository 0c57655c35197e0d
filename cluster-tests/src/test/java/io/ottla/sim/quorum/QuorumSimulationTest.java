package io.ottla.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.SeedRange;
import io.ottla.sim.quorum.SimQuorum.Production;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the quorum under many seeds. {@code -Dottla.sim.seed=N} replays one and prints every step. */
final class QuorumSimulationTest {
  private static SimQuorum.Result run(long seed, boolean verbose) {
    return new SimQuorum(seed, Production.AS_IT_IS, verbose).run();
  }

  @Tag("simulation")
  @Test
  void everySeedKeepsEveryInvariant() {
    SeedRange range = SeedRange.configured();
    if (range.isReplay()) {
      System.out.println(run(range.first(), true));
      return;
    }
    SeedRuns runs = new SeedRuns();
    range.forEachPart(part -> {
      runs.runAll(part);
      System.out.println("quorum simulation: " + runs);
      assertThat(runs.failures()).isEmpty();
    }, seeds -> {
      // A simulation in which nothing happens keeps every invariant; make sure that things happened.
      assertThat(runs.sum().elections()).isGreaterThan(3L * seeds);
      assertThat(runs.sum().acknowledged()).isGreaterThan(30L * seeds);
      assertThat(runs.sum().reads()).isGreaterThan(10L * seeds);
      assertThat(runs.sum().voterChanges()).isGreaterThan(seeds);
      assertThat(runs.sum().snapshotsInstalled()).isGreaterThan(seeds);
    });
    if (range.count() >= 300) {
      assertThat(runs.faults()).containsOnlyKeys(FaultKind.values());
    }
  }

  @Test
  void sameSeedGivesTheSameTranscript() {
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(run(seed, false)).isEqualTo(run(seed, false));
    }
    assertThat(run(1, false).hash()).isNotEqualTo(run(2, false).hash());
  }
}
