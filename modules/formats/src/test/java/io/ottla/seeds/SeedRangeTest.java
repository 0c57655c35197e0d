package io.ottla.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedRangeTest {
  private final Properties properties = new Properties();

  private SeedRange range(long first, int count) {
    properties.setProperty("ottla.sim.firstSeed", Long.toString(first));
    properties.setProperty("ottla.sim.seeds", Integer.toString(count));
    return SeedRange.from(properties);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7, 1 << 28})
  void adjacentRangesRemainAdjacentWhenScaled(long first) {
    SeedRange small = range(first, 10);
    SeedRange large = range(first + 10, 100);

    assertThat(small.times(300).end()).isEqualTo(large.times(300).first());
    assertThat(small.dividedBy(10).end()).isEqualTo(large.dividedBy(10).first());
    assertThat(large.times(300).count()).isEqualTo(30_000);
    assertThat(large.dividedBy(10).count()).isEqualTo(10);
  }

  @Test
  void theConfiguredCountDecidesWhetherCoverageIsChecked() {
    assertThat(range(0, 10).times(300).checksCoverage()).isFalse();
    assertThat(range(10, 100).dividedBy(10).checksCoverage()).isTrue();
  }

  @Test
  void aScaledRangeIsNeverEmpty() {
    assertThat(range(25, 1).dividedBy(10).stream()).containsExactly(2L);
  }

  @Test
  void aReplayRunsItsSeedAtAnyScale() {
    properties.setProperty("ottla.sim.seed", "42");

    assertThat(range(10, 100).times(60).stream()).containsExactly(42L);
    assertThat(range(10, 100).dividedBy(5).stream()).containsExactly(42L);
  }

  @Test
  void aFailureNamesItsSeed() {
    assertThatThrownBy(() -> range(10, 5).forEach(seed -> assertThat(seed).isLessThan(12)))
        .hasMessageContaining("-Dottla.sim.seed=12");
  }
}
