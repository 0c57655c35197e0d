package io.ottla.broker.partition;

import io.ottla.common.memory.HeldMemory;
import java.util.Objects;

/** Reads with a given last stable offset, for tests that inject a wrong one. */
public final class StableReads {
  private StableReads() {
  }

  public static ReadOutcome.Ok read(Partition leader, long offset, int maxBytes, long lastStableOffset) {
    CommittedLog actual = leader.committed();
    CommittedLog changed = new CommittedLog(actual.log(), actual.leased(), actual.remote(), actual.highWatermark(),
        lastStableOffset, actual.logEnd(), actual.leaderEpoch(), actual.proven(), actual.onFollower());
    return Objects.requireNonNull(changed.read(offset, Isolation.READ_COMMITTED, maxBytes, 0, HeldMemory.unlimited()));
  }
}
