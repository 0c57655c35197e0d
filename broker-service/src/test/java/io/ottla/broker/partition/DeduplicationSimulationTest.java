package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.DeduplicationSim.Bug;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class DeduplicationSimulationTest {
  private static final int SEEDS = Integer.getInteger("ottla.sim.seeds", 300);
  private static final int SEEDS_PER_BUG = 50;

  private static @Nullable String violation(long seed, Bug bug) {
    try {
      new DeduplicationSim(seed, bug).run();
      return null;
    } catch (AssertionError e) {
      return "seed " + seed + ": " + e.getMessage();
    }
  }

  @Test
  void everyRetriedRequestIsCommittedOnceAtTheOffsetsThatItsResultsReport() {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertThat(violation(seed, Bug.NONE)).isNull();
    }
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
    long seed = LongStream.range(0, SEEDS_PER_BUG).filter(one -> violation(one, bug) != null).findFirst().orElse(-1);
    assertThat(seed).as("the first seed that detects the bug").isNotNegative();
    assertThat(violation(seed, Bug.NONE)).isNull();
  }
}
