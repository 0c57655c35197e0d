package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.queue.QueueCall.RecordPosition;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.ListedRecord.State;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.RecordAction.Result;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.QuorumRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Pausing a queue, and listing and changing its records, on the production coordinator. */
class RecordControlTest {
  private static final long HOUR_MS = 3_600_000;
  private static final RecordPosition FIRST = new RecordPosition(0, 0);

  private final RedriveFixture queue = new RedriveFixture(new QueueRules(), new SimSignatures(), first -> first);

  private long schedule(int partition) {
    return queue.topics.append(partition, DeliverAt.header(queue.broker.timeMs + HOUR_MS));
  }

  private Result change(RecordAction action, int partition, long offset) {
    return queue.send(new QueueCall.ChangeRecord(queue.queue(), action, new RecordPosition(partition, offset)))
        .resultNow().result();
  }

  private QueueCall.Listed list(RecordPosition from, int maxRecords) {
    return list(from, maxRecords, RecordListing.MAX_READ_BYTES);
  }

  private QueueCall.Listed list(RecordPosition from, int maxRecords, int maxReadBytes) {
    return queue
        .send(new QueueCall.ListRecords(queue.queue(), List.of(State.values()), null, from, maxRecords, maxReadBytes))
        .resultNow();
  }

  private void setPaused(boolean paused) {
    queue.broker.put(queue.definition().pausing(paused));
    queue.tick();
  }

  @Test
  void aPauseKeepsALongPollWaitingDespiteCachedRecordsAndAResumeWakesIt() {
    queue.produce(0, "a");
    queue.produce(0, "b");
    queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1_000, 0, 0, 1, List.of()));
    setPaused(true);
    CompletableFuture<QueueCall.Received> poll =
        queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1_000, 0, 60_000, 1, List.of()));
    queue.broker.timeMs += 6_000;
    queue.tick();
    assertThat(poll).isNotDone();

    setPaused(false);
    assertThat(poll.resultNow().messages()).extracting(one -> one.record().offset()).containsExactly(1L);
  }

  @Test
  void unreadRecordsOfAPausedQueueAreChangedDurablyAndTheOthersAreKept() {
    setPaused(true);
    queue.produce(0, "before");
    long cancelled = schedule(0);
    long due = schedule(0);
    long delayed = schedule(0);
    assertThat(List.of(change(RecordAction.CANCEL, 0, cancelled), change(RecordAction.DUE, 0, due)))
        .containsOnly(Result.DONE);
    assertThat(queue.receive()).isEmpty();
    queue.failOver();
    setPaused(false);

    List<Message> received = queue.receive();
    assertThat(received).extracting(one -> one.record().offset()).containsExactly(0L, due);
    queue.settle(received, Settlement.Action.ACK, 0);
    queue.broker.timeMs += HOUR_MS;
    assertThat(queue.receive()).extracting(one -> one.record().offset()).containsExactly(delayed);
    assertThat(queue.counts().cancelled()).isEqualTo(1);
    assertThat(queue.topics.records(SimTopics.DEAD, 0)).isEmpty();
  }

  @Test
  void aChangeOfAnUnreadRecordAppliesNoFilterDuringAPauseOrAQuorumRecovery() {
    queue.broker.put(queue.definition().with(RedriveFixture.SETTINGS.withFilter("wrong"), null));
    setPaused(true);
    queue.produce(0, "before");
    long offset = schedule(0);
    assertNotReached(RecordAction.CANCEL, offset, "Resume it");
    queue.broker.change(QuorumRecovery.recordsOfStart(1).getLast());
    setPaused(false);
    assertNotReached(RecordAction.DUE, offset, "quorum recovery");

    queue.broker.put(queue.definition().with(RedriveFixture.SETTINGS, null));
    assertThat(change(RecordAction.CANCEL, 0, offset)).isEqualTo(Result.DONE);
    assertThat(queue.drain(Settlement.Action.ACK)).containsExactly("before");
  }

  private void assertNotReached(RecordAction action, long offset, String reason) {
    assertThat(
        queue.send(new QueueCall.ChangeRecord(queue.queue(), action, new RecordPosition(0, offset))).exceptionNow())
        .hasMessageContaining(reason).isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.RECORD_NOT_REACHED));
  }

  @Test
  void aWaitingWorkerGetsAnUnreadRecordThatIsMadeDue() {
    CompletableFuture<QueueCall.Received> poll =
        queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1_000, 0, 60_000, 1, List.of()));
    assertThat(change(RecordAction.DUE, 1, schedule(1))).isEqualTo(Result.DONE);
    assertThat(poll.resultNow().messages()).hasSize(1);
  }

  @Test
  void aCancellationReleasesTheKeyAndADueRecordStillWaitsForItsKey() {
    queue.broker.put(queue.definition().with(RedriveFixture.SETTINGS.withOrdering(true), null));
    byte[] key = {1};
    queue.topics.appendKeyed(0, key, DeliverAt.header(queue.broker.timeMs + HOUR_MS));
    queue.topics.appendKeyed(0, key, DeliverAt.header(queue.broker.timeMs + HOUR_MS));
    assertThat(change(RecordAction.DUE, 0, 1)).isEqualTo(Result.DONE);
    assertThat(queue.receive()).isEmpty();
    assertThat(change(RecordAction.CANCEL, 0, 0)).isEqualTo(Result.DONE);
    assertThat(queue.receive()).extracting(one -> one.record().offset()).containsExactly(1L);
  }

  @Test
  void pagesCoverReadAndUnreadRecordsOnceAndChangeNothing() {
    queue.produce(1, "leased");
    schedule(0);
    schedule(1);
    queue.receive();
    queue.produce(0, "available");
    schedule(0);
    schedule(1);
    long used = queue.broker.memory.used();

    List<String> listed = new ArrayList<>();
    for (RecordPosition from = FIRST; from != null;) {
      QueueCall.Listed page = list(from, 1);
      page.records().forEach(one -> listed.add(one.partition() + "-" + one.offset() + " " + one.state()));
      from = page.next();
    }
    assertThat(listed).containsExactly("0-0 DELAYED", "0-2 DELAYED", "1-0 LEASED", "1-1 DELAYED", "1-2 DELAYED");
    assertThat(queue.broker.memory.used()).isEqualTo(used);
  }

  @Test
  void aRecordAfterALargeBacklogIsListedInALaterPageAndIsNotReadForACancellation() {
    for (int i = 0; i < QueuePartition.MAX_WAITING + 10_000; i++) {
      queue.topics.append(0);
    }
    long offset = schedule(0);
    QueueCall.Listed first = list(FIRST, 10);
    assertThat(first.records()).isEmpty();
    assertThat(list(Objects.requireNonNull(first.next()), 10).records()).extracting(ListedRecord::offset)
        .containsExactly(offset);
    assertThat(change(RecordAction.CANCEL, 0, offset)).isEqualTo(Result.UNREAD);
    assertThat(queue.broker.memory.used()).isZero();
    assertThat(change(RecordAction.CANCEL, 0, 9_000)).isEqualTo(Result.DONE);

    queue.topics.trim(SimTopics.WORK, 0, offset);
    assertThat(change(RecordAction.CANCEL, 0, offset)).isEqualTo(Result.DONE);
  }

  @Test
  void aRedrivenCopyIsListedAndCancelledAtItsOwnPosition() {
    queue.produce(0, "a");
    queue.drain(Settlement.Action.REJECT);
    queue.trim(SimTopics.WORK);
    queue.redrive();
    queue.settle(queue.receive(), Settlement.Action.RELEASE, HOUR_MS);

    ListedRecord copy = list(FIRST, 10).records().getFirst();
    assertThat(Copies.areIn(copy.partition())).isTrue();
    assertThat(change(RecordAction.CANCEL, copy.partition(), copy.offset())).isEqualTo(Result.DONE);
    assertThat(list(FIRST, 10).records()).isEmpty();
    assertThat(queue.counts().cancelled()).isEqualTo(1);
  }

  @Test
  void aListingReportsItsReadsStopsAtItsByteLimitAndAppendsNothing() {
    for (int partition = 0; partition < 2; partition++) {
      queue.produce(partition, "12345");
    }
    QueueCall.Listed page = list(FIRST, 10, 1);
    assertThat(page.readBytes()).isEqualTo(24);
    assertThat(page.next()).isEqualTo(new RecordPosition(1, 0));

    queue.broker.call(new QueueCall.ListRecords(queue.queue(), List.of(State.values()), null, FIRST, 10, 1_000));
    queue.broker.runTasks();
    assertThat(queue.broker.log.uncommitted()).isZero();
    assertThat(queue.broker.memory.used()).isZero();
  }

  @Test
  void aRetryAfterAFailoverTellsACancelledRecordFromAnAcknowledgedOne() {
    queue.produce(0, "acknowledged");
    long cancelled = schedule(0);
    queue.drain(Settlement.Action.ACK);
    change(RecordAction.CANCEL, 0, cancelled);
    queue.failOver();
    assertThat(List.of(change(RecordAction.CANCEL, 0, 0), change(RecordAction.CANCEL, 0, cancelled)))
        .containsExactly(Result.SETTLED, Result.CANCELLED);
    assertThat(queue.counts().cancelled()).isEqualTo(1);
  }

  @Test
  void aRetryBetweenBrokersReportsOnlyWhatIsCertain() {
    RecordErrors.requireDone(RecordAction.CANCEL, Result.CANCELLED, true, "record");
    assertRetryFails(RecordAction.CANCEL, Result.SETTLED, ErrorCode.RECORD_SETTLED);
    assertRetryFails(RecordAction.CANCEL, Result.FORGOTTEN, ErrorCode.INDETERMINATE);
    assertRetryFails(RecordAction.CANCEL, Result.LEASED, ErrorCode.INDETERMINATE);
    assertRetryFails(RecordAction.DUE, Result.SETTLED, ErrorCode.INDETERMINATE);
  }

  private static void assertRetryFails(RecordAction action, Result result, ErrorCode expected) {
    assertThatExceptionOfType(OttlaException.class)
        .isThrownBy(() -> RecordErrors.requireDone(action, result, true, "record")).matches(e -> e.code() == expected);
  }
}
