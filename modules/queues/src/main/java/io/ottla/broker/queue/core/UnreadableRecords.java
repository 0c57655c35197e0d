package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.formats.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Prevents head-of-line blocking by records that the bucket does not deliver. A failed read <em>suspends</em> its
 * record, and the partition's other records that wait for such a read, because each of them could take seconds to fail.
 * A {@link ProbeSequence} then resumes the readable ones, and is repeated with exponential back-off.
 *
 * <p>A suspended record keeps its state, its delivery count and its key, and counts as waiting. Suspensions are not
 * stored, so a new coordinator finds them again. Not thread-safe.
 */
public final class UnreadableRecords {
  private static final Backoff BACKOFF = new Backoff(1_000, 10_000);
  /** Limits the threads and the memory of one queue's probes. */
  private static final int MAX_SEQUENCES = 16;

  private final QueueState queue;
  private final NavigableMap<Integer, Failure> failures = new TreeMap<>();
  private int running;

  /** The last failed read of a partition, and the schedule of its probes. */
  private static final class Failure {
    long offset;
    String reason = "";
    long backoffMs = BACKOFF.firstMs();
    long dueMs = Long.MAX_VALUE;
    long endedMs = Long.MIN_VALUE;
    /** Whether records were suspended without a read of their own, and no sequence has started since. */
    boolean unprobed;
    /** Whether the running sequence is the first for such records. */
    boolean probesUnprobed;
    boolean running;
    long cursor;
    final ResumedRecords resumed = new ResumedRecords();
  }

  UnreadableRecords(QueueState queue) {
    this.queue = queue;
  }

  /**
   * Follows a failed read at an offset, and returns whether it has suspended a record.
   *
   * @param uncached the available records from that offset on that need a read
   */
  boolean suspendAvailable(int number, long offset, List<Entry> uncached, String reason, Now now) {
    Failure failure = failures.get(number);
    long end = failure == null ? Long.MAX_VALUE : failure.resumed.onFailure(offset, queue.partition(number).entries());
    List<Entry> entries = uncached.stream().filter(entry -> entry.offset < end).toList();
    suspend(number, offset, entries, reason, now);
    return !entries.isEmpty();
  }

  /** Follows a successful read that has found no record at a partition's next offset. */
  public void onEndOfLog(int number, long offset) {
    Failure failure = failures.get(number);
    if (failure != null && failure.offset == offset) {
      failure.offset = -1;
    }
  }

  /** Suspends a record whose delay has ended if it would be read before the {@link ResumedRecords}. */
  void onDue(QueuePartition partition, Entry entry) {
    Failure failure = failures.get(partition.number());
    if (failure != null && !entry.isBlocked() && failure.resumed.comeAfter(entry.offset, partition.entries())) {
      partition.entries().suspend(entry);
      failure.unprobed = true;
      failure.dueMs = Math.min(failure.dueMs, failure.endedMs + BACKOFF.firstMs());
    }
  }

  private void suspend(int number, long offset, List<Entry> entries, String reason, Now now) {
    Failure failure = failures.computeIfAbsent(number, _ -> new Failure());
    failure.offset = offset;
    failure.reason = reason;
    entries.forEach(queue.partition(number).entries()::suspend);
    failure.unprobed |= entries.size() > 1;
    failure.dueMs = Math.min(failure.dueMs,
        failure.unprobed ? failure.endedMs + BACKOFF.firstMs() : now.monotonicMs() + failure.backoffMs);
  }

  /**
   * Follows the failed read of a dead record that has no letter.
   *
   * @param pending the leases whose letters must be written again, and which must therefore not be suspended
   */
  public void suspendDead(Lease lease, Set<Lease> pending, String reason, Now now) {
    QueuePartition partition = queue.of(lease);
    if (partition != null && queue.isDying(lease)) {
      suspend(lease.partition(), lease.offset(), partition.entries().dying().stream()
          .filter(one -> !pending.contains(partition.leaseOf(one))).toList(), reason, now);
      queue.markDeliverable(); // suspended records do not count as in flight
    }
  }

  /** Resumes the dead records of a queue without a dead-letter topic, which settles them without a read. */
  void resumeDead() {
    for (int number : failures.keySet()) {
      EntryIndex entries = queue.partition(number).entries();
      entries.suspended().stream().filter(entry -> entry.state == Entry.State.DYING).toList().forEach(entries::resume);
    }
  }

  int suspendedDying() {
    return failures.keySet().stream().mapToInt(number -> queue.partition(number).entries().suspendedDying()).sum();
  }

  /** Returns whether probes are about to show if a worker can receive some suspended records. */
  public boolean awaitsProbes() {
    return failures.entrySet().stream().anyMatch(one -> (one.getValue().unprobed || one.getValue().probesUnprobed)
        && queue.partition(one.getKey()).entries().suspendedAvailable() > 0);
  }

  /** Starts the sequences that are due. The caller must execute each one, and then {@link #finish} it. */
  public List<ProbeSequence> startProbes(Now now) {
    if (failures.isEmpty()) {
      return List.of();
    }
    List<ProbeSequence> started = new ArrayList<>();
    List<Map.Entry<Integer, Failure>> due = failures.entrySet().stream()
        .filter(one -> !one.getValue().running && one.getValue().dueMs <= now.monotonicMs())
        .sorted((a, b) -> Long.compare(a.getValue().dueMs, b.getValue().dueMs))
        .map(one -> Map.entry(one.getKey(), one.getValue())).toList();
    for (Map.Entry<Integer, Failure> one : due) {
      QueuePartition partition = queue.partition(one.getKey());
      Failure failure = one.getValue();
      if (partition.entries().suspended().isEmpty() && !stops(partition, failure)) {
        failures.remove(one.getKey());
      } else if (running < MAX_SEQUENCES) {
        running++;
        failure.running = true;
        failure.probesUnprobed = failure.unprobed;
        failure.unprobed = false;
        failure.dueMs = Long.MAX_VALUE;
        started.add(new ProbeSequence(queue, partition, failure.resumed, failure.cursor));
      }
    }
    return started;
  }

  public void finish(ProbeSequence sequence, Now now) {
    Failure failure = Objects.requireNonNull(failures.get(sequence.partition()));
    running--;
    failure.running = false;
    failure.probesUnprobed = false;
    failure.cursor = sequence.cursor();
    failure.endedMs = now.monotonicMs();
    failure.backoffMs = BACKOFF.nextMs(failure.backoffMs);
    failure.dueMs = now.monotonicMs() + (failure.unprobed ? BACKOFF.firstMs() : failure.backoffMs);
    queue.markDeliverable();
  }

  /** Returns whether the whole partition waits: for its next new record, or for a key that its order needs. */
  private boolean stops(QueuePartition partition, Failure failure) {
    Entry unknown = queue.order().firstUnknown(partition.number(), 0);
    return failure.offset == partition.next() || (unknown != null && unknown.offset == failure.offset);
  }

  /** Returns the error of any unreadable record, or null. */
  public @Nullable String error() {
    return error((partition, failure) -> stops(partition, failure) || !partition.entries().suspended().isEmpty(), null);
  }

  /** Returns the error of an unreadable record that a worker could otherwise receive, or null. */
  public @Nullable String deliveryError() {
    return !queue.delivers() ? null
        : error((partition, failure) -> stops(partition, failure) || partition.entries().suspendedAvailable() > 0,
            Entry.State.AVAILABLE);
  }

  /** Returns the error of an unreadable dead record, or null. */
  public @Nullable String deadLetterError() {
    return error((partition, _) -> partition.entries().suspendedDying() > 0, Entry.State.DYING);
  }

  /** @param state the state of the suspended record to name, or null for any */
  private @Nullable String error(BiPredicate<QueuePartition, Failure> affected, Entry.@Nullable State state) {
    for (Map.Entry<Integer, Failure> one : failures.entrySet()) {
      QueuePartition partition = queue.partition(one.getKey());
      if (affected.test(partition, one.getValue())) {
        long offset = partition.entries().suspended().stream().filter(entry -> state == null || entry.state == state)
            .mapToLong(entry -> entry.offset).findFirst().orElse(one.getValue().offset);
        return "Cannot read the " + (Copies.areIn(one.getKey()) ? "copy" : "record") + " at offset " + offset
            + " of partition " + Copies.topicPartition(one.getKey()) + ". " + one.getValue().reason;
      }
    }
    return null;
  }
}
