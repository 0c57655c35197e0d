package io.ottla.broker.queue.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.random.RandomSource;
import java.time.Instant;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryScheduleTest {
  private static final QueueSettings SETTINGS =
      new QueueSettings(20_000, 4, List.of(100L, 5_000L, QueueSettings.MAX_DELAY_MS), null, 10);
  private static final RandomSource LOWEST = new Fixed(_ -> 0);
  private static final RandomSource HIGHEST = new Fixed(bound -> bound - 1);
  private static final long NOW_MS = Instant.parse("2026-03-02T10:00:00Z").toEpochMilli();

  private record Fixed(IntUnaryOperator choice) implements RandomSource {
    @Override
    public int nextInt(int bound) {
      return choice.applyAsInt(bound);
    }

    @Override
    public long nextLong() {
      return 0;
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 100, 110", "2, 5000, 5500", "3, 604800000, 665280000"})
  void eachAttemptWaitsItsConfiguredTimePlusAtMostATenth(int attempt, long shortest, long longest) {
    assertThat(RetrySchedule.delayMs(SETTINGS, attempt, 0, LOWEST)).isEqualTo(shortest);
    assertThat(RetrySchedule.delayMs(SETTINGS, attempt, 0, HIGHEST)).isEqualTo(longest);
  }

  @Test
  void anEmptyScheduleHasNoWait() {
    assertThat(RetrySchedule.delayMs(new QueueSettings(20_000, 1, List.of(), null, 10), 1, 0, HIGHEST)).isZero();
  }

  @Test
  void retryAfterLengthensAWaitButNeverShortensIt() {
    assertThat(RetrySchedule.delayMs(SETTINGS, 2, 60_000, HIGHEST)).isEqualTo(60_000);
    assertThat(RetrySchedule.delayMs(SETTINGS, 2, 1_000, LOWEST)).isEqualTo(5_000);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      0                             | 0
      120                           | 120000
      3601                          | 3600000
      99999999999999999999999999999 | 3600000
      Mon, 02 Mar 2026 10:00:30 GMT | 30000
      Tue, 03 Mar 2026 10:00:00 GMT | 3600000
      Mon, 02 Mar 2026 09:00:00 GMT | 0
      Mon, 32 Mar 2026 10:00:30 GMT | 0
      -5                            | 0
      1.5                           | 0
      soon                          | 0
      ''                            | 0
                                    | 0
      """)
  void retryAfterIsSecondsOrADateAndAtMostAnHour(@Nullable String header, long expectedMs) {
    assertThat(RetrySchedule.retryAfterMs(header, NOW_MS)).isEqualTo(expectedMs);
  }
}
