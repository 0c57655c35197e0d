package io.ottla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TailLeasesTest {
  private final TailLeases leases = new TailLeases();

  @Test
  void theSlowestFollowerWithALeaseDecides() {
    leases.onReset(2, 100, 0);
    leases.onReset(3, 150, 0);
    leases.onFetch(4, 10, 290, 0);
    assertThat(leases.lowestOffset(0)).isEqualTo(100);
    leases.onFetch(2, 200, 100, 0);
    assertThat(leases.lowestOffset(0)).isEqualTo(150);
  }

  @Test
  void aFollowerKeepsItsLeaseWhileItCatchesUp() {
    leases.onReset(2, 100, 0);
    for (long minute = 1; minute <= 10; minute++) {
      leases.onFetch(2, 100 * minute, 50 - minute, 60_000 * minute);
    }
    assertThat(leases.lowestOffset(700_000)).isEqualTo(1_000);
  }

  @Test
  void neitherRepeatedRequestsNorSlowProgressExtendALease() {
    leases.onReset(2, 100, 0);
    leases.onFetch(2, 100, 50, 0);
    leases.onReset(2, 100, 100_000);
    leases.onFetch(2, 101, 60, 100_000);
    leases.onFetch(2, 101, 55, 110_000);
    assertThat(leases.lowestOffset(119_999)).isEqualTo(101);
    leases.onReset(2, 100, 120_000);
    assertThat(leases.lowestOffset(120_000)).isEqualTo(Long.MAX_VALUE);

    leases.onReset(2, 500, 120_000);
    assertThat(leases.lowestOffset(120_000)).isEqualTo(500);
  }
}
