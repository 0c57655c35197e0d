package io.ottla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicationThrottleTest {
  private final ReplicationThrottle throttle = new ReplicationThrottle();

  @Test
  void anOverdraftDelaysThePeersThatAlreadyWait() {
    assertThat(throttle.acquire(1, 1_000, 0)).isZero();
    assertThat(throttle.acquire(2, 1_000, 0)).isEqualTo(50);
    throttle.charge(1, 5_000);

    assertThat(throttle.acquire(1, 1_000, 0)).isEqualTo(5_050);
    assertThat(throttle.acquire(2, 1_000, 0)).isEqualTo(5_000);
  }

  @Test
  void anIdleHourAllowsOnlyAShortBurst() {
    throttle.acquire(1, 1_000, 0);
    int sent = 0;
    while (throttle.acquire(2, 1_000, 3_600_000) == 0) {
      throttle.charge(2, throttle.grant());
      sent += throttle.grant();
    }
    assertThat(sent).isEqualTo(300);
  }

  @Test
  void aLowerRateDoesNotProlongAnEarlierDebt() {
    throttle.acquire(1, 1_000_000, 0);
    throttle.charge(1, 1_000_000);
    assertThat(throttle.acquire(1, 1_000, 0)).isEqualTo(1_000);
  }

  @Test
  void theLargestRateDoesNotOverflow() {
    for (long nowMs = 0; nowMs < 10; nowMs++) {
      assertThat(throttle.acquire(1, Long.MAX_VALUE, nowMs)).isZero();
      throttle.charge(1, throttle.grant());
    }
    assertThat(throttle.grant()).isEqualTo(Integer.MAX_VALUE);
  }
}
