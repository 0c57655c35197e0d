package io.ottla.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeakyBucketTest {
  @Test
  void pausesHoldTheRateAndIdleTimeGivesLittleCredit() {
    LeakyBucket throttle = new LeakyBucket(1_000_000);
    for (long startMs : new long[] {-5_000, 1_000_000}) {
      long nowMs = startMs;
      for (int batch = 0; batch < 10_000; batch++) {
        nowMs += throttle.pauseMs(300, nowMs);
      }
      assertThat(nowMs - startMs).isBetween(2_950L, 3_000L);
    }
  }

  @Test
  void anUnlimitedRateNeverPauses() {
    assertThat(new LeakyBucket(Double.MAX_VALUE).pauseMs(Long.MAX_VALUE, 0)).isZero();
  }
}
