package io.ottla.broker.transaction.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

@Tag("simulation")
class TransactionSimulationTest {
  private static final int SEEDS = Integer.getInteger("ottla.sim.seeds", 300);
  private static final long FIRST_SEED = Long.getLong("ottla.sim.firstSeed", 0);
  private static final int SEEDS_PER_BUG = 200;
  /** The seeds that have reported a bug, and were therefore also run without it. */
  private static final Set<Long> CONTROL_SEEDS = new HashSet<>();

  @BeforeAll
  static void silenceLogs() {
    logger().setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogs() {
    logger().setLevel(null);
  }

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger("io.ottla");
  }

  @Test
  void transactionsAreAtomicAndExactlyOnceUnderEveryFault() {
    Long traced = Long.getLong("ottla.sim.seed");
    if (traced != null) {
      assertThat(new TransactionSim(traced, Bug.NONE, System.out::println).run()).isEmpty();
      return;
    }
    long acknowledged = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      TransactionSim simulation = new TransactionSim(seed, Bug.NONE, null);
      assertThat(simulation.run()).as("anomalies; replay with -Dottla.sim.seed=%d", seed).isEmpty();
      acknowledged += simulation.acknowledged();
    }
    assertThat(acknowledged).as("acknowledged transactions").isGreaterThan(10L * SEEDS);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    new TransactionSim(1, Bug.NONE, first::add).run();
    new TransactionSim(1, Bug.NONE, second::add).run();

    assertThat(first).isNotEmpty().isEqualTo(second);
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsReportedAsItsAnomalies(Bug bug) {
    Set<Anomaly> missing = EnumSet.copyOf(bug.anomalies());
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS_PER_BUG && !missing.isEmpty(); seed++) {
      if (missing.removeAll(new TransactionSim(seed, bug, null).run().keySet()) && CONTROL_SEEDS.add(seed)) {
        assertThat(new TransactionSim(seed, Bug.NONE, null).run()).as("seed %d without the bug", seed).isEmpty();
      }
    }

    assertThat(missing).as("the anomalies that no seed has reported").isEmpty();
  }
}
