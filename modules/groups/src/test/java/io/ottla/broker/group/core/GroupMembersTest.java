package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.core.GroupDescription.State;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the assignment of partitions, and their transfer from one member to another (G3, G4). */
class GroupMembersTest extends GroupFixture {
  private static final MemberSettings PLAIN = new MemberSettings(false, new TreeMap<>());

  @Test
  void theOnlyMemberIsAssignedAllPartitionsImmediately() {
    Assignment assignment = join("a", "orders");
    assertThat(owned(assignment)).containsExactly(id(1, 0), id(1, 1), id(1, 2), id(1, 3));
    assertThat(assignment.complete()).isTrue();
  }

  @Test
  void aPartitionGoesToItsNewOwnerWhenTheOldOnePolls() {
    join("a", "orders");
    coordinator.takeChangedGroups();
    Assignment waiting = join("b", "orders");
    assertThat(owned(waiting)).isEmpty();
    assertThat(waiting.complete()).isFalse();
    assertThat(coordinator.takeChangedGroups()).containsExactly(GROUP);
    assertThat(owned(poll("b"))).isEmpty();
    assertThat(accepted(coordinator.describe(GROUP, now())).state()).isEqualTo(State.RECONCILING);

    assertThat(owned(poll("a"))).containsExactly(id(1, 0), id(1, 1));
    assertThat(owned(accepted(coordinator.members().assignment(GROUP, "b", now())))).containsExactly(id(1, 2),
        id(1, 3));
    assertThat(accepted(coordinator.describe(GROUP, now())).state()).isEqualTo(State.STABLE);
  }

  @Test
  void aNewSubscriptionReleasesOnlyThePartitionsOfUnsubscribedTopics() {
    topicsAre(topics.with("payments", 2, 2));
    join("a", "orders", "payments");
    join("b", "orders");
    Assignment assignment = subscribe("a", names("orders"));
    assertThat(owned(assignment)).as("it may still be at work on these").hasSize(4);
    assertThat(assignment.complete()).isFalse();
  }

  @Test
  void thePartitionsOfADeletedOrUnsubscribedMemberAreReleased() {
    join("a", "orders");
    join("b", "orders");
    subscribe("a", new Subscription.None());
    assertThat(owned(poll("b"))).hasSize(4);
    join("c", "orders");
    accepted(coordinator.members().delete(GROUP, "b", now()));
    assertThat(owned(poll("c"))).hasSize(4);
    assertThat(refused(coordinator.members().delete(GROUP, "b", now()))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberWhoseSessionExpiresLosesItsPartitionsAndRejoinsWithItsNextPoll() {
    join("a", "orders");
    join("b", "orders");
    pass(2_000);
    poll("b");
    pass(1_500);
    assertThat(owned(poll("b"))).hasSize(4);
    assertThat(owned(poll("a"))).isEmpty();
    poll("b");
    assertThat(owned(poll("a"))).hasSize(2);
  }

  @Test
  void aLongPollKeepsTheSessionAlive() {
    join("a", "orders");
    accepted(beginPoll("a", 30_000));
    pass(9_000);
    assertThat(accepted(coordinator.members().describe(GROUP, "a", now())).assigned()).hasSize(4);
  }

  @Test
  void aMemberThatStaysInactiveIsRemoved() {
    join("a", "orders");
    pass(4_000);
    pass(7_000);
    assertThat(refused(beginPoll("a", 0))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void newTopicsAndPartitionsAreAssigned() {
    create("a", true);
    assertThat(owned(subscribe("a", new Subscription.Pattern("pay.*")))).isEmpty();
    coordinator.takeChangedGroups();
    topicsAre(topics.with("payments", 2, 1));
    assertThat(coordinator.takeChangedGroups()).containsExactly(GROUP);
    assertThat(owned(poll("a"))).containsExactly(id(2, 0));
    topicsAre(topics.with("payments", 2, 2));
    assertThat(owned(poll("a"))).containsExactly(id(2, 0), id(2, 1));
    topicsAre(topics.without("payments"));
    assertThat(owned(poll("a"))).isEmpty();
  }

  @Test
  void aManualAssignmentIsIndependentOfOtherMembers() {
    join("a", "orders");
    create("b", true);
    assertThat(owned(subscribe("b", partitions(orders(1), new TopicPartition("later", 0))))).containsExactly(id(1, 1));
    assertThat(owned(poll("a"))).hasSize(4);
    topicsAre(topics.with("later", 3, 1));
    assertThat(owned(poll("b"))).containsExactly(id(1, 1), id(3, 0));
  }

  @Test
  void aMemberCannotCombineASubscriptionWithAManualAssignment() {
    join("a", "orders");
    assertThat(reason(coordinator.members().subscribe(GROUP, "a", partitions(orders(1)), now()),
        ErrorCode.ILLEGAL_GROUP_STATE)).contains("cannot both subscribe");
    subscribe("a", new Subscription.None());
    assertThat(owned(subscribe("a", partitions(orders(1))))).containsExactly(id(1, 1));
  }

  @Test
  void duplicateAndInvalidNamesAreRejected() {
    create("a", true);
    assertThat(refused(coordinator.members().create(GROUP, "a", PLAIN, now()))).isEqualTo(ErrorCode.MEMBER_EXISTS);
    assertThat(refused(coordinator.members().create(GROUP, "", PLAIN, now()))).isEqualTo(ErrorCode.INVALID_GROUP_ID);
    assertThat(refused(coordinator.members().create("g".repeat(256), "a", PLAIN, now())))
        .isEqualTo(ErrorCode.INVALID_GROUP_ID);
    accepted(coordinator.members().create("other", "a", PLAIN, now()));
  }

  @Test
  void aNewCoordinatorKeepsTheMembersAndTheirAssignments() {
    accepted(coordinator.members().create(GROUP, "a", new MemberSettings(true, new TreeMap<>(Map.of("format", "json"))),
        now()));
    subscribe("a", names("orders"));
    join("b", "orders");
    poll("a");
    long epoch = poll("b").epoch();
    GroupDescription before = accepted(coordinator.describe(GROUP, now()));
    nowMs += 2_900;
    failOver();
    coordinator.tick(now());
    nowMs += 2_900;
    coordinator.tick(now());
    GroupDescription after = accepted(coordinator.describe(GROUP, now()));
    assertThat(after.members()).extracting(GroupDescription.MemberDescription::assigned).containsExactly(
        List.of(orders(0), orders(1)), List.of(orders(2), orders(3)));
    assertThat(after.members()).extracting(GroupDescription.MemberDescription::settings)
        .isEqualTo(before.members().stream().map(GroupDescription.MemberDescription::settings).toList());
    assertThat(poll("b").epoch()).isEqualTo(epoch);
  }
}
