package io.ottla.broker.kafka;

import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_AUTHENTICATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.kafka.FrameMemory.Reservation;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameMemoryTest {
  private static final int MIB = 1 << 20;
  private static final FrameMemory.Pause MUST_NOT_WAIT = _ -> {
    throw new IOException("would wait");
  };

  private final MemoryBudget budget = new MemoryBudget(128 * MIB);
  private final FrameMemory memory = new FrameMemory(budget, 32 * MIB);
  private long nowMs;

  @Test
  void aFrameWaitsForMemoryAndHoldsNoneInTheMeantime() throws IOException {
    HeldMemory other = budget.open(MemoryUse.PRODUCE);
    other.hold(other.available());
    long usedByOther = other.bytes();
    assertThat(memory.pollScarcity()).isFalse();

    try (Reservation _ = memory.reserve(PRODUCE, MIB, _ -> {
      assertThat(budget.used(MemoryUse.PRODUCE)).isEqualTo(usedByOther);
      assertThat(memory.pollScarcity()).isTrue();
      memory.reserve(METADATA, 100, MUST_NOT_WAIT).close();
      other.close();
    })) {
      assertThat(budget.used(MemoryUse.PRODUCE)).isBetween(1L * MIB, 4L * MIB);
    }
    assertThat(budget.used(MemoryUse.PRODUCE)).isZero();
  }

  @Test
  void stalledLargeFramesLeaveMemoryForOrdinaryOnes() throws IOException {
    Reservation stalled = memory.reserve(PRODUCE, 32 * MIB, MUST_NOT_WAIT);
    assertThatThrownBy(() -> memory.reserve(PRODUCE, 32 * MIB, MUST_NOT_WAIT)).hasMessage("would wait");
    for (int i = 0; i < 15; i++) {
      memory.reserve(PRODUCE, MIB, MUST_NOT_WAIT);
    }

    stalled.close();
    assertThat(memory.reserve(PRODUCE, 32 * MIB, MUST_NOT_WAIT).decodingAllowance()).isPositive();
  }

  @Test
  void aFrameThatNeverGetsMemoryEndsItsConnection() {
    budget.open(MemoryUse.PRODUCE).holdAnyway(budget.limit());

    assertThatThrownBy(() -> memory.reserve(PRODUCE, 100, ms -> nowMs += ms)).isInstanceOf(CloseException.class);
    assertThat(nowMs).isBetween(60_000L, 61_000L);
  }

  @Test
  void aFrameThatCouldNeverFitIntoASmallBudgetIsTooLarge() {
    assertThatThrownBy(() -> new FrameMemory(new MemoryBudget(32 * MIB), 32 * MIB).checkSize(PRODUCE, 20 * MIB))
        .hasMessageContaining("the limit is");
  }

  @Test
  void aSlowTransferIsStalledOnlyWhileMemoryIsScarce() {
    Transfer transfer = new Transfer(() -> nowMs, 30_000);
    transfer.start();
    transfer.advance(30 * MIB);
    for (; nowMs <= Transfer.GRACE_MS; nowMs += 500) {
      transfer.advance(1);
    }

    assertThat(transfer.isStalled(nowMs, true)).as("an early burst earns no credit").isTrue();
    assertThat(transfer.isStalled(nowMs, false)).isFalse();
    assertThat(transfer.isStalled(nowMs + 30_000, false)).isTrue();
    transfer.finish();
    assertThat(transfer.isStalled(nowMs + 30_000, true)).isFalse();
  }

  @Test
  void aTransferAtTheMinimumRateIsNeverStalled() {
    Transfer transfer = new Transfer(() -> nowMs, 30_000);
    transfer.start();
    for (nowMs = 1_000; nowMs < 100_000; nowMs += 1_000) {
      assertThat(transfer.isStalled(nowMs, true)).isFalse();
      transfer.advance(256 * 1024);
    }
  }

  @Test
  void aDecodedRequestWaitsOnlyBrieflyForMoreMemory() throws IOException {
    Reservation reservation = memory.reserve(PRODUCE, 100, MUST_NOT_WAIT);
    HeldMemory other = budget.open(MemoryUse.PRODUCE);
    other.holdAnyway(budget.limit());
    reservation.decoded(1_000, MUST_NOT_WAIT);

    assertThatThrownBy(() -> reservation.decoded(MIB, ms -> nowMs += ms)).isInstanceOf(CloseException.class);
    assertThat(nowMs).isBetween(3_000L, 3_100L);
    reservation.decoded(MIB, _ -> other.close());
    assertThat(budget.used(MemoryUse.PRODUCE)).isGreaterThan(MIB);
  }

  @Test
  void unauthenticatedClientsCannotTakeTheMemoryOfOtherRequests() throws IOException {
    List<Reservation> stalled = new ArrayList<>();
    assertThatThrownBy(() -> {
      while (true) {
        stalled.add(memory.reserve(SASL_AUTHENTICATE, 1_000, MUST_NOT_WAIT));
      }
    }).hasMessage("would wait");

    assertThat(budget.used(MemoryUse.READ)).isLessThanOrEqualTo(budget.limit() / 8);
    memory.reserve(METADATA, MIB, MUST_NOT_WAIT).close();
    stalled.getFirst().close();
    assertThat(memory.reserve(SASL_AUTHENTICATE, 1_000, MUST_NOT_WAIT).decodingAllowance()).isPositive();
  }

  @Test
  void smallFramesStopOvertakingAFrameThatHasWaitedForASecond() {
    HeldMemory other = budget.open(MemoryUse.PRODUCE);
    other.hold(other.available());
    List<Long> blockedAtMs = new ArrayList<>();

    assertThatThrownBy(() -> memory.reserve(PRODUCE, MIB, ms -> {
      memory.reserve(METADATA, 100, MUST_NOT_WAIT).close();
      try {
        memory.reserve(PRODUCE, 100, MUST_NOT_WAIT).close();
      } catch (IOException e) {
        blockedAtMs.add(nowMs);
      }
      nowMs += ms;
    })).isInstanceOf(CloseException.class);

    assertThat(blockedAtMs).as("the priority ends if the memory is held elsewhere").isNotEmpty()
        .allMatch(ms -> ms >= 1_000 && ms < 5_000);
  }

  @Test
  void aFrameLosesItsPriorityWhenItGetsMemoryOrItsConnectionCloses() throws IOException {
    HeldMemory other = budget.open(MemoryUse.PRODUCE);
    other.hold(other.available());
    assertThatThrownBy(() -> memory.reserve(PRODUCE, MIB, ms -> {
      nowMs += ms;
      if (nowMs > 2_000) {
        throw new IOException("closed");
      }
    })).hasMessage("closed");
    memory.reserve(PRODUCE, MIB, ms -> {
      nowMs += ms;
      if (nowMs > 4_000) {
        other.close();
      }
    }).close();

    assertThat(memory.reserve(PRODUCE, 100, MUST_NOT_WAIT).decodingAllowance()).isPositive();
  }

  @Test
  void aFrameThatWaitsBehindAStalledLargeFrameGetsNoPriority() throws IOException {
    memory.reserve(PRODUCE, 32 * MIB, MUST_NOT_WAIT);

    assertThatThrownBy(
        () -> memory.reserve(PRODUCE, 32 * MIB, _ -> memory.reserve(PRODUCE, 100, MUST_NOT_WAIT).close()))
        .isInstanceOf(CloseException.class);
  }

  @Test
  void aFrameThatWaitsForItsUsersShareDelaysOnlyThatUsersFrames() throws IOException {
    HeldMemory blocked = budget.open(MemoryUse.PRODUCE).chargeTo("User:alice");
    blocked.hold(budget.largestHolding() * 7 / 8);

    memory.reserve(PRODUCE, "User:alice", 16 * MIB, ms -> {
      nowMs += ms;
      if (nowMs > 2_000) {
        assertThatThrownBy(() -> memory.reserve(PRODUCE, "User:alice", 100, MUST_NOT_WAIT)).hasMessage("would wait");
        memory.reserve(PRODUCE, "User:bob", MIB, MUST_NOT_WAIT).close();
        blocked.close();
      }
    }).close();
    assertThat(nowMs).isBetween(2_000L, 2_100L);
  }
}
