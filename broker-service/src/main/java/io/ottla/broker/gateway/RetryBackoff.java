package io.ottla.broker.gateway;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;

/**
 * The waits between the attempts of one call to a leader. New metadata end a wait, and the next ones are short again: a
 * new leader may learn of its role a moment after this broker does. One thread at a time.
 */
public final class RetryBackoff {
  private static final long FIRST_MS = 5;
  private static final long MAX_MS = 50;

  private final BrokerView view;
  private long index = -1;
  private long waitMs = FIRST_MS;

  RetryBackoff(BrokerView view) {
    this.view = view;
  }

  /**
   * Until there are newer metadata than those of the last attempt, but not for long; false when no time is left to try
   * again.
   */
  public boolean await(MetadataImage triedUnder, long leftMs) {
    if (leftMs <= 0) {
      return false;
    }
    waitMs = triedUnder.index() == index ? Math.min(MAX_MS, 2 * waitMs) : FIRST_MS;
    index = triedUnder.index();
    try {
      // Whether they came or not, there is time left: a leader may also answer differently without new metadata.
      view.awaitIndex(index + 1, Duration.ofMillis(Math.min(leftMs, waitMs)));
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
