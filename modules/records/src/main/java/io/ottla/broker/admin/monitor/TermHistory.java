package io.ottla.broker.admin.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/** The latest Raft terms in which this broker has seen a leader. Thread-safe. */
public final class TermHistory {
  static final int MAX_TERMS = 20;

  private final LongSupplier wallClock;
  private final Deque<Term> terms = new ArrayDeque<>();

  /** @param seenAt when this broker learned of the leader, in milliseconds since the epoch */
  public record Term(long term, int leaderId, long seenAt) {}

  public TermHistory(LongSupplier wallClock) {
    this.wallClock = wallClock;
  }

  /** Records a leader, unless its term or a later one is already known. */
  public synchronized void add(long term, int leaderId) {
    if (terms.isEmpty() || term > terms.getLast().term()) {
      terms.addLast(new Term(term, leaderId, wallClock.getAsLong()));
      if (terms.size() > MAX_TERMS) {
        terms.removeFirst();
      }
    }
  }

  /** Returns the terms, the oldest first. */
  synchronized List<Term> terms() {
    return List.copyOf(terms);
  }
}
