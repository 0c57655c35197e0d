package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class OrderSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("queue-order", 300);

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger("io.ottla.broker");
  }

  /** Every failover and every failed copy would be logged. */
  @BeforeAll
  static void disableLogging() {
    logger().setLevel(Level.OFF);
  }

  @AfterAll
  static void enableLogging() {
    logger().setLevel(null);
  }

  private static @Nullable String violation(long seed, OrderSim.Bug bug) {
    try {
      new OrderSim(seed, bug).run();
      return null;
    } catch (AssertionError e) {
      return "seed " + seed + ": " + e.getMessage();
    }
  }

  @Tag("simulation")
  @Test
  void aKeyHasOneLeaseAtATimeInOffsetOrderAndIsNeverBlockedForEver() {
    SEEDS.forEach(seed -> new OrderSim(seed, OrderSim.Bug.NONE).run());
  }

  @Test
  void aSeedDeterminesARunWithRedrivesCopiesFailoversAndChangesOfTheSetting() {
    OrderSim.Summary run = new OrderSim(0, OrderSim.Bug.NONE).run();
    assertThat(List.of(run.checked(), run.copies(), run.redriven(), run.failovers(), run.changes()))
        .allMatch(count -> count > 0);
    assertThat(new OrderSim(0, OrderSim.Bug.NONE).run()).isEqualTo(run);
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsDetected(OrderSim.Bug bug) {
    long seed = DETECTING_SEEDS.find(bug.name(), one -> violation(one, bug) != null);
    assertThat(violation(seed, OrderSim.Bug.NONE)).isNull();
  }
}
