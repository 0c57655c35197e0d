package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the offsets of a deleted topic are not committed for a new topic with the same name (G5). */
class RecreatedTopicsTest extends GroupFixture {
  private static final TopicPartition OTHER = new TopicPartition("other", 0);

  @BeforeEach
  void readTheFirstTopic() {
    create("a", false);
    subscribe("a", new Subscription.Pattern(".*"));
    poll("a", Map.of(id(1, 0), 100L));
  }

  private void recreate() {
    topicsAre(topics.with("orders", 2, 4));
  }

  private void assertRejected(CoordinatorResult<?> commit) {
    assertThat(reason(commit, ErrorCode.ILLEGAL_GROUP_STATE)).contains("deleted and re-created");
  }

  private static List<OffsetCommit> inTopic(long topic, long offset) {
    return List.of(new OffsetCommit(orders(0), at(offset), "").inTopic(new UUID(0, topic)));
  }

  private CoordinatorResult<Boolean> stage(@Nullable String member, List<OffsetCommit> offsets) {
    return coordinator.offsets().stage(GROUP, member,
        new VerifiedTransaction(1, 1, accepted(coordinator.transactions().watch(GROUP))), offsets, null, now());
  }

  @Test
  void aConsumerCommitsOnlyWhatItHasReachedInTheNewTopic() {
    recreate();
    assertRejected(commit("a", orders(0), 100));
    poll("a", Map.of(id(2, 0), 5L));
    assertRejected(commit("a", orders(0), 6));
    assertRejected(stage("a", inTopic(2, 6)));
    assertThat(committed()).isEmpty();
    accepted(commit("a", orders(0), 5));
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(100)), now()));
    accepted(commit("a", orders(0), 100));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 100L));
  }

  @Test
  void theHistorySurvivesFencingResubscribingAndFailovers() {
    pass(SETTINGS.sessionTimeoutMs() + 1);
    subscribe("a", new Subscription.None());
    topicsAre(topics.without("orders"));
    failOver();
    recreate();
    subscribe("a", partitions(orders(0)));
    poll("a", Map.of(id(2, 0), 5L));
    accepted(commit("a", orders(0), 5));
    failOver();
    assertRejected(commit("a", orders(0), 100));
    accepted(commit("a", orders(0), 5));
    assertThat(accepted(coordinator.members().describe(GROUP, "a", now())).settings().properties()).isEmpty();
  }

  @Test
  void otherTopicsAndOtherConsumersAcceptAnyOffset() {
    accepted(commit("a", orders(0), 5_000));
    recreate();
    topicsAre(topics.with("other", 3, 1));
    poll("a");
    accepted(commit("a", OTHER, 5_000));
    subscribe("a", new Subscription.None());
    join("b", "orders");
    accepted(commit("b", orders(0), 5_000));
  }

  @Test
  void aCommitWithATopicIdAppliesOnlyToThatTopic() {
    recreate();
    poll("a", Map.of(id(2, 0), 5L));
    assertRejected(coordinator.offsets().commit(GROUP, "a", OptionalLong.empty(), inTopic(1, 3), now()));
    subscribe("a", new Subscription.None());
    assertRejected(coordinator.offsets().commitForGroup(GROUP, inTopic(1, 3), null, now()));
    assertRejected(stage(null, inTopic(1, 3)));
    assertThat(committed()).isEmpty();
    accepted(coordinator.offsets().commitForGroup(GROUP, inTopic(2, 300), null, now()));
  }

  @Test
  void aConsumerThatAnOlderCoordinatorAssignedIsProtected() {
    MemberState state = storedMember();
    log.records.add(
        GroupRecordFormat.write(new OfMember(GROUP, "a", state.with(AssignedTopics.without(state.settings())))));
    recreate();
    failOver();
    poll("a");
    assertRejected(commit("a", orders(0), 100));
  }

  @Test
  void aFullHistoryDropsItsDeletedTopicsAndStillRejectsTheirOffsets() {
    FakeTopics kept = topics.without("orders").with("other", 3, 1);
    FakeTopics many = kept;
    for (int i = 0; i < AssignedTopics.MAX_DELETED; i++) {
      many = many.with("t" + i, 10 + i, 1);
    }
    topicsAre(many);
    poll("a");
    topicsAre(kept);
    poll("a");
    assertThat(storedMember().settings().weight()).isLessThan(1_000);
    recreate();
    poll("a");
    assertRejected(commit("a", orders(0), 100));
    accepted(commit("a", OTHER, 5_000));
  }

  /** The history is stored, so its form must not change. */
  @Test
  void theHistoryHasItsStoredForm() {
    assertThat(storedMember().settings().properties())
        .containsEntry("assigned.topics", "EsUA7Qt4=AAAAAAAAAAAAAAAAAAAAAQ");
    recreate();
    poll("a");
    assertThat(storedMember().settings().properties())
        .containsEntry("assigned.topics", "EsUA7Qt4+AAAAAAAAAAAAAAAAAAAAAg");
  }

  private MemberState storedMember() {
    return log.records.stream().map(GroupRecordFormat::read).filter(OfMember.class::isInstance)
        .map(entry -> ((OfMember) entry).state()).toList().getLast();
  }
}
