package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the record of a failed attempt is retried, given the verdict of the {@link PushThrottle}. A record that
 * has failed during an outage becomes due when the receiver accepts another record. That happens once for each record,
 * because the record itself may be the cause of its failures. Nothing here is stored. Not thread-safe.
 */
public final class PushRetries {
  /** Whether any record waits for the receiver's recovery. */
  private boolean waiting;
  /** The record that probes the receiver after the pauses have ended. Its other retries follow the schedule. */
  private @Nullable Lease probe;
  private long probeCountsAtMs;

  /** Returns whether a record has failed during an outage, and the receiver has since accepted another record. */
  public static boolean isSuspect(QueueState state, Lease lease) {
    Entry entry = entry(state, lease);
    return entry != null && entry.recoveryMs == Entry.SUSPECT;
  }

  private static @Nullable Entry entry(QueueState state, Lease lease) {
    QueuePartition partition = state.of(lease);
    return partition == null ? null
        : partition.entriesFrom(lease.offset()).stream().findFirst()
            .filter(entry -> entry.offset == lease.offset() && entry.state != Entry.State.DYING).orElse(null);
  }

  /** Ends the delays that an outage has caused, because the receiver has accepted a record. */
  public void accepted(QueueState state) {
    probe = null;
    if (waiting) {
      waiting = false;
      state.active().values().stream().toList().forEach(partition -> partition.deliveries().endOutageDelays());
    }
  }

  /**
   * Returns how to settle the record of a failed attempt.
   *
   * @param scheduled the settlement that the schedule prescribes
   * @param retryAfterMs the wait that the receiver has requested, or 0
   */
  public Settlement failed(QueueState state, Lease lease, PushThrottle.Retry retry, Settlement scheduled,
      long retryAfterMs, Now now) {
    if (retry.kind() == PushThrottle.Kind.PROBE || retry.kind() == PushThrottle.Kind.LONG_OUTAGE) {
      Entry entry = entry(state, lease);
      if (entry != null && entry.recoveryMs != Entry.SUSPECT) {
        entry.recoveryMs = now.scheduleMs() + retryAfterMs;
        waiting = true;
      }
    }
    if (retry.kind() != PushThrottle.Kind.LONG_OUTAGE) {
      probe = null;
      return retry.kind() == PushThrottle.Kind.SCHEDULED ? scheduled : uncounted(retry.minDelayMs());
    }
    if (probe == null || entry(state, probe) == null) {
      probe = lease;
      probeCountsAtMs = now.monotonicMs();
    }
    if (probe.partition() != lease.partition() || probe.offset() != lease.offset()) {
      return scheduled;
    }
    boolean counts = now.monotonicMs() >= probeCountsAtMs;
    if (counts) {
      probeCountsAtMs = now.monotonicMs() + scheduled.millis();
    }
    long delayMs = Math.max(retryAfterMs, Math.min(PushThrottle.BACKOFF.maxMs(), probeCountsAtMs - now.monotonicMs()));
    return counts ? new Settlement(Settlement.Action.RELEASE, delayMs, scheduled.reason()) : uncounted(delayMs);
  }

  private static Settlement uncounted(long delayMs) {
    return new Settlement(Settlement.Action.RETURN, delayMs, "");
  }
}
