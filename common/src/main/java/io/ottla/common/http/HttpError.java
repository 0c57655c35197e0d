package io.ottla.common.http;

import io.ottla.common.config.Dialect;
import io.ottla.common.error.ErrorCode;

/**
 * The HTTP representation of an {@link ErrorCode}.
 *
 * @param status the status of a request that fails as a whole
 * @param errorCode the {@code error_code} in the body, as Kafka's REST proxies define it
 */
public record HttpError(int status, int errorCode) {
  /** Returns the default mapping, which also applies to requests between nodes. */
  public static HttpError of(ErrorCode code) {
    return switch (code) {
      case INVALID_REQUEST, MALFORMED_BODY, INVALID_BASE64, INVALID_QUERY_PARAMETER -> new HttpError(400, 400);
      case TOPIC_EXISTS, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR, INVALID_REPLICA_ASSIGNMENT, INVALID_CONFIG,
          INVALID_TIMESTAMP, UNSUPPORTED_COMPRESSION, CORRUPT_BATCH, INVALID_GROUP_ID, INVALID_OFFSET,
          INVALID_TRANSACTION_TIMEOUT ->
          new HttpError(400, 40002);
      case AUTHENTICATION_FAILED -> new HttpError(401, 40101);
      case HOST_NOT_ALLOWED -> new HttpError(403, 403);
      case NOT_AUTHORIZED -> new HttpError(403, 40301);
      case SESSION_FENCED -> new HttpError(403, 40310);
      case NO_REASSIGNMENT, UNKNOWN_USER, NOT_FOUND, MALFORMED_PARTITION -> new HttpError(404, 404);
      case UNKNOWN_TOPIC -> new HttpError(404, 40401);
      case UNKNOWN_PARTITION, NEGATIVE_PARTITION -> new HttpError(404, 40402);
      case UNKNOWN_TOPIC_ID, UNKNOWN_MEMBER_ID, UNKNOWN_TOPIC_OR_PARTITION -> new HttpError(404, 40403);
      case GROUP_ID_NOT_FOUND -> new HttpError(404, 40405);
      case QUEUE_NOT_FOUND -> new HttpError(404, 40410);
      case RECORD_NOT_FOUND -> new HttpError(404, 40412);
      case SCHEMA_NOT_FOUND -> new HttpError(404, 40413);
      case TRANSACTIONAL_ID_NOT_FOUND -> new HttpError(404, 40414);
      case MIRROR_NOT_FOUND -> new HttpError(404, 40415);
      case METHOD_NOT_ALLOWED -> new HttpError(405, 405);
      case NOT_ACCEPTABLE -> new HttpError(406, 406);
      case CONSUMER_FORMAT_MISMATCH -> new HttpError(406, 40601);
      case CLIENT_TOO_SLOW -> new HttpError(408, 408);
      case STALE_TOPIC_ID, OUT_OF_ORDER_SEQUENCE, DUPLICATE_SEQUENCE, INVALID_PRODUCER_EPOCH, STALE_BROKER_EPOCH,
          UNKNOWN_BROKER, DUPLICATE_BROKER, INVALID_CLUSTER_ID, INVALID_UPDATE_VERSION, INELIGIBLE_REPLICA,
          NEW_LEADER_ELECTED, PREFERRED_LEADER_NOT_AVAILABLE, WOULD_LOSE_DATA, BROKER_IN_USE, UNSUPPORTED_LEVEL,
          LAST_ADMINISTRATOR, BALANCE_PAUSED, TOPIC_SCHEMA_CONFLICT,
          TOPIC_DELETION_DISABLED, ORDERED_BACKLOG -> new HttpError(409, 40901);
      case MEMBER_EXISTS, USER_EXISTS, QUEUE_NAME_IN_USE -> new HttpError(409, 40902);
      case CONCURRENT_POLL, ILLEGAL_GROUP_STATE, NOT_SUBSCRIBED, PARTITION_NOT_ASSIGNED -> new HttpError(409, 40903);
      // Only the group requests of Kafka clients fail with these codes.
      case ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, INCONSISTENT_GROUP_PROTOCOL, INVALID_SESSION_TIMEOUT,
          GROUP_MAX_SIZE_REACHED, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH,
          UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION, OFFSET_METADATA_TOO_LARGE, GROUP_SUBSCRIBED_TO_TOPIC,
          NON_EMPTY_GROUP, STALE_CONNECTION -> new HttpError(409, 40903);
      case IDEMPOTENCY_KEY_IN_USE -> new HttpError(409, 40910);
      case SESSION_SEQUENCE_GAP -> new HttpError(409, 40911);
      case SESSION_SEQUENCE_TOO_OLD -> new HttpError(409, 40922);
      case LEASE_LOST -> new HttpError(409, 40912);
      case PRODUCER_FENCED, INVALID_TXN_STATE, INVALID_PRODUCER_ID_MAPPING, CONCURRENT_TRANSACTIONS,
          UNSTABLE_OFFSET_COMMIT -> new HttpError(409, 40913);
      case RECORD_LEASED -> new HttpError(409, 40914);
      case RECORD_SETTLED -> new HttpError(409, 40915);
      case RECORD_NOT_REACHED -> new HttpError(409, 40916);
      case RECORD_OUTCOME_EXPIRED -> new HttpError(409, 40917);
      case TOPIC_READ_ONLY -> new HttpError(409, 40918);
      case MIRROR_CONFLICT -> new HttpError(409, 40919);
      case OFFSET_TRIMMED -> new HttpError(410, 41001);
      case OFFSET_MISMATCH -> new HttpError(412, 41201);
      case RECORD_TOO_LARGE, REQUEST_TOO_LARGE -> new HttpError(413, 413);
      case UNSUPPORTED_MEDIA_TYPE, UNSUPPORTED_V2_MEDIA_TYPE -> new HttpError(415, 415);
      case OFFSET_OUT_OF_RANGE -> new HttpError(416, 41601);
      case INCOMPLETE_REQUEST, UNDECODABLE_RECORD -> new HttpError(422, 422);
      case INVALID_FETCH_MIN_BYTES -> new HttpError(422, 40001);
      case KEY_SCHEMA_MISSING -> new HttpError(422, 42201);
      case VALUE_SCHEMA_MISSING -> new HttpError(422, 42202);
      case INVALID_RECORD_SCHEMA -> new HttpError(422, 42205);
      case RECORD_SCHEMA_UNAVAILABLE -> new HttpError(422, 42207);
      case INVALID_CONSUMER_CONFIG -> new HttpError(422, 42204);
      case INVALID_TOPIC_NAME, EMPTY_BODY -> new HttpError(422, 42206);
      case INVALID_PRODUCE_BATCH -> new HttpError(422, 42208);
      case IDEMPOTENCY_KEY_REUSED -> new HttpError(422, 42210);
      case SCHEMA_VIOLATION -> new HttpError(422, 42211);
      case RECORD_EXPIRED -> new HttpError(422, 42215);
      case DESTINATION_NOT_ALLOWED -> new HttpError(422, 42212);
      case INVALID_SCHEMA -> new HttpError(422, 42213);
      case INVALID_MIRROR_SOURCE -> new HttpError(422, 42214);
      // The numbers of Confluent's Schema Registry, some of which have other meanings on other routes.
      case SUBJECT_NOT_FOUND -> new HttpError(404, 40401);
      case SUBJECT_VERSION_NOT_FOUND -> new HttpError(404, 40402);
      case SCHEMA_ID_NOT_FOUND -> new HttpError(404, 40403);
      case SUBJECT_SOFT_DELETED -> new HttpError(404, 40404);
      case SUBJECT_NOT_SOFT_DELETED -> new HttpError(404, 40405);
      case VERSION_SOFT_DELETED -> new HttpError(404, 40406);
      case VERSION_NOT_SOFT_DELETED -> new HttpError(404, 40407);
      case SUBJECT_CONFIG_NOT_FOUND -> new HttpError(404, 40408);
      case SUBJECT_MODE_NOT_FOUND -> new HttpError(404, 40409);
      case INCOMPATIBLE_SCHEMA -> new HttpError(409, 40901);
      case INVALID_REGISTRY_SCHEMA -> new HttpError(422, 42201);
      case INVALID_SUBJECT_VERSION -> new HttpError(422, 42202);
      case INVALID_COMPATIBILITY_LEVEL -> new HttpError(422, 42203);
      case INVALID_REGISTRY_MODE -> new HttpError(422, 42204);
      case NOT_PERMITTED_IN_MODE -> new HttpError(422, 42205);
      case SCHEMA_REFERENCED -> new HttpError(422, 42206);
      case SCHEMA_ID_MISMATCH -> new HttpError(422, 42207);
      case INVALID_SUBJECT -> new HttpError(422, 42208);
      case SCHEMA_TOO_LARGE -> new HttpError(422, 42209);
      case RULE_SET_NOT_SUPPORTED -> new HttpError(422, 42210);
      case THROTTLED -> new HttpError(429, 42901);
      // Not 503, after which Tomcat closes the connection: reconnecting clients would add to the load.
      case OVERLOADED -> new HttpError(429, 42902);
      case TOO_MANY_KEYS -> new HttpError(429, 42903);
      case INTERNAL -> new HttpError(500, 500);
      case STORAGE_ERROR, REMOTE_OBJECT_CORRUPT -> new HttpError(500, 50002);
      case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT, INDETERMINATE, STORAGE_FULL ->
          new HttpError(503, 50003);
      case OFFSET_NOT_AVAILABLE, NOT_LEADER, LEADER_NOT_AVAILABLE, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, BUSY,
          NOT_CONTROLLER, CONTROLLER_NOT_AVAILABLE, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS,
          STALE_PARTITION_COUNT, REMOTE_STORAGE_UNAVAILABLE, REMOTE_READ_PENDING -> new HttpError(503, 50302);
    };
  }

  /** Returns the mapping that the clients of another REST proxy expect. */
  public static HttpError of(ErrorCode code, Dialect dialect) {
    return switch (dialect) {
      case CONFLUENT -> of(code);
      case STRIMZI -> switch (code) {
        case UNSUPPORTED_V2_MEDIA_TYPE, MALFORMED_PARTITION, NEGATIVE_PARTITION -> new HttpError(400, 400);
        case PARTITION_NOT_ASSIGNED -> new HttpError(404, 404);
        case INVALID_BASE64 -> new HttpError(422, 422);
        case NOT_SUBSCRIBED -> new HttpError(500, 500);
        default -> of(code);
      };
      case REDPANDA -> switch (code) {
        case INVALID_QUERY_PARAMETER -> new HttpError(400, 40002);
        case MALFORMED_BODY, INVALID_BASE64 -> new HttpError(422, 422);
        default -> of(code);
      };
    };
  }
}
