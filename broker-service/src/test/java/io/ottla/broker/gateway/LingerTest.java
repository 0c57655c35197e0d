package io.ottla.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Nobody waits where it would be felt. */
class LingerTest {
  private final Linger linger = new Linger();

  private void batches(int count, long ms) {
    for (int i = 0; i < count; i++) {
      linger.batchBegun();
      linger.batchEnded(ms);
    }
  }

  @Test
  void aClientThatIsAloneNeverWaitsAndOthersThreeMillisecondsAtMost() {
    batches(100, 5_000);
    assertThat(linger.nanos()).isZero();
    linger.batchBegun();
    assertThat(linger.nanos()).isEqualTo(1_000_000);
    for (int i = 0; i < 10; i++) {
      linger.batchBegun();
    }
    assertThat(linger.nanos()).isEqualTo(3_000_000);
  }

  @Test
  void oneSlowBatchDelaysNobodyInAQuickCluster() {
    linger.batchBegun();
    batches(100, 0);
    batches(1, 5_000);
    assertThat(linger.nanos()).isZero();
  }
}
