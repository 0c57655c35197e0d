package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.queue.core.LetterLedger.Numbered;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The exceptions to the {@link ReplayWindow}s: dead letters that may be written after those of later batches. A letter
 * becomes late if its write has an unknown outcome and its record is unreadable, so that the write cannot be retried.
 * The letter keeps its idempotency key, its serial number and its partition. The leader therefore writes only one of
 * the attempts, and a redrive accepts that attempt once, at any offset. Not thread-safe.
 */
public final class LateLetters {
  /** Limits the size of the stored record. */
  public static final int MAX_LETTERS = 4_096;

  private final QueueState queue;
  private final LetterLedger ledger;
  private final Map<LateLetter, Attempt> letters = new LinkedHashMap<>();
  private final Map<Lease, LateLetter> byLease = new HashMap<>();

  /** @param partitions the partition count with which the letter is routed */
  private record Attempt(Lease lease, int partitions) {}

  LateLetters(QueueState queue, LetterLedger ledger) {
    this.queue = queue;
    this.ledger = ledger;
  }

  /** Adds the letters that are not yet late. If they exceed the limit, adds none and returns false. */
  boolean add(List<Numbered> inDoubt) {
    List<Numbered> added = inDoubt.stream().filter(one -> !byLease.containsKey(one.dead().lease())).toList();
    if (letters.size() + added.size() > MAX_LETTERS) {
      return false;
    }
    if (!added.isEmpty()) {
      added.forEach(one -> put(new LateLetter(queue.definition().queueId(), one.serial()),
          new Attempt(one.dead().lease(), one.partitions())));
      store();
    }
    return true;
  }

  /** Adopts the late letters of a {@link Checkpoint}, and discards those of an earlier attempt to restore it. */
  void restore(List<LateLetter> restored) {
    if (!restored.isEmpty() || !letters.isEmpty()) {
      letters.clear();
      restored.forEach(letter -> put(letter, new Attempt(Lease.NONE, 0)));
      store();
    }
  }

  private void put(LateLetter letter, Attempt attempt) {
    letters.put(letter, attempt);
    byLease.put(attempt.lease(), letter);
  }

  /** Returns the number and the routing of a record's earlier attempt, or null if its letter is not late. */
  @Nullable
  Numbered numbered(DeadRecord dead) {
    LateLetter letter = byLease.get(dead.lease());
    Attempt attempt = letter == null ? null : letters.get(letter);
    return letter == null || attempt == null ? null : new Numbered(dead, letter.serial(), attempt.partitions(), true);
  }

  public boolean contains(LateLetter letter) {
    return letters.containsKey(letter);
  }

  List<LateLetter> all() {
    return List.copyOf(letters.keySet());
  }

  /** Returns the leases of the records that still wait for their late letters. */
  public List<Lease> unsettled() {
    return letters.values().stream().map(Attempt::lease).filter(queue::isDying).toList();
  }

  /** Settles a record whose late letter is written. A write, a lookup and a redrive may each report that. */
  public void settle(Lease lease) {
    if (queue.isDying(lease)) {
      queue.settleDead(lease, true);
      ledger.addWritten(1);
    }
  }

  /**
   * Returns the letters to {@link #remove} if a complete redrive that starts now does not find them. Retention has
   * removed such a letter, or its record was settled without it. They are kept while the limit is far away.
   */
  public List<LateLetter> obsolete() {
    return letters.size() <= MAX_LETTERS / 2 ? List.of() : letters.entrySet().stream()
        .filter(one -> !queue.isDying(one.getValue().lease())).map(Map.Entry::getKey).toList();
  }

  /** Makes the replay windows apply to these letters again, and settles their records. Ignores other letters. */
  public void remove(Collection<LateLetter> used) {
    int before = letters.size();
    for (LateLetter letter : used) {
      Attempt attempt = letters.remove(letter);
      if (attempt != null) {
        byLease.remove(attempt.lease());
        settle(attempt.lease());
      }
    }
    if (letters.size() < before) {
      store();
    }
  }

  private void store() {
    RecordWriter out = QueueRecordFormat.value();
    ledger.store(LetterLedger.LATE, out.list(List.copyOf(letters.entrySet()), one -> one.getValue().lease()
        .write(out.id(one.getKey().signer()).number(one.getKey().serial())).number(one.getValue().partitions())));
  }

  void restore(RecordReader in) {
    for (int left = in.natural(); left > 0; left--) {
      put(new LateLetter(in.id(), in.number()), new Attempt(Lease.read(in), in.natural()));
    }
  }
}
