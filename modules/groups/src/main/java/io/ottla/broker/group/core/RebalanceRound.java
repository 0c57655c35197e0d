package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The in-memory progress of the current phase of a classic group. A new coordinator starts the phase again, because the
 * requests that waited at its predecessor have failed and the members repeat them.
 */
final class RebalanceRound {
  /** The members that have sent this phase's request, JoinGroup or SyncGroup, in order of arrival. */
  private final Set<String> arrived = new LinkedHashSet<>();
  private final long startedMs;
  private long timeoutMs;
  private long notBeforeMs;

  RebalanceRound(Group group, Now now) {
    startedMs = now.monotonicMs();
    notBeforeMs = startedMs;
    timeoutMs = group.members().values().stream()
        .mapToLong(member -> member.state().requireKafka().rebalanceTimeoutMs()).max().orElse(0);
  }

  Set<String> arrived() {
    return arrived;
  }

  /** Extends the phase's timeout to the rebalance timeout of a member that has joined. */
  void allow(long rebalanceTimeoutMs) {
    timeoutMs = Math.max(timeoutMs, rebalanceTimeoutMs);
  }

  /** Keeps the phase open for more members, but not beyond its timeout. */
  void delay(long delayMs, Now now) {
    notBeforeMs = now.monotonicMs() + delayMs;
  }

  boolean isDelayed(Now now) {
    return now.monotonicMs() < notBeforeMs;
  }

  boolean isOverdue(Now now) {
    return now.monotonicMs() - startedMs > timeoutMs;
  }
}
