package io.ottla.broker.transaction.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class TransactionSimulationTest {
  /** Only some runs end with removed markers, so five seeds are too few to check the coverage. */
  private static final SeedRange SEEDS = SeedRange.configured().times(4);
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("transaction", 1_000);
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

  @Tag("simulation")
  @Test
  void transactionsAreAtomicAndExactlyOnceUnderEveryFault() {
    LongAdder acknowledged = new LongAdder();
    LongAdder removedMarkers = new LongAdder();
    LongAdder suspected = new LongAdder();
    LongAdder backupPoints = new LongAdder();
    SEEDS.forEach(seed -> {
      TransactionSim simulation = new TransactionSim(seed, Bug.NONE, SEEDS.isReplay() ? System.out::println : null);
      assertThat(simulation.run()).as("anomalies").isEmpty();
      acknowledged.add(simulation.acknowledged());
      removedMarkers.add(simulation.removedMarkers());
      suspected.add(simulation.suspected());
      backupPoints.add(simulation.backupPoints());
    }, runs -> {
      assertThat(acknowledged.sum()).as("acknowledged transactions").isGreaterThan(10L * runs);
      assertThat(removedMarkers.sum()).as("markers that compaction has removed").isGreaterThan(runs);
      assertThat(suspected.sum()).as("transactions that appeared to hang").isGreaterThan(runs / 2);
      assertThat(backupPoints.sum()).as("backup points").isGreaterThan(runs);
    });
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    new TransactionSim(1, Bug.NONE, first::add).run();
    new TransactionSim(1, Bug.NONE, second::add).run();

    assertThat(first).isNotEmpty().isEqualTo(second);
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsReportedAsItsAnomalies(Bug bug) {
    Map<Long, Set<Anomaly>> reported = new HashMap<>();
    for (Anomaly anomaly : bug.anomalies()) {
      long seed = DETECTING_SEEDS.find(bug + "." + anomaly, one -> reported
          .computeIfAbsent(one, _ -> new TransactionSim(one, bug, null).run().keySet()).contains(anomaly));
      if (CONTROL_SEEDS.add(seed)) {
        assertThat(new TransactionSim(seed, Bug.NONE, null).run()).as("seed %d without the bug", seed).isEmpty();
      }
    }
  }
}
