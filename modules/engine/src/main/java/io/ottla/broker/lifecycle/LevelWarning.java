package io.ottla.broker.lifecycle;

import java.util.Optional;

/**
 * Decides when a broker that waits for the metadata level logs the remedy. After a full stop, the controller raises the
 * level within seconds, so the first warning is delayed. Not thread-safe.
 */
public final class LevelWarning {
  private static final long DELAY_MS = 15_000;
  private static final long INTERVAL_MS = 600_000;
  private static final long NOT_WAITING = Long.MIN_VALUE;

  private final BrokerSession session;
  private long dueMs = NOT_WAITING;

  public LevelWarning(BrokerSession session) {
    this.session = session;
  }

  /** Returns the warning if it is due at this monotonic time. The delay starts with the first call during the wait. */
  public Optional<String> poll(long nowMs) {
    Optional<String> problem = session.levelProblem();
    if (problem.isPresent() && dueMs == NOT_WAITING) {
      dueMs = nowMs + DELAY_MS;
    }
    if (problem.isEmpty() || nowMs < dueMs) {
      return Optional.empty();
    }
    dueMs = nowMs + INTERVAL_MS;
    return problem;
  }
}
