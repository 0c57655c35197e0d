package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.SeedRange;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link RecoveryLife} with many seeds, and with each injected bug. */
class RecoverySimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured().times(3);
  private static final int SEARCH_LIMIT = 500;

  @Tag("simulation")
  @Test
  void recoveryFromAnOutdatedCopyLosesNoAcknowledgedRecord() {
    LongAdder elected = new LongAdder();
    LongAdder adopted = new LongAdder();
    LongAdder kept = new LongAdder();
    SEEDS.forEach(seed -> {
      RecoveryLife life = new RecoveryLife(seed, null);
      life.live();
      elected.add(life.elected);
      adopted.add(life.adopted);
      kept.add(life.keptTopics);
    }, runs -> {
      assertThat(elected.sum()).as("elections without an operator").isGreaterThan(runs);
      assertThat(adopted.sum()).as("reports that extended the metadata").isGreaterThan(runs);
      assertThat(kept.sum()).as("logs of unknown topics").isGreaterThan(runs);
    });
  }

  @ParameterizedTest
  @EnumSource(RecoveryLife.Bug.class)
  void injectedBugIsDetected(RecoveryLife.Bug bug) {
    assertThat(LongStream.range(0, SEARCH_LIMIT).filter(seed -> detects(seed, bug)).findFirst()).isPresent();
  }

  private static boolean detects(long seed, RecoveryLife.Bug bug) {
    try {
      new RecoveryLife(seed, bug).live();
      return false;
    } catch (AssertionError e) {
      return String.valueOf(e.getMessage()).startsWith(bug.violation);
    }
  }
}
