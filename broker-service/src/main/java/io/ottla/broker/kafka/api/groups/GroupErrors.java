package io.ottla.broker.kafka.api.groups;

import io.ottla.broker.coordinator.GroupCallJson;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps the failures of group requests to the error codes that Kafka clients expect from a coordinator. Most group
 * responses have no message field, so this class logs the failures that an operator must resolve. Thread-safe.
 */
final class GroupErrors {
  private static final Logger LOG = LoggerFactory.getLogger(GroupErrors.class);
  private static final long LOG_INTERVAL_MS = 10_000;
  private static final int MAX_LOGGED_CHARACTERS = 500;
  private static final Set<ErrorCode> LOGGED = EnumSet.of(ErrorCode.UNSUPPORTED_LEVEL, ErrorCode.BUSY,
      ErrorCode.RECORD_TOO_LARGE, ErrorCode.GROUP_MAX_SIZE_REACHED, ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      ErrorCode.INVALID_SESSION_TIMEOUT, ErrorCode.INVALID_GROUP_ID, ErrorCode.INVALID_REQUEST,
      ErrorCode.ILLEGAL_GROUP_STATE);

  private final MonotonicClock clock;
  private final Map<ErrorCode, Long> loggedMs = new ConcurrentHashMap<>();

  GroupErrors(MonotonicClock clock) {
    this.clock = clock;
  }

  /** Returns the error for a request that has failed as a whole. */
  Errors of(String group, OttlaException failure) {
    ErrorCode code = failure.code();
    if (LOGGED.contains(code) && isLogDue(code)) {
      LOG.warn("event=kafka_group_request_rejected group={} error={} reason={}", quoted(group), code,
          quoted(failure.getMessage()));
    }
    return switch (code) {
      case NOT_LEADER, STORAGE_ERROR -> Errors.NOT_COORDINATOR;
      // Clients look up the coordinator again and retry. This error does not promise that the request had no effect.
      case INDETERMINATE, REQUEST_TIMED_OUT, LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND, STORAGE_FULL, BUSY, OVERLOADED, THROTTLED, UNKNOWN_TOPIC_ID ->
          Errors.COORDINATOR_NOT_AVAILABLE;
      case RECORD_TOO_LARGE, ILLEGAL_GROUP_STATE -> Errors.UNKNOWN_SERVER_ERROR;
      default -> KafkaErrors.of(code, Errors.GROUP_AUTHORIZATION_FAILED);
    };
  }

  /** Returns the error code for one partition or member, where null means success. */
  static short ofItem(@Nullable ErrorCode code) {
    return (code == null ? Errors.NONE : KafkaErrors.of(code, Errors.TOPIC_AUTHORIZATION_FAILED)).code();
  }

  private boolean isLogDue(ErrorCode code) {
    long nowMs = clock.millis();
    Long last = loggedMs.putIfAbsent(code, nowMs);
    return last == null || (nowMs - last >= LOG_INTERVAL_MS && loggedMs.replace(code, last, nowMs));
  }

  /** Escapes a client's text as a JSON string, so that it cannot forge a log line. */
  private static String quoted(String text) {
    return GroupCallJson.write(text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARACTERS))).toString();
  }
}
