package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests which commits the coordinator accepts, and how long it retains them (G5, G6, G7). */
class GroupOffsetsTest extends GroupFixture {
  @Test
  void aMemberCommitsItsOwnPartitions() {
    join("a", "orders");
    join("b", "orders");
    accepted(commit("a", orders(3), 7));
    accepted(commit("a", orders(3), 5));
    assertThat(committed()).as("its member may go back").isEqualTo(Map.of(orders(3), 5L));
    assertThat(reason(commit("b", orders(3), 9), ErrorCode.ILLEGAL_GROUP_STATE)).contains("No current assignment");
    assertThat(refused(commit("a", orders(9), 9))).isEqualTo(ErrorCode.UNKNOWN_PARTITION);
    assertThat(refused(commit("a", new TopicPartition("none", 0), 9))).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    assertThat(reason(commit("a", orders(3), -1), ErrorCode.INCOMPLETE_REQUEST)).contains("negative");
  }

  @Test
  void everyFieldOfACommitSurvivesAFailover() {
    join("a", "orders");
    accepted(coordinator.offsets().commit(GROUP, "a", OptionalLong.empty(),
        List.of(new OffsetCommit(orders(1), new Position(7, 3), "note")), now()));
    failOver();
    assertThat(accepted(coordinator.offsets().committed(GROUP)).get(orders(1)))
        .isEqualTo(new CommittedOffset(new Position(7, 3), "note", now().epochMs(), false, 10));
  }

  @Test
  void aFencedMembersCommitIsRejected() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    join("b", "orders");
    pass(2_000);
    poll("b");
    pass(1_500);
    poll("b");
    assertThat(reason(commit("a", orders(0), 5), ErrorCode.ILLEGAL_GROUP_STATE)).contains("silent for too long");
    assertThat(reason(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now()),
        ErrorCode.ILLEGAL_GROUP_STATE)).contains("silent for too long");
    poll("a");
    assertThat(committed()).as("what it got before counts no longer").isEmpty();
  }

  @Test
  void aStaleEpochIsRejected() {
    long epoch = join("a", "orders").epoch();
    join("b", "orders");
    poll("a");
    assertThat(reason(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.of(epoch), now()),
        ErrorCode.ILLEGAL_GROUP_STATE)).contains("assignment has changed");
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(join("a", "orders").epoch()).isGreaterThan(epoch);
  }

  @Test
  void aCommitFromOutsideTheGroupRequiresThatNoSubscriberIsActive() {
    accepted(commitForGroup(orders(0), 3));
    join("a", "orders");
    assertThat(reason(commitForGroup(orders(0), 9), ErrorCode.ILLEGAL_GROUP_STATE)).contains("has active subscribers");
    create("alone", true);
    subscribe("alone", partitions(orders(0)));
    assertThat(reason(commit("alone", orders(0), 9), ErrorCode.ILLEGAL_GROUP_STATE)).contains("has active subscribers");
    pass(3_500);
    accepted(commitForGroup(orders(0), 1));
    accepted(commit("alone", orders(0), 2));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 2L));
  }

  @Test
  void deliveredOffsetsAreCommittedOnRequestAndWhenAnAutoCommitMemberIsDeleted() {
    create("a", false);
    subscribe("a", names("orders"));
    accepted(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now()));
    poll("a", Map.of(id(1, 0), 5L));
    poll("a", Map.of(id(1, 1), 6L));
    assertThat(committed()).isEmpty();
    accepted(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now()));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L, orders(1), 6L));
    accepted(coordinator.members().delete(GROUP, "a", now()));
    join("b", "orders");
    poll("b", Map.of(id(1, 0), 8L));
    accepted(coordinator.members().delete(GROUP, "b", now()));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 8L, orders(1), 6L));
  }

  @Test
  void aCommitClearsASeekEvenIfTheOffsetIsUnchanged() {
    create("a", false);
    subscribe("a", names("orders"));
    poll("a", Map.of(id(1, 0), 70L));
    accepted(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now()));
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(0)), now()));
    poll("a", Map.of(id(1, 0), 70L));
    accepted(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now()));
    failOver();
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(70));
  }

  @Test
  void noOffsetExpiresWhileTheClocksDisagree() {
    accepted(commitForGroup(orders(0), 7));
    coordinator.tick(new Now(nowMs + 70_000, 9_000_000_000L, 1_000_000_000, 9_000_000_000L));
    assertThat(committed()).isNotEmpty();
    coordinator.tick(new Now(nowMs + 140_000, 9_000_000_000L));
    assertThat(committed()).isEmpty();
  }

  @Test
  void aTopicDoesNotInheritTheOffsetsOfItsPredecessor() {
    join("a", "orders");
    accepted(commit("a", orders(0), 700));
    topicsAre(topics.without("orders").with("orders", 2, 4));
    assertThat(reason(commit("a", orders(0), 700), ErrorCode.ILLEGAL_GROUP_STATE)).as("it speaks of the old "
        + "one").contains("No current assignment");
    assertThat(committed()).isEmpty();
    assertThat(position(poll("a"), id(2, 0))).as("where its reset policy says").isEqualTo(at(0));
    pass(1);
    assertThat(log.records.getLast())
        .isEqualTo(GroupRecordFormat.write(new GroupEntry.OfOffset(GROUP, id(1, 0), null)));
  }

  @Test
  void offsetsExpireOnlyWhenAGroupHasLongBeenEmpty() {
    join("a", "orders");
    accepted(commit("a", orders(0), 7));
    for (int i = 0; i < 2_000; i++) {
      pass(1_000);
      poll("a");
    }
    assertThat(committed()).isNotEmpty();
    accepted(coordinator.members().delete(GROUP, "a", now()));
    pass(990_000);
    assertThat(committed()).isNotEmpty();
    pass(70_000);
    pass(70_000);
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
    failOver();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }

  @Test
  void onlyAGroupWithoutActiveConsumersCanBeDeleted() {
    join("a", "orders");
    accepted(commit("a", orders(0), 7));
    assertThat(reason(coordinator.deleteGroup(GROUP), ErrorCode.ILLEGAL_GROUP_STATE)).contains("has active consumers");
    subscribe("a", new Subscription.None());
    accepted(coordinator.deleteGroup(GROUP));
    assertThat(refused(coordinator.deleteGroup(GROUP))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(refused(coordinator.describe(GROUP, now()))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    failOver();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }
}
