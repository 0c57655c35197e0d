package io.ottla.broker.log.producer;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * An undo log for the producer state of the batches above the high watermark, so that the usual truncation reads no
 * file. Not thread-safe.
 */
final class UndoLog {
  private static final int MAX_RECORDS = 1024;

  /** The state that the batch at {@code offset} replaced. The entry is null if the producer was unknown. */
  private static final class Change {
    final long offset;
    final long producerId;
    final long @Nullable [] entry;
    final OpenTransactions transactions;

    Change(long offset, long producerId, ProducerStates before) {
      this.offset = offset;
      this.producerId = producerId;
      this.entry = before.packed(producerId);
      this.transactions = before.transactions();
    }
  }

  private final ProducerBudget budget;
  private final Deque<Change> changes = new ArrayDeque<>(1);
  /** The log has every change at or above this offset. */
  private long fromOffset;

  UndoLog(ProducerBudget budget) {
    this.budget = budget;
  }

  /** Records the state before a producer's batch. Starts over if the log is full. */
  void add(long offset, long producerId, ProducerStates before) {
    if (changes.size() < MAX_RECORDS && budget.reserveUndoRecord()) {
      changes.addLast(new Change(offset, producerId, before));
    } else {
      restartAt(offset + 1);
    }
  }

  void committed(long highWatermark) {
    while (!changes.isEmpty() && changes.getFirst().offset < highWatermark) {
      fromOffset = changes.removeFirst().offset + 1;
      budget.releaseUndoRecords(1);
    }
  }

  /** Drops all changes, so that only those from {@code offset} on can be undone. */
  void restartAt(long offset) {
    budget.releaseUndoRecords(changes.size());
    changes.clear();
    fromOffset = offset;
  }

  /** Replaces the entries in a page with those before the known changes from {@code offset} on. */
  void rollBack(ProducerPage.Builder page, long offset) {
    for (Change change : changes.reversed()) {
      if (change.offset >= offset) {
        page.add(change.producerId, change.entry == null ? ProducerPage.Builder.ABSENT : change.entry);
      }
    }
  }

  /** Returns the state without the batches from {@code offset} on, or null if their changes are not all known. */
  @Nullable
  ProducerStates rollBack(ProducerStates current, long offset) {
    if (offset < fromOffset) {
      return null;
    }
    ProducerStates states = current;
    while (!changes.isEmpty() && changes.getLast().offset >= offset) {
      Change change = changes.removeLast();
      budget.releaseUndoRecords(1);
      states = states.with(change.producerId, change.entry).with(change.transactions);
    }
    return states;
  }
}
