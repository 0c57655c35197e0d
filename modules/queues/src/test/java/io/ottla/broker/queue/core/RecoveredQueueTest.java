package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a queue whose stored state is newer than its definition, which a quorum recovery has taken from a copy. */
class RecoveredQueueTest {
  private final QueueFixture queue = new QueueFixture(2, QueueFixture.SETTINGS);
  private final QueueDefinition copy = queue.state.definition();
  private final QueueDefinition recovered = copy.skippingGenerationsTo(1_000);

  private void load(QueueDefinition definition) {
    queue.state.close();
    queue.state = new QueueState(definition, queue.memory, new QueueRules());
    queue.load();
  }

  private List<String> acknowledgeAll() {
    queue.timeMs += 2 * QueueFixture.LEASE_MS;
    List<Message> messages = queue.receive(100);
    messages.forEach(one -> queue.settle(one, Settlement.Action.ACK));
    queue.flush();
    return messages.stream().map(one -> one.lease().partition() + "/" + one.lease().offset()).toList();
  }

  @Test
  void lostSeekAlsoAppliesToPartitionsThatHaveStoredNothingSince() {
    queue.produceMany(0, 3);
    queue.produceMany(1, 3);
    acknowledgeAll();
    queue.state.update(copy.replayingFrom(List.of(1L, 2L)));
    queue.settle(queue.receive(1).getFirst(), Settlement.Action.ACK);
    queue.flush();
    load(recovered);
    assertThat(acknowledgeAll()).containsExactlyInAnyOrder("0/2", "1/2");
  }

  @Test
  void lostSeekSurvivesLaterRevisionsUntilASeekReplacesIt() {
    queue.produceMany(0, 3);
    queue.produceMany(1, 3);
    queue.state.update(copy.replayingFrom(List.of(2L, 2L)));
    queue.flush();
    load(recovered);
    QueueDefinition sought = recovered.with(copy.settings(), null).repositioning(List.of(1L));
    queue.state.update(sought);
    queue.flush();
    load(sought);
    assertThat(acknowledgeAll()).containsExactlyInAnyOrder("0/1", "0/2", "1/2");
  }

  /** The first page of the seek overwrites the page of offsets 0 to 31, and the header is lost. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostSeekWithPagesButNoHeaderSkipsNoRecord(boolean storedWithoutSeeks) {
    queue.produceMany(0, 40);
    queue.receive(40);
    queue.flush();
    queue.state.update(copy.startingAt(List.of(3L)));
    queue.receive(1);
    queue.state.takeChanges().stream().takeWhile(record -> record.key()[0] != QueueRecordFormat.PARTITION)
        .forEach(queue.log::add);
    if (storedWithoutSeeks) {
      queue.log.removeIf(record -> record.key()[0] == QueueRecordFormat.SEEKS);
    }
    load(recovered);
    queue.flush();
    load(recovered);
    assertThat(acknowledgeAll())
        .containsExactlyInAnyOrderElementsOf(LongStream.range(3, 40).mapToObj(offset -> "0/" + offset).toList());
  }

  @Test
  void queueIsHeldAfterEveryPrefixOfItsDeletionUntilASeek() {
    queue.produceMany(0, 3);
    acknowledgeAll();
    List<StateRecord> before = List.copyOf(queue.log);
    List<StateRecord> deletion = queue.state.tombstones();
    for (int stored = 1; stored <= deletion.size(); stored++) {
      queue.log.clear();
      queue.log.addAll(before);
      queue.log.addAll(deletion.subList(0, stored));
      for (int coordinator = 0; coordinator < 2; coordinator++) {
        load(recovered);
        queue.state.update(recovered.with(copy.settings(), null));
        assertThat(acknowledgeAll()).isEmpty();
        assertThat(queue.state.isHeld()).isTrue();
      }
      queue.state.update(queue.state.definition().repositioning(List.of(2L)));
      queue.failOver();
      assertThat(acknowledgeAll()).containsExactly("0/2");
    }
  }

  @Test
  void seekEndsTheHoldAlsoIfNoCoordinatorIsRunning() {
    queue.produceMany(0, 1);
    load(recovered);
    queue.flush();
    load(recovered.replayingFrom(List.of()));
    assertThat(acknowledgeAll()).containsExactly("0/0");
  }

  @Test
  void seekWithoutPositionsDoesNotHoldANewQueue() {
    load(copy.repositioning(List.of()));
    assertThat(queue.state.isHeld()).isFalse();
  }
}
