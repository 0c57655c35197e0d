package io.ottla.controller.boot;

import io.ottla.controller.runtime.LoopBeat;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * The liveness check, which reports whether the controller's thread loops are still making progress. It checks nothing
 * outside this process, so a restart is the remedy for a failure.
 */
public final class LoopsHealthIndicator implements HealthIndicator {
  private static final long MAX_AGE_MS = 60_000;

  private final Supplier<List<LoopBeat>> beats;

  public LoopsHealthIndicator(Supplier<List<LoopBeat>> beats) {
    this.beats = beats;
  }

  @Override
  public Health health() {
    Health.Builder health = Health.up();
    for (LoopBeat beat : beats.get()) {
      health.withDetail(beat.thread(), beat.ageMs() + " ms");
      if (beat.ageMs() > MAX_AGE_MS) {
        health.down();
      }
    }
    return health.build();
  }
}
