package io.ottla.broker.kafka.api.group;

import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.kafka.api.RejectionLog;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Maps the failures of group requests to the error codes that Kafka clients expect from a coordinator. Most group
 * responses have no message field, so this class logs the failures that an operator must resolve. Thread-safe.
 */
final class GroupErrors {
  private static final Set<ErrorCode> LOGGED = EnumSet.of(ErrorCode.BUSY,
      ErrorCode.RECORD_TOO_LARGE, ErrorCode.GROUP_MAX_SIZE_REACHED, ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      ErrorCode.INVALID_SESSION_TIMEOUT, ErrorCode.INVALID_GROUP_ID, ErrorCode.INVALID_REQUEST,
      ErrorCode.ILLEGAL_GROUP_STATE);

  private final RejectionLog log;

  GroupErrors(MonotonicClock clock) {
    log = new RejectionLog("kafka_group_request_rejected", "group", LOGGED, clock);
  }

  /** Returns the error for a request that has failed as a whole. */
  Errors of(String group, OttlaException failure) {
    ErrorCode code = failure.code();
    log.record(group, failure);
    return switch (code) {
      case NOT_LEADER, STORAGE_ERROR -> Errors.NOT_COORDINATOR;
      // Clients look up the coordinator again and retry. This error does not promise that the request had no effect.
      case INDETERMINATE, REQUEST_TIMED_OUT, LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND, STORAGE_FULL, BUSY, OVERLOADED, THROTTLED, UNKNOWN_TOPIC_ID,
          NOT_CONTROLLER, CONTROLLER_NOT_AVAILABLE, INVALID_UPDATE_VERSION, QUEUE_NOT_FOUND ->
          Errors.COORDINATOR_NOT_AVAILABLE;
      case RECORD_TOO_LARGE, ILLEGAL_GROUP_STATE -> Errors.UNKNOWN_SERVER_ERROR;
      default -> KafkaErrors.of(code, Errors.GROUP_AUTHORIZATION_FAILED);
    };
  }

  /** Returns the error code for one partition or member, where null means success. */
  static short ofItem(@Nullable ErrorCode code) {
    return (code == null ? Errors.NONE : KafkaErrors.of(code, Errors.TOPIC_AUTHORIZATION_FAILED)).code();
  }
}
