package io.ottla.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.DetectingSeeds;
import io.ottla.sim.quorum.SimQuorum.Production;
import io.ottla.sim.quorum.SimQuorum.SimulationFailure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each injected bug must violate an invariant with a seed that passes without the bug. */
@Tag("faults")
final class InjectedBugTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("quorum", 2_000);

  @ParameterizedTest
  @EnumSource(InjectedBug.class)
  void injectedBugIsFound(InjectedBug bug) {
    long detecting = DETECTING_SEEDS.find(bug.name(), seed -> {
      try {
        bug.quorum(seed).run();
        return false;
      } catch (SimulationFailure failure) {
        assertThat(failure).hasMessageContainingAll("seed " + seed, "FaultPlan[", "event", "-Dottla.sim.seed=" + seed);
        return true;
      }
    });
    new SimQuorum(detecting, Production.AS_IT_IS, false).run();
  }
}
