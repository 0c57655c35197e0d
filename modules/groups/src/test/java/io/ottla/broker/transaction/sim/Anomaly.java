package io.ottla.broker.transaction.sim;

/** The violations that the simulation can report. */
enum Anomaly {
  /** A consumer can read a record of a transaction that was aborted. */
  ABORTED_READ,
  /** A consumer has read a record before its transaction's marker was committed. */
  INTERMEDIATE_READ,
  /** An acknowledged commit or batch is not visible in the log. */
  LOST_WRITE,
  /** Only a part of a transaction is committed. */
  TORN_TRANSACTION,
  /** A backup has only a part of the records and offsets of a transaction. */
  TORN_BACKUP,
  /** A record, an atomic write or the output for an input record is committed twice. */
  DUPLICATE,
  /** A consumer has read a record at an offset at which the log does not keep it. */
  RECORD_AT_TWO_OFFSETS,
  /** An acknowledgement reports an offset that does not hold the batch. */
  WRONG_OFFSET,
  /** A batch is in the log although every copy of it was rejected. */
  REJECTED_WRITE_APPLIED,
  /** A transaction is committed although its commit was rejected. */
  REJECTED_COMMIT_APPLIED,
  /** A response moves a consumer past a committed record without returning it. */
  SKIPPED_RECORD,
  /** A consumer gets no records although some are stable. */
  STUCK_READER,
  /** A group's offset differs from what the committed transactions have staged. */
  OFFSET_NOT_ATOMIC,
  /** A transaction is still open in a partition, a group or the coordinator long after the faults have ended. */
  HANGING_TRANSACTION,
  /** A leader has ended a transaction as hanging, although every election was clean. */
  ENDED_WITHOUT_COORDINATOR,
  /** A coordinator has verified a transaction whose markers were sent before the request arrived. */
  STALE_VERIFICATION,
  /** A commit is acknowledged, but no coordinator has decided the transaction. */
  UNDECIDED_COMMIT,
  /** A KIP-890 client's batch is rejected with an error that stops Kafka Streams, instead of a fencing error. */
  FATAL_REJECTION,
  /** A client cannot commit although the faults have ended. */
  NO_PROGRESS,
  /** The production code has thrown an unexpected exception, raised an alarm or returned an impossible error. */
  FAILURE
}
