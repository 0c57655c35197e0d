package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.time.TimeInterval;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a broker takes for the time before and after its clock was first compared with others. */
final class BrokerClockTest {
  private static final long TRUE_MS = 1_800_000_000_000L;
  private static final long DAY = 24 * 60 * 60_000L;

  private final DirectoryState directory = new DirectoryState(new MemoryDirectory());
  private long wallMs = TRUE_MS;

  private BrokerClock start() {
    return new BrokerClock(() -> 1_000, () -> wallMs, List.of(directory));
  }

  private static void compare(BrokerClock clock) {
    clock.onClocksCompared(TimeInterval.exactly(TRUE_MS), 1_000);
  }

  @Test
  void aNewBrokerKnowsTheTimeOnceClocksAgree() {
    BrokerClock clock = start();
    assertThat(clock.forRecords()).isEqualTo(TRUE_MS);
    compare(clock);
    assertThat(clock.now()).isEqualTo(TimeInterval.exactly(TRUE_MS));
  }

  @Test
  void afterABackwardJumpSchedulesFollowTheClockAndTheOffsetShowsTheLeadOfTimestamps() {
    BrokerClock clock = start();
    compare(clock);
    wallMs = TRUE_MS - DAY;
    clock.onClocksCompared(TimeInterval.exactly(wallMs), 1_000);

    assertThat(clock.forRecords()).isEqualTo(TRUE_MS);
    assertThat(clock.forSchedules()).isEqualTo(wallMs);
    assertThat(clock.aheadMs()).isEqualTo(-DAY);
  }

  /** A restart after a downtime looks the same. */
  @Test
  void afterAForwardJumpOnlyRetentionLags() {
    BrokerClock clock = start();
    compare(clock);
    wallMs = TRUE_MS + DAY;
    clock.onClocksCompared(TimeInterval.exactly(wallMs), 1_000);

    assertThat(clock.now().earliestMs()).isEqualTo(TRUE_MS);
    assertThat(clock.forSchedules()).isEqualTo(wallMs);
    assertThat(clock.aheadMs()).isZero();
  }

  @Test
  void schedulesIgnoreAClockThatDiffersFromTheMajority() {
    BrokerClock clock = start();
    for (long aheadMs : List.of(DAY, -DAY)) {
      wallMs = TRUE_MS + aheadMs;
      compare(clock);
      assertThat(clock.forSchedules()).isEqualTo(TRUE_MS);
      assertThat(clock.aheadMs()).isEqualTo(aheadMs);
    }
  }

  @Test
  void recordsThatANewBrokerGaveAWrongTimeAreNotOldOnceItKnowsTheRightOne() {
    wallMs = TRUE_MS - 8 * DAY;
    BrokerClock clock = start();
    clock.forRecords();
    wallMs = TRUE_MS;
    compare(clock);
    assertThat(clock.now().earliestMs()).isZero();
  }

  @Test
  void recordsOfAnEarlierProcessThatNotedNoTimeMayHaveAWrongOne() {
    directory.replaceManifest(List.of(new TopicIdPartition(new UUID(1, 2), 0)));
    BrokerClock clock = start();
    compare(clock);
    assertThat(clock.now().earliestMs()).isZero();
  }
}
