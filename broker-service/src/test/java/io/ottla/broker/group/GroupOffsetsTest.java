package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Whose commits count, and how long (G5, G6, G7). */
class GroupOffsetsTest extends GroupFixture {
  @Test
  void aMemberCommitsItsOwnPartitions() {
    join("a", "orders");
    join("b", "orders");
    accepted(commit("a", orders(3), 7));
    accepted(commit("a", orders(3), 5));
    assertThat(committed()).as("its member may go back").isEqualTo(Map.of(orders(3), 5L));
    assertThat(refused(commit("b", orders(3), 9))).isEqualTo(GroupError.NOT_ASSIGNED);
    assertThat(refused(commit("a", orders(9), 9))).isEqualTo(GroupError.UNKNOWN_PARTITION);
    assertThat(refused(commit("a", new TopicPartition("none", 0), 9))).isEqualTo(GroupError.UNKNOWN_TOPIC);
    assertThat(refused(commit("a", orders(3), -1))).isEqualTo(GroupError.INVALID_OFFSET);
  }

  @Test
  void theWholeValueIsKept() {
    join("a", "orders");
    accepted(coordinator.offsets().commit(GROUP, "a", OptionalLong.empty(),
        List.of(new OffsetCommit(orders(1), new Position(7, 3), "note")), now()));
    failOver();
    assertThat(accepted(coordinator.offsets().committed(GROUP)).get(orders(1)))
        .isEqualTo(new CommittedOffset(new Position(7, 3), "note", now().epochMs(), false, 10));
  }

  @Test
  void aFencedMembersCommitIsRefused() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    join("b", "orders");
    pass(2_000);
    poll("b");
    pass(1_500);
    poll("b");
    assertThat(refused(commit("a", orders(0), 5))).isEqualTo(GroupError.FENCED_MEMBER);
    assertThat(refused(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now())))
        .isEqualTo(GroupError.FENCED_MEMBER);
    poll("a");
    assertThat(committed()).as("what it got before counts no longer").isEmpty();
  }

  @Test
  void anEpochThatIsOverIsRefused() {
    long epoch = join("a", "orders").epoch();
    join("b", "orders");
    poll("a");
    assertThat(refused(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.of(epoch), now())))
        .isEqualTo(GroupError.STALE_MEMBER_EPOCH);
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(join("a", "orders").epoch()).isGreaterThan(epoch);
  }

  @Test
  void withoutAMemberOnlyAnEmptyGroupIsCommittedTo() {
    accepted(commitForGroup(orders(0), 3));
    join("a", "orders");
    assertThat(refused(commitForGroup(orders(0), 9))).isEqualTo(GroupError.GROUP_NOT_EMPTY);
    create("alone", true);
    subscribe("alone", partitions(orders(0)));
    assertThat(refused(commit("alone", orders(0), 9))).isEqualTo(GroupError.GROUP_NOT_EMPTY);
    pass(3_500);
    accepted(commitForGroup(orders(0), 1));
    accepted(commit("alone", orders(0), 2));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 2L));
  }

  @Test
  void whatWasDeliveredIsCommittedOnDemandAndAtTheEnd() {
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
  void aCommitEndsASeekAlsoWhereItChangesNothing() {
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
  void nothingExpiresWhileTheClocksAreInDoubt() {
    accepted(commitForGroup(orders(0), 7));
    coordinator.tick(new Now(nowMs + 70_000, 9_000_000_000L, 1_000_000_000));
    assertThat(committed()).isNotEmpty();
    coordinator.tick(new Now(nowMs + 140_000, 9_000_000_000L));
    assertThat(committed()).isEmpty();
  }

  @Test
  void aTopicDoesNotInheritTheOffsetsOfItsPredecessor() {
    join("a", "orders");
    accepted(commit("a", orders(0), 700));
    topicsAre(topics.without("orders").with("orders", 2, 4));
    assertThat(refused(commit("a", orders(0), 700))).as("it speaks of the old one").isEqualTo(GroupError.NOT_ASSIGNED);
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
  void onlyAGroupThatNobodyReadsInIsDeleted() {
    join("a", "orders");
    accepted(commit("a", orders(0), 7));
    assertThat(refused(coordinator.deleteGroup(GROUP))).isEqualTo(GroupError.GROUP_NOT_EMPTY);
    subscribe("a", new Subscription.None());
    accepted(coordinator.deleteGroup(GROUP));
    assertThat(refused(coordinator.deleteGroup(GROUP))).isEqualTo(GroupError.UNKNOWN_GROUP);
    assertThat(refused(coordinator.describe(GROUP, now()))).isEqualTo(GroupError.UNKNOWN_GROUP);
    failOver();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }
}
