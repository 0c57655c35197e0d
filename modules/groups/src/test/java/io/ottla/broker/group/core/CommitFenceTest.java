package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitFenceTest extends KafkaFixture {
  private static final long OLD = 1;
  private static final long NEW = 2;

  private Sender member(boolean classic) {
    if (classic) {
      formClassicGroup(null, null);
    }
    return sender("a", classic ? 2 : accepted(joinByHeartbeat("a", null)).epoch());
  }

  private CoordinatorResult<?> commitOn(long connection, Sender sender, long offset) {
    return coordinator.kafkaOffsets().commit(sender, connection, List.of(new OffsetCommit(orders(0), at(offset), "")),
        null, now());
  }

  private List<Long> stored() {
    return accepted(coordinator.kafkaOffsets().fetch(GROUP, List.of(orders(0)), now())).values().stream()
        .map(offset -> offset.position().offset()).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstAttemptOfARetriedCommitDoesNotUndoTheNextCommit(boolean classic) {
    Sender member = member(classic);
    accepted(commitOn(NEW, member, 78));
    accepted(commitOn(NEW, member, 80));

    assertThat(refused(commitOn(OLD, member, 78))).isEqualTo(ErrorCode.STALE_CONNECTION);
    accepted(commitOn(OLD, member, 80));
    assertThat(refused(commitOn(OLD, member, 78))).isEqualTo(ErrorCode.STALE_CONNECTION);
    assertThat(stored()).containsExactly(80L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDelayedCommitDoesNotUndoARewind(boolean classic) {
    Sender member = member(classic);
    accepted(commitOn(NEW, member, 80));
    accepted(commitOn(NEW, member, 5));
    accepted(commitOn(NEW, member, 6));

    assertThat(refused(commitOn(OLD, member, 80))).isEqualTo(ErrorCode.STALE_CONNECTION);
    assertThat(stored()).containsExactly(6L);
  }

  @Test
  void aMemberWithAConnectionPoolAdvancesOnEveryConnection() {
    Sender member = member(true);
    for (long offset = 1; offset <= 4; offset++) {
      accepted(commitOn(offset % 2 == 0 ? OLD : NEW, member, offset));
      assertThat(stored()).containsExactly(offset);
    }
  }

  @Test
  void oneMemberDoesNotFenceAnother() {
    accepted(commitOn(NEW, member(true), 80));
    accepted(commitOn(OLD, sender("b", 2), 5));
    assertThat(stored()).containsExactly(5L);
  }

  @Test
  void anAdministratorResetsOffsetsOnAnyConnection() {
    accepted(commitOn(NEW, sender("", -1), 80));
    accepted(commitOn(OLD, sender("", -1), 5));
    assertThat(stored()).containsExactly(5L);
  }
}
