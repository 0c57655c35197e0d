package io.ottla.broker.kafka.api.records;

import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.common.error.ErrorCode;
import org.apache.kafka.common.protocol.Errors;

/** Maps the error for one partition to a code that Kafka's producers and consumers handle correctly. */
final class PartitionErrors {
  private PartitionErrors() {
  }

  /**
   * A temporary rejection becomes NOT_LEADER_OR_FOLLOWER, which all clients retry in all of these APIs. The Java
   * consumer fails on most other codes. librdkafka assumes that a batch that timed out may be in the log, and fails
   * permanently if the next batch is then out of order.
   */
  static Errors of(ErrorCode code) {
    return switch (code) {
      case BUSY, OVERLOADED, THROTTLED, LEADER_NOT_AVAILABLE, CONTROLLER_NOT_AVAILABLE, REMOTE_STORAGE_UNAVAILABLE,
          REMOTE_READ_PENDING -> Errors.NOT_LEADER_OR_FOLLOWER;
      default -> KafkaErrors.of(code, Errors.TOPIC_AUTHORIZATION_FAILED);
    };
  }

  /** Like {@link #of}, but never returns a code that promises "not written" for an unknown outcome. */
  static Errors ofProduce(ErrorCode code, short version) {
    return switch (code) {
      case INVALID_REQUEST -> Errors.INVALID_RECORD;
      case STORAGE_ERROR -> Errors.REQUEST_TIMED_OUT;
      case INVALID_TXN_STATE -> version < 11 ? Errors.INVALID_TXN_STATE : Errors.TRANSACTION_ABORTABLE;
      // Clients that use version 3 do not know KAFKA_STORAGE_ERROR.
      case STORAGE_FULL -> version < 4 ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.KAFKA_STORAGE_ERROR;
      default -> of(code);
    };
  }
}
