package io.ottla.broker.queue.core;

import org.jspecify.annotations.Nullable;

/** The state of one unsettled record. Only its {@link QueuePartition} and {@link Deliveries} change it. */
final class Entry {
  static final long NO_HOLDER = 0;
  /** The holder of a subscription's record that waits after an attempt which did not count. No lease has it. */
  static final long RETURNED = -1;
  /** The {@link #recoveryMs} of a record that has failed in an outage which has ended. */
  static final long SUSPECT = -1;
  /** The estimated heap size of an entry with its index nodes. */
  private static final int HEAP_BYTES = 200;
  private static final int LETTER_BYTES = 32;

  enum State {
    AVAILABLE,
    DELAYED,
    LEASED,
    /** The record is dead, and its copy in the dead-letter topic is not yet acknowledged. */
    DYING
  }

  final long offset;
  State state = State.AVAILABLE;
  int deliveries;
  /** The holder of the last lease. It stays valid after the lease has expired, until the next delivery. */
  long holder = NO_HOLDER;
  /** The wall-clock time at which the delay or the lease ends. */
  long untilMs;
  int leaseMs;
  /** The monotonic time at which the lease ends. It is not stored. */
  long expiryMs;
  /** The record's timestamp, or -1 if this coordinator has not delivered the record. It is not stored. */
  long timestampMs = -1;
  /** If positive, the wall-clock time from which the record is due once its receiver recovers. It is not stored. */
  long recoveryMs;
  /** Whether the record is the first of its stored batch. It is known while the record is cached, and not stored. */
  boolean startsBatch;
  boolean rejected;
  String reason = "";
  /** The dead letter of a redriven original, which takes its place if the original is removed. */
  @Nullable
  LetterPosition letter;
  /** Null unless the queue is ordered. */
  KeyOrder.@Nullable Node node;

  Entry(long offset) {
    this.offset = offset;
  }

  /** Returns whether the record's delay follows an attempt, rather than coming from its producer. */
  boolean isRetry() {
    return deliveries > 0 || holder == RETURNED;
  }

  /** Returns the hash of the record's key, which only an ordered queue knows. */
  long key() {
    return node == null ? KeyOrder.UNKNOWN : node.key;
  }

  /** Returns whether another unsettled record of the same key precedes this one. */
  boolean isBlocked() {
    return node != null && node.isBlocked();
  }

  /** Returns whether only another record of the same key keeps this one from being delivered. */
  boolean waitsForKey() {
    return state == State.AVAILABLE && isBlocked();
  }

  long heapBytes() {
    return HEAP_BYTES + 2L * reason.length() + (letter == null ? 0 : LETTER_BYTES)
        + (node == null ? 0 : KeyOrder.NODE_BYTES);
  }
}
