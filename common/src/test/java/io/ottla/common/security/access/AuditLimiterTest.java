package io.ottla.common.security.access;

import static io.ottla.common.security.access.AuditLimiter.Verdict.DROP;
import static io.ottla.common.security.access.AuditLimiter.Verdict.DROP_FIRST;
import static io.ottla.common.security.access.AuditLimiter.Verdict.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditLimiterTest {
  private final AuditLimiter limiter = new AuditLimiter(2, 3);

  @Test
  void oneAddressCannotCrowdOutOthers() {
    assertThat(IntStream.range(0, 4).mapToObj(i -> limiter.offer("a", "entry " + i, 0)))
        .containsExactly(WRITE, WRITE, DROP_FIRST, DROP);
    assertThat(limiter.offer("b", "another", 0)).isEqualTo(WRITE);
    assertThat(limiter.takeDropped()).isEqualTo(2);
    assertThat(limiter.takeDropped()).isZero();
  }

  @Test
  void manyAddressesShareOneLimitUntilTheWindowEnds() {
    assertThat(IntStream.range(0, 1_000).mapToObj(i -> limiter.offer("host " + i, "entry " + i, i)))
        .filteredOn(WRITE::equals).hasSize(3);
    assertThat(limiter.takeDropped()).isEqualTo(997);
    assertThat(limiter.offer("a", "late", AuditLimiter.WINDOW_MS - 1)).isEqualTo(DROP_FIRST);
    assertThat(limiter.offer("a", "late", AuditLimiter.WINDOW_MS)).isEqualTo(WRITE);
  }

  @Test
  void anIdenticalEntryIsWrittenOncePerSecond() {
    assertThat(IntStream.of(0, 999, 1_000).mapToObj(nowMs -> limiter.offer("a", "same", nowMs)))
        .containsExactly(WRITE, DROP_FIRST, WRITE);
  }
}
