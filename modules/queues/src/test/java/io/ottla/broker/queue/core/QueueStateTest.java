package io.ottla.broker.queue.core;

import static io.ottla.broker.queue.core.QueueFixture.LEASE_MS;
import static io.ottla.broker.queue.core.QueueFixture.SETTINGS;
import static io.ottla.broker.queue.core.QueuePartition.LOST;
import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.EXTEND;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static io.ottla.broker.queue.core.Settlement.Action.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueueStateTest {
  private QueueFixture queue = new QueueFixture(1, SETTINGS);

  private static List<Long> offsets(List<Message> messages) {
    return messages.stream().map(message -> message.lease().offset()).toList();
  }

  private Message receiveOne() {
    List<Message> messages = queue.receive(1);
    assertThat(messages).hasSize(1);
    return messages.getFirst();
  }

  @Test
  void workersShareAPartitionAndAReleasedRecordGoesBeforeHigherOffsets() {
    queue.produceMany(0, 5);
    Message first = receiveOne();
    assertThat(offsets(queue.receive(2))).containsExactly(1L, 2L);
    queue.settle(first, RELEASE);

    assertThat(queue.receive(2)).extracting(message -> message.lease().offset() + "x" + message.deliveryCount())
        .containsExactly("0x2", "3x1");
    assertThat(queue.counts()).isEqualTo(new QueueCounts(1, 4, 0, 0, 0));
  }

  @Test
  void aReceiptOutlivesItsLeaseUntilTheRecordIsDeliveredAgain() {
    queue.produceMany(0, 2);
    List<Message> messages = queue.receive(2);
    queue.timeMs += LEASE_MS + 1;
    Message again = receiveOne();

    assertThat(queue.settle(messages.get(0), ACK)).isEqualTo(LOST);
    assertThat(queue.settle(messages.get(1), ACK)).isZero();
    assertThat(queue.settle(again, ACK)).isZero();
    assertThat(queue.receive(5)).isEmpty();
  }

  @Test
  void onlyAckAndRejectCanBeRepeated() {
    queue.produceMany(0, 2);
    Message acknowledged = receiveOne();
    Message released = receiveOne();
    queue.settle(acknowledged, ACK);
    queue.settle(released, RELEASE);

    assertThat(Stream.of(ACK, REJECT, RELEASE, EXTEND).map(action -> queue.settle(acknowledged, action)))
        .containsExactly(0L, 0L, LOST, LOST);
    assertThat(Stream.of(ACK, REJECT, RELEASE, EXTEND).map(action -> queue.settle(released, action)))
        .containsOnly(LOST);
    assertThat(queue.counts().dead()).isZero();
  }

  @Test
  void aFailoverKeepsLeasesCountsAndReceiptsEvenIfTheNewClockIsAhead() {
    queue.produce(0);
    queue.settle(receiveOne(), RELEASE);
    Message second = receiveOne();
    queue.skewMs = 200_000;
    queue.failOver();
    queue.timeMs += LEASE_MS;

    assertThat(queue.receive(1)).isEmpty();
    assertThat(queue.settle(second, EXTEND)).isEqualTo(queue.now().epochMs() + LEASE_MS);
    queue.timeMs += LEASE_MS + 1;
    assertThat(receiveOne().deliveryCount()).isEqualTo(3);
  }

  @Test
  void failoversDoNotRestartALongLease() {
    int hourMs = 3_600_000;
    queue = new QueueFixture(1, new QueueSettings(hourMs, 3, List.of(), null, 10));
    queue.produce(0);
    receiveOne();
    queue.timeMs += hourMs - 1;
    queue.failOver();
    queue.timeMs += QueueRules.CLOCK_TOLERANCE_MS + 2;

    assertThat(receiveOne().deliveryCount()).isEqualTo(2);
  }

  @Test
  void aDeadRecordIsSettledOnlyWhenItsCopyIsAcknowledged() {
    queue.produceMany(0, 2);
    Message rejected = receiveOne();
    queue.settle(rejected, REJECT);
    queue.settle(receiveOne(), RELEASE);
    queue.settle(receiveOne(), RELEASE);
    Message last = receiveOne();
    queue.timeMs += LEASE_MS + 1;
    assertThat(queue.receive(1)).isEmpty();
    queue.failOver();

    assertThat(queue.state.dying(10)).containsExactly(new DeadRecord(rejected.lease(), 1, true, "reason", null),
        new DeadRecord(last.lease(), 3, false, "The lease expired.", null));
    assertThat(queue.state.start(0)).isZero();
    queue.state.dying(10).forEach(dead -> queue.state.settleDead(dead.lease(), true));
    assertThat(queue.state.start(0)).isEqualTo(2);
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 2, 0));
  }

  @Test
  void aRedrivenRecordIsCountedFromOneAndItsOldReceiptIsInvalid() {
    queue.produce(0);
    Message rejected = receiveOne();
    queue.settle(rejected, REJECT);
    queue.state.partition(0).reopen(0);
    queue.state.settleDead(rejected.lease(), true);
    queue.failOver();

    assertThat(queue.settle(rejected, ACK)).isEqualTo(LOST);
    assertThat(receiveOne().deliveryCount()).isEqualTo(1);
  }

  @Test
  void anAbandonedDeliveryDoesNotCount() {
    queue.produceMany(0, 2);
    Message lost = receiveOne();
    receiveOne();
    queue.state.abandon(lost.lease().holder(), queue.now());

    assertThat(queue.receive(5)).singleElement().extracting(Message::deliveryCount).isEqualTo(1);
  }

  @Test
  void theLimitOnLeasesAppliesToEachPartitionAndNotToDelayedRecords() {
    queue = new QueueFixture(2, new QueueSettings(LEASE_MS, 3, List.of(500L), null, 2));
    queue.produceMany(0, 5);
    queue.produceMany(1, 5);
    List<Message> messages = queue.receive(10);
    assertThat(messages).extracting(message -> message.lease().partition()).containsExactly(0, 0, 1, 1);
    assertThat(queue.receive(10)).isEmpty();

    queue.state.takeDeliverable();
    queue.settle(messages.getFirst(), RELEASE);
    assertThat(queue.state.takeDeliverable()).isTrue();
    assertThat(offsets(queue.receive(10))).containsExactly(2L);
  }

  @Test
  void delayedRecordsHoldUpLaterOnesOnlyAtTheirLimit() {
    Header later = DeliverAt.header(queue.timeMs + 5_000);
    queue.produceMany(0, QueuePartition.MAX_WAITING - 1, later);
    long immediate = queue.produce(0);
    assertThat(offsets(queue.receive(1))).containsExactly(immediate);
    queue.produce(0, later);
    queue.produce(0);
    assertThat(queue.receive(1)).isEmpty();

    queue.timeMs += 4_999;
    assertThat(queue.receive(1)).isEmpty();
    queue.timeMs++;
    assertThat(offsets(queue.receive(2))).containsExactly(0L, 1L);
  }

  @Test
  void deliveryTimesAndRetryDelaysFollowAClockThatWasSetBack() {
    queue = new QueueFixture(1, new QueueSettings(LEASE_MS, 3, List.of(500L), null, 2));
    queue.timestampLeadMs = 7_200_000;
    queue.produce(0, DeliverAt.header(queue.timeMs + 1_800_000));
    queue.timeMs += 1_799_999;
    assertThat(queue.receive(1)).isEmpty();
    queue.timeMs++;
    queue.settle(queue.receive(1).getFirst(), RELEASE);

    queue.timeMs += 499;
    assertThat(queue.receive(1)).isEmpty();
    queue.timeMs++;
    assertThat(queue.receive(1)).hasSize(1);
  }

  @Test
  void aSeekVoidsReceiptsAndStoredRecordsButKeepsTheDeadCount() {
    queue.produceMany(0, 40);
    List<Message> old = queue.receive(40);
    queue.settle(old.get(1), REJECT);
    queue.flush();
    ReadAhead.Plan outdated = queue.cache.planAdmission(1, 1, queue.now());
    queue.produce(0);
    queue.state.update(queue.state.definition().startingAt(List.of(38L)));

    assertThat(queue.read(outdated)).isFalse();
    assertThat(queue.settle(old.getFirst(), ACK)).isEqualTo(LOST);
    queue.failOver();
    assertThat(offsets(queue.receive(10))).containsExactly(38L, 39L, 40L);
    queue.failOver();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 3, 0, 1, 0));
  }

  @Test
  void offsetsWithoutRecordsAreSettledUnseen() {
    queue.produceMany(0, 5);
    queue.topic.getFirst().keySet().removeAll(Set.of(0L, 4L));
    queue.receive(5).forEach(message -> queue.settle(message, RELEASE));
    queue.topic.getFirst().remove(2L);

    assertThat(offsets(queue.receive(5))).containsExactly(1L, 3L);
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 2, 0, 0, 0, 3));
  }

  @Test
  void retentionCountsTheUnsettledRecordsThatItRemoves() {
    queue.produceMany(0, 3);
    queue.settle(receiveOne(), ACK);
    receiveOne();
    queue.produceMany(0, 7);

    queue.state.partition(0).trim(8);
    assertThat(queue.counts().lost()).isEqualTo(6);
    assertThat(offsets(queue.receive(5))).containsExactly(8L, 9L);
  }

  @Test
  void newRecordsAtTruncatedOffsetsAreDelivered() {
    queue.produceMany(0, 3);
    queue.receive(3).forEach(message -> queue.settle(message, ACK));
    queue.state.partition(0).truncate(1);
    queue.failOver();

    assertThat(offsets(queue.receive(5))).containsExactly(1L, 2L);
  }

  @Test
  void aRecordThatWasDeletedIsNotDeliveredFromAnOldCache() {
    queue.produceMany(0, 2);
    receiveOne();
    queue.topic.getFirst().clear();
    queue.timeMs += ReadAhead.MAX_AGE_MS + 1;

    assertThat(queue.receive(1)).isEmpty();
  }

  @Test
  void aBacklogNeedsFewReadsFewKeysAndLittleMemory() {
    queue.produceMany(0, 50_000);
    for (int i = 0; i < 50_000; i++) {
      queue.settle(receiveOne(), ACK);
      queue.flush();
      assertThat(queue.memory.used()).isLessThan(1_000_000);
    }

    assertThat(queue.reads).isLessThan(25);
    assertThat(queue.compacted()).hasSizeLessThan(140);
    queue.log.addAll(queue.state.tombstones());
    assertThat(queue.compacted()).isEmpty();
    queue.state.close();
    assertThat(queue.memory.used()).isZero();
  }

  @Test
  void aQueueStopsTrackingRecordsAtTheMemoryLimitAndStillDeliversTheTrackedOnes() {
    queue = new QueueFixture(1, SETTINGS, new QueueMemory(200_000));
    queue.produceMany(0, 5_000, DeliverAt.header(queue.timeMs + 1));
    assertThat(queue.receive(1)).isEmpty();
    assertThat(queue.memory.used()).isBetween(200_000L, 200_200L);
    assertThat(queue.state.isFull()).isTrue();

    queue.timeMs++;
    int delivered = 0;
    for (List<Message> some = queue.receive(100); !some.isEmpty(); some = queue.receive(100)) {
      some.forEach(message -> queue.settle(message, ACK));
      delivered += some.size();
    }
    assertThat(delivered).isEqualTo(5_000);
  }

  @Test
  void theStoredFormatDoesNotChange() {
    queue.produceMany(0, 3);
    queue.produce(0, DeliverAt.header(queue.timeMs + 1));
    queue.settle(receiveOne(), REJECT);
    receiveOne();
    queue.state.setRedriveCursor(new RedriveCursor(new UUID(3, 3), List.of(5L), 9, 2, 1, true));
    queue.state.setLastFailure(new PushFailure(7, null, "e"));
    queue.failOver();

    assertThat(queue.log).extracting(record -> HexFormat.of().formatHex(record.key()) + " "
        + HexFormat.of().formatHex(Objects.requireNonNull(record.value()))).containsExactly(
            "0a00000000000000010000000000000001 010001010101",
            "02000000000000000100000000000000010101 0101010501020204010107726561736f6e"
                + "0202030391e2ebdc03914e03010101040101028294ebdc03",
            "010000000000000001000000000000000101 01010502",
            "0300000000000000010000000000000001 010000000000000003000000000000000302060a030201",
            "0400000000000000010000000000000001 0108000265");
    assertThat(queue.state.redriveCursor().offsets()).containsExactly(5L);
    assertThat(queue.state.lastFailure()).isEqualTo(new PushFailure(7, null, "e"));
  }
}
