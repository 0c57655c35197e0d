package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThrottleTest {
  private double load;
  private long now;
  private final Throttle throttle = new Throttle(() -> load, now);

  @Test
  void pausesGrowUpToALimitWhileTheCpusAreSaturatedAndThenShrinkAgain() {
    assertThat(factorAfter(30, 0.8)).isEqualTo(1);
    assertThat(factorAfter(2, 1)).isStrictlyBetween(1.0, 2.0);
    assertThat(factorAfter(30, 1)).isEqualTo(Throttle.MAX_FACTOR);
    assertThat(factorAfter(30, 0.5)).isEqualTo(1);
  }

  @Test
  void anUnknownLoadLeavesThePausesUnchanged() {
    assertThat(factorAfter(30, -1)).isEqualTo(1);
  }

  /** Many clients ask in each second. */
  private double factorAfter(int seconds, double cpuLoad) {
    load = cpuLoad;
    for (int i = 0; i < seconds * 100; i++) {
      now += Duration.ofMillis(10).toNanos();
      throttle.factor(now);
    }
    return throttle.factor(now);
  }
}
