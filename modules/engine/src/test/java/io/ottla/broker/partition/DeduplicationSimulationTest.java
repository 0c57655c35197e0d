package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.DeduplicationSim.Bug;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeduplicationSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("deduplication", 50);

  private static @Nullable String violation(long seed, Bug bug) {
    try {
      new DeduplicationSim(seed, bug).run();
      return null;
    } catch (AssertionError e) {
      return "seed " + seed + ": " + e.getMessage();
    }
  }

  @Tag("simulation")
  @Test
  void everyRetriedRequestIsCommittedOnceAtTheOffsetsThatItsResultsReport() {
    SEEDS.forEach(seed -> new DeduplicationSim(seed, Bug.NONE).run());
  }

  @Test
  void clientsMakeProgressUnderTheFaults() {
    DeduplicationSim simulation = new DeduplicationSim(0, Bug.NONE);
    simulation.run();
    assertThat(simulation.acknowledged()).isGreaterThan(10);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsDetected(Bug bug) {
    long seed = DETECTING_SEEDS.find(bug.name(), one -> violation(one, bug) != null);
    assertThat(violation(seed, Bug.NONE)).isNull();
  }
}
