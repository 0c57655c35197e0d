package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that a queue counts each record once that is removed from its topic before it is settled. */
class LostRecordsTest {
  private final QueueFixture queue = new QueueFixture(1, QueueFixture.SETTINGS);

  private long lostAfterFailover() {
    queue.failOver();
    return queue.counts().lost();
  }

  @Test
  void aRemovedRecordThatIsLeasedIsLostUnlessItIsAcknowledged() {
    queue.produceMany(0, 3);
    List<Message> leased = queue.receive(3);
    queue.state.partition(0).trim(3);
    assertThat(lostAfterFailover()).isZero();

    queue.settle(leased.get(0), Settlement.Action.ACK);
    queue.settle(leased.get(1), Settlement.Action.RELEASE);
    queue.settle(leased.get(2), Settlement.Action.REJECT);
    for (int repeat = 0; repeat < 2; repeat++) {
      queue.state.partition(0).trim(3);
      queue.state.settleDead(leased.get(2).lease(), false);
      assertThat(lostAfterFailover()).isEqualTo(2);
    }
  }

  @Test
  void everyUnreadRecordThatCompactionRemovesIsLost() {
    queue.produceMany(0, 7);
    queue.topic.getFirst().keySet().retainAll(Set.of(5L));

    assertThat(queue.receive(10)).hasSize(1);
    assertThat(lostAfterFailover()).isEqualTo(6);
  }

  @Test
  void aSeekKeepsTheTotalAndCountsTheRecordsThatItCannotReplay() {
    queue.produceMany(0, 3);
    queue.topic.getFirst().remove(0L);
    queue.receive(10);
    queue.flush();
    queue.state.update(queue.state.definition().startingAt(List.of()));
    assertThat(lostAfterFailover()).isEqualTo(1);

    assertThat(queue.receive(10)).hasSize(2);
    assertThat(lostAfterFailover()).isEqualTo(2);
  }

  @Test
  void aFailoverThatKeepsOnlySomeStateRecordsDoesNotChangeTheCount() {
    requireExactAfterEveryPrefix(90, one -> one.state.partition(0).trim(90), one -> {
      one.receive(70).forEach(message -> one.settle(message, Settlement.Action.RELEASE));
      one.produceMany(0, 50);
    });
    requireExactAfterEveryPrefix(66, one -> one.receive(10),
        one -> one.topic.getFirst().keySet().retainAll(Set.of(3L, 30L, 40L, 65L)));
  }

  /** Runs an operation, keeps each prefix of its records in turn, and repeats the operation as a successor would. */
  private static void requireExactAfterEveryPrefix(int lost, Consumer<QueueFixture> operation,
      Consumer<QueueFixture> preparation) {
    for (int kept = 0; kept <= 4; kept++) {
      QueueFixture queue = new QueueFixture(1, QueueFixture.SETTINGS);
      queue.produceMany(0, 70);
      preparation.accept(queue);
      queue.flush();
      operation.accept(queue);
      assertThat(queue.state.takeChanges()).hasSize(4).satisfies(all -> queue.log.addAll(all));
      queue.log.subList(queue.log.size() - 4 + kept, queue.log.size()).clear();
      queue.load();
      operation.accept(queue);
      queue.failOver();
      assertThat(queue.counts().lost()).as("with %d records", kept).isEqualTo(lost);
    }
  }
}
