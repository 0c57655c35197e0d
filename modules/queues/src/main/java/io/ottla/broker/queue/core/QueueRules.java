package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The safety rules of a queue. Mutation tests override them to inject bugs. */
public class QueueRules {
  /** The largest difference between two brokers' clocks that cannot shorten a lease. */
  static final long CLOCK_TOLERANCE_MS = 300_000;

  /**
   * Returns how long a lease lasts after a failover. The new coordinator's clock may be ahead of the old one's, so a
   * short lease starts again, and a long lease gets a margin.
   */
  long restoredLeaseMs(Entry entry, Now now) {
    return Math.clamp(entry.untilMs - now.scheduleMs() + CLOCK_TOLERANCE_MS, 0, entry.leaseMs);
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

  /** Returns whether a record of an ordered queue holds back the later records of its key. */
  boolean holdsKey(Entry entry) {
    return entry.state != Entry.State.DYING;
  }

  /** Returns whether a record also holds back the earlier records of its key, which a redrive can reopen. */
  boolean precedesEarlierRecords(Entry entry) {
    return entry.state == Entry.State.LEASED;
  }

  /**
   * Returns whether a holder may extend a lease. After the lease has expired, another record may have taken the key.
   *
   * @param heldBack whether the order by key would keep the record from being delivered
   */
  boolean mayExtend(Entry entry, boolean heldBack) {
    return entry.state == Entry.State.LEASED || !heldBack;
  }

  /** Returns whether a partition must deliver nothing, given which records have keys that are not known. */
  boolean waitsForUnknownKeys(boolean inPartition, boolean leasedInQueue) {
    return inPartition || leasedInQueue;
  }

  /** Returns the key of a record after a failover. */
  long restoredKey(Entry stored) {
    return stored.key();
  }

  /** Returns how many of a partition's records make reading ahead unnecessary. Blocked records serve no receiver. */
  int deliverable(QueuePartition partition) {
    return partition.available().size();
  }

  /** Returns whether a worker may be processing a record, so that no other client may cancel or reschedule it. */
  boolean isInUse(Entry entry) {
    return entry.state == Entry.State.LEASED;
  }

  boolean isPaused(QueueDefinition queue) {
    return !queue.leasesRecords();
  }

  /** Returns whether a record is settled as a non-match. A record whose filter cannot be evaluated is not. */
  boolean isFilteredOut(FilterResults results, long offset) {
    return results.isMiss(offset);
  }

  /** Returns whether the results of a filter are valid. The filter can change during a read, or after it. */
  boolean isCurrentFilter(@Nullable String evaluated, QueueSettings settings) {
    return Objects.equals(evaluated, settings.filter());
  }

  /** Returns whether a share consumer may acknowledge a record. Unlike a receipt, its lease must not have expired. */
  boolean isLeasedTo(Entry entry, long holder) {
    return entry.state == Entry.State.LEASED && entry.holder == holder;
  }

  /** Returns whether one invalid acknowledgement of a share consumer rejects all others in its partition. */
  boolean settlesAtomically() {
    return true;
  }

  /** Returns whether a share consumer's claim that an offset has no record settles the offset. */
  boolean settlesGap() {
    return false;
  }

  /** Returns whether leases continue after their share session is lost, because the consumer may still be working. */
  boolean outlivesSession(QueueSettings settings) {
    return settings.ordered();
  }

  boolean isDue(long deliverAtMs, Now now) {
    return deliverAtMs <= now.scheduleMs();
  }
}
