package io.ottla.broker.transaction.sim;

import java.util.Set;

/** A bug that the simulation injects around the production code, with the anomalies that it must then report. */
enum Bug {
  NONE,
  /** EndTxn keeps the epoch, so a delayed request affects the next transaction. */
  NO_EPOCH_BUMP(Anomaly.LOST_WRITE, Anomaly.ABORTED_READ, Anomaly.TORN_TRANSACTION),
  /** A coordinator accepts the old protocol's EndTxn from a connection that the client has abandoned (KAFKA-17754). */
  END_FROM_ANY_CONNECTION(Anomaly.LOST_WRITE, Anomaly.ABORTED_READ, Anomaly.TORN_TRANSACTION),
  /** A group stages the old protocol's offsets from a connection that the client has abandoned. */
  OFFSETS_FROM_ANY_CONNECTION(Anomaly.OFFSET_NOT_ATOMIC),
  /** A leader accepts a batch of the old protocol that is older than the expiry of its producer. */
  BATCH_OUTLIVES_ITS_PRODUCER(Anomaly.DUPLICATE),
  /** A leader acknowledges every batch that repeats the sequence numbers of an earlier one. */
  RETRY_RECOGNIZED_BY_SEQUENCE_ALONE(Anomaly.LOST_WRITE, Anomaly.ABORTED_READ),
  /** A partition cannot recognize a delayed copy of a marker. */
  MARKERS_WITHOUT_SERIALS(Anomaly.LOST_WRITE, Anomaly.ABORTED_READ, Anomaly.TORN_TRANSACTION),
  /** A leader opens a transaction without a request to the coordinator. */
  NO_VERIFICATION(Anomaly.HANGING_TRANSACTION),
  /** A leader appends the batches of an atomic write without a request to the coordinator. */
  ATOMIC_WRITE_NOT_VERIFIED(Anomaly.HANGING_TRANSACTION),
  /** A leader lets any marker of the same producer epoch end a transaction that an earlier leader has opened. */
  MARKER_NOT_CONFIRMED(Anomaly.LOST_WRITE),
  /** A leader accepts a verified batch although the marker has arrived since the verification. */
  MARKER_DURING_VERIFICATION_IGNORED(Anomaly.HANGING_TRANSACTION),
  /** A deposed leader returns NOT_LEADER for a batch that it has appended. */
  UNKNOWN_OUTCOME_IS_A_REJECTION(Anomaly.REJECTED_WRITE_APPLIED),
  /** A read includes the record at the last stable offset. */
  STABLE_OFFSET_IS_INCLUSIVE(Anomaly.ABORTED_READ, Anomaly.INTERMEDIATE_READ),
  /** A read combines the current high watermark with the open transactions as of an earlier read. */
  HIGH_WATERMARK_AHEAD_OF_STATE(Anomaly.ABORTED_READ, Anomaly.INTERMEDIATE_READ),
  /** A leader recognizes only the retries of batches that it has appended itself. */
  PRODUCER_STATE_NOT_FROM_THE_LOG(Anomaly.DUPLICATE),
  /** A read includes records that are not replicated yet. */
  READS_PASS_HIGH_WATERMARK(Anomaly.RECORD_AT_TWO_OFFSETS),
  /** A leader acknowledges a transactional batch before the followers have it. */
  BATCH_ACKNOWLEDGED_BEFORE_COMMIT(Anomaly.LOST_WRITE),
  /** A coordinator responds before its decision is replicated. */
  DECISION_ACKNOWLEDGED_BEFORE_COMMIT(Anomaly.LOST_WRITE),
  /** A new coordinator responds from the part of its log that it has replayed so far. */
  COORDINATOR_RESPONDS_WHILE_LOADING(Anomaly.REJECTED_COMMIT_APPLIED),
  /** A replaced coordinator whose broker still has its lease responds without committing a record. */
  COORDINATOR_TRUSTS_ITS_LEASE(Anomaly.STALE_VERIFICATION, Anomaly.UNDECIDED_COMMIT),
  /** A new coordinator does not send the markers of the prepared transactions that it loads. */
  PREPARED_TRANSACTIONS_NOT_RESUMED(Anomaly.HANGING_TRANSACTION),
  /** A partition identifies a transaction by its producer epoch, and ignores that epoch's later markers. */
  ONE_MARKER_PER_EPOCH(Anomaly.LOST_WRITE),
  /** A batch that has failed is acknowledged with offset 0. */
  FAILED_WRITE_GETS_OFFSET_ZERO(Anomaly.WRONG_OFFSET),
  /** The last stable offset is cached, and a marker does not invalidate the cache. */
  STABLE_OFFSET_IS_CACHED(Anomaly.STUCK_READER),
  /** A filtered response that reaches the size limit loses its last record, but keeps its next offset. */
  FILTER_DROPS_RECORD_AT_SIZE_LIMIT(Anomaly.SKIPPED_RECORD),
  /** A fetch lists only the aborted transactions whose markers are in the response. */
  ABORTS_LISTED_BY_MARKER(Anomaly.ABORTED_READ),
  /** A group stages verified offsets although their transaction has ended since the verification. */
  GROUP_IGNORES_END_DURING_VERIFICATION(Anomaly.HANGING_TRANSACTION),
  /** A group commits the pending offsets of an aborted transaction. */
  OFFSETS_COMMITTED_BY_ABORT(Anomaly.OFFSET_NOT_ATOMIC),
  /** A consumer gets the committed offset while another offset is pending. */
  PENDING_OFFSET_IGNORED(Anomaly.DUPLICATE),
  /** Every attempt of an atomic write gets its own transactional id. */
  IDEMPOTENCY_KEY_IGNORED(Anomaly.DUPLICATE),
  /** A backup does not compare the stamps, so it misses that its pause has expired or its coordinator has changed. */
  BACKUP_TRUSTS_ITS_PAUSE(Anomaly.TORN_BACKUP),
  /** A backup takes the last stable offsets instead of the high watermarks. */
  BACKUP_ENDS_AT_STABLE_OFFSETS(Anomaly.TORN_BACKUP);

  @SuppressWarnings("ImmutableEnumChecker")
  private final Set<Anomaly> anomalies;

  Bug(Anomaly... anomalies) {
    this.anomalies = Set.of(anomalies);
  }

  Set<Anomaly> anomalies() {
    return anomalies;
  }
}
