package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupDescription.Summary;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A failure in one group does not affect the coordinator or its other groups. */
class GroupIsolationTest extends GroupFixture {
  private static final MemberSettings PLAIN = new MemberSettings(true, new TreeMap<>());

  private static StateRecord member(String group, Subscription subscription) {
    return GroupRecordFormat.write(new OfMember(group, "a", MemberState.created(1, PLAIN).subscribed(subscription)));
  }

  /** Returns a subscription to {@code orders} with which the member's record has exactly this size. */
  private static Subscription subscriptionOf(int recordBytes) {
    int overhead = member(GROUP, names("orders", "x".repeat(400_000))).size() - 400_000;
    return names("orders", "x".repeat(recordBytes - overhead));
  }

  private CoordinatorResult<Boolean> commitFor(String group) {
    return coordinator.offsets().commitForGroup(group, List.of(new OffsetCommit(orders(0), at(1), "")), null, now());
  }

  @Test
  void aMemberStoredAtTheFormerLimitIsFencedAndJoinsAgain() {
    for (int i = 0; i < 200; i++) {
      accepted(commitFor("other")); // the next epoch takes two bytes
    }
    log.records.add(member(GROUP, subscriptionOf(500_000)));
    failOver();
    pass(SETTINGS.sessionTimeoutMs() + 1);
    assertThat(log.records.getLast().size()).isGreaterThan(500_000);
    assertThat(accepted(coordinator.describe(GROUP, now())).members().getFirst().fenced()).isTrue();
    failOver();
    assertThat(owned(poll("a"))).hasSize(4);
    pass(SETTINGS.memberTimeoutMs() + 1);
    assertThat(accepted(coordinator.describe(GROUP, now())).members()).isEmpty();
  }

  @Test
  void aNewSubscriptionLeavesHeadroomForItsAssignment() {
    create("a", true);
    assertThat(refused(coordinator.members().subscribe(GROUP, "a", subscriptionOf(499_900), now())))
        .isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    subscribe("a", subscriptionOf(498_900));
  }

  @Test
  void anUnreadableRecordBlocksOnlyItsGroupUntilTheGroupIsDeleted() {
    accepted(commitForGroup(orders(0), 1));
    accepted(commitForGroup(orders(1), 1));
    accepted(commitFor("other"));
    log.records.add(unreadableOffset());
    failOver();
    assertThat(coordinator.unreadableGroups()).containsExactly(GROUP);
    assertThat(reason(coordinator.offsets().committed(GROUP), ErrorCode.ILLEGAL_GROUP_STATE))
        .contains("cannot read the stored state");
    assertThat(reason(coordinator.members().create(GROUP, "a", PLAIN, now()), ErrorCode.ILLEGAL_GROUP_STATE))
        .contains("cannot read the stored state");
    accepted(commitFor("other"));
    assertThat(accepted(coordinator.groups(now()))).extracting(Summary::group).containsExactly(GROUP, "other");
    accepted(coordinator.deleteGroup(GROUP));
    failOver();
    assertThat(committed()).isEmpty();
    assertThat(accepted(coordinator.groups(now()))).extracting(Summary::group).containsExactly("other");
  }

  @Test
  void anUnreadableRecordThatWasReplacedDoesNoHarm() {
    log.records.add(unreadableOffset());
    log.records.add(
        GroupRecordFormat.write(new OfOffset(GROUP, id(1, 0), new CommittedOffset(at(9), "", 1, false, 1))));
    failOver();
    assertThat(committed()).isEqualTo(Map.of(orders(0), 9L));
  }

  private static StateRecord unreadableOffset() {
    return new StateRecord(GroupRecordFormat.write(new OfOffset(GROUP, id(1, 0), null)).key(), new byte[] {99});
  }

  @Test
  void aGroupWhoseAssignmentFailsDoesNotHideTheOthers() {
    log.records.add(member("broken", new Subscription.Pattern("(")));
    failOver();
    join("a", "orders");
    assertThat(accepted(coordinator.groups(now()))).extracting(Summary::group).containsExactly("broken", GROUP);
    pass(SETTINGS.memberTimeoutMs() + 1);
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }
}
