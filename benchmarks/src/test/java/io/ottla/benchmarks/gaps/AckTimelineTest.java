package io.ottla.benchmarks.gaps;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Gaps are found where they belong. */
class AckTimelineTest {
  private static final long MS = 1_000_000;

  private final AckTimeline timeline = new AckTimeline();

  private void acknowledgedAtMs(long... times) {
    for (long time : times) {
      timeline.acknowledged(time * MS);
    }
  }

  @Test
  void theGapInWhichSomethingHappenedCountsAndEarlierOnesDoNot() {
    acknowledgedAtMs(0, 500, 510, 600, 605);

    assertThat(timeline.longestGapMs(520 * MS)).isEqualTo(90);
  }

  @Test
  void acknowledgementsAfterATimeAreCountedWithoutTheOneAtIt() {
    acknowledgedAtMs(1, 2, 3);

    assertThat(timeline.countAfter(1 * MS)).isEqualTo(2);
  }
}
