package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a group with the policy {@code latest} starts. Every log ends at {@link #END}. */
class NewPartitionsTest extends GroupFixture {
  private static final long END = 100;

  /** Applies the policy as a broker does, and returns the member's positions by partition name. */
  private Map<String, Long> placed(String member, Assignment assignment) {
    Map<Part, Position> starts = new HashMap<>();
    assignment.parts().stream().filter(part -> part.position() == null).forEach(part -> starts.put(part, at(END)));
    Assignment placed = accepted(coordinator.polls().startAt(GROUP, member, starts, now()));
    Map<String, Long> offsets = new TreeMap<>();
    placed.parts()
        .forEach(part -> offsets.put(part.topic() + "-" + part.id().partition(), position(placed, part.id()).offset()));
    return offsets;
  }

  private Map<String, Long> joined(String member, Subscription subscription) {
    create(member, true);
    return placed(member, subscribe(member, subscription));
  }

  private Map<String, Long> polled(String member) {
    Poll poll = accepted(beginPoll(member, 100));
    Map<String, Long> offsets = placed(member, poll.assignment());
    accepted(coordinator.polls().deliver(GROUP, member, poll.id(), Map.of(), now()));
    return offsets;
  }

  /** After a failover, the new coordinator has never seen the former topics. */
  private void change(FakeTopics next, boolean failOver) {
    topicsAre(next);
    if (failOver) {
      failOver();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAddedPartitionIsReadFromItsStart(boolean failOver) {
    joined("a", names("orders"));
    change(topics.with("orders", 1, 6), failOver);
    assertThat(polled("a")).containsEntry("orders-3", END).containsEntry("orders-4", 0L).containsEntry("orders-5", 0L);
    assertThat(committed()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTopicThatIsCreatedOrRecreatedLaterIsReadFromItsStart(boolean failOver) {
    joined("a", names("orders", "later"));
    change(topics.with("orders", 2, 1).with("later", 3, 1), failOver);
    assertThat(polled("a")).isEqualTo(Map.of("orders-0", 0L, "later-0", 0L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewTopicThatMatchesThePatternIsReadFromItsStart(boolean failOver) {
    topicsAre(topics.with("shop.a", 2, 1));
    joined("a", new Subscription.Pattern("shop\\..*"));
    change(topics.with("shop.b", 3, 1), failOver);
    assertThat(polled("a")).isEqualTo(Map.of("shop.a-0", END, "shop.b-0", 0L));
  }

  @Test
  void onlyTheChosenPartitionsOfALaterTopicGetAStartPosition() {
    joined("a", partitions(new TopicPartition("later", 1)));
    change(topics.with("later", 2, 3), true);
    assertThat(polled("a")).isEqualTo(Map.of("later-1", 0L));
    assertThat(accepted(coordinator.offsets().positions(GROUP, now()))).hasSize(1);
  }

  @Test
  void aMemberThatJoinsAfterTheCreationStartsWhereTheGroupDoes() {
    joined("a", names("later"));
    change(topics.with("later", 2, 1), true);
    pass(SETTINGS.sessionTimeoutMs() + 1);
    assertThat(joined("b", names("later"))).isEqualTo(Map.of("later-0", 0L));
  }

  @Test
  void theStartSurvivesAMemberThatLeavesWithoutAnotherPoll() {
    joined("a", names("later"));
    change(topics.with("later", 2, 1), true);
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(joined("b", names("later"))).isEqualTo(Map.of("later-0", 0L));
  }

  @Test
  void aPartitionThatIsAddedWhileTheGroupHasNoMembersIsReadFromItsStart() {
    joined("a", names("orders"));
    accepted(coordinator.members().delete(GROUP, "a", now()));
    topicsAre(topics.with("orders", 1, 5));
    pass(1_000);
    failOver();
    assertThat(joined("b", names("orders"))).containsEntry("orders-3", END).containsEntry("orders-4", 0L);
  }

  @Test
  void aReadOfTheOffsetsIncludesTheStartOfAPartitionThatWasJustAdded() {
    topicsAre(topics.with("small", 2, 1));
    accepted(commitForGroup(new TopicPartition("small", 0), 7));
    pass(1_000);
    topicsAre(topics.with("small", 2, 2));
    assertThat(accepted(coordinator.offsets().positions(GROUP, now()))).containsKey(new TopicPartition("small", 1));
  }

  @Test
  void aTopicThatIsCreatedCommittedAndGrownBetweenTwoTicksIsReadFromTheStartOfItsNewPartition() {
    pass(1_000);
    topicsAre(topics.with("small", 2, 1));
    accepted(commitForGroup(new TopicPartition("small", 0), 7));
    topicsAre(topics.with("small", 2, 2));
    pass(1_000);
    assertThat(joined("a", names("small"))).isEqualTo(Map.of("small-0", 7L, "small-1", 0L));
  }

  @Test
  void partitionsThatExistedBeforeTheSubscriptionFollowThePolicy() {
    accepted(commitForGroup(orders(0), 7));
    pass(1_000);
    topicsAre(topics.with("orders", 1, 5).with("other", 2, 1));
    create("a", true);
    subscribe("a", names("orders")); // no leader is available, so the member gets no positions yet
    failOver();
    assertThat(polled("a")).containsEntry("orders-0", 7L).containsEntry("orders-1", END).containsEntry("orders-4", END);
    assertThat(placed("a", subscribe("a", names("other")))).isEqualTo(Map.of("other-0", END));
  }

  /** An older coordinator keeps the member's properties when it stores another subscription. */
  @Test
  void aSubscriptionThatAnOlderCoordinatorStoredCountsFromTheFailover() {
    joined("a", names("later"));
    MemberState stored = log.records.stream().map(GroupRecordFormat::read)
        .map(entry -> entry instanceof OfMember member ? member.state() : null).filter(state -> state != null).toList()
        .getLast();
    log.append(List.of(GroupRecordFormat.write(new OfMember(GROUP, "a", stored.subscribed(names("later", "orders"))))));
    failOver();
    assertThat(polled("a")).containsEntry("orders-0", END);
    change(topics.with("later", 2, 1), true);
    assertThat(polled("a")).containsEntry("later-0", 0L);
  }
}
