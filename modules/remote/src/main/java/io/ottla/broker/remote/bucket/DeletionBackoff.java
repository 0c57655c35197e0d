package io.ottla.broker.remote.bucket;

/**
 * Exponential back-off for sweeps and deletions, whose requests cost money and are not urgent. Each pause is as long
 * as the failures have lasted, up to an hour. Not thread-safe.
 */
public final class DeletionBackoff {
  private static final long MAX_PAUSE_MS = 3_600_000;

  private boolean failing;
  private long sinceMs;
  private long dueMs;

  public boolean isDue(long nowMs) {
    return !failing || nowMs >= dueMs;
  }

  public boolean isFailing() {
    return failing;
  }

  public void failed(long nowMs) {
    sinceMs = failing ? sinceMs : nowMs;
    failing = true;
    dueMs = nowMs + Math.min(nowMs - sinceMs, MAX_PAUSE_MS);
  }

  public void succeeded() {
    failing = false;
  }
}
