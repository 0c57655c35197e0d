package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that a seek changes only the state that it repositions, also if a coordinator misses a revision. */
class PartialSeekTest {
  private final QueueFixture queue = new QueueFixture(3, QueueFixture.SETTINGS);

  @Test
  void unlistedPartitionsKeepTheirAcknowledgementsAndLeases() {
    for (int partition = 0; partition < 3; partition++) {
      queue.produceMany(partition, 3);
    }
    List<Message> leased = queue.receive(9);
    leased.stream().filter(one -> one.lease().offset() > 0).forEach(one -> queue.settle(one, Settlement.Action.ACK));
    queue.flush();

    queue.state.update(queue.state.definition().repositioning(List.of(0L, 2L)).repositioning(List.of(1L)));
    assertThat(queue.counts()).isEqualTo(new QueueCounts(3, 1, 0, 0, 0));
    queue.failOver();

    assertThat(queue.receive(9)).extracting(one -> one.lease().partition() + "/" + one.lease().offset())
        .containsExactlyInAnyOrder("0/1", "0/2", "1/2");
    assertThat(leased).filteredOn(one -> queue.settle(one, Settlement.Action.ACK) != QueuePartition.LOST)
        .extracting(one -> one.lease().partition()).containsExactly(2, 2, 2);
  }

  @Test
  void aSeekOfALaterPartitionKeepsTheEarlierOnes() {
    for (int partition = 0; partition < 3; partition++) {
      queue.produceMany(partition, 2);
    }
    List<Message> leased = queue.receive(6);
    queue.flush();

    queue.state.update(queue.state.definition().repositioning(new TreeMap<>(Map.of(1, 1L))));
    queue.failOver();

    assertThat(queue.receive(6)).extracting(one -> one.lease().partition() + "/" + one.lease().offset())
        .containsExactly("1/1");
    assertThat(leased).filteredOn(one -> queue.settle(one, Settlement.Action.ACK) == QueuePartition.LOST)
        .extracting(one -> one.lease().partition()).containsExactly(1, 1);
  }

  @Test
  void copiesSurviveAReplayButNotAnEarlierPurge() {
    queue.state.reopenCopy(new LetterPosition(0, 5), KeyOrder.UNKNOWN);
    queue.flush();
    queue.state.update(queue.state.definition().replayingFrom(List.of()).repositioning(List.of(0L)));
    queue.failOver();
    assertThat(queue.state.copyCounts().available()).isOne();

    queue.state.update(queue.state.definition().startingAt(List.of()).replayingFrom(List.of()));
    assertThat(queue.state.copyCounts().available()).isZero();
    queue.failOver();
    assertThat(queue.state.copyCounts().available()).isZero();
  }

  /** The state after the seek overwrites the first of two pages, and leaves the second in the log. */
  @Test
  void seekThatAQuorumRecoveryHasLostSkipsNoRecordAndCanBeRepeated() {
    queue.produceMany(0, 40);
    queue.receive(40);
    queue.flush();
    QueueDefinition copy = queue.state.definition();
    queue.state.update(copy.startingAt(List.of(0L)));
    queue.settle(queue.receive(2).getFirst(), Settlement.Action.ACK);
    queue.flush();

    queue.state.close();
    queue.state = new QueueState(copy.skippingGenerationsTo(1_000), queue.memory, new QueueRules());
    queue.load();
    queue.timeMs += 2 * QueueFixture.LEASE_MS;
    List<Message> rest = queue.receive(40);
    assertThat(rest).extracting(one -> one.lease().offset())
        .containsExactlyInAnyOrderElementsOf(LongStream.range(1, 40).boxed().toList());
    rest.forEach(one -> queue.settle(one, Settlement.Action.ACK));
    queue.failOver();
    assertThat(queue.counts()).isEqualTo(QueueCounts.ZERO);

    queue.state.update(queue.state.definition().startingAt(List.of(0L)));
    queue.failOver();
    assertThat(queue.receive(40)).hasSize(40);
  }

  @Test
  void quorumRecoveryDoesNotEndARestore() {
    QueueDefinition restoring = new QueueDefinition("q", new UUID(1, 1), 1, new UUID(2, 2), 0, QueueDefinition.RESTORE,
        0, List.of(), QueueFixture.SETTINGS, null).skippingGenerationsTo(1_000);
    QueueState state = new QueueState(restoring, queue.memory, new QueueRules());
    assertThat(state.isRestoring()).isTrue();
    state.update(restoring.repositioning(List.of(0L)));
    assertThat(state.isRestoring()).isFalse();
  }
}
