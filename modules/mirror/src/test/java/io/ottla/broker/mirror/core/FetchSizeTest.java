package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FetchSizeTest {
  private static final int MIB = 1024 * 1024;

  private final FetchSize size = new FetchSize(MIB, 32 * MIB);

  private void fetchThreeTimes(long bytesPerMs) {
    for (int i = 0; i < 3; i++) {
      size.onResponse(size.bytes(), size.bytes() / bytesPerMs);
    }
  }

  @Test
  void theLimitFollowsTheSpeedOfTheLink() {
    fetchThreeTimes(100_000);
    assertThat(size.bytes()).isEqualTo(32 * MIB);
    fetchThreeTimes(250);
    assertThat(size.bytes()).isBetween(2_400_000, 2_600_000);
    fetchThreeTimes(1);
    assertThat(size.bytes()).isEqualTo(FetchSize.MIN_BYTES);
    fetchThreeTimes(100_000);
    assertThat(size.bytes()).isEqualTo(4 * MIB);
  }

  @Test
  void smallResponsesSayNothingAboutTheLink() {
    size.onResponse(10_000, 0);
    size.onResponse(50, 250);
    assertThat(size.bytes()).isEqualTo(MIB);
  }

  @Test
  void aFailureLowersTheLimit() {
    size.onFailure();
    assertThat(size.bytes()).isEqualTo(MIB / 4);
  }
}
