package io.ottla.broker.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.formats.Backoff;
import java.time.Duration;

/**
 * Exponential back-off between the attempts of one request to a leader. A metadata change ends the current wait and
 * resets the back-off, because a new leader may learn of its role slightly later than this broker does. Not
 * thread-safe.
 */
public final class RetryBackoff {
  private static final Backoff BACKOFF = new Backoff(5, 50);
  /** A stopped broker learns of no new leader, and each request that it still retries delays its exit. */
  private static final long STOPPED_RETRY_MS = 1_000;

  private final BrokerView view;
  private long index = -1;
  private long waitMs = BACKOFF.firstMs();
  private long stoppedMs;

  public RetryBackoff(BrokerView view) {
    this.view = view;
  }

  /**
   * Returns whether a rejected request should be retried, because a new leader may accept it. STORAGE_FULL and BUSY are
   * not retried: neither disk space nor the memory that the request itself holds is freed while the client waits.
   */
  public static boolean isRetriableRejection(ErrorCode code) {
    return code.outcome() == Outcome.REFUSED && code.retriable() && code != ErrorCode.STORAGE_FULL
        && code != ErrorCode.BUSY;
  }

  /**
   * Waits until the metadata is newer than that of the last attempt, or until the back-off has elapsed. Returns false
   * if no time is left for a retry or the thread is interrupted.
   */
  public boolean await(MetadataImage attemptImage, long leftMs) {
    if (leftMs <= 0) {
      return false;
    }
    waitMs = attemptImage.index() == index ? BACKOFF.nextMs(waitMs) : BACKOFF.firstMs();
    index = attemptImage.index();
    try {
      // Retry even if the metadata has not changed, because the leader may still respond differently.
      view.pauseUntilChanged(attemptImage, Duration.ofMillis(Math.min(leftMs, waitMs)));
      if (view.stopped()) {
        stoppedMs += waitMs;
      }
      return stoppedMs <= STOPPED_RETRY_MS;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
