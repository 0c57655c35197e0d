package io.ottla.common.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@SuppressWarnings("EnumOrdinal") // a counter for each use
final class MemoryBudgetTest {
  private static final long MIB = 1024 * 1024;
  private static final long LIMIT = 120 * MIB;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);

  @Test
  void readsThatTakeAllTheyCanLeaveRoomForEveryOtherUse() {
    HeldMemory reads = budget.open(MemoryUse.READ);
    reads.hold(reads.available());

    for (MemoryUse other : MemoryUse.values()) {
      if (other != MemoryUse.READ) {
        try (HeldMemory held = budget.open(other)) {
          assertThat(held.tryHold(3 * MIB)).as("%s beside reads", other).isTrue();
        }
      }
    }
  }

  @Test
  void aRequestThatGrowsInStepsBeyondWhatAnIdleBrokerHasExceedsTheBudget() {
    budget.reserveForConnections(() -> 5 * MIB);
    budget.open(MemoryUse.PRODUCE).hold(MemoryBudget.REQUEST_BYTES);
    try (HeldMemory request = budget.open(MemoryUse.PRODUCE)) {
      assertThatThrownBy(() -> {
        for (long bytes = 0; bytes < LIMIT; bytes += 8_192) {
          request.add(8_192);
        }
      }).isInstanceOfSatisfying(ExceedsBudgetException.class,
          e -> assertThat(e.forClient().code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE));
      assertThatThrownBy(() -> request.expect(LIMIT)).isInstanceOf(ExceedsBudgetException.class);
      assertThatThrownBy(() -> request.reserve(LIMIT)).isInstanceOf(ExceedsBudgetException.class);
    }
    assertThat(budget.open(MemoryUse.READ).tryHold(LIMIT / 2)).as("no memory is kept for a retry").isTrue();
  }

  @Test
  void aRequestThatIsDeniedBecauseOfOtherClientsCanBeRetried() {
    HeldMemory request = budget.open(MemoryUse.PRODUCE);
    try (HeldMemory other = budget.open(MemoryUse.PRODUCE)) {
      other.hold(LIMIT / 2);
      assertThatThrownBy(() -> request.hold(LIMIT / 2)).isExactlyInstanceOf(OttlaException.class);
      assertThatThrownBy(() -> request.addUpToAll(LIMIT)).isExactlyInstanceOf(OttlaException.class);
    }
    budget.reserveForConnections(() -> LIMIT / 4 * 3);
    assertThatThrownBy(() -> request.hold(MIB)).isExactlyInstanceOf(OttlaException.class);
  }

  private List<HeldMemory> takeAll(@Nullable String user, MemoryUse use) {
    List<HeldMemory> taken = new ArrayList<>();
    HeldMemory next = budget.open(use).chargeTo(user);
    while (next.tryHold(MIB)) {
      taken.add(next);
      next = budget.open(use).chargeTo(user);
    }
    return taken;
  }

  @Test
  void theReadsOfOneUserHoldAtMostHalfOfTheMemory() {
    List<HeldMemory> taken = takeAll("User:alice", MemoryUse.READ);
    assertThat(budget.used(MemoryUse.READ)).isBetween(budget.largestHolding() * 45 / 100, budget.largestHolding() / 2);
    HeldMemory more = budget.open(MemoryUse.READ).chargeTo("User:alice");
    assertThat(more.available()).isLessThan(MIB);
    assertThat(more.tryHold(64 * 1024)).as("the user's heartbeat").isTrue();
    assertThat(takeAll("User:bob", MemoryUse.READ)).hasSameSizeAs(taken);

    taken.forEach(HeldMemory::close);
    assertThat(takeAll("User:alice", MemoryUse.READ)).hasSameSizeAs(taken);
  }

  @Test
  void memoryThatWasHeldBeforeTheUserWasKnownCountsAndIsReturned() {
    HeldMemory early = budget.open(MemoryUse.READ);
    long share = budget.open(MemoryUse.READ).chargeTo("User:alice").available();
    early.hold(MIB);
    early.chargeTo("User:alice");
    assertThat(budget.open(MemoryUse.READ).chargeTo("User:alice").available()).isEqualTo(share - MIB);
    early.close();
    assertThat(budget.open(MemoryUse.READ).chargeTo("User:alice").available()).isEqualTo(share);
  }

  @Test
  void anonymousClientsAndASingleLargeBatchCanUseAllMemory() {
    List<HeldMemory> anonymous = takeAll(null, MemoryUse.READ);
    assertThat(anonymous).hasSize((int) (budget.largestHolding() / MIB));
    anonymous.forEach(HeldMemory::close);

    try (HeldMemory batch = budget.open(MemoryUse.READ).chargeTo("User:alice")) {
      assertThat(batch.tryHold(budget.largestHolding())).isTrue();
    }
    assertThat(takeAll(null, MemoryUse.PRODUCE)).hasSameSizeAs(anonymous);
  }

  @Test
  void theWritesOfOneUserLeaveAReserveToOtherUsers() {
    List<HeldMemory> taken = takeAll("User:alice", MemoryUse.PRODUCE);
    assertThat(budget.used(MemoryUse.PRODUCE)).isGreaterThan(budget.largestHolding() * 85 / 100);
    assertThat(taken.getFirst().openAnother().tryHold(MIB)).isFalse();
    assertThat(takeAll("User:bob", MemoryUse.PRODUCE)).hasSizeGreaterThanOrEqualTo(10);
  }

  @Test
  void theReserveRemainsWhenConnectionsAndTheUsersReadsHoldMemory() {
    budget.reserveForConnections(() -> 20 * MIB);
    takeAll("User:alice", MemoryUse.READ);
    assertThat(takeAll("User:alice", MemoryUse.PRODUCE)).isNotEmpty();
    assertThat(takeAll("User:bob", MemoryUse.PRODUCE)).hasSizeGreaterThanOrEqualTo(10);
  }

  @Test
  void aWriteOfTheMaximumSizeCanUseTheReserve() {
    HeldMemory body = budget.open(MemoryUse.PRODUCE).chargeTo("User:alice");
    body.hold(32 * MIB);
    assertThat(body.openAnother().tryHold(budget.largestHolding() - 32 * MIB)).isTrue();
  }

  @Test
  void largeHoldingsLeaveRoomForSmallOnesOfTheSameUse() {
    HeldMemory large = budget.open(MemoryUse.PRODUCE);
    large.hold(large.available());

    assertThat(budget.open(MemoryUse.PRODUCE).tryHold(MIB)).isFalse();
    assertThat(budget.open(MemoryUse.PRODUCE).tryHold(64 * 1024)).isTrue();
    assertThat(large.bytes()).isEqualTo(budget.largestHolding());
  }

  @Test
  void othersLeaveRoomForALargeWriteThatWasRefusedUntilItHasComeBack() {
    long[] now = {0};
    MemoryBudget crowded = new MemoryBudget(LIMIT, 0, () -> now[0]);
    HeldMemory reads = crowded.open(MemoryUse.READ);
    reads.hold(reads.available());
    HeldMemory write = crowded.open(MemoryUse.PRODUCE);
    assertThatThrownBy(() -> write.expect(60 * MIB)).isInstanceOf(OttlaException.class);
    reads.hold(0);

    HeldMemory next = crowded.open(MemoryUse.READ);
    assertThat(next.tryHold(60 * MIB)).as("a read that takes the room first").isFalse();
    assertThat(next.tryHold(15 * MIB)).as("a smaller page").isTrue();
    for (int i = 0; i < 100; i++) {
      assertThat(crowded.open(MemoryUse.READ).tryHold(MemoryBudget.REQUEST_BYTES)).as("reads that wait").isTrue();
    }
    write.reserve(60 * MIB);
    write.close();

    assertThat(next.tryHold(60 * MIB)).as("once the write was served").isTrue();
  }

  @Test
  void aWriteThatEndsDoesNotTakeTheRoomThatAnotherIsOwed() {
    HeldMemory first = budget.open(MemoryUse.PRODUCE);
    first.hold(80 * MIB);
    HeldMemory second = budget.open(MemoryUse.PRODUCE);
    assertThat(second.tryHold(30 * MIB)).isFalse();

    first.hold(40 * MIB);
    first.close();

    assertThat(budget.open(MemoryUse.READ).tryHold(80 * MIB)).isFalse();
    assertThat(second.tryHold(30 * MIB)).isTrue();
  }

  @Test
  void roomForAWriteThatDoesNotComeBackIsGivenToOthers() {
    long[] now = {0};
    MemoryBudget crowded = new MemoryBudget(LIMIT, 0, () -> now[0]);
    HeldMemory write = crowded.open(MemoryUse.PRODUCE);
    assertThat(write.tryHold(LIMIT)).isFalse();
    assertThat(crowded.open(MemoryUse.READ).tryHold(60 * MIB)).isFalse();

    now[0] = MemoryBudget.RETRY_RESERVE_NANOS;

    assertThat(crowded.open(MemoryUse.READ).tryHold(60 * MIB)).isTrue();
  }

  @Test
  void whatIsReservedIsNeverMissingLaterAndEndsWithTheRequest() {
    HeldMemory write = budget.open(MemoryUse.PRODUCE);
    write.hold(MIB);
    write.reserve(40 * MIB);
    HeldMemory reads = budget.open(MemoryUse.READ);
    reads.hold(reads.available());

    write.hold(40 * MIB);
    write.hold(MIB);
    assertThat(budget.used(MemoryUse.PRODUCE)).isEqualTo(40 * MIB);
    write.reserve(0);
    assertThat(budget.used(MemoryUse.PRODUCE)).isEqualTo(MIB);
    write.reserve(2 * MIB);
    write.close();

    assertThat(budget.used(MemoryUse.PRODUCE)).isZero();
  }

  @Test
  void whatIsRefusedIsCountedAndChangesNothing() {
    HeldMemory held = budget.open(MemoryUse.PRODUCE);
    held.hold(MIB);

    assertThatThrownBy(() -> held.hold(LIMIT)).isInstanceOfSatisfying(OttlaException.class,
        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.BUSY));

    assertThat(held.bytes()).isEqualTo(MIB);
    assertThat(budget.used(MemoryUse.PRODUCE)).isEqualTo(MIB);
    assertThat(budget.refused(MemoryUse.PRODUCE)).isEqualTo(1);
    assertThat(budget.refused(MemoryUse.READ)).isZero();
  }

  @Test
  void whoeverWorksForARequestThatWasGivenUpFindsNoRoom() {
    HeldMemory held = budget.open(MemoryUse.READ);
    held.hold(MIB);
    held.close();
    held.close();

    assertThat(held.tryHold(1)).isFalse();
    assertThat(held.available()).isZero();
    held.holdAnyway(MIB);
    assertThat(budget.used(MemoryUse.READ)).isZero();
  }

  @Test
  void replicationGoesOnWithoutRoomAndOthersWaitForItThen() {
    HeldMemory reads = budget.open(MemoryUse.READ);
    reads.hold(reads.available());
    HeldMemory fetch = budget.open(MemoryUse.REPLICATION);
    fetch.holdAnyway(LIMIT);

    assertThat(budget.open(MemoryUse.PRODUCE).tryHold(1)).isFalse();
    fetch.close();
    assertThat(budget.open(MemoryUse.PRODUCE).tryHold(1)).isTrue();
  }

  @Test
  void openConnectionsLeaveLessForRequests() {
    long[] connections = {0};
    MemoryBudget beside = new MemoryBudget(LIMIT);
    beside.reserveForConnections(() -> connections[0]);
    HeldMemory held = beside.open(MemoryUse.READ);
    long before = held.available();

    connections[0] = 50 * MIB;

    assertThat(held.available()).isEqualTo(before - 50 * MIB);
  }

  @Test
  void manyThreadsNeverHoldMoreThanTheLimitAndLeaveNothingBehind() throws InterruptedException {
    AtomicBoolean exceeded = new AtomicBoolean();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      SplittableRandom random = new SplittableRandom(i);
      threads.add(Thread.ofVirtual().start(() -> {
        for (int turn = 0; turn < 2_000; turn++) {
          MemoryUse use = MemoryUse.values()[random.nextInt(MemoryUse.values().length)];
          try (HeldMemory held = budget.open(use)) {
            held.tryHold(random.nextLong(LIMIT));
            held.tryHold(random.nextLong(2 * MIB));
            if (used() > LIMIT) {
              exceeded.set(true);
            }
          }
        }
      }));
    }
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(exceeded).isFalse();
    assertThat(used()).isZero();
  }

  private long used() {
    synchronized (budget) {
      long sum = 0;
      for (MemoryUse use : MemoryUse.values()) {
        sum += budget.used(use);
      }
      return sum;
    }
  }

  /** Its own connection stands beside it, so a request that asked for the largest holding would be refused for ever. */
  @Test
  void aRequestThatWantsMoreThanThereIsGoesAlone() {
    MemoryBudget connected = new MemoryBudget(64 << 20);
    connected.reserveForConnections(() -> 24 * 1024);
    try (HeldMemory large = connected.open(MemoryUse.PRODUCE)) {
      large.hold(1 << 20);
      large.addUpToAll(100 << 20);
      assertThat(large.bytes()).isEqualTo(connected.largestHolding() - 24 * 1024);
    }
  }
}
