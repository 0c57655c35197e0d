package io.ottla.broker.queue.core;

import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.EXTEND;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static io.ottla.broker.queue.core.Settlement.Action.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyOrderTest {
  private static final QueueSettings ORDERED = QueueFixture.SETTINGS.withOrdering(true);

  private QueueFixture queue = new QueueFixture(2, ORDERED);

  private void produce(String... keys) {
    Stream.of(keys).forEach(key -> queue.produceKeyed(0, key));
  }

  private List<Message> receive(Long... offsets) {
    List<Message> messages = queue.receive(100);
    assertThat(messages).extracting(message -> message.record().offset()).containsExactly(offsets);
    return messages;
  }

  private void setOrdering(boolean byKey) {
    QueueDefinition current = queue.state.definition();
    queue.state.update(current.with(current.settings().withOrdering(byKey), null));
  }

  @Test
  void onlyTheFirstRecordOfAKeyIsLeasedAndRecordsWithoutAKeyAreUnordered() {
    produce("a", "a", "", "");
    queue.produceMany(0, 2);
    Message first = receive(0L, 2L, 4L, 5L).getFirst();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 4, 0, 0, 0, 0, 0, 0, 2));
    queue.settle(first, RELEASE);
    queue.settle(receive(0L).getFirst(), ACK);
    receive(1L);
  }

  @Test
  void receiversWakeWhenAKeyIsReleasedButNotWhenItIsLeasedOrExtended() {
    produce("a", "a");
    Message first = receive(0L).getFirst();
    queue.settle(first, EXTEND);
    assertThat(queue.state.takeDeliverable()).isFalse();
    queue.settle(first, REJECT);
    assertThat(queue.state.takeDeliverable()).isTrue();
    receive(1L);
  }

  @Test
  void aDelayHoldsBackOnlyTheLaterRecordsOfItsKey() {
    produce("a");
    queue.produceKeyed(0, "a", DeliverAt.header(queue.timeMs + 5_000));
    queue.produceKeyed(0, "a", DeliverAt.header(queue.timeMs + 1_000));
    produce("a", "b");
    receive(0L, 4L).forEach(message -> queue.settle(message, ACK));
    queue.timeMs += 1_000;
    receive();
    queue.timeMs += 4_000;
    receive(1L);
  }

  @Test
  void aKeyInTwoPartitionsHasOneLeaseAndNeitherPartitionStarves() {
    produce("a");
    Message first = receive(0L).getFirst();
    queue.produceKeyed(1, "a");
    receive();
    produce("a");
    receive();
    queue.settle(first, ACK);
    assertThat(receive(0L).getFirst().partition()).isEqualTo(1);
  }

  @Test
  void theOrderHoldsAfterAFailoverWithoutARead() {
    produce("a", "a", "b", "b");
    List<Message> leased = receive(0L, 2L);
    queue.failOver();
    assertThat(queue.cache.planReread(100).offsets()).isEmpty();
    queue.settle(leased.getLast(), ACK);
    receive(3L);
  }

  @Test
  void aRedrivenRecordWaitsForALaterLeaseAndThenTakesTheKey() {
    produce("a", "a", "a");
    queue.settle(receive(0L).getFirst(), REJECT);
    Message later = receive(1L).getFirst();
    queue.state.partition(0).reopen(0);
    receive();
    queue.timeMs += QueueFixture.LEASE_MS + 1;
    receive(0L);
    assertThat(queue.settle(later, EXTEND)).isEqualTo(QueuePartition.LOST);
    assertThat(queue.settle(later, ACK)).isZero();
  }

  @Test
  void aRemovedRecordReleasesItsKey() {
    produce("a", "a", "a");
    queue.settle(receive(0L).getFirst(), RELEASE);
    queue.topic.getFirst().headMap(2L).clear();
    queue.timeMs += ReadAhead.MAX_AGE_MS + 1;
    receive(2L);
    assertThat(queue.counts().lost()).isEqualTo(2);
  }

  @Test
  void aQueueThatBecomesOrderedWaitsForItsLeasesAndFreesItsMemoryWhenItChangesBack() {
    setOrdering(false);
    produce("a", "a", "a", "b");
    List<Message> leased = queue.receive(2);
    long bytes = queue.state.heapBytes();
    queue.settle(leased.getFirst(), RELEASE);
    setOrdering(true);
    receive(3L);
    queue.failOver();
    receive();
    setOrdering(false);
    assertThat(queue.state.heapBytes()).isEqualTo(bytes);
    receive(0L, 2L);
  }

  @Test
  void aHotKeyStopsOtherKeysOnlyAtTheLimitAndTheDescriptionNamesIt() {
    IntStream.range(0, QueuePartition.MAX_WAITING - 1).forEach(_ -> produce("hot"));
    produce("below");
    Message hot = queue.receive(1).getFirst();
    receive(QueuePartition.MAX_WAITING - 1L);
    assertThat(KeyBacklog.of(queue.state, queue.now())).isEmpty();

    produce("hot", "hot", "beyond");
    receive();
    assertThat(KeyBacklog.of(queue.state, queue.now()))
        .containsExactly(new KeyBacklog(0, 0, QueuePartition.MAX_WAITING));
    queue.settle(hot, ACK);
    receive(1L);
    queue.timeMs += 200;
    receive(QueuePartition.MAX_WAITING + 2L);
  }

  @Test
  void aQueueAtTheLimitsOfMemoryAndLeasesDeliversEverything() {
    queue = new QueueFixture(2, new QueueSettings(10_000, 3, List.of(0L), null, 2).withOrdering(true),
        new QueueMemory(20_000));
    IntStream.range(0, 1_000).forEach(i -> queue.produceKeyed(i % 2, i < 600 ? "hot" : "key" + i % 10));
    List<Message> messages = queue.receive(10);
    assertThat(queue.receive(10)).isEmpty();
    assertThat(KeyBacklog.of(queue.state, queue.now())).extracting(KeyBacklog::partition).contains(0);
    int acknowledged = 0;
    for (; !messages.isEmpty(); messages = queue.receive(10)) {
      messages.forEach(message -> queue.settle(message, ACK));
      acknowledged += messages.size();
    }
    assertThat(acknowledged).isEqualTo(1_000);
  }

  @Test
  void aBacklogAtTheEndOfTheLogIsPolledOnlyAtIntervalsOrWhenNothingCanBeDelivered() {
    IntStream.range(0, 1_000).forEach(_ -> produce("hot"));
    Message hot = receive(0L).getFirst();
    receive();
    queue.settle(hot, ACK);
    assertThat(queue.cache.planAdmission(1, 100, queue.now()).offsets()).isEmpty();
    queue.timeMs += 50;
    produce("second");
    receive(1L, 1_000L);
    produce("third");
    receive(1_001L);
  }

  private void produceRotating(int keys, int records) {
    IntStream.range(0, records).forEach(i -> produce("key" + i % keys));
  }

  /** Receives until the queue has nothing to deliver, as more workers than keys do. */
  private List<Message> receiveAll() {
    return Stream.generate(() -> queue.receive(100)).takeWhile(batch -> !batch.isEmpty()).flatMap(List::stream)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void flowingKeysKeepTheReadAheadSmallAlsoWithSlowWorkersAndAStuckKey(boolean stuck) {
    produce("stuck");
    receive(0L);
    Random random = new Random(1);
    IntStream.range(0, 20_000).forEach(i -> produce(stuck && i % 20 == 0 ? "stuck" : "key" + random.nextInt(100)));
    int acknowledged = 0;
    for (List<Message> leased = receiveAll(); !leased.isEmpty(); leased = receiveAll()) {
      assertThat(queue.counts().waitingForKey()).isLessThan(5_000);
      queue.timeMs += stuck ? 10 : 2_000;
      leased.forEach(message -> queue.settle(message, ACK));
      acknowledged += leased.size();
    }
    assertThat(acknowledged).isEqualTo(stuck ? 19_000 : 20_001);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyKeysThatDoNotProgressHoldBackANewKeyOnlyBriefly(boolean failover) {
    produceRotating(50, 5_000);
    produce("new");
    assertThat(receiveAll()).hasSize(50);
    if (failover) {
      queue.failOver();
      receive();
    }
    queue.timeMs += KeyPacing.STUCK_MS;
    receive(5_000L);
  }

  @Test
  void manyKeysThatWaitForRetriesDoNotHoldBackANewKey() {
    produceRotating(50, 5_000);
    produce("new");
    receiveAll().forEach(message -> queue.state.settle(message.lease(), new Settlement(RELEASE, 60_000, ""),
        queue.now()));
    receive(5_000L);
  }

  @Test
  void aBacklogLeavesHalfOfTheMemoryToOtherQueues() {
    queue = new QueueFixture(2, ORDERED, new QueueMemory(1_000_000));
    produceRotating(1, 5_000);
    assertThat(receiveAll()).hasSize(1);
    assertThat(queue.memory.used()).isBetween(499_000L, 501_000L);
    assertThat(KeyBacklog.of(queue.state, queue.now())).hasSize(1);
    queue.produceKeyed(1, "other");
    assertThat(queue.receive(1)).hasSize(1);
  }

  /** Workers hold {@code batches} batches of 100 records at a time, and the queue handles 50,000 records a second. */
  @ParameterizedTest
  @CsvSource({"rotating,4", "random,16", "runs,4"})
  void aThousandKeysNeedFewReads(String keys, int batches) {
    int records = 30_000;
    queue = new QueueFixture(6, ORDERED);
    Random random = new Random(1);
    for (int i = 0; i < records; i++) {
      int key = keys.equals("rotating") ? i % 1_000 : keys.equals("random") ? random.nextInt(1_000) : i / 30;
      queue.produceKeyed(key % 6, "key" + key);
    }
    Deque<List<Message>> held = new ArrayDeque<>();
    for (int left = records; left > 0; queue.timeMs += 2) {
      held.add(queue.receive(100));
      if (held.size() == batches) {
        List<Message> oldest = held.remove();
        oldest.forEach(message -> queue.settle(message, ACK));
        left -= oldest.size();
      }
    }
    assertThat(queue.fullReads).isLessThan(records / 100);
  }
}
