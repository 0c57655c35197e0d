package io.ottla.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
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
  void freshSeedsReplaceTheSecondHalfAtAnyScale() {
    properties.setProperty("ottla.sim.freshSeed", "5000");

    assertThat(range(0, 4).stream()).containsExactly(0L, 1L, 5000L, 5001L);
    assertThat(range(1, 1).times(4).stream()).containsExactly(4L, 5L, 5000L, 5001L);
    assertThat(range(0, 10).dividedBy(3).stream()).containsExactly(0L, 1L, 5000L);
    assertThat(range(0, 10).dividedBy(10).stream()).containsExactly(0L, 5000L);
  }

  @ParameterizedTest
  @ValueSource(longs = {4999, 5000, 5001})
  void freshSeedsDoNotRepeatFixedSeeds(long first) {
    properties.setProperty("ottla.sim.freshSeed", "5000");

    assertThat(range(first, 4).stream()).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void theConfiguredRangeDecidesWhichSeedsCountForCoverage() {
    assertThat(covered(SeedRange.from(properties))).containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(covered(range(0, 10).dividedBy(10))).containsExactly(0L);
    assertThat(covered(range(10, 100).dividedBy(10))).hasSize(10);
    assertThat(covered(range(10, 10).times(300))).isEmpty();
    assertThat(covered(range(0, 1))).isEmpty();
  }

  @Test
  void freshSeedsNeverCountForCoverage() {
    properties.setProperty("ottla.sim.freshSeed", "5000");

    assertThat(covered(range(0, 10))).containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(covered(range(10, 100).dividedBy(10))).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void aCoverageFailureNamesItsSeeds() {
    assertThatThrownBy(() -> range(0, 10).forEach(_ -> {}, runs -> assertThat(runs).isZero()))
        .hasMessageContaining("seeds 0 to 4");
  }

  /** Returns the seeds that run before the coverage check. */
  private static List<Long> covered(SeedRange range) {
    List<Long> seeds = new ArrayList<>();
    List<Long> covered = new ArrayList<>();
    range.forEach(seeds::add, runs -> {
      assertThat(seeds).isNotEmpty().hasSize(runs);
      covered.addAll(seeds);
    });
    assertThat(seeds).isEqualTo(range.stream().boxed().toList());
    return covered;
  }

  @Test
  void aScaledRangeIsNeverEmpty() {
    assertThat(range(25, 1).dividedBy(10).stream()).containsExactly(2L);
  }

  @Test
  void aReplayRunsItsSeedAtAnyScale() {
    properties.setProperty("ottla.sim.seed", "42");
    properties.setProperty("ottla.sim.freshSeed", "5000");

    assertThat(covered(range(10, 100))).isEmpty();
    assertThat(range(10, 100).times(60).stream()).containsExactly(42L);
    assertThat(range(10, 100).dividedBy(5).stream()).containsExactly(42L);
  }

  @Test
  void aFailureNamesItsSeed() {
    assertThatThrownBy(() -> range(10, 5).forEach(seed -> assertThat(seed).isLessThan(12)))
        .hasMessageContaining("-Dottla.sim.seed=12");
  }
}
