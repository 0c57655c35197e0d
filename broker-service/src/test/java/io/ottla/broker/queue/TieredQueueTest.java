package io.ottla.broker.queue;

import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static io.ottla.broker.queue.core.Settlement.Action.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a queue whose records the bucket does not deliver, on the real coordinator. */
class TieredQueueTest {
  private final RedriveFixture queue = new RedriveFixture(new QueueRules(), UnaryOperator.identity());

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      queue.broker.timeMs += 1_000;
      queue.tick();
    }
  }

  private int letters() {
    return queue.topics.records(SimTopics.DEAD, 0).size() + queue.topics.records(SimTopics.DEAD, 1).size();
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOTE_OBJECT_CORRUPT", "REMOTE_STORAGE_UNAVAILABLE"})
  void unreadableDeadRecordsDelayNoOtherLetterAndAreCopiedLater(ErrorCode error) {
    int unreadable = ReplayWindow.BATCH_SIZE + 1;
    IntStream.range(0, unreadable).forEach(i -> queue.produce(0, "old" + i));
    List<Message> old = queue.receive();
    queue.produce(1, "new");
    List<Message> recent = queue.receive();
    queue.topics.readErrors.put(0, error);
    var _ = queue.send(reject(old));
    pass(2);
    var _ = queue.send(reject(recent));
    pass(2);
    assertThat(letters()).isEqualTo(1);
    assertThat(queue.counts().dying()).isEqualTo(unreadable);
    assertThat(queue.counts().lost()).isZero();

    queue.failOver();
    queue.topics.readErrors.clear();
    pass(2);
    assertThat(letters()).isEqualTo(unreadable + 1);
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(unreadable + 1, 0, false, 0));
    assertThat(queue.drain(ACK)).hasSize(unreadable + 1).doesNotHaveDuplicates();
  }

  @Test
  void aLetterWhoseWriteIsInDoubtKeepsItsSerialNumberAfterAFailover() {
    Function<ProduceCommand, RecordResult> store = queue.topics.producer;
    List<ProducerRecord> attempts = new ArrayList<>();
    queue.produce(0, "old");
    List<Message> old = queue.receive();
    queue.produce(1, "new");
    List<Message> recent = queue.receive();
    queue.topics.producer = command -> {
      attempts.addAll(command.records());
      throw ErrorCode.INDETERMINATE.exception("The response was lost.");
    };
    var _ = queue.send(reject(old));
    queue.topics.readErrors.put(0, ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
    queue.topics.producer = store;
    queue.failOver();
    var _ = queue.send(reject(recent));
    pass(3);
    assertThat(letters()).isZero();

    queue.topics.readErrors.clear();
    pass(2);
    assertThat(letters()).isEqualTo(2);
    // An idempotency key detects the retry only in the partition of the first attempt, which the serial number selects.
    assertThat(queue.topics.records(SimTopics.DEAD, Objects.requireNonNull(attempts.getFirst().partition())))
        .anyMatch(letter -> RedriveFixture.text(letter.value()).equals("old"));
  }

  @Test
  void anUnreadableRecordWhoseLetterWasNeverSentDelaysNoOtherLetterAfterAFailover() {
    queue.produce(0, "old");
    List<Message> old = queue.receive();
    queue.produce(1, "new");
    List<Message> recent = queue.receive();
    queue.topics.readErrors.put(0, ErrorCode.REMOTE_OBJECT_CORRUPT);
    var _ = queue.send(reject(old));
    pass(2);
    queue.failOver();
    var _ = queue.send(reject(recent));
    pass(2);
    assertThat(letters()).isEqualTo(1);
  }

  private QueueCall.Settle reject(List<Message> messages) {
    return new QueueCall.Settle(queue.queue(), messages.stream().map(Message::lease).toList(),
        new Settlement(REJECT, Settlement.DEFAULT, ""));
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOTE_OBJECT_CORRUPT", "REMOTE_STORAGE_UNAVAILABLE"})
  void aRetryThatCannotBeReadFailsTheRequestAndCountsAsNeitherDeliveryNorLoss(ErrorCode error) {
    queue.produce(0, "old");
    queue.settle(queue.receive(), RELEASE, 0);
    queue.topics.readErrors.put(0, error);
    pass(2);
    CompletableFuture<QueueCall.Received> response =
        queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1_000, 0, 0, 1, List.of()));
    pass(6);
    assertThat(response.exceptionNow()).isInstanceOfSatisfying(OttlaException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE));

    queue.topics.readErrors.clear();
    assertThat(queue.receive()).extracting(Message::deliveryCount).containsExactly(2);
    assertThat(queue.counts().lost()).isZero();
  }
}
