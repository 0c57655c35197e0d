package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirroredOffsetsTest extends GroupFixture {
  @BeforeEach
  void mirrorTheTopic() {
    topicsAre(topics.withMirrored(true));
  }

  private CoordinatorResult<Boolean> copy(long offset) {
    return coordinator.offsets().commitMirrored(GROUP, List.of(new OffsetCommit(orders(0), at(offset), "note")), now());
  }

  private CommittedOffset stored() {
    return Objects.requireNonNull(accepted(coordinator.offsets().committed(GROUP)).get(orders(0)));
  }

  @Test
  void aCopyReplacesAnEarlierCopyWithAnyOffsetAlsoAfterAFailover() {
    accepted(copy(9));
    failOver();
    accepted(copy(3));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 3L));
  }

  @Test
  void aCopyOnlyRaisesAClientsCommit() {
    accepted(copy(5));
    accepted(commitForGroup(orders(0), 9));
    failOver();
    accepted(copy(5));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 9L));
    accepted(copy(10));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 10L));
  }

  @Test
  void anOffsetCountsAsMirroredUntilAClientReplacesIt() {
    accepted(copy(5));
    assertThat(accepted(coordinator.offsets().mirrored(GROUP))).containsOnlyKeys(orders(0));
    accepted(commitForGroup(orders(0), 9));
    assertThat(accepted(coordinator.offsets().mirrored(GROUP))).isEmpty();
    assertThat(committed()).isEqualTo(Map.of(orders(0), 9L));
  }

  @Test
  void aGroupWithMembersIsUnchangedAndReportsOnlyAnOffsetThatIsTooLow() {
    accepted(copy(5));
    join("a", "orders");
    accepted(copy(2));
    assertThat(refused(copy(6))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
  }

  @Test
  void anUnchangedOffsetIsWrittenOnlyHourly() {
    accepted(copy(5));
    CommittedOffset first = stored();
    nowMs += 3_599_999;
    accepted(copy(5));
    assertThat(stored()).isEqualTo(first);
    nowMs += 1;
    accepted(copy(5));
    assertThat(stored().committedAtMs()).isEqualTo(first.committedAtMs() + 3_600_000);
  }

  @Test
  void aCopyIsRejectedAfterThePromotion() {
    topicsAre(topics.withMirrored(false));
    assertThat(refused(copy(5))).isEqualTo(ErrorCode.MIRROR_CONFLICT);
  }
}
