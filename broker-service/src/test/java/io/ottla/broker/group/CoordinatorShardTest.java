package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.Producer;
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
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the coordinator's surroundings add to it: answers that wait, calls that wait, and the next leadership. */
class CoordinatorShardTest {
  private static final String GROUP = "g";
  private static final Position START = new Position(0, -1);

  private final KnownTopics topics = topics();
  private final LongAdder rebalances = new LongAdder();
  private TransactionVerifier verifier = _ -> CompletableFuture.completedFuture(1L);
  private long nowMs = 1_000;
  private FakeLeadership leadership = new FakeLeadership(1, List.of());
  private CoordinatorShard shard = begin();

  private static KnownTopics topics() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("orders", 2, 1);
    return KnownTopics.none((_, _, _) -> true).after(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
  }

  private CoordinatorShard begin() {
    CoordinatorShard begun = new CoordinatorShard(leadership, GroupSettings.DEFAULT, () -> new Now(nowMs, nowMs),
        rebalances, GroupMemory.unlimited().open(), call -> verifier.join(call));
    begun.load(() -> true);
    return begun;
  }

  private void failOver() {
    leadership = leadership.next();
    shard.close();
    shard = begin();
  }

  @SuppressWarnings("unchecked") // each call is answered with the type that it declares
  private <A> CompletableFuture<A> ask(GroupCall<A> call) throws InterruptedException {
    return (CompletableFuture<A>) shard.call(call, topics);
  }

  private <A> A call(GroupCall<A> call) throws InterruptedException {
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

  private CompletableFuture<ClassicMessages.Joined> joinClassic(String member) throws InterruptedException {
    ClassicMessages.Join join =
        new ClassicMessages.Join(GROUP, "", member, new MemberClient("", "", null, null), 10_000,
            60_000, "connect", List.of(new ClassicMessages.Protocol("p", Opaque.EMPTY)), false, false);
    return ask(new GroupCall.Local<>(GROUP, (groups, now) -> groups.classic().join(join,
        new MemberSettings(false, new TreeMap<>()), new KafkaGroupSettings(3_000, 1, 10_000, 1), now)));
  }

  @Test
  void aWaitingJoinIsAnsweredOnlyWhenItsGenerationIsCommitted() throws InterruptedException {
    CompletableFuture<ClassicMessages.Joined> joined = joinClassic("a");
    shard.update(topics, false);
    assertThat(joined).isNotDone();

    leadership.hold = true;
    nowMs += 3_000;
    shard.update(topics, false);
    assertThat(joined).isNotDone();
    leadership.release();
    assertThat(joined).isCompletedWithValueMatching(one -> one.generation() == 1);
  }

  @Test
  void aWaitingJoinFailsWhenTheLeadershipEnds() throws InterruptedException {
    CompletableFuture<ClassicMessages.Joined> joined = joinClassic("a");
    failOver();
    assertRefused(joined, ErrorCode.NOT_COORDINATOR);
  }

  private Assignment join(String member) throws InterruptedException {
    call(new CreateMember(GROUP, member, new MemberSettings(true, new TreeMap<>())));
    return call(new Subscribe(GROUP, member, new Subscription.Names(new TreeSet<>(List.of("orders")))));
  }

  private Poll poll(String member) throws InterruptedException {
    Poll poll = call(new BeginPoll(GROUP, member, 1, 0, 10_000, null));
    List<Start> starts = poll.assignment().parts().stream().filter(part -> part.position() == null)
        .map(part -> new Start(part, START)).toList();
    return starts.isEmpty() ? poll : new Poll(poll.id(), call(new StartAt(GROUP, member, starts)));
  }

  @Test
  void anAnswerWaitsUntilWhatItRestsOnIsCommitted() throws Exception {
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
  void anAnswerThatTheLeadershipDoesNotLiveToSeeIsUnknownOrNone() throws Exception {
    leadership.hold = true;
    CompletableFuture<Boolean> commit = ask(commit(7));
    CompletableFuture<List<OffsetCommit>> read = ask(new Committed(GROUP));
    failOver();
    assertRefused(commit, ErrorCode.INDETERMINATE);
    assertRefused(read, ErrorCode.NOT_COORDINATOR);
    assertThat(call(new Committed(GROUP))).as("the next one has read it").hasSize(1);
  }

  @Test
  void withoutALeaseNothingIsToldThatAnotherMayKnowBetter() throws Exception {
    call(commit(7));
    leadership.certain = false;
    assertRefused(ask(new Committed(GROUP)), ErrorCode.NOT_COORDINATOR);
    assertThat(call(commit(8))).as("the others have it").isTrue();
  }

  @Test
  void aShardThatCannotWriteIsReplaced() throws Exception {
    leadership.over = true;
    assertRefused(ask(commit(7)), ErrorCode.NOT_LEADER);
    assertThat(shard.isClosed()).isTrue();
  }

  @Test
  void aWaitingPollHearsThatPartitionsAreToBeShared() throws Exception {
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
  void whoReadsWhatIsCountedWhenItChanges() throws Exception {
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
  void aCallThatHasWaitedLongEnoughIsToldHowThingsAre() throws Exception {
    join("a");
    join("b");
    CompletableFuture<Assignment> wait = ask(new AwaitAssignment(GROUP, "b", 500));
    assertThat(wait).isNotDone();
    nowMs += 500;
    shard.update(topics, false);
    assertThat(wait.join().complete()).isFalse();
  }

  /**
   * A client polls again when it has the answer, perhaps through another broker, which is quicker than the word of the
   * first.
   */
  @Test
  void theNextPollWaitsForWordOfTheLast() throws Exception {
    join("a");
    Poll poll = poll("a");
    Part part = poll.assignment().parts().getFirst();
    call(new Deliver(GROUP, "a", poll.id(), List.of(new GroupCall.Read(part.id(), START, new Position(5, -1)))));
    Thread word = Thread.startVirtualThread(() -> {
      try {
        call(new Confirm(GROUP, "a", poll.id(), true));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    Poll next = call(new BeginPoll(GROUP, "a", 2, 0, 10_000, null));
    word.join();
    assertThat(next.assignment().parts().getFirst().position()).isEqualTo(new Position(5, -1));
    assertThat(call(new Committed(GROUP))).extracting(one -> one.position().offset()).contains(5L);
  }

  /** Completes one poll, and starts a second one whose auto commit is not replicated yet. */
  private CompletableFuture<SortedSet<TopicIdPartition>> deliverDuringAutoCommit() throws InterruptedException {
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
  void aPollReadsDuringItsAutoCommitButDeliversOnlyAfterIt() throws InterruptedException {
    CompletableFuture<SortedSet<TopicIdPartition>> delivery = deliverDuringAutoCommit();
    assertThat(delivery).isNotDone();
    leadership.release();
    assertThat(delivery.join()).hasSize(1);
  }

  @Test
  void aPollWhoseAutoCommitIsNeverCommittedDeliversNothing() throws InterruptedException {
    CompletableFuture<SortedSet<TopicIdPartition>> delivery = deliverDuringAutoCommit();
    failOver();
    assertRefused(delivery, ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void whatAClientDidNotGetIsDeliveredAgain() throws Exception {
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
  void offsetsAreNotStagedIfTheTransactionEndsDuringItsVerification() throws InterruptedException {
    CompletableFuture<Long> serial = new CompletableFuture<>();
    verifier = _ -> serial;
    CompletableFuture<Boolean> staged = ask(stage(1, 5, null));
    call(end(1, false));
    serial.complete(1L);

    assertRefused(staged, ErrorCode.INVALID_TXN_STATE);
    assertThat(call(new Committed(GROUP))).isEmpty();
  }

  @Test
  void aReplacedCoordinatorWithAValidLeaseDoesNotAcknowledgeAnEnd() throws InterruptedException {
    leadership.hold = true; // the successor no longer fetches, and may be verifying the transaction's offsets
    CompletableFuture<Boolean> ended = ask(end(1, false));
    assertThat(ended).isNotDone();

    failOver();
    assertRefused(ended, ErrorCode.INDETERMINATE);
  }

  @Test
  void aFailedVerificationIsARejection() throws InterruptedException {
    verifier = _ -> CompletableFuture.failedFuture(ErrorCode.PRODUCER_FENCED.exception("fenced"));
    assertRefused(ask(stage(1, 5, null)), ErrorCode.PRODUCER_FENCED);
    for (ErrorCode code : List.of(ErrorCode.INDETERMINATE, ErrorCode.NOT_COORDINATOR)) {
      verifier = _ -> CompletableFuture.<Long>failedFuture(code.exception("failover")).thenApply(serial -> serial);
      assertRefused(ask(stage(1, 5, null)), ErrorCode.LEADER_NOT_AVAILABLE);
    }
  }

  @Test
  void aCoordinatorThatClosesDuringTheVerificationStagesNothing() throws InterruptedException {
    CompletableFuture<Long> serial = new CompletableFuture<>();
    verifier = _ -> serial;
    CompletableFuture<Boolean> staged = ask(stage(1, 5, null));
    failOver();
    serial.complete(1L);

    assertRefused(staged, ErrorCode.NOT_COORDINATOR);
    assertThat(call(new Committed(GROUP))).isEmpty();
  }

  @Test
  void aSecondTransactionIsCheckedAgainstTheOutcomeOfTheFirst() throws InterruptedException {
    call(stage(1, 5, OffsetCommit.NONE));
    CompletableFuture<Boolean> second = ask(stage(2, 5, OffsetCommit.NONE));
    call(end(1, true));

    assertRefused(second, ErrorCode.ILLEGAL_GROUP_STATE);
  }

  @Test
  void aReadOfTheOffsetsWaitsForAnOpenTransactionButABackupDoesNot() throws InterruptedException {
    call(commit(3));
    call(stage(1, 5, null));
    CompletableFuture<List<OffsetCommit>> impatient = ask(new Committed(GROUP));
    nowMs += GroupCall.TRANSACTION_WAIT_MS;
    shard.update(topics, false);
    assertRefused(impatient, ErrorCode.UNSTABLE_OFFSET_COMMIT);
    assertThat(call(new Committed(GROUP, true))).isEqualTo(commit(3).offsets());

    CompletableFuture<List<OffsetCommit>> read = ask(new Committed(GROUP));
    assertThat(read).isNotDone();
    call(end(1, true));
    assertThat(read).isCompletedWithValue(commit(5).offsets());
    assertThat(rebalances.sum()).isZero();
  }

  @Test
  void theEndOfATransactionWakesAPollThatWaitsForItsPartition() throws InterruptedException {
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
