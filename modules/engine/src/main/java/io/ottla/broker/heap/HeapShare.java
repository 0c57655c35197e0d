package io.ottla.broker.heap;

import java.util.Locale;

/** A kind of state that clients can grow, with the largest fraction of the heap that it may take. */
public enum HeapShare {
  SEGMENTS(1, 16, "Log segments"),
  PRODUCERS(1, 12, "The state of idempotent and transactional producers"),
  IDEMPOTENCY_KEYS(1, 8, "Idempotency keys and producer sessions"),
  GROUP_OFFSETS(1, 12, "The offsets of consumer groups"),
  GROUP_CONSUMERS(1, 12, "The members of consumer groups"),
  OPEN_TRANSACTIONS(1, 20, "Open transactions"),
  IDLE_TRANSACTIONS(1, 12, "Idle transactional ids, and the idempotency keys of atomic writes"),
  QUEUES(1, 8, "The unsettled records of queues"),
  SCHEMAS(1, 16, "Compiled schemas"),
  REGISTRY(1, 16, "Parsed schemas of the schema registry"),
  COMPACTION(1, 16, "The key maps of the log cleaner");

  private final int numerator;
  private final int denominator;
  private final String description;

  HeapShare(int numerator, int denominator, String description) {
    this.numerator = numerator;
    this.denominator = denominator;
    this.description = description;
  }

  /** Returns the size of this share in a heap of {@code heapBytes}. */
  public long of(long heapBytes) {
    return heapBytes / denominator * numerator;
  }

  /** Returns the share as the manual writes it, such as {@code 1/8}. */
  public String fraction() {
    return numerator + "/" + denominator;
  }

  /** Returns the name of the share in metrics and logs. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String description() {
    return description;
  }
}
