package io.ottla.broker.transaction.core;

/** The states of a transactional id, as in Kafka. */
public enum TransactionState {
  EMPTY("Empty"),
  ONGOING("Ongoing"),
  PREPARE_COMMIT("PrepareCommit"),
  PREPARE_ABORT("PrepareAbort"),
  COMPLETE_COMMIT("CompleteCommit"),
  COMPLETE_ABORT("CompleteAbort");

  private final String label;

  TransactionState(String label) {
    this.label = label;
  }

  /** Returns Kafka's name for the state. */
  public String label() {
    return label;
  }

  /** Returns whether the outcome is decided, but some markers may not be written yet. */
  public boolean isPrepared() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /** Returns whether the transaction can hold back the readers of its partitions. */
  public boolean isOpen() {
    return this == ONGOING || isPrepared();
  }

  public boolean isCommitted() {
    return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
  }

  public boolean isAborted() {
    return this == PREPARE_ABORT || this == COMPLETE_ABORT;
  }
}
