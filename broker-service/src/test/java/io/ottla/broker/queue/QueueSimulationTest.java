package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class QueueSimulationTest {
  private static final int SEEDS = Integer.getInteger("ottla.sim.seeds", 300);
  private static final int SEEDS_PER_BUG = 100;

  private static @Nullable String violation(long seed, QueueSim.Bug bug) {
    try {
      new QueueSim(seed, bug).run();
      return null;
    } catch (AssertionError e) {
      return "seed " + seed + ": " + e.getMessage();
    }
  }

  @Test
  void everyRecordHasOneHolderAtATimeAndIsAcknowledgedOrDeadLetteredOnce() {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertThat(violation(seed, QueueSim.Bug.NONE)).isNull();
    }
  }

  @Test
  void aRunHasAcknowledgementsDeadLettersAndFailovers() {
    QueueSim.Summary summary = new QueueSim(0, QueueSim.Bug.NONE).run();
    assertThat(List.of(summary.acknowledged(), summary.deadLetters(), (long) summary.failovers()))
        .allMatch(count -> count > 10);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsDetected(QueueSim.Bug bug) {
    long seed = LongStream.range(0, SEEDS_PER_BUG).filter(one -> violation(one, bug) != null).findFirst().orElse(-1);
    assertThat(seed).as("the first seed that detects the bug").isNotNegative();
    assertThat(violation(seed, QueueSim.Bug.NONE)).isNull();
  }
}
