package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.UUID;

/** The safety rules of a queue. Mutation tests override them to inject bugs. */
public class QueueRules {
  /** The largest difference between two brokers' clocks that cannot shorten a lease. */
  static final long CLOCK_TOLERANCE_MS = 300_000;

  /**
   * Returns how long a lease lasts after a failover. The new coordinator's clock may be ahead of the old one's, so a
   * short lease starts again, and a long lease gets a margin.
   */
  long restoredLeaseMs(Entry entry, Now now) {
    return Math.clamp(entry.untilMs - now.epochMs() + CLOCK_TOLERANCE_MS, 0, entry.leaseMs);
  }

  boolean isHolder(Entry entry, long holder) {
    return holder != Entry.NO_HOLDER && entry.holder == holder;
  }

  boolean isExhausted(Entry entry, QueueSettings settings) {
    return entry.deliveries >= settings.maxDeliveries();
  }

  public boolean isReplay(ReplayWindow window, UUID signer, long serial) {
    return window.isReplay(signer, serial);
  }

  boolean isDue(long deliverAtMs, Now now) {
    return deliverAtMs <= now.epochMs();
  }
}
