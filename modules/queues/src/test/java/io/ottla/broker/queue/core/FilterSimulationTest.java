package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.SeedRange;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class FilterSimulationTest {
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
  void onlyMatchesAreDeliveredAndOnlyNonMatchesAreDiscarded() {
    SeedRange.configured().forEach(seed -> new FilterSim(seed, FilterSim.Bug.NONE).run());
  }

  @Test
  void aRunHasFilteredAndDeadRecords() {
    QueueCounts counts = new FilterSim(0, FilterSim.Bug.NONE).run();
    assertThat(List.of(counts.filtered(), counts.dead())).allMatch(count -> count > 10);
  }

  @ParameterizedTest
  @CsvSource({"ERROR_IS_A_NON_MATCH, has no dead letter", "FORMER_FILTER_APPLIES, is delivered but does not match"})
  void anInjectedBugIsDetected(FilterSim.Bug bug, String violation) {
    assertThatThrownBy(() -> {
      for (int seed = 0; seed < 20; seed++) {
        new FilterSim(seed, bug).run();
      }
    }).isInstanceOf(AssertionError.class).hasMessageContaining(violation);
  }
}
