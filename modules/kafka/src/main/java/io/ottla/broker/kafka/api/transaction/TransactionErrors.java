package io.ottla.broker.kafka.api.transaction;

import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.kafka.api.RejectionLog;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.time.MonotonicClock;
import java.util.EnumSet;
import org.apache.kafka.common.protocol.Errors;

/** Maps failures to the error codes that Kafka clients expect from a transaction coordinator. Thread-safe. */
final class TransactionErrors {
  private final RejectionLog log;

  TransactionErrors(MonotonicClock clock) {
    log = new RejectionLog("kafka_transaction_request_rejected", "transactional_id",
        EnumSet.of(ErrorCode.BUSY, ErrorCode.RECORD_TOO_LARGE, ErrorCode.INVALID_REQUEST,
            ErrorCode.INVALID_GROUP_ID, ErrorCode.INVALID_TRANSACTION_TIMEOUT),
        clock);
  }

  /** @param knowsFenced whether the request's version has PRODUCER_FENCED */
  Errors of(String id, OttlaException failure, boolean knowsFenced) {
    log.record(id, failure);
    return of(failure.code(), knowsFenced);
  }

  static Errors of(ErrorCode code, boolean knowsFenced) {
    return switch (code) {
      case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
          knowsFenced ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
      case NOT_LEADER, NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
      case COORDINATOR_LOAD_IN_PROGRESS -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
      case CONCURRENT_TRANSACTIONS -> Errors.CONCURRENT_TRANSACTIONS;
      // The client looks up the coordinator and retries. This error does not promise that the request had no effect.
      default -> code.retriable() || code.outcome() == Outcome.UNKNOWN
          ? Errors.COORDINATOR_NOT_AVAILABLE
          : KafkaErrors.of(code, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    };
  }
}
