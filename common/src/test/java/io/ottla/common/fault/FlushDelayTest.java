package io.ottla.common.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FlushDelayTest {
  private static long flushMs(NodeFaults faults) throws IOException {
    long start = System.nanoTime();
    faults.beforeFlush();
    return Duration.ofNanos(System.nanoTime() - start).toMillis();
  }

  @Test
  void thePermanentDelayAddsToAFaultAndOutlastsIt() throws IOException {
    NodeFaults faults = NodeFaults.of(true, 10);
    assertThat(flushMs(faults)).isGreaterThanOrEqualTo(10);
    faults.storage(new StorageFaults(true, 0, 10, false, false));
    assertThat(flushMs(faults)).isGreaterThanOrEqualTo(20);
    faults.storage(StorageFaults.NONE);
    assertThat(flushMs(faults)).isGreaterThanOrEqualTo(10);
  }

  @Test
  void theDelayRequiresFaultInjection() {
    assertThat(NodeFaults.of(false, 10)).isSameAs(NodeFaults.OFF);
  }
}
