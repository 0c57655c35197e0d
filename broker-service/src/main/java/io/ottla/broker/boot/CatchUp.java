package io.ottla.broker.boot;

import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.common.time.MonotonicClock;
import java.util.function.Supplier;

/**
 * Whether the replicas here have come back since this process started: every one was once in its ISR, or ten minutes
 * have passed. Once so, it stays so, since a slow disk later must not turn every broker away at once. A replica whose
 * partition has no leader has nobody to catch up with, so the broker serves without it, until a leader is there. Any
 * thread.
 */
final class CatchUp {
  static final long PATIENCE_MS = 600_000;

  private final Supplier<BrokerStatus> status;
  private final MonotonicClock clock;
  private final long startedMs;
  private boolean done;

  CatchUp(Supplier<BrokerStatus> status, MonotonicClock clock) {
    this.status = status;
    this.clock = clock;
    startedMs = clock.millis();
  }

  /** Whether it is done, now or before, or nothing can be done now. */
  synchronized boolean isDone() {
    if (done) {
      return true; // asked every few seconds, and the status counts all replicas
    }
    BrokerStatus now = status.get();
    boolean runs = now.state() == BrokerState.RUNNING;
    done = (runs && now.replicasNeverInSync() == 0) || clock.millis() - startedMs >= PATIENCE_MS;
    return done || (runs && now.replicasCatchingUp() == 0);
  }
}
