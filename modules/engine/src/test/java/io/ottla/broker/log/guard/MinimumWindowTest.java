package io.ottla.broker.log.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.WriteGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The guarantees for idempotency keys and producer sessions when the broker's budget is full. */
class MinimumWindowTest {
  private static final long START = 1_700_000_000_000L;
  private static final long MINUTE = 60_000;
  private static final long DAY = 86_400_000;
  private static final long LIMIT = 400_000;

  private long nowMs = START;
  private final GuardBudget budget = budget(LIMIT);
  private final GuardState state = state(budget);
  private long end;

  private GuardBudget budget(long bytes) {
    return new GuardBudget(HeapAccount.fixed(bytes), MINUTE, () -> nowMs - START, () -> nowMs);
  }

  private static GuardState state(GuardBudget of) {
    GuardState created = new GuardState(of, 1);
    created.configure(new GuardLimits(DAY, 100_000, false));
    return created;
  }

  private WriteGuard key(int user, int id) {
    return new WriteGuard.Key(new UUID(user, id), nowMs, user, 7, 0, 3, false);
  }

  private WriteGuard session(int id, long epoch, long sequence) {
    return new WriteGuard.Session(new UUID(0, id), nowMs, epoch, sequence);
  }

  private void replicate(GuardState to, WriteGuard guard) {
    to.add(new GuardEntry(guard, end++, 1));
    to.committed(end);
  }

  /** Appends as a leader does, and returns false if the marker is rejected. */
  private boolean lead(GuardState leader, WriteGuard guard) {
    assertThat(leader.match(guard, 1)).isEqualTo(GuardMatch.NEW);
    try {
      leader.admit(guard);
    } catch (OttlaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
      return false;
    }
    replicate(leader, guard);
    return true;
  }

  private int fillWithKeys() {
    return (int) IntStream.range(0, 10_000).takeWhile(id -> lead(state, key(1, id))).count();
  }

  private boolean knows(GuardState in, WriteGuard guard) {
    return in.match(guard, 1) instanceof GuardMatch.Duplicate;
  }

  @Test
  void aFullBudgetRejectsNewKeysUntilTheOldestHaveLeftTheMinimumWindow() {
    int admitted = fillWithKeys();
    assertThat(admitted).isBetween(3_900, 4_100);
    nowMs += MINUTE - 1;
    assertThat(lead(state, key(1, admitted))).isFalse();
    assertThat(IntStream.range(0, admitted)).allMatch(id -> knows(state, key(1, id)));
    assertThat(List.of(budget.rejections(), budget.evictions())).containsExactly(2L, 0L);
    assertThat(state.windowMs(nowMs)).isEqualTo(DAY);

    nowMs += 1_000;
    assertThat(lead(state, key(1, admitted))).isTrue();
    assertThat(knows(state, key(1, 0))).isFalse();
    assertThat(state.windowMs(nowMs)).isEqualTo(MINUTE + 999);
  }

  @Test
  void aFullBudgetAdmitsTheRestOfAKnownRequestAndAFewKeysOfAnotherUser() {
    fillWithKeys();
    assertThat(lead(state, new WriteGuard.Key(new UUID(1, 0), nowMs, 1, 7, 1, 3, false))).isTrue();
    assertThat(IntStream.range(0, 100).filter(id -> lead(state, key(2, id)))).hasSize(GuardState.LIGHT_ENTRIES);
    assertThat(IntStream.range(3, 1_000).filter(user -> lead(state, key(user, 0))).count()).isBetween(1L, 100L);
    assertThat(budget.bytes()).isLessThan(LIMIT + 1_000);
  }

  @Test
  void theOldKeysOfASmallerLogMakeRoomBeforeANewKeyIsRejected() {
    GuardState idle = state(budget);
    IntStream.range(0, 1_000).forEach(id -> replicate(idle, key(1, id)));
    nowMs += MINUTE;
    assertThat(fillWithKeys()).isGreaterThan(3_900);
    assertThat(idle.stats().keys()).isZero();
  }

  @Test
  void everyReplicaKnowsEveryKeyWithinTheWindowThatItStates() {
    Random random = new Random(1);
    GuardState follower = state(budget(LIMIT / 10));
    List<WriteGuard> written = new ArrayList<>();
    for (int round = 0; round < 30; round++) {
      for (int left = random.nextInt(3_000); left > 0; left--) {
        nowMs += random.nextInt(10);
        WriteGuard key = key(random.nextInt(1 + round % 4), written.size());
        if (lead(state, key)) {
          follower.add(new GuardEntry(key, end - 1, 1));
          written.add(key);
        }
      }
      for (GuardState replica : List.of(state, follower)) {
        replica.expire(nowMs);
        long windowMs = replica.windowMs(nowMs);
        assertThat(windowMs).isGreaterThanOrEqualTo(MINUTE);
        assertThat(written).filteredOn(key -> nowMs - key.timeMs() < windowMs).allMatch(key -> knows(replica, key));
      }
      assertThat(budget.bytes()).isLessThan(LIMIT + 1_000);
    }
    assertThat(List.of(budget.rejections(), budget.evictions())).allMatch(count -> count > 1_000);
  }

  @Test
  void onlyAnExplicitNumberOfKeysAppliesWithinTheMinimumWindow() {
    state.configure(new GuardLimits(DAY, 10, false));
    IntStream.range(0, 100).forEach(id -> lead(state, key(1, id)));
    assertThat(state.stats().keys()).isEqualTo(100);
    state.configure(new GuardLimits(DAY, 50, true));
    assertThat(state.stats().keys()).isEqualTo(50);
    assertThat(state.windowMs(nowMs + 5)).isEqualTo(5);

    state.configure(new GuardLimits(DAY, 10, false));
    nowMs += MINUTE;
    state.expire(nowMs);
    assertThat(state.stats().keys()).isEqualTo(10);
  }

  @Test
  void aShorterWindowOfTheTopicFreesMemoryEarlier() {
    state.configure(new GuardLimits(1_000, 100_000, false));
    int admitted = fillWithKeys();
    nowMs += 1_000;
    assertThat(lead(state, key(1, admitted))).isTrue();
    assertThat(state.windowMs(nowMs + DAY)).isEqualTo(1_000);
  }

  @Test
  void deletedRecordsShortenTheStatedWindow() {
    lead(state, key(1, 0));
    state.startAt(1);
    assertThat(state.windowMs(nowMs + 7)).isEqualTo(7);
  }

  @Test
  void keysFromTheFutureDoNotBlockTheBudget() {
    nowMs += DAY;
    List<WriteGuard> early = IntStream.range(0, 5_000).mapToObj(id -> key(1, id)).toList();
    nowMs = START;
    early.forEach(key -> replicate(state, key));
    for (boolean admitted : List.of(false, true)) {
      nowMs += MINUTE;
      state.expire(nowMs);
      assertThat(lead(state, key(1, -1))).isEqualTo(admitted);
    }
  }

  @Test
  void aLeaderRejectsNewSessionsInsteadOfEvictingIdleOnes() {
    IntStream.range(0, 5).forEach(sequence -> lead(state, session(0, 1, sequence)));
    int admitted = 1 + (int) IntStream.range(1, 10_000).takeWhile(id -> lead(state, session(id, 0, 0))).count();
    assertThat(budget.bytes()).isBetween(LIMIT / 2, LIMIT / 2 + 1_000);
    nowMs += 10 * MINUTE;
    assertThat(fillWithKeys()).isGreaterThan(1_500);
    state.expire(nowMs);

    assertThat(IntStream.range(1, admitted)).allMatch(id -> knows(state, session(id, 0, 0)));
    assertThat(knows(state, session(0, 1, 4))).isTrue();
    assertThat(state.match(session(0, 1, 0), 1)).isEqualTo(new GuardMatch.Superseded(4, 5));
    assertThat(state.match(session(0, 0, 0), 1)).isEqualTo(new GuardMatch.Fenced(1, 5));
    assertThat(lead(state, session(0, 2, 0))).isTrue();

    nowMs += DAY;
    state.expire(nowMs);
    assertThat(lead(state, session(admitted, 0, 0))).isTrue();
  }

  @Test
  void aReplicaThatHadToEvictASessionRejectsItsRetryAndKeepsItsMarkersInTheLog() {
    WriteGuard first = session(0, 0, 0);
    IntStream.range(0, 2_000).forEach(id -> replicate(state, session(id, 0, 0)));
    assertThat(knows(state, first)).isTrue();
    nowMs += MINUTE;
    replicate(state, session(-1, 0, 0));
    assertThat(budget.bytes()).isLessThan(LIMIT);

    assertThat(lead(state, session(0, 0, 0))).isFalse();
    assertThat(state.holds(first, 0)).isTrue();
    nowMs += DAY;
    state.expire(nowMs);
    assertThat(state.holds(first, 0)).isFalse();
    assertThat(lead(state, session(0, 0, 0))).isTrue();
  }

  @Test
  void afterALossOfKeysNoUnknownKeyIsAppendedUntilTheMinimumWindowHasPassed() {
    state.markKeysLost(10);
    nowMs += MINUTE - 1;
    assertThat(lead(state, key(1, 1))).isFalse();
    nowMs += 1;
    assertThat(lead(state, key(1, 1))).isTrue();
    assertThat(state.windowMs(nowMs)).isEqualTo(MINUTE);
  }

  @Test
  void aLossOfKeysDependsNeitherOnALaggingLowerBoundOfTheTimeNorOnItsCorrection() {
    long[] lagMs = {DAY};
    GuardState lagging = state(
        new GuardBudget(HeapAccount.fixed(LIMIT), MINUTE, () -> nowMs - START, () -> nowMs - lagMs[0], () -> nowMs));
    lagging.markKeysLost(10);
    lagMs[0] = 0;
    nowMs += MINUTE - 1;

    assertThat(lead(lagging, key(1, 1))).isFalse();
    assertThat(lagging.windowMs(nowMs)).isEqualTo(MINUTE - 1);
  }

  @Test
  void afterALossOfKeysOnlyTheSessionsWithALocalRequestContinueUntilTheOthersHaveExpired() {
    state.configure(new GuardLimits(MINUTE, 100_000, false));
    replicate(state, session(1, 0, 0));
    replicate(state, session(2, 0, 0));
    state.markKeysLost(1);
    nowMs += DAY - 1;
    state.expire(nowMs);
    assertThat(lead(state, session(1, 0, 1))).as("the file may have lost this request").isFalse();
    assertThat(lead(state, session(2, 0, 1))).isTrue();
    assertThat(lead(state, session(3, 0, 0))).isFalse();
    assertThat(SessionPage.of(state, true, 0, end, 10_000).evictedSessionMs()).isEqualTo(START);
    nowMs += 1;
    assertThat(lead(state, session(3, 0, 0))).isTrue();
  }
}
