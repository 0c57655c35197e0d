package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.SeedRange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class RedriveSimulationTest {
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

  @Tag("simulation")
  @Test
  void everyDeadJobIsDeliveredUnchangedAndNoForgeryIs() {
    SeedRange.configured().forEach(seed -> new RedriveSim(seed, RedriveSim.Bug.NONE).run());
  }

  @Test
  void aSeedDeterminesARunWithCopiesAndForgeries() {
    List<RedriveSim.Summary> runs =
        IntStream.range(0, 4).mapToObj(seed -> new RedriveSim(seed, RedriveSim.Bug.NONE).run()).toList();
    assertThat(runs.getFirst()).isEqualTo(new RedriveSim(0, RedriveSim.Bug.NONE).run());
    assertThat(runs).anyMatch(run -> run.copiesDelivered() > 10 && run.forgeries() > 10);
  }

  @ParameterizedTest
  @CsvSource({"REPLAYS_ACCEPTED, after its acknowledgement", "ONE_LETTER_FOR_EACH_BATCH, is lost"})
  void anInjectedBugIsDetected(RedriveSim.Bug bug, String violation) {
    assertThatThrownBy(() -> {
      for (int seed = 0; seed < 20; seed++) {
        new RedriveSim(seed, bug).run();
      }
    }).hasMessageContaining(violation);
  }
}
