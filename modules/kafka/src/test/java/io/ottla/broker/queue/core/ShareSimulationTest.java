package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class ShareSimulationTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("queue-share", 100);

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger("io.ottla.broker");
  }

  /** Every failover would be logged. */
  @BeforeAll
  static void disableLogging() {
    logger().setLevel(Level.OFF);
  }

  @AfterAll
  static void enableLogging() {
    logger().setLevel(null);
  }

  private static boolean violates(long seed, ShareSim.Bug bug) {
    try {
      new ShareSim(seed, bug).run();
      return false;
    } catch (AssertionError e) {
      return true;
    }
  }

  @Tag("simulation")
  @Test
  void everyResultOfAnAcknowledgementIsTrueAndNoLeasesOverlap() {
    SeedRange.configured().dividedBy(4).forEach(seed -> new ShareSim(seed, ShareSim.Bug.NONE).run());
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void anInjectedBugIsDetected(ShareSim.Bug bug) {
    long seed = DETECTING_SEEDS.find(bug.name(), one -> violates(one, bug));
    assertThat(violates(seed, ShareSim.Bug.NONE)).isFalse();
  }
}
