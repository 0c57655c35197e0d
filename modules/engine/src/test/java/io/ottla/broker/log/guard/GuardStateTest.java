package io.ottla.broker.log.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapShare;
import io.ottla.common.record.WriteGuard;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuardStateTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long DAY = 86_400_000L;

  private final GuardBudget unlimited = GuardBudget.unlimited();
  private final GuardState state = new GuardState(unlimited, 1);
  private long end;

  private static WriteGuard.Key key(int user, int id) {
    return new WriteGuard.Key(new UUID(user, id), NOW, user, 7, 0, 3, false);
  }

  private static WriteGuard.Key run(long timeMs, long fingerprint, int ordinal, int partitions) {
    return new WriteGuard.Key(new UUID(0, 0), timeMs, 0, fingerprint, ordinal, partitions, false);
  }

  private static WriteGuard session(int id, long epoch, long sequence) {
    return new WriteGuard.Session(new UUID(0, id), NOW, epoch, sequence);
  }

  private GuardEntry add(WriteGuard guard) {
    return add(state, guard);
  }

  private GuardEntry add(GuardState to, WriteGuard guard) {
    GuardEntry entry = new GuardEntry(guard, end, 2);
    to.add(entry);
    end += 2;
    return entry;
  }

  private boolean knows(WriteGuard guard) {
    return state.match(guard, 2) instanceof GuardMatch.Duplicate;
  }

  @Test
  void aBatchThatOverlapsARunOrHasAnotherPartitionCountGetsAllRunsByOrdinal() {
    GuardEntry later = add(run(NOW, 7, 4, 3));
    GuardEntry earlier = add(run(NOW, 7, 0, 3));
    GuardMatch both = new GuardMatch.Duplicate(List.of(earlier, later), 4);

    assertThat(state.match(run(NOW, 7, 2, 3), 2)).isEqualTo(GuardMatch.NEW);
    assertThat(state.match(run(NOW, 7, 2, 3), 3)).isEqualTo(both);
    assertThat(state.match(run(NOW, 7, 2, 4), 2)).isEqualTo(both);
    assertThat(state.match(run(NOW, 7, 9, 3), 0)).isEqualTo(both);
    assertThat(state.match(run(NOW, 8, 2, 3), 2)).isEqualTo(new GuardMatch.Reused(4));
    assertThat(state.stats().keys()).isEqualTo(1);
  }

  @Test
  void aKeyIsNewAfterTheWindowButTheBrokersOwnRetryIsStillRecognized() {
    state.configure(new GuardLimits(1_000, 10));
    add(run(NOW, 7, 0, 3));
    state.expire(NOW + 60_000);
    assertThat(knows(run(NOW + 999, 7, 0, 3))).isTrue();
    assertThat(state.match(run(NOW + 1_000, 8, 0, 3), 2)).isEqualTo(GuardMatch.NEW);

    GuardEntry again = add(run(NOW + 1_000, 8, 0, 3));
    assertThat(state.match(again.guard(), 2)).isEqualTo(new GuardMatch.Duplicate(List.of(again), 4));
    assertThat(state.stats()).isEqualTo(new GuardState.Stats(1, 0, NOW + 1_000));
    state.expire(NOW + DAY);
    assertThat(unlimited.bytes()).isZero();
    assertThat(unlimited.evictions()).isZero();
  }

  @Test
  void theOldestKeysOfTheUserWithTheMostAreEvictedAndOneTimeKeysEvictNone() {
    state.configure(new GuardLimits(DAY, 100));
    IntStream.range(0, 10).forEach(id -> add(key(1, id)));
    IntStream.range(0, 1_000).forEach(id -> add(key(2, id)));
    IntStream.range(0, 200).forEach(id -> add(new WriteGuard.Key(new UUID(3, id), NOW, 3, 0, 0, 0, true)));

    assertThat(IntStream.range(0, 10).filter(id -> knows(key(1, id))).count()).isEqualTo(10);
    assertThat(IntStream.range(0, 1_000).filter(id -> knows(key(2, id))).toArray())
        .isEqualTo(IntStream.range(910, 1_000).toArray());
    assertThat(unlimited.evictions()).isEqualTo(910);
  }

  @Test
  void theNewestKeyStaysWhenAllUsersHaveEquallyMany() {
    state.configure(new GuardLimits(DAY, 3));
    for (int user = 20; user > 0; user--) {
      add(key(user, 0));
      assertThat(knows(key(user, 0))).isTrue();
    }
    assertThat(state.stats().keys()).isEqualTo(3);
  }

  @Test
  void retentionRemovesKeysButNotSessions() {
    add(session(1, 0, 0));
    add(key(1, 1));
    add(key(1, 2));
    state.startAt(5);
    assertThat(List.of(knows(session(1, 0, 0)), knows(key(1, 1)), knows(key(1, 2)))).containsExactly(true, false, true);
  }

  @Test
  void aSessionFollowsItsEpochAndSequence() {
    assertThat(state.match(session(1, 2, 1), 1)).isEqualTo(new GuardMatch.Gap(0, 0));
    for (int sequence = 0; sequence < 7; sequence++) {
      assertThat(state.match(session(1, 2, sequence), 1)).isEqualTo(GuardMatch.NEW);
      add(session(1, 2, sequence));
    }
    assertThat(state.match(session(1, 2, 2), 9))
        .isEqualTo(new GuardMatch.Duplicate(List.of(new GuardEntry(session(1, 2, 2), 4, 2)), 6));
    assertThat(state.match(session(1, 2, 1), 1)).isEqualTo(new GuardMatch.Superseded(6, 14));
    assertThat(state.match(session(1, 2, 8), 1)).isEqualTo(new GuardMatch.Gap(7, 14));
    assertThat(state.match(session(1, 3, 1), 1)).isEqualTo(new GuardMatch.Gap(0, 14));
    assertThat(state.match(session(1, 3, 0), 1)).isEqualTo(GuardMatch.NEW);
    assertThat(state.match(session(1, 1, 7), 1)).isEqualTo(new GuardMatch.Fenced(2, 14));
    assertThat(state.match(new WriteGuard.Session(new UUID(0, 1), NOW + DAY, 2, 7), 1))
        .isEqualTo(new GuardMatch.Gap(0, 0));
  }

  @Test
  void aTruncationOfManyUncommittedRequestsRestoresTheLastFiveOfASession() {
    IntStream.range(0, 8).forEach(sequence -> add(session(1, 0, sequence)));
    state.committed(end);
    IntStream.range(0, 20).forEach(sequence -> add(session(1, 1, sequence)));
    state.expire(NOW);
    state.truncate(16);

    assertThat(IntStream.range(0, 9).filter(sequence -> knows(session(1, 0, sequence))).toArray())
        .containsExactly(3, 4, 5, 6, 7);
    assertThat(state.size()).isEqualTo(5);
  }

  @Test
  void theBudgetEvictsFromTheLogThatHoldsTheMost() {
    GuardBudget budget = new GuardBudget(HeapAccount.fixed(200_000));
    GuardState small = new GuardState(budget, 1);
    GuardState large = new GuardState(budget, 2);
    IntStream.range(0, 5_000).forEach(id -> add(large, key(1, id)));
    IntStream.range(0, 500).forEach(id -> add(small, key(1, id)));

    assertThat(budget.bytes()).isBetween(190_000L, 200_000L);
    assertThat(small.stats().keys()).isEqualTo(500);
    assertThat(budget.evictions()).isEqualTo(5_000 - large.stats().keys());
    large.clear();
    assertThat(budget.bytes()).isEqualTo(small.bytes());
  }

  @Test
  void oneTimeKeysThatFillTheBudgetDoNotEvictTheFewKeysAndSessionsOfClients() {
    GuardState full = new GuardState(new GuardBudget(HeapAccount.fixed(50_000)), 1);
    add(full, session(1, 0, 0));
    IntStream.range(0, 10).forEach(id -> add(full, key(1, id)));
    IntStream.range(0, 900).forEach(id -> add(full, new WriteGuard.Key(new UUID(3, id), NOW, 3, 0, 0, 0, true)));

    assertThat(full.bytes()).isBetween(45_000L, 50_000L);
    assertThat(full.stats()).isEqualTo(new GuardState.Stats(10, 1, NOW));
  }

  @Test
  void threePartitionsWithTheDefaultNumberOfKeysFitTheBudgetOfASmallHeap() {
    GuardBudget budget = new GuardBudget(HeapAccount.fixed(HeapShare.IDEMPOTENCY_KEYS.of(320L << 20)));
    for (int partition = 0; partition < 3; partition++) {
      GuardState one = new GuardState(budget, partition);
      IntStream.range(0, 100_000).forEach(id -> add(one, key(1, id)));
    }
    assertThat(budget.evictions()).isZero();
  }
}
