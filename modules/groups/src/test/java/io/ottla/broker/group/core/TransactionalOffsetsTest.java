package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets that transactions stage, and their effect on plain commits, consumers and limits. */
class TransactionalOffsetsTest extends KafkaFixture {
  private static final TopicIdPartition FIRST = id(1, 0);

  private VerifiedTransaction verified(long producerId, long serial) {
    return new VerifiedTransaction(producerId, serial, accepted(coordinator.transactions().watch(GROUP)));
  }

  private static List<OffsetCommit> offset(long offset, @Nullable Long expected) {
    return List.of(new OffsetCommit(orders(0), at(offset), "", false, expected));
  }

  private CoordinatorResult<Boolean> stage(@Nullable String member, VerifiedTransaction transaction,
      List<OffsetCommit> offsets) {
    return coordinator.offsets().stage(GROUP, member, transaction, offsets, null, now());
  }

  private CoordinatorResult<Boolean> stage(@Nullable String member, long producerId, long offset) {
    return stage(member, verified(producerId, 1), offset(offset, null));
  }

  private CoordinatorResult<Map<TopicPartition, ErrorCode>> stageAs(String member, int generation, long producerId,
      long offset) {
    return coordinator.kafkaOffsets().stage(sender(member, generation), verified(producerId, 1), offset(offset, null),
        null, now());
  }

  private void end(long producerId, long serial, boolean commit) {
    accepted(coordinator.transactions().end(GROUP, producerId, serial, commit, now()));
  }

  private Set<TopicPartition> unstable() {
    return accepted(coordinator.kafkaOffsets().fetchStable(GROUP, null, now())).unstable();
  }

  private void assertSettledAt(@Nullable Long offset) {
    assertThat(unstable()).isEmpty();
    assertThat(committed().get(orders(0))).isEqualTo(offset);
  }

  /** Creates a consumer without auto commit that has read partition 0 up to offset 10. */
  private void readTen(String member) {
    create(member, false);
    subscribe(member, names("orders"));
    poll(member, Map.of(FIRST, 10L));
  }

  private void loseLastRecords(int keep) {
    log.records.subList(keep, log.records.size()).clear();
    failOver();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPendingOffsetSurvivesAFailoverAndFollowsItsTransaction(boolean commit) {
    accepted(commitForGroup(orders(0), 3));
    accepted(stage(null, 1, 10));
    failOver();
    assertThat(unstable()).containsExactly(orders(0));
    assertThat(committed()).containsEntry(orders(0), 3L);

    end(1, 1, commit);
    failOver();
    assertSettledAt(commit ? 10L : 3L);
  }

  @Test
  void onlyAStableFetchProvesTheLeadershipWithARecordThatChangesNothing() {
    Object groups = accepted(coordinator.groups(now()));

    assertThat(coordinator.kafkaOffsets().fetch(GROUP, null, now()).appended()).isFalse();
    assertThat(coordinator.kafkaOffsets().fetchStable(GROUP, null, now()).appended()).isTrue();
    assertThat(accepted(coordinator.groups(now()))).isEqualTo(groups);
  }

  @Test
  void aDelayedEndDoesNotAffectTheProducersNextTransaction() {
    accepted(stage(null, verified(1, 2), offset(10, null)));
    end(1, 1, true);
    end(1, 1, false);
    end(2, 2, true);
    assertThat(unstable()).containsExactly(orders(0));

    end(1, 3, true);
    assertSettledAt(null);
  }

  @Test
  void anEndSucceedsForAnUnknownGroupWithoutCreatingIt() {
    end(1, 1, true);
    assertThat(log.records).singleElement().extracting(StateRecord::value).isNull();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
    failOver();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }

  @Test
  void offsetsAreNotStagedAfterTheirTransactionHasEnded() {
    VerifiedTransaction late = verified(1, 2);
    VerifiedTransaction next = verified(1, 3);
    end(1, 2, false);
    end(2, 9, false);

    assertThat(refused(stage(null, late, offset(10, null)))).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(refused(coordinator.kafkaOffsets().stage(sender("", -1), late, offset(10, null), null, now())))
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
    accepted(stage(null, next, offset(10, null)));
    failOver();
    assertThat(refused(stage(null, next, offset(11, null)))).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void aRetryCompletesAnEndThatHasLostAnySuffixOfItsRecords() {
    readTen("a");
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(2)), now()));
    accepted(stageAs("", -1, 1, 4));
    accepted(coordinator.kafkaOffsets().stage(sender("", -1), verified(2, 1),
        List.of(new OffsetCommit(orders(0), at(10), ""), new OffsetCommit(orders(1), at(20), "")), null, now()));
    int before = log.records.size();
    end(2, 1, true);
    List<StateRecord> complete = List.copyOf(log.records);

    for (int keep = before; keep <= complete.size(); keep++) {
      log.records.clear();
      log.records.addAll(complete);
      loseLastRecords(keep);
      end(1, 1, true);
      end(2, 1, true);
      assertSettledAt(10L);
      assertThat(committed()).containsEntry(orders(1), 20L);
      assertThat(position(poll("a"), FIRST)).isEqualTo(at(10));
    }
  }

  @Test
  void aPlainCommitThatIsWrittenOnlyInPartDoesNotDropThePendingOffset() {
    accepted(stage(null, 1, 10));
    accepted(commitForGroup(orders(0), 3));
    loseLastRecords(log.records.size() - 1);

    end(1, 1, true);
    assertSettledAt(10L);
  }

  @Test
  void theOffsetThatWasStagedLastWins() {
    accepted(stageAs("", -1, 1, 5));
    accepted(stageAs("", -1, 2, 10));
    accepted(stageAs("", -1, 3, 15));
    accepted(stageAs("", -1, 1, 5)); // a repeated request
    end(2, 1, true);
    end(1, 1, true);
    assertThat(committed()).containsEntry(orders(0), 10L);

    end(3, 1, true);
    assertSettledAt(15L);
  }

  @Test
  void aLaterCommitOrDeletionWins() {
    Map<Runnable, Optional<Long>> changes = new LinkedHashMap<>();
    changes.put(() -> accepted(commitForGroup(orders(0), 3)), Optional.of(3L));
    changes.put(() -> accepted(commitAs("", -1, 4)), Optional.of(4L));
    changes.put(() -> accepted(coordinator.deleteGroup(GROUP)), Optional.empty());
    changes.put(() -> accepted(commitAs("", -1, -1)), Optional.empty());
    changes.put(() -> accepted(coordinator.offsets().deleteInTopic(GROUP, "orders")), Optional.empty());
    changes.put(() -> accepted(coordinator.kafkaOffsets().delete(GROUP, List.of(orders(0)))), Optional.empty());
    changes.put(() -> {
      join("a", "orders");
      accepted(commit("a", orders(0), 5));
    }, Optional.of(5L));
    changes.forEach((change, result) -> {
      accepted(stage(null, 1, 10));
      change.run();
      end(1, 1, true);
      assertSettledAt(result.orElse(null));
    });
  }

  @Test
  void aNegativeOffsetOfAKafkaClientLeavesNoCommit() {
    accepted(commitForGroup(orders(0), 3));
    accepted(stageAs("", -1, 1, -1));
    failOver();
    end(1, 1, true);
    assertSettledAt(null);
  }

  @Test
  void onlyOneWriterAdvancesFromAnExpectedOffset() {
    accepted(stage(null, verified(1, 1), offset(10, OffsetCommit.NONE)));
    accepted(stage(null, verified(1, 1), offset(10, OffsetCommit.NONE)));
    assertThat(refused(stage(null, verified(2, 1), offset(10, OffsetCommit.NONE))))
        .isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(refused(coordinator.offsets().commitForGroup(GROUP, offset(7, OffsetCommit.NONE), null, now())))
        .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);

    end(1, 1, true);
    assertThat(refused(stage(null, verified(2, 1), offset(10, OffsetCommit.NONE))))
        .isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    accepted(stage(null, verified(2, 1), offset(20, 10L)));
  }

  @Test
  void anAtomicWriteNeedsAConsumerThatOwnsThePartitionAndDoesNotCommitAutomatically() {
    readTen("a");
    create("b", false);
    create("auto", true);

    assertThat(refused(stage(null, 1, 10))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(refused(stage("none", 1, 10))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(reason(stage("b", 1, 10), ErrorCode.ILLEGAL_GROUP_STATE)).contains("No current assignment");
    assertThat(reason(stage("auto", 1, 10), ErrorCode.ILLEGAL_GROUP_STATE)).contains("auto.commit.enable");
    assertThat(refused(stage("a", verified(1, 1), List.of(new OffsetCommit(orders(0), at(1), ""),
        new OffsetCommit(orders(9), at(1), ""))))).isEqualTo(ErrorCode.UNKNOWN_PARTITION);
    assertSettledAt(null);
  }

  @Test
  void aKafkaMemberNeedsTheCurrentGeneration() {
    formClassicGroup(null, null);
    assertThat(refused(stageAs("a", 1, 1, 10))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(refused(stageAs("a", -1, 1, 10))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(refused(stageAs("zombie", 2, 1, 10))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertSettledAt(null);

    assertThat(accepted(stageAs("a", 2, 1, 10))).isEmpty();
    assertThat(accepted(stageAs("", -1, 2, 10))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aConsumerThatTakesOverWaitsForThePendingOffset(boolean commit) {
    readTen("a");
    accepted(stage("a", 1, 10));
    assertThat(position(poll("a"), FIRST)).as("the writer itself reads on").isEqualTo(at(10));
    accepted(coordinator.members().delete(GROUP, "a", now()));
    join("b", "orders");

    Poll waiting = accepted(beginPoll("b", 100));
    assertThat(owned(waiting.assignment())).hasSize(3).doesNotContain(FIRST);
    assertThat(waiting.assignment().complete()).isFalse();
    end(1, 1, commit);

    assertThat(coordinator.takeSettledGroups()).containsExactly(GROUP);
    Assignment resumed = accepted(coordinator.polls().resumePoll(GROUP, "b", waiting.id(), now())).assignment();
    assertThat(resumed.epoch()).isGreaterThan(waiting.assignment().epoch());
    assertThat(position(resumed, FIRST)).isEqualTo(at(commit ? 10 : 0));
  }

  @Test
  void recordsThatWereReadBeforeAnOffsetWasStagedAreNotDelivered() {
    create("a", false);
    subscribe("a", partitions(orders(0)));
    poll("a");
    Poll poll = accepted(beginPoll("a", 100));
    accepted(stage(null, 1, 10));

    assertThat(accepted(coordinator.polls().deliver(GROUP, "a", poll.id(), Map.of(FIRST, new Delivery(at(0), at(5))),
        now()))).isEmpty();
  }

  @Test
  void aFencedConsumerDoesNotResumeWhileItsSuccessorsOffsetIsPending() {
    readTen("a");
    pass(4_000);
    readTen("b");
    accepted(stage("b", 2, 10));
    accepted(coordinator.members().delete(GROUP, "b", now()));

    assertThat(refused(stage("a", 1, 10))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    end(2, 1, true);
    assertThat(refused(stage("a", 1, 10))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
  }

  @Test
  void aPositionBeforeTheTransactionsOffsetDoesNotUndoItsCommit() {
    create("a", true);
    subscribe("a", partitions(orders(0)));
    poll("a", Map.of(FIRST, 5L));
    accepted(stage(null, 1, 10));

    assertThat(poll("a").parts()).isEmpty();
    assertThat(refused(coordinator.offsets().commitDelivered(GROUP, "a", OptionalLong.empty(), now())))
        .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    assertThat(refused(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(1)), now())))
        .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    end(1, 1, true);

    assertThat(position(poll("a"), FIRST)).isEqualTo(at(10));
    assertSettledAt(10L);
  }

  @Test
  void aPollThatReportsALostResponseDoesNotRewindPastATransactionsCommit() {
    readTen("a");
    accepted(stage("a", 1, 10));
    end(1, 1, true);

    Poll poll = accepted(coordinator.polls().poll(GROUP, "a", 99, BROKER, 100, 0L, now()));
    assertThat(position(poll.assignment(), FIRST)).isEqualTo(at(10));
  }

  @Test
  void aRewindDiscardsSeeksAndThePositionsOfAnExpiredSession() {
    readTen("a");
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(1), at(7)), now()));
    accepted(coordinator.polls().rewind(GROUP, "a", now()));
    assertThat(poll("a", Map.of(FIRST, 10L)).parts()).extracting(part -> part.position()).containsOnly(at(0));

    pass(4_000);
    accepted(coordinator.polls().rewind(GROUP, "a", now()));
    assertThat(position(poll("a"), FIRST)).isEqualTo(at(0));
  }

  @Test
  void aRedeliveryCoversOnlyTheListedPartitionsAndKeepsASeek() {
    readTen("a");
    accepted(coordinator.polls().redeliver(GROUP, "a", List.of(orders(1), orders(99), new TopicPartition("none", 0))));
    assertThat(position(poll("a"), FIRST)).isEqualTo(at(10));

    accepted(coordinator.polls().redeliver(GROUP, "a", List.of(orders(0))));
    assertThat(position(poll("a"), FIRST)).isEqualTo(at(0));

    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(3)), now()));
    poll("a", Map.of(FIRST, 10L));
    accepted(coordinator.polls().redeliver(GROUP, "a", List.of(orders(0))));
    assertThat(position(poll("a"), FIRST)).isEqualTo(at(3));
  }

  @Test
  void aRedeliveryCoversAnExpiredSessionWithoutRenewingIt() {
    readTen("a");
    pass(4_000);
    accepted(coordinator.polls().redeliver(GROUP, "a", List.of(orders(0))));
    assertThat(accepted(coordinator.members().describe(GROUP, "a", now())).fenced()).isTrue();
    assertThat(position(poll("a"), FIRST)).isEqualTo(at(0));
  }

  @Test
  void aStableReadWaitsOnlyForTheOffsetsThatWerePendingAtItsStart() {
    accepted(stage(null, 1, 10));
    var read = coordinator.offsets().stable(GROUP, 100, now());
    end(1, 1, true);
    accepted(stage(null, 2, 20));

    assertThat(done(resume(read)).values()).extracting(CommittedOffset::position).containsExactly(at(10));
  }

  @Test
  void pendingOffsetsCountAsMemoryButAnEndIsNeverRejected() {
    memory = new GroupMemory(2_000);
    failOver();
    accepted(stage(null, 1, 10));
    assertThat(refused(stage(null, verified(2, 1), List.of(new OffsetCommit(orders(1), at(1), "x".repeat(1_000))))))
        .isEqualTo(ErrorCode.BUSY);

    memory.lead(0, 1);
    end(1, 1, true);
    assertSettledAt(10L);
    accepted(coordinator.deleteGroup(GROUP));
    assertThat(memory.used(GroupMemory.Kind.OFFSETS)).isZero();
  }

  @Test
  void pendingOffsetsThatReplaceStoredOnesFitWhenTheMemoryIsFull() {
    List<OffsetCommit> all = IntStream.range(0, 3).mapToObj(one -> new OffsetCommit(orders(one), at(5), "")).toList();
    accepted(coordinator.offsets().commitForGroup(GROUP, all, "alice", now()));
    long stored = memory.used(GroupMemory.Kind.OFFSETS);
    memory.lead(0, 1);

    for (int serial = 1; serial <= 3; serial++) {
      accepted(coordinator.kafkaOffsets().stage(sender("", -1), verified(1, serial), all, "alice", now()));
      accepted(stage(null, verified(1, serial), offset(10 + serial, null)));
      accepted(stage(null, verified(1, serial), offset(20 + serial, null)));
      accepted(coordinator.transactions().end(GROUP, 1, serial, false, now()));
    }
    accepted(coordinator.offsets().stage(GROUP, null, verified(1, 4), all, "alice", now()));
    end(1, 4, true);
    assertThat(memory.used(GroupMemory.Kind.OFFSETS)).isEqualTo(stored);
  }

  @Test
  void theMemoryOfAReplacingPendingOffsetAllowsNoGrowth() {
    accepted(commitForGroup(orders(0), 3));
    memory.lead(0, 1);
    List<OffsetCommit> longer = List.of(new OffsetCommit(orders(0), at(1), "x"));
    assertThat(refused(stage(null, verified(1, 1), longer))).isEqualTo(ErrorCode.BUSY);
    assertThat(refused(stage(null, verified(1, 1), List.of(new OffsetCommit(orders(1), at(1), "")))))
        .isEqualTo(ErrorCode.BUSY);

    accepted(stage(null, 1, 10));
    assertThat(refused(stageAs("", -1, 2, 20))).as("a second transaction waits").isEqualTo(ErrorCode.BUSY);
    assertThat(refused(coordinator.offsets().commitForGroup(GROUP, longer, null, now()))).isEqualTo(ErrorCode.BUSY);
    end(1, 1, true);
    accepted(stageAs("", -1, 2, 20));
  }

  @Test
  void aPendingOffsetKeepsItsGroupFromExpiringUnlessItsTopicIsDeleted() {
    accepted(commitForGroup(orders(1), 3));
    accepted(stage(null, 1, 10));
    pass(2 * SETTINGS.offsetsRetentionMs());
    assertThat(committed()).containsEntry(orders(1), 3L);

    topicsAre(topics.without("orders").with("orders", 2, 4));
    pass(1);
    assertThat(memory.used(GroupMemory.Kind.OFFSETS)).isZero();
    end(1, 1, true);
    assertSettledAt(null);
  }

  @Test
  void aCommittedOffsetSurvivesTheResolutionOfItsMissedTombstone() {
    accepted(stage(null, 1, 10));
    nowMs += 30_000;
    assertThat(coordinator.transactions().overdue(now())).isEmpty();
    end(1, 1, true);
    loseLastRecords(log.records.size() - 1);
    nowMs++;
    assertThat(coordinator.transactions().overdue(now())).containsExactly(new TransactionalOffsets.Staged(GROUP, 1, 1));

    end(1, 1, false);
    assertSettledAt(10L);
  }
}
