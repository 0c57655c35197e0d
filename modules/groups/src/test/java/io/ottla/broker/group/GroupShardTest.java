package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.GroupCall.AwaitAssignment;
import io.ottla.broker.group.GroupCall.AwaitChange;
import io.ottla.broker.group.GroupCall.BeginPoll;
import io.ottla.broker.group.GroupCall.CommitForGroup;
import io.ottla.broker.group.GroupCall.Committed;
import io.ottla.broker.group.GroupCall.Confirm;
import io.ottla.broker.group.GroupCall.CreateMember;
import io.ottla.broker.group.GroupCall.Deliver;
import io.ottla.broker.group.GroupCall.Start;
import io.ottla.broker.group.GroupCall.StartAt;
import io.ottla.broker.group.GroupCall.Subscribe;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.ClassicMessages;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.group.core.MemberClient;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the coordinator's surroundings add to it: answers that wait, calls that wait, and the next leadership. */
class GroupShardTest {
  private static final String GROUP = "g";
  private static final Position START = new Position(0, -1);

  private final KnownTopics topics = topics();
  private final LongAdder rebalances = new LongAdder();
  private TransactionVerifier verifier = _ -> CompletableFuture.completedFuture(1L);
  private long nowMs = 1_000;
  private FakeLeadership leadership = new FakeLeadership(1, List.of());
  private GroupShard shard = begin();

  private static KnownTopics topics() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("orders", 2, 1);
    return KnownTopics.none((_, _, _) -> true).after(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
  }

  private GroupShard begin() {
    GroupMemory.Account memory = GroupMemory.unlimited().open();
    GroupShard begun = new GroupShard(FakeOffsetsTopic.only(leadership),
        new GroupServices((_, task) -> task.run(), () -> new Now(nowMs, nowMs), () -> topics,
            call -> verifier.join(call), rebalances),
        memory, log -> new GroupCoordinator(leadership.start(), log, GroupSettings.DEFAULT, memory));
    leadership.replay(record -> begun.replay(new StateRecord(Objects.requireNonNull(record.key()), record.value())));
    begun.open();
    return begun;
  }

  private void failOver() {
    leadership = leadership.next();
    shard.close();
    shard = begin();
  }

  private <A> CompletableFuture<A> ask(GroupCall<A> call) {
    return shard.call(call);
  }

  private <A> A call(GroupCall<A> call) {
    return ask(call).join();
  }

  private static void assertRefused(CompletableFuture<?> answer, ErrorCode code) {
    assertThatThrownBy(answer::join).isInstanceOf(CompletionException.class).cause()
        .isInstanceOfSatisfying(OttlaException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }

  private static CommitForGroup commit(long offset) {
    return new CommitForGroup(GROUP,
        List.of(new OffsetCommit(new TopicPartition("orders", 0), new Position(offset, -1), "")));
  }

  private CompletableFuture<ClassicMessages.Joined> joinClassic(String member) {
    ClassicMessages.Join join =
        new ClassicMessages.Join(GROUP, "", member, new MemberClient("", "", null, null), 10_000,
            60_000, "connect", List.of(new ClassicMessages.Protocol("p", Opaque.EMPTY)), false, false);
    return ask(new GroupCall.Local<>(GROUP, (groups, now) -> groups.classic().join(join,
        new MemberSettings(false, new TreeMap<>()), new KafkaGroupSettings(3_000, 1, 10_000, 1), now)));
  }

  @Test
  void aWaitingJoinIsAnsweredOnlyWhenItsGenerationIsCommitted() {
    CompletableFuture<ClassicMessages.Joined> joined = joinClassic("a");
    shard.update(false);
    assertThat(joined).isNotDone();

    leadership.hold = true;
    nowMs += 3_000;
    shard.update(false);
    assertThat(joined).isNotDone();
    leadership.release();
    assertThat(joined).isCompletedWithValueMatching(one -> one.generation() == 1);
  }

  @Test
  void aWaitingJoinFailsWhenTheLeadershipEnds() {
    CompletableFuture<ClassicMessages.Joined> joined = joinClassic("a");
    failOver();
    assertRefused(joined, ErrorCode.NOT_COORDINATOR);
  }

  private Assignment join(String member) {
    call(new CreateMember(GROUP, member, new MemberSettings(true, new TreeMap<>())));
    return call(new Subscribe(GROUP, member, new Subscription.Names(new TreeSet<>(List.of("orders")))));
  }

  private Poll poll(String member) {
    Poll poll = call(new BeginPoll(GROUP, member, 1, 0, 10_000, null));
    List<Start> starts = poll.assignment().parts().stream().filter(part -> part.position() == null)
        .map(part -> new Start(part, START)).toList();
    return starts.isEmpty() ? poll : new Poll(poll.id(), call(new StartAt(GROUP, member, starts)));
  }

  @Test
  void anAnswerWaitsUntilWhatItRestsOnIsCommitted() {
    leadership.hold = true;
    CompletableFuture<Boolean> commit = ask(commit(7));
    CompletableFuture<List<OffsetCommit>> read = ask(new Committed(GROUP));
    assertThat(commit).isNotDone();
    assertThat(read).as("it could tell what is lost").isNotDone();
    leadership.release();
    assertThat(commit.join()).isTrue();
    assertThat(read.join()).extracting(one -> one.position().offset()).containsExactly(7L);
  }

  @Test
  void anAnswerThatTheLeadershipDoesNotLiveToSeeIsUnknownOrNone() {
    leadership.hold = true;
    CompletableFuture<Boolean> commit = ask(commit(7));
    CompletableFuture<List<OffsetCommit>> read = ask(new Committed(GROUP));
    failOver();
    assertRefused(commit, ErrorCode.INDETERMINATE);
    assertRefused(read, ErrorCode.NOT_COORDINATOR);
    assertThat(call(new Committed(GROUP))).as("the next one has read it").hasSize(1);
  }

  @Test
  void withoutALeaseNothingIsToldThatAnotherMayKnowBetter() {
    call(commit(7));
    leadership.certain = false;
    assertRefused(ask(new Committed(GROUP)), ErrorCode.NOT_COORDINATOR);
    assertThat(call(commit(8))).as("the others have it").isTrue();
  }

  @Test
  void aShardThatCannotWriteIsReplaced() {
    leadership.over = true;
    assertRefused(ask(commit(7)), ErrorCode.NOT_LEADER);
    assertThat(shard.isClosed()).isTrue();
  }

  @Test
  void aWaitingPollHearsThatPartitionsAreToBeShared() {
    join("a");
    Poll poll = poll("a");
    assertThat(poll.assignment().parts()).hasSize(2);
    CompletableFuture<Poll> change = ask(
        new AwaitChange(GROUP, "a", poll.id(), poll.assignment().epoch(), 60_000));
    assertThat(change).isNotDone();

    Assignment second = join("b");
    assertThat(change.join().assignment().parts()).hasSize(1);
    assertThat(second.complete()).as("the other has not given it up yet").isFalse();
    assertThat(call(new AwaitAssignment(GROUP, "b", 60_000)).parts()).hasSize(1);
  }

  @Test
  void whoReadsWhatIsCountedWhenItChanges() {
    join("a");
    poll("a");
    long alone = rebalances.sum();
    assertThat(alone).isPositive();
    poll("a");
    assertThat(rebalances.sum()).as("all is as it was").isEqualTo(alone);
    join("b");
    assertThat(rebalances.sum()).isGreaterThan(alone);
  }

  @Test
  void aCallThatHasWaitedLongEnoughIsToldHowThingsAre() {
    join("a");
    join("b");
    CompletableFuture<Assignment> wait = ask(new AwaitAssignment(GROUP, "b", 500));
    assertThat(wait).isNotDone();
    nowMs += 500;
    shard.update(false);
    assertThat(wait.join().complete()).isFalse();
  }

  /**
   * A client polls again when it has the answer, perhaps through another broker, which is quicker than the word of the
   * first.
   */
  @Test
  void theNextPollWaitsForWordOfTheLast() {
    join("a");
    Poll poll = poll("a");
    Part part = poll.assignment().parts().getFirst();
    call(new Deliver(GROUP, "a", poll.id(), List.of(new GroupCall.Read(part.id(), START, new Position(5, -1)))));
    CompletableFuture<Poll> waiting = ask(new BeginPoll(GROUP, "a", 2, 0, 10_000, null));
    assertThat(waiting).isNotDone();
    call(new Confirm(GROUP, "a", poll.id(), true));
    Poll next = waiting.resultNow();
    assertThat(next.assignment().parts().getFirst().position()).isEqualTo(new Position(5, -1));
    assertThat(call(new Committed(GROUP))).extracting(one -> one.position().offset()).contains(5L);
  }

  /** Delivers the records up to offset 5 of the first partition to a new member, without a confirmation. */
  private void deliverUnconfirmed() {
    join("a");
    TopicIdPartition partition = poll("a").assignment().parts().getFirst().id();
    call(new Deliver(GROUP, "a", 1, List.of(new GroupCall.Read(partition, START, new Position(5, -1)))));
  }

  private CompletableFuture<Boolean> commitAsMember(long offset) {
    return ask(new GroupCall.Commit(GROUP, "a", commit(offset).offsets()));
  }

  @Test
  void aTickEndsTheWaitForALostConfirmationAndTheRecordsAreDeliveredAgain() {
    deliverUnconfirmed();
    CompletableFuture<Poll> next = ask(new BeginPoll(GROUP, "a", 2, 0, 10_000, null));
    assertThat(shard.nextTickMs()).isEqualTo(nowMs + PollConfirmations.WAIT_MS);
    nowMs += PollConfirmations.WAIT_MS - 1;
    shard.tick();
    assertThat(next).isNotDone();
    assertThat(ask(new GroupCall.DescribeGroup(GROUP))).as("a request that is not the member's").isCompleted();

    nowMs++;
    shard.tick();
    assertThat(next.resultNow().assignment().parts().getFirst().position()).isEqualTo(START);
    assertThat(shard.nextTickMs()).isGreaterThan(nowMs + PollConfirmations.WAIT_MS);
  }

  @Test
  void aRequestThatArrivesAfterTheDeadlineDoesNotOvertakeOneThatStillWaits() {
    deliverUnconfirmed();
    CompletableFuture<Boolean> first = commitAsMember(3);
    nowMs += PollConfirmations.WAIT_MS;
    CompletableFuture<Boolean> second = commitAsMember(4);
    shard.tick();

    assertThat(List.of(first, second)).allSatisfy(response -> assertThat(response).isCompletedWithValue(true));
    assertThat(call(new Committed(GROUP))).extracting(one -> one.position().offset()).containsExactly(4L);
  }

  @Test
  void aLateConfirmationOfAnEarlierPollDoesNotEndTheWait() {
    deliverUnconfirmed();
    CompletableFuture<Poll> next = ask(new BeginPoll(GROUP, "a", 2, 0, 10_000, null));
    call(new Confirm(GROUP, "a", 99, true));
    assertThat(next).isNotDone();
    call(new Confirm(GROUP, "a", 1, true));
    assertThat(next.resultNow().assignment().parts().getFirst().position()).isEqualTo(new Position(5, -1));
  }

  @Test
  void aRequestThatIsCancelledWhileItWaitsForAConfirmationIsDropped() {
    deliverUnconfirmed();
    commitAsMember(3).cancel(false);
    call(new Confirm(GROUP, "a", 1, true));
    assertThat(call(new Committed(GROUP))).isEmpty();
  }

  @Test
  void theEndOfAPollEndsItsWaitForAChange() {
    join("a");
    Poll poll = poll("a");
    CompletableFuture<Poll> change = ask(new AwaitChange(GROUP, "a", poll.id(), poll.assignment().epoch(), 60_000));
    assertThat(change).isNotDone();
    call(new Deliver(GROUP, "a", poll.id(), List.of()));
    assertThat(change).isDone();
  }

  @Test
  void anUnloadedShardKeepsOnlyItsSizeAndItsListOfGroups() {
    call(commit(7));
    long bytes = shard.bytes();
    WeakReference<GroupCoordinator> state = call(GroupCall.Local.immediate(GROUP,
        (groups, now) -> groups.groups(now).map(_ -> new WeakReference<>(groups))));
    assertThat(shard.unload()).isTrue();

    assertThat(shard.bytes()).isPositive().isEqualTo(bytes);
    assertThat(call(new GroupCall.ListGroups(List.of(0)))).extracting(one -> one.group()).containsExactly(GROUP);
    assertRefused(ask(commit(8)), ErrorCode.NOT_COORDINATOR);
    await().until(() -> {
      System.gc();
      return state.get() == null;
    });
  }

  /** Completes one poll, and starts a second one whose auto commit is not replicated yet. */
  private CompletableFuture<SortedSet<TopicIdPartition>> deliverDuringAutoCommit() {
    join("a");
    TopicIdPartition partition = poll("a").assignment().parts().getFirst().id();
    Position next = new Position(5, -1);
    call(new Deliver(GROUP, "a", 1, List.of(new GroupCall.Read(partition, START, next))));
    call(new Confirm(GROUP, "a", 1, true));
    leadership.hold = true;
    assertThat(ask(new BeginPoll(GROUP, "a", 2, 0, 10_000, null)))
        .isCompletedWithValueMatching(poll -> next.equals(poll.assignment().parts().getFirst().position()));
    return ask(new Deliver(GROUP, "a", 2, List.of(new GroupCall.Read(partition, next, new Position(9, -1)))));
  }

  @Test
  void aPollReadsDuringItsAutoCommitButDeliversOnlyAfterIt() {
    CompletableFuture<SortedSet<TopicIdPartition>> delivery = deliverDuringAutoCommit();
    assertThat(delivery).isNotDone();
    leadership.release();
    assertThat(delivery.join()).hasSize(1);
  }

  @Test
  void aPollWhoseAutoCommitIsNeverCommittedDeliversNothing() {
    CompletableFuture<SortedSet<TopicIdPartition>> delivery = deliverDuringAutoCommit();
    failOver();
    assertRefused(delivery, ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void whatAClientDidNotGetIsDeliveredAgain() {
    join("a");
    Poll poll = poll("a");
    Part part = poll.assignment().parts().getFirst();
    call(new Deliver(GROUP, "a", poll.id(), List.of(new GroupCall.Read(part.id(), START, new Position(5, -1)))));
    call(new Confirm(GROUP, "a", poll.id(), false));
    assertThat(call(new BeginPoll(GROUP, "a", 3, 0, 10_000, null)).assignment().parts().getFirst().position())
        .isEqualTo(START);
  }

  private static GroupCall.StageOffsets stage(long producerId, long offset, @Nullable Long expected) {
    return new GroupCall.StageOffsets(GROUP, null, "t", new Producer(producerId, (short) 0),
        List.of(new OffsetCommit(new TopicPartition("orders", 0), new Position(offset, -1), "", false, expected)),
        null);
  }

  private static GroupCall.EndTransaction end(long producerId, boolean commit) {
    return new GroupCall.EndTransaction(GROUP, producerId, 1, commit);
  }

  @Test
  void offsetsAreNotStagedIfTheTransactionEndsDuringItsVerification() {
    CompletableFuture<Long> serial = new CompletableFuture<>();
    verifier = _ -> serial;
    CompletableFuture<Boolean> staged = ask(stage(1, 5, null));
    call(end(1, false));
    serial.complete(1L);

    assertRefused(staged, ErrorCode.PRODUCER_FENCED);
    assertThat(call(new Committed(GROUP))).isEmpty();
  }

  @Test
  void offsetsAreNotStagedIfTheClientDisconnectsDuringTheVerification() {
    CompletableFuture<Long> serial = new CompletableFuture<>();
    verifier = _ -> serial;
    ask(stage(1, 5, null)).cancel(false);
    serial.complete(1L);
    assertThat(ask(new Committed(GROUP))).isCompletedWithValue(List.of());
  }

  @Test
  void aReplacedCoordinatorWithAValidLeaseDoesNotAcknowledgeAnEnd() {
    leadership.hold = true; // the successor no longer fetches, and may be verifying the transaction's offsets
    CompletableFuture<Boolean> ended = ask(end(1, false));
    assertThat(ended).isNotDone();

    failOver();
    assertRefused(ended, ErrorCode.INDETERMINATE);
  }

  @Test
  void aFailedVerificationIsARejection() {
    verifier = _ -> CompletableFuture.failedFuture(ErrorCode.PRODUCER_FENCED.exception("fenced"));
    assertRefused(ask(stage(1, 5, null)), ErrorCode.PRODUCER_FENCED);
    for (ErrorCode code : List.of(ErrorCode.INDETERMINATE, ErrorCode.NOT_COORDINATOR)) {
      verifier = _ -> CompletableFuture.<Long>failedFuture(code.exception("failover")).thenApply(serial -> serial);
      assertRefused(ask(stage(1, 5, null)), ErrorCode.LEADER_NOT_AVAILABLE);
    }
  }

  @Test
  void aCoordinatorThatClosesDuringTheVerificationStagesNothing() {
    CompletableFuture<Long> serial = new CompletableFuture<>();
    verifier = _ -> serial;
    CompletableFuture<Boolean> staged = ask(stage(1, 5, null));
    failOver();
    serial.complete(1L);

    assertRefused(staged, ErrorCode.NOT_COORDINATOR);
    assertThat(call(new Committed(GROUP))).isEmpty();
  }

  @Test
  void aSecondTransactionIsCheckedAgainstTheOutcomeOfTheFirst() {
    call(stage(1, 5, OffsetCommit.NONE));
    CompletableFuture<Boolean> second = ask(stage(2, 5, OffsetCommit.NONE));
    call(end(1, true));

    assertRefused(second, ErrorCode.ILLEGAL_GROUP_STATE);
  }

  @Test
  void aReadOfTheOffsetsWaitsForAnOpenTransactionButABackupDoesNot() {
    call(commit(3));
    call(stage(1, 5, null));
    CompletableFuture<List<OffsetCommit>> impatient = ask(new Committed(GROUP));
    nowMs += GroupCall.TRANSACTION_WAIT_MS;
    shard.update(false);
    assertRefused(impatient, ErrorCode.UNSTABLE_OFFSET_COMMIT);
    assertThat(call(new Committed(GROUP, true))).isEqualTo(commit(3).offsets());

    CompletableFuture<List<OffsetCommit>> read = ask(new Committed(GROUP));
    assertThat(read).isNotDone();
    call(end(1, true));
    assertThat(read).isCompletedWithValue(commit(5).offsets());
    assertThat(rebalances.sum()).isZero();
  }

  @Test
  void theEndOfATransactionWakesAPollThatWaitsForItsPartition() {
    call(stage(1, 5, null));
    join("a");
    Assignment without = poll("a").assignment();
    assertThat(without.parts()).extracting(part -> part.id().partition()).containsExactly(1);
    CompletableFuture<Poll> change = ask(new GroupCall.AwaitChange(GROUP, "a", 1, without.epoch(), 10_000));
    assertThat(change).isNotDone();

    call(end(1, true));

    assertThat(change).isDone();
    assertThat(change.join().assignment().parts()).extracting(part -> part.position())
        .containsExactly(new Position(5, -1), START);
  }
}
