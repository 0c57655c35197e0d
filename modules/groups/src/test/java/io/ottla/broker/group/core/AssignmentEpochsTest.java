package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits of a KIP-848 member with an earlier epoch (KIP-1251). Each test runs for plain and transactional commits. */
class AssignmentEpochsTest extends KafkaFixture {

  private CoordinatorResult<?> commit(boolean transactional, int epoch, int... partitions) {
    List<OffsetCommit> offsets = IntStream.of(partitions).mapToObj(one -> new OffsetCommit(orders(one), at(5), ""))
        .toList();
    if (!transactional) {
      return coordinator.kafkaOffsets().commit(sender("a", epoch), 1, offsets, null, now());
    }
    VerifiedTransaction transaction = new VerifiedTransaction(1, 1, accepted(coordinator.transactions().watch(GROUP)));
    CoordinatorResult<?> result =
        coordinator.kafkaOffsets().stage(sender("a", epoch), transaction, offsets, null, now());
    accepted(coordinator.transactions().end(GROUP, 1, 1, true, now()));
    return result;
  }

  /** Adds a partition to the topic, and returns the epoch in which the only member owns it. */
  private int grow(int epoch, int partitions) {
    topicsAre(topics.with("orders", 1, partitions));
    int next = accepted(beat("a", epoch, null)).epoch();
    assertThat(next).isGreaterThan(epoch);
    return next;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEarlierEpochIsValidOnlyInThePartitionsThatTheMemberHadThen(boolean transactional) {
    int first = accepted(joinByHeartbeat("a", null)).epoch();
    int second = grow(first, 5);
    int third = grow(second, 6);
    accepted(beat("a", third, null));
    failOver();

    assertThat(refused(commit(transactional, first, 0, 4))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(refused(commit(transactional, second, 5))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(refused(commit(transactional, third + 1, 0))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(committed()).isEmpty();
    accepted(commit(transactional, first, 0));
    accepted(commit(transactional, second, 1, 4));
    assertThat(committed()).containsOnlyKeys(orders(0), orders(1), orders(4));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPartitionThatAnotherMemberOwnedInBetweenIsFenced(boolean transactional) {
    int first = accepted(joinByHeartbeat("a", null)).epoch();
    int other = accepted(joinByHeartbeat("b", null)).epoch();
    assertThat(accepted(beat("a", first, null)).assignment()).isEqualTo(ids(0, 1));
    int reduced = accepted(beat("a", first, ids(0, 1))).epoch();
    assertThat(accepted(beat("b", other, Set.of())).assignment()).isEqualTo(ids(2, 3));
    assertThat(refused(commit(transactional, first, 2))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);

    accepted(beat("b", ConsumerHeartbeats.LEAVE, null));
    assertThat(accepted(beat("a", reduced, null)).assignment()).isEqualTo(ids(0, 1, 2, 3));
    failOver();
    assertThat(refused(commit(transactional, first, 2))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    accepted(commit(transactional, first, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatJoinsAgainFencesAllItsEarlierEpochs(boolean transactional) {
    int first = accepted(joinByHeartbeat("a", null)).epoch();
    int second = grow(first, 5);
    accepted(joinByHeartbeat("a", null));

    assertThat(refused(commit(transactional, first, 0))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(refused(commit(transactional, second, 0))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
  }
}
