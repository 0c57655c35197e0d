package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicOrigin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that a Kafka client cannot commit a position in a deleted topic for a new topic with the same name (G5). */
class StalePositionsTest extends KafkaFixture {
  private static final int FIRST_EPOCH = 3;
  private static final Sender NO_MEMBER = sender("", -1);
  private static final Map<TopicPartition, ErrorCode> REJECTED = Map.of(orders(0), ErrorCode.ILLEGAL_GENERATION);

  private void recreate() {
    topicsAre(topics.with("orders", 2, 4, new TopicOrigin(FIRST_EPOCH, metadataIndex + 1)));
  }

  private static OffsetCommit offset(int partition, long offset, int leaderEpoch) {
    return new OffsetCommit(orders(partition), new Position(offset, leaderEpoch), "");
  }

  private Map<TopicPartition, ErrorCode> errors(Sender sender, OffsetCommit... offsets) {
    return accepted(coordinator.kafkaOffsets().commit(sender, 1, List.of(offsets), null, now()));
  }

  private Map<TopicPartition, ErrorCode> stagingErrors(Sender sender, OffsetCommit offset) {
    return accepted(coordinator.kafkaOffsets().stage(sender,
        new VerifiedTransaction(1, 1, accepted(coordinator.transactions().watch(GROUP))), List.of(offset), null,
        now()));
  }

  @Test
  void theLeaderEpochDecidesForEachPartition() {
    recreate();
    assertThat(errors(NO_MEMBER, offset(0, 100, FIRST_EPOCH - 1), offset(1, 7, FIRST_EPOCH))).isEqualTo(REJECTED);
    assertThat(stagingErrors(NO_MEMBER, offset(0, 100, FIRST_EPOCH - 1))).isEqualTo(REJECTED);
    accepted(coordinator.transactions().end(GROUP, 1, 1, true, now()));
    assertThat(committed()).isEqualTo(Map.of(orders(1), 7L));
  }

  @Test
  void aResetNeedsNoEpochAndAnUncertainEpochIsKeptForTheNextConsumer() {
    recreate();
    assertThat(errors(NO_MEMBER, offset(0, 100, -1), offset(1, 0, 1), offset(2, 100, 0))).isEmpty();
    assertThat(accepted(coordinator.kafkaOffsets().fetch(GROUP, null, now())).values())
        .extracting(CommittedOffset::position)
        .containsExactly(new Position(100, -1), new Position(0, 1), new Position(100, 0));
  }

  @Test
  void aClassicMemberWithoutEpochsCommitsOnlyInAGenerationThatIsNewerThanTheTopic() {
    formClassicGroup(null, null);
    recreate();
    failOver();
    assertThat(errors(sender("b", 2), offset(2, 5, FIRST_EPOCH))).isEmpty();
    accepted(heartbeat("b", 2));
    assertThat(errors(sender("a", 2), offset(0, 100, -1))).isEqualTo(REJECTED);
    assertThat(refused(heartbeat("b", 2))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    CoordinatorResult<Progress<Joined>> first = rejoin("a");
    assertThat(stagingErrors(sender("a", 2), offset(0, 100, 0))).isEqualTo(REJECTED);
    done(rejoin("b"));
    done(resume(first));
    done(sync("a", 3, Map.of("a", assignment(0, 1), "b", assignment(2, 3))));
    failOver();
    assertThat(errors(sender("a", 3), offset(0, 6, -1))).isEmpty();
    accepted(rejoin("a"));
    assertThat(errors(sender("a", 3), offset(0, 7, 0))).isEmpty();
    assertThat(committed()).isEqualTo(Map.of(orders(0), 7L, orders(2), 5L));
  }

  @Test
  void aConversionDoesNotGiveAClassicMemberTheNewTopic() {
    formClassicGroup(null, null);
    recreate();
    accepted(joinByHeartbeat("c", null));
    assertThat(errors(sender("a", 2), offset(0, 100, -1))).isEqualTo(REJECTED);
  }

  @Test
  void aMemberOfAConsumerGroupWithoutEpochsMustOwnTheNewPartition() {
    int epoch = accepted(joinByHeartbeat("a", null)).epoch();
    recreate();
    assertThat(errors(sender("a", epoch), offset(0, 100, -1))).isEqualTo(REJECTED);
    int revoking = accepted(beat("a", epoch, null)).epoch();
    assertThat(errors(sender("a", revoking), offset(0, 100, -1))).isEqualTo(REJECTED);
    int next = accepted(beat("a", revoking, Set.of())).epoch();
    assertThat(refused(commitAs("a", revoking, 100))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(errors(sender("a", next), offset(0, 100, FIRST_EPOCH - 1))).isEqualTo(REJECTED);
    assertThat(errors(sender("a", next), offset(0, 5, -1))).isEmpty();
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
  }
}
