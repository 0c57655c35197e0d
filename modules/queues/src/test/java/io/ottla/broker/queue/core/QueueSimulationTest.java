package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class QueueSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("queue", 100);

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

  private static @Nullable String violation(long seed, QueueSim.Bug bug) {
    try {
      new QueueSim(seed, bug).run();
      return null;
    } catch (AssertionError e) {
      return "seed " + seed + ": " + e.getMessage();
    }
  }

  @Tag("simulation")
  @Test
  void everyRecordHasOneHolderAtATimeAndIsAcknowledgedOrDeadLetteredOnce() {
    SEEDS.forEach(seed -> new QueueSim(seed, QueueSim.Bug.NONE).run());
  }

  @Test
  void aRunHasAcknowledgementsDeadLettersAndFailovers() {
    QueueSim.Summary summary = new QueueSim(0, QueueSim.Bug.NONE).run();
    assertThat(List.of(summary.acknowledged(), summary.deadLetters(), (long) summary.revocations(),
        (long) summary.failovers()))
        .allMatch(count -> count > 10);
  }

  @Test
  void retentionAndCompactionRemoveBothSettledAndExpiredRecords() {
    for (long policy : List.of(0L, 1L)) {
      assertThat(LongStream.range(0, 10).mapToObj(i -> new QueueSim(policy + 3 * i, QueueSim.Bug.NONE).run())
          .anyMatch(summary -> summary.removedEarly() > 0 && summary.lost() > 0)).as("policy %d", policy).isTrue();
    }
  }

  @Test
  void aSeedDeterminesTheRun() {
    assertThat(new QueueSim(1, QueueSim.Bug.NONE).run()).isEqualTo(new QueueSim(1, QueueSim.Bug.NONE).run());
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsDetected(QueueSim.Bug bug) {
    long seed = DETECTING_SEEDS.find(bug.name(), one -> violation(one, bug) != null);
    assertThat(violation(seed, QueueSim.Bug.NONE)).isNull();
  }
}
