package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/** How an administrator reads, restores and deletes the commits and start positions of a group. */
class StoredOffsetsTest extends GroupFixture {
  private SortedMap<TopicPartition, CommittedOffset> stored() {
    return accepted(coordinator.offsets().positions(GROUP, now()));
  }

  @Test
  void startPositionsAreReturnedOnlyOnRequest() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
    assertThat(stored().values()).extracting(CommittedOffset::isStart).containsExactly(false, true, true, true);
  }

  @Test
  void aRestoredStartPositionSurvivesAFailoverAndConsumersResumeThere() {
    accepted(
        coordinator.offsets().commitForGroup(GROUP, List.of(new OffsetCommit(orders(1), at(7), "", true)), null,
            now()));
    pass(70_000);
    failOver();
    assertThat(committed()).isEmpty();
    assertThat(position(join("a", "orders"), id(1, 1))).isEqualTo(at(7));
    poll("a");
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(position(join("b", "orders"), id(1, 1))).isEqualTo(at(7));
  }

  @Test
  void offsetsAreDeletedInOneTopicWhileTheGroupReadsAnother() {
    topicsAre(topics.with("refunds", 2, 2));
    join("a", "orders", "refunds");
    poll("a", Map.of(id(1, 0), 5L, id(2, 0), 3L));
    poll("a");
    assertThat(reason(coordinator.offsets().deleteInTopic(GROUP, "refunds"), ErrorCode.ILLEGAL_GROUP_STATE))
        .contains("reads that topic");
    subscribe("a", names("orders"));
    accepted(coordinator.offsets().deleteInTopic(GROUP, "refunds"));
    poll("a");
    failOver();
    assertThat(stored().keySet()).containsExactly(orders(0), orders(1), orders(2), orders(3));
  }

  @Test
  void offsetsAreKeptWhileAPatternOrAManualAssignmentReadsTheTopic() {
    accepted(commitForGroup(orders(0), 1));
    create("a", false);
    for (Subscription reading : List.of(new Subscription.Pattern("ord.*"), partitions(orders(3)))) {
      subscribe("a", reading);
      assertThat(reason(coordinator.offsets().deleteInTopic(GROUP, "orders"), ErrorCode.ILLEGAL_GROUP_STATE))
          .contains("reads that topic");
      subscribe("a", new Subscription.None());
    }
    assertThat(committed()).hasSize(1);
  }

  @Test
  void deletingOffsetsNeedsAnExistingGroupAndTopic() {
    assertThat(refused(coordinator.offsets().deleteInTopic(GROUP, "orders"))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    accepted(commitForGroup(orders(0), 1));
    assertThat(refused(coordinator.offsets().deleteInTopic(GROUP, "none"))).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
  }
}
