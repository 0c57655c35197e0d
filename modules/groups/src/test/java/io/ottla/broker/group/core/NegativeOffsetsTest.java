package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Negative offsets of Kafka clients. Each test runs for plain and transactional commits. */
class NegativeOffsetsTest extends KafkaFixture {

  /** Replaces a commit with -2, and returns what a Kafka client fetches after a failover. */
  private Map<TopicPartition, CommittedOffset> resetToEarliest(boolean transactional) {
    accepted(commitForGroup(orders(0), 7));
    List<OffsetCommit> earliest = List.of(new OffsetCommit(orders(0), at(-2), "reset"));
    if (transactional) {
      accepted(coordinator.kafkaOffsets().stage(sender("", -1),
          new VerifiedTransaction(1, 1, accepted(coordinator.transactions().watch(GROUP))), earliest, null, now()));
      accepted(coordinator.transactions().end(GROUP, 1, 1, true, now()));
    } else {
      accepted(coordinator.kafkaOffsets().commit(sender("", -1), 1, earliest, null, now()));
    }
    failOver();
    return accepted(coordinator.kafkaOffsets().fetch(GROUP, null, now()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKafkaClientReadsItBackAndAnHttpConsumerSeesNoOffset(boolean transactional) {
    assertThat(resetToEarliest(transactional).values()).singleElement()
        .returns(at(-2), CommittedOffset::position).returns("reset", CommittedOffset::metadata);

    assertThat(committed()).isEmpty();
    assertThat(accepted(coordinator.offsets().positions(GROUP, now()))).isEmpty();
    assertThat(join("a", "orders").parts()).hasSize(4).allMatch(part -> part.position() == null);
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(0));
  }
}
