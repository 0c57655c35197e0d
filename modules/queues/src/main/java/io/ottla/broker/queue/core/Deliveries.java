package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Record;
import java.util.function.Predicate;

/**
 * The state machine of the records of one {@link QueuePartition}.
 *
 * <pre>
 *  admit --> DELAYED --due--> AVAILABLE --lease--> LEASED --ack--> settled
 *               ^                 ^                 |  |
 *               +-----------------+-release, expiry-+  +--reject, last delivery--> DYING --copied--> settled
 * </pre>
 *
 * <p>A record whose delivery time is too far ahead dies without a delivery. In an ordered queue, an AVAILABLE record
 * can be leased only if the {@link KeyOrder} does not block it.
 */
final class Deliveries {
  /** Limits the size of one change of the state. */
  private static final int MAX_DEATHS_AT_ONCE = 4096;
  /** No worker paces the retries of a record whose filter cannot be evaluated. */
  private static final long MIN_FILTER_RETRY_MS = 1_000;
  private static final long UNLIMITED_FILTER_RETRY_MS = 30_000;
  /**
   * Each retry can need its own read, and the lowest offsets are read first. The wait therefore grows by this time for
   * each other such record, so that a pass over all of them ends before the first one is due again.
   */
  private static final long FILTER_RETRY_SPACING_MS = 100;

  private final QueueState queue;
  private final QueuePartition partition;
  private final EntryIndex entries;

  Deliveries(QueueState queue, QueuePartition partition, EntryIndex entries) {
    this.queue = queue;
    this.partition = partition;
    this.entries = entries;
  }

  Message lease(Entry entry, Record record, long holder, int leaseMs, Now now) {
    if (entry.state != Entry.State.AVAILABLE || entry.isBlocked() || entry.offset != record.offset()) {
      throw new IllegalStateException("offset " + record.offset() + " cannot be leased in the state " + entry.state);
    }
    queue.countReturned(entry, -1); // the holder changes without an unlink
    entry.deliveries++;
    entry.holder = holder;
    entry.timestampMs = record.timestamp();
    setLeaseTimes(entry, leaseMs, now);
    partition.relinkAsLeased(entry);
    return new Message(partition.leaseOf(entry), record, entry.deliveries, entry.untilMs);
  }

  private static void setLeaseTimes(Entry entry, int leaseMs, Now now) {
    entry.leaseMs = leaseMs;
    entry.untilMs = now.scheduleMs() + leaseMs;
    entry.expiryMs = now.monotonicMs() + leaseMs;
  }

  /** Returns the new end of the lease for an extension, 0 for any other success, or {@link QueuePartition#LOST}. */
  long settle(long offset, long holder, Settlement how, Now now) {
    Entry entry = entries.get(offset);
    if (entry == null || entry.state == Entry.State.DYING) {
      boolean repeatable = how.action() == Settlement.Action.ACK || how.action() == Settlement.Action.REJECT;
      return repeatable && offset < partition.next() ? 0 : QueuePartition.LOST;
    }
    if (!queue.rules().isHolder(entry, holder) || (how.action() == Settlement.Action.EXTEND
        && !queue.rules().mayExtend(entry, entry.isBlocked() || queue.order().holdsBack(partition.number())))) {
      return QueuePartition.LOST;
    }
    partition.unlink(entry);
    switch (how.action()) {
      case ACK -> {
        // A record without an entry is settled.
      }
      case EXTEND -> {
        setLeaseTimes(entry,
            how.millis() == Settlement.DEFAULT ? queue.definition().settings().leaseMs() : (int) how.millis(), now);
        partition.link(entry, Entry.State.LEASED);
        return entry.untilMs;
      }
      case REJECT -> die(entry, true, how.reason());
      case RELEASE -> fail(entry, Entry.NO_HOLDER, how.millis(), how.reason(), now);
      case RETURN -> {
        entry.deliveries--;
        boolean waits = how.millis() > 0 && queue.definition().webhook() != null;
        retry(entry, waits ? Entry.RETURNED : Entry.NO_HOLDER, Math.max(0, how.millis()), now);
      }
    }
    return 0;
  }

  /** Settles an available record that does not match the filter. */
  void settleFiltered(Entry entry) {
    partition.unlink(entry);
    partition.countFiltered(entry.offset, 1);
    queue.markDeliverable(); // the partition's next record may be cached
  }

  /**
   * Counts a failed delivery of an available record whose filter cannot be evaluated. Without a dead-letter topic, a
   * death would drop a record that no worker has seen, so the record is retried without a limit instead.
   */
  void failFilter(Entry entry, String reason, Now now) {
    partition.unlink(entry);
    if (queue.definition().settings().deadLetterTopic() == null) {
      retry(entry, Entry.RETURNED, UNLIMITED_FILTER_RETRY_MS + FILTER_RETRY_SPACING_MS * queue.returned(), now);
      return;
    }
    entry.deliveries++;
    entry.holder = -now.epochMs(); // no lease has it, so it identifies a death and stores its cause
    long delayMs = Math.max(MIN_FILTER_RETRY_MS, queue.definition().settings().retryDelayMs(entry.deliveries));
    fail(entry, Entry.NO_HOLDER, delayMs, reason, now);
  }

  /** Returns all records of a holder that never received them. */
  void abandon(long holder, Now now) {
    entries.leased().stream().filter(entry -> entry.holder == holder).toList()
        .forEach(entry -> settle(entry.offset, holder, Settlement.RETURN, now));
  }

  /** Settles a waiting record without a delivery. */
  void cancel(Entry entry) {
    partition.unlink(entry);
    partition.countCancelled(entry.offset);
  }

  void endDelay(Entry entry, Now now) {
    if (entry.state == Entry.State.DELAYED) {
      partition.unlink(entry);
      retry(entry, entry.holder, 0, now);
    }
  }

  /** Ends the delays that follow failed attempts. The delays that producers have set stay. */
  void endRetryDelays() {
    endDelays(Entry::isRetry);
  }

  /** Ends the delays that follow attempts which did not count, such as those of {@link #failFilter}. */
  void endReturnDelays() {
    endDelays(entry -> entry.holder == Entry.RETURNED);
  }

  private void endDelays(Predicate<Entry> which) {
    for (Entry entry : entries.delayed().stream().filter(which).toList()) {
      partition.unlink(entry);
      partition.link(entry, Entry.State.AVAILABLE);
      queue.markDeliverable();
    }
  }

  /** Shortens the delays of the records that {@link PushRetries} has marked, and makes those records suspects. */
  void endOutageDelays() {
    for (Entry entry : entries.byOffset().values().stream().filter(one -> one.recoveryMs > 0).toList()) {
      if (entry.state == Entry.State.DELAYED && entry.recoveryMs < entry.untilMs) {
        partition.unlink(entry);
        entry.untilMs = entry.recoveryMs;
        partition.link(entry, Entry.State.DELAYED);
      }
      entry.recoveryMs = Entry.SUSPECT;
    }
  }

  /** Ends the leases and the delays that are due. */
  void expire(Now now) {
    while (!entries.leased().isEmpty() && entries.leased().first().expiryMs < now.monotonicMs()) {
      Entry entry = entries.leased().first();
      partition.unlink(entry);
      fail(entry, entry.holder, Settlement.DEFAULT, "The lease expired.", now);
    }
    while (!entries.delayed().isEmpty() && queue.rules().isDue(entries.delayed().first().untilMs, now)) {
      // The stored time already implies this change, so the page is not written again.
      queue.unreadable().onDue(partition, entries.endFirstDelay());
      queue.markDeliverable();
    }
    endExcessiveDelays(now);
  }

  /** Ends the delays that an earlier version has admitted and that are certainly mistakes. */
  private void endExcessiveDelays(Now now) {
    long latestMs = now.scheduleMs() + DeliverAt.HORIZON_MS;
    if (!entries.delayed().isEmpty() && entries.delayed().last().untilMs > latestMs) {
      // A record that has been delivered waits for a retry, not for its producer's time.
      for (Entry entry : entries.delayed().descendingSet().stream().takeWhile(one -> one.untilMs > latestMs)
          .filter(one -> one.deliveries == 0).limit(MAX_DEATHS_AT_ONCE).toList()) {
        partition.unlink(entry);
        dieUndelivered(entry, now);
      }
    }
  }

  void dieUndelivered(Entry entry, Now now) {
    entry.state = Entry.State.DYING;
    entry.holder = now.epochMs(); // distinguishes this death from a later one after a seek
    die(entry, false, DeliverAt.TOO_LATE);
  }

  private void fail(Entry entry, long remainingHolder, long delayMs, String reason, Now now) {
    QueueSettings settings = queue.definition().settings();
    if (queue.rules().isExhausted(entry, settings)) {
      die(entry, false, reason);
    } else {
      retry(entry, remainingHolder, delayMs == Settlement.DEFAULT ? settings.retryDelayMs(entry.deliveries) : delayMs,
          now);
    }
  }

  private void retry(Entry entry, long remainingHolder, long delayMs, Now now) {
    entry.holder = remainingHolder;
    entry.untilMs = now.scheduleMs() + delayMs;
    partition.link(entry, delayMs > 0 ? Entry.State.DELAYED : Entry.State.AVAILABLE);
    if (delayMs == 0) {
      queue.markDeliverable();
    }
  }

  private void die(Entry entry, boolean rejected, String reason) {
    partition.countDead();
    if (queue.definition().settings().deadLetterTopic() != null) {
      entry.rejected = rejected;
      entry.reason = queue.affordable(reason);
      partition.link(entry, Entry.State.DYING);
    }
  }

  /** Settles a dead record whose copy is acknowledged, or that is lost because its original is gone. */
  void settleDead(long offset, long holder, boolean copied) {
    Entry entry = entries.get(offset);
    if (entry != null && entry.state == Entry.State.DYING && entry.holder == holder) {
      partition.unlink(entry);
      partition.lose(offset, copied ? 0 : 1);
    }
  }
}
