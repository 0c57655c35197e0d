package io.ottla.broker.queue.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.PushThrottle.Attempt;
import io.ottla.broker.queue.core.PushThrottle.Kind;
import io.ottla.broker.queue.core.PushThrottle.Retry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Concurrent attempts, which the single-threaded coordinator of {@code PushWorkerTest} cannot show. */
class PushThrottleTest {
  private final PushThrottle throttle = new PushThrottle(null);
  private long timeMs;

  private Now now() {
    return new Now(timeMs, timeMs);
  }

  private Attempt begin() {
    return requireNonNull(throttle.begin(0, now()));
  }

  private Retry end(Attempt attempt, @Nullable Integer status, long retryAfterMs) {
    return throttle.end(attempt, status, retryAfterMs, false, () -> 100, now());
  }

  @Test
  void attemptsFromBeforeAPauseNeitherCountNorEndIt() {
    Attempt[] concurrent = {begin(), begin(), begin(), begin()};
    assertThat(end(concurrent[0], 429, 0)).isEqualTo(new Retry(Kind.SCHEDULED, 2_000));
    assertThat(end(concurrent[1], 429, 0)).isEqualTo(new Retry(Kind.CONCURRENT, 2_000));
    assertThat(end(concurrent[2], 429, 10_000)).isEqualTo(new Retry(Kind.CONCURRENT, 11_000));
    end(concurrent[3], 204, 0);
    assertThat(throttle.throttledUntilMs(0, now())).isEqualTo(10_000);
  }

  @Test
  void oneAttemptProbesAndEachSuccessAllowsAnother() {
    end(begin(), 504, 0);
    assertThat(throttle.begin(0, now())).isNull();
    timeMs += 1_000;
    assertThat(throttle.begin(1, now())).isNull();
    for (int limit = 2; limit < 5; limit++) {
      end(begin(), 204, 0);
      assertThat(throttle.limit(now())).isEqualTo(limit);
    }
  }

  @Test
  void aProbeWithoutAResponseContinuesTheOutage() {
    assertThat(end(begin(), null, 0)).isEqualTo(new Retry(Kind.SCHEDULED, 0));
    end(begin(), 502, 0);
    timeMs += 1_000;
    assertThat(end(begin(), null, 0).kind()).isEqualTo(Kind.PROBE);
    assertThat(throttle.throttledUntilMs(0, now())).isEqualTo(3_000);
  }

  @Test
  void thePausesEndAfterFifteenMinutesAndStartAgainInALaterOutage() {
    for (int pause = 0; pause < 3; pause++) {
      end(begin(), 429, 300_000);
      timeMs += 300_000;
    }
    assertThat(end(begin(), 429, 300_000)).isEqualTo(new Retry(Kind.LONG_OUTAGE, 300_000));
    assertThat(throttle.limit(now())).isEqualTo(1);
    end(begin(), 504, 0);
    assertThat(throttle.limit(now())).isEqualTo(2);
    assertThat(throttle.throttledUntilMs(1, now())).isNull();

    timeMs += 86_400_000;
    assertThat(end(begin(), 429, 0)).isEqualTo(new Retry(Kind.SCHEDULED, 2_000));
    assertThat(throttle.limit(now())).isZero();
  }

  @Test
  void aNewCoordinatorStartsSlowlyAfterAnOverload() {
    assertThat(new PushThrottle(new PushFailure(0, 429, "")).limit(now())).isEqualTo(1);
    assertThat(new PushThrottle(new PushFailure(0, 500, "")).limit(now())).isEqualTo(Integer.MAX_VALUE);
  }
}
