package io.ottla.broker.remote.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  @Test
  void anUploadIsChargedForItsBytes() {
    AtomicLong charged = new AtomicLong();
    RateLimit limit = charged::addAndGet;
    MemoryBucket bucket = new MemoryBucket();

    bucket.put("a", limit.limit(Content.of(new byte[100_000])));

    assertThat(charged).hasValue(100_000);
    assertThat(bucket.bytes("a")).hasSize(100_000);
  }

  @Test
  void aTransferAboveTheRateWaits() {
    MonotonicClock clock = MonotonicClock.system();

    RateLimit.of(1_000L, clock).acquire(100);

    assertThat(clock.millis()).isGreaterThanOrEqualTo(75);
  }
}
