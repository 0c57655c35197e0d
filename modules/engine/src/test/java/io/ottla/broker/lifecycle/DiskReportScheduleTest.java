package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.HeartbeatResponse;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DiskReportScheduleTest {
  private final DiskReportSchedule schedule = new DiskReportSchedule(500, () -> new DiskReport(9, 1, 0, List.of(), 0));

  /** Sends a heartbeat that gets a response, and returns whether it carried a report. */
  private boolean beat(long nowMs, boolean fenced, long term) {
    boolean reported = schedule.next(nowMs) != null;
    schedule.onResponse(new HeartbeatResponse(fenced, false, true, term, 1, null));
    return reported;
  }

  @Test
  void oneHeartbeatInTwentyCarriesAReport() {
    assertThat(LongStream.range(0, 45).filter(number -> beat(number * 500, false, 1))).containsExactly(1L, 21L, 41L);
  }

  @Test
  void aNewControllerGetsAReportImmediatelyAndSoDoesOneThatHasUnfencedTheBroker() {
    assertThat(List.of(beat(0, false, 1), beat(1, false, 1), beat(2, false, 2), beat(3, true, 2), beat(4, false, 2),
        beat(5, false, 2))).containsExactly(false, true, false, true, false, true);
  }

  @Test
  void noReportFollowsAFailedHeartbeat() {
    beat(0, false, 1);
    assertThat(schedule.next(1)).isNotNull();

    assertThat(schedule.next(60_000)).isNull();
  }
}
