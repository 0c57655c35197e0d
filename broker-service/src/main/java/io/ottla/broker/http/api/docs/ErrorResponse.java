package io.ottla.broker.http.api.docs;

import static io.ottla.broker.http.api.docs.ResponseHeader.HIGH_WATERMARK;
import static io.ottla.broker.http.api.docs.ResponseHeader.LAST_STABLE_OFFSET;
import static io.ottla.broker.http.api.docs.ResponseHeader.LINK;
import static io.ottla.broker.http.api.docs.ResponseHeader.LOG_START_OFFSET;
import static io.ottla.broker.http.api.docs.ResponseHeader.NEXT_CURSOR;
import static io.ottla.broker.http.api.docs.ResponseHeader.RETRY_AFTER;
import static io.ottla.broker.http.api.docs.ResponseHeader.TOPIC_ID;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.TailType;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.HttpError;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem.HttpMethod;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The error responses in the OpenAPI document. Each has a description, and the code and message of an example. */
@SuppressWarnings("ImmutableEnumChecker") // the list of headers is immutable
public enum ErrorResponse {
  BAD_REQUEST("The request has malformed JSON, wrong types, unknown fields or an invalid query parameter (400). Or "
      + "the cluster rejects it (40002), for example because the topic exists or there are fewer brokers than "
      + "replicas.", ErrorCode.MALFORMED_BODY, "Malformed JSON at line 1, column 12: 'NaN' is not expected."),
  UNAUTHENTICATED("The request needs credentials of a kind that `WWW-Authenticate` names (40101).",
      ErrorCode.AUTHENTICATION_FAILED, "Authentication is required to use this API."),
  UNAUTHORIZED("No ACL allows the request (40301). A topic that the client may not describe is reported like one "
      + "that does not exist.", ErrorCode.NOT_AUTHORIZED, "Not authorized: this needs WRITE on topic orders."),
  NOT_FOUND("The topic (40401, 40403), the partition (40402) or another resource in the path (404) does not exist.",
      ErrorCode.UNKNOWN_TOPIC, "Topic orders not found."),
  NO_RECORD(
      "The topic (40401, 40403) or the partition (40402) does not exist, or the offset has no record (40412), "
          + "because of compaction, an aborted transaction or a transaction marker.",
      ErrorCode.RECORD_NOT_FOUND,
      "Partition orders-0 has no record at offset 7, because compaction has removed it, its transaction was aborted, "
          + "or the offset holds a transaction marker."),
  NOT_ACCEPTABLE("The Accept header allows none of the available media types.", ErrorCode.NOT_ACCEPTABLE,
      "This endpoint returns application/json, which the Accept header does not allow."),
  TOO_SLOW("The body took too long to arrive.", ErrorCode.CLIENT_TOO_SLOW, "The request body could not be read."),
  CONFLICT("The cluster's current state does not allow the change (40901): the preferred leader is not in sync, "
      + "only the brokers to be removed have all records, the broker is in service, topic deletion is disabled, an "
      + "ordered queue has a backlog, or a node does not support the metadata level. Or the topic is a mirror topic "
      + "(40918).", ErrorCode.BROKER_IN_USE,
      "Broker 103 is in service; decommission it, then stop it."),
  CONSUMER_CONFLICT("The name is in use (40902). Or the state of the consumer or its group does not allow the "
      + "request (40903): the consumer has no subscription, the partition is not assigned to it, another poll is in "
      + "progress, the group still has other consumers, the position is outside the log and the reset policy is "
      + "`none`, or the committed offset is not the expected one.", ErrorCode.PARTITION_NOT_ASSIGNED,
      "No current assignment for partition orders-7."),
  RETRY_CONFLICT("An earlier request with this idempotency key is still in progress (40910), the request does not "
      + "have the next sequence number of its producer session (40911) or has one that is too old to compare "
      + "(40922), or the topic is read-only (40918).",
      ErrorCode.IDEMPOTENCY_KEY_IN_USE,
      "An earlier request with this key is still in progress. Retry the request.", RETRY_AFTER,
      ResponseHeader.PRODUCER_EXPECTED_SEQ, ResponseHeader.PRODUCER_RECEIVED_SEQ, ResponseHeader.PRODUCER_SEQ,
      ResponseHeader.IDEMPOTENCY_WINDOW_MS),
  WRITE_TARGET_NOT_FOUND("A topic (40401), a partition (40402) or the consumer (40403) does not exist.",
      ErrorCode.UNKNOWN_TOPIC, "Topic orders not found."),
  WRITE_CONFLICT(
      "The consumer does not own a partition, the group has consumers but the request names none, or the committed "
          + "offset is not the expected one (40903). Or an earlier request with this idempotency key is still in "
          + "progress (40910), another transaction is committing the same offsets (40913), or a topic is read-only "
          + "(40918).",
      ErrorCode.IDEMPOTENCY_KEY_IN_USE, "An earlier request with this key is still in progress. Retry the request.",
      RETRY_AFTER),
  FENCED("No ACL allows the request (40301), or the producer session has a higher epoch (40310).",
      ErrorCode.SESSION_FENCED, "The producer has epoch 0, but its id has since been used with epoch 1.",
      ResponseHeader.PRODUCER_EPOCH),
  CONDITION_FAILED("The partition does not end at the expected offset (41201), but at `end_offset`.",
      ErrorCode.OFFSET_MISMATCH, "The partition ends at offset 58, but the request expects offset 57.",
      ResponseHeader.ETAG),
  KEY_REUSED("A value is missing or invalid (422), the body is empty (42206), the idempotency key or sequence number "
      + "was used for a different request (42210), a value does not match the topic's schema (42211), or a record is "
      + "older than the topic's `retention.ms` (42215).",
      ErrorCode.IDEMPOTENCY_KEY_REUSED, "The idempotency key was used for a different request. Use a new key.",
      ResponseHeader.IDEMPOTENCY_WINDOW_MS),
  TRIMMED("The offset is before the log start (41001). Continue at `Log-Start-Offset`.", ErrorCode.OFFSET_TRIMMED,
      "Offset 3 was removed; read from 5 (offset=earliest) to 43 (offset=latest).", LOG_START_OFFSET, HIGH_WATERMARK,
      LAST_STABLE_OFFSET),
  TRIMMED_IN_TOPIC("The position in a partition is before its log start (41001). `Next-Cursor` and `Link` continue "
      + "at the first remaining record.", ErrorCode.OFFSET_TRIMMED,
      "Offset 3 of partition 0 was removed; the cursor in this response continues at 5.", NEXT_CURSOR, TOPIC_ID, LINK),
  TOO_LARGE("The body or the number of records exceeds the limit.", ErrorCode.REQUEST_TOO_LARGE,
      "A request may contain at most 10000 records."),
  UNSUPPORTED_TYPE("The Content-Type is not one of those listed, or names an unknown charset.",
      ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type must be application/json."),
  OUT_OF_RANGE("The offset is beyond the end, and the request does not wait (41601).", ErrorCode.OFFSET_OUT_OF_RANGE,
      "Offset 99 is beyond the end; read from 5 (offset=earliest) to 43 (offset=latest).", LOG_START_OFFSET,
      HIGH_WATERMARK, LAST_STABLE_OFFSET),
  OUT_OF_RANGE_IN_TOPIC("The position in a partition is beyond its end, so records were lost (41601). `Next-Cursor` "
      + "and `Link` continue at the end.", ErrorCode.OFFSET_OUT_OF_RANGE,
      "Offset 99 of partition 0 is beyond the end; the cursor in this response continues at 43.", NEXT_CURSOR, TOPIC_ID,
      LINK),
  INCOMPLETE("A value is missing or invalid (422), or the body is empty or a topic name is illegal (42206). A "
      + "produce request also fails if a value does not match the topic's schema (42211).",
      ErrorCode.INCOMPLETE_REQUEST, "'records' is missing or empty."),
  NO_CONSOLE("The console is disabled, or the topic (40401) or the broker (404) does not exist.", ErrorCode.NOT_FOUND,
      "The console is disabled on this broker (console.enabled=false)."),
  METADATA_TRIMMED("The entry is before the start of the metadata log (41001). Continue at `log_start_index`.",
      ErrorCode.OFFSET_TRIMMED, "The metadata log starts at index 400."),
  NO_SCHEMA("The topic does not exist (40401), or has no schema (40413).", ErrorCode.SCHEMA_NOT_FOUND,
      "Topic orders has no schema."),
  NO_QUEUE("The queue or subscription does not exist (40410).", ErrorCode.QUEUE_NOT_FOUND,
      "The queue jobs does not exist."),
  NO_TRANSACTIONAL_ID("The transactional ID does not exist or has expired (40414).",
      ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, "The transactional id does not exist or has expired."),
  QUEUE_CONFLICT(
      "The name belongs to a consumer group or to another topic's queue (40902). Or a redrive has no dead-letter "
          + "topic, or a restored subscription lacks its header values (40903).",
      ErrorCode.QUEUE_NAME_IN_USE, "The name jobs belongs to a consumer group."),
  QUEUE_HAS_MEMBERS("The queue has share consumers (40903).", ErrorCode.NON_EMPTY_GROUP,
      "The queue jobs has share consumers, which would create it again. Stop them first."),
  NO_QUEUE_RECORD("The queue or subscription (40410), the partition (40402) or the offset (40412) does not exist.",
      ErrorCode.QUEUE_NOT_FOUND, "The queue jobs does not exist."),
  RECORD_NOT_WAITING(
      "The record is leased (40914), is settled or dead (40915), cannot be read yet (40916), or is settled and may "
          + "have been cancelled (40917). Or a restore is not complete (40903).",
      ErrorCode.RECORD_LEASED, "The record at offset 42 of partition 0 in queue jobs is leased."),
  LEASE_LOST("No receipt was accepted, and the first one no longer holds its record (40912).", ErrorCode.LEASE_LOST,
      "The lease is lost: the record was released, settled or delivered again, or the queue was repositioned."),
  DESTINATION_DENIED("A value is missing or invalid (422), or the broker does not allow the URL (42212).",
      ErrorCode.DESTINATION_NOT_ALLOWED,
      "The URL is not allowed: this broker allows no destinations. The broker setting webhook.allowed.destinations "
          + "lists the allowed destinations."),
  NO_MIRROR("The mirror (40415), its topic (40401) or the partition (40402) does not exist.",
      ErrorCode.MIRROR_NOT_FOUND, "Mirror old not found."),
  MIRROR_CONFLICT("The state of the mirror, of a topic or of the source does not allow the change (40919).",
      ErrorCode.MIRROR_CONFLICT, "No topic was changed. The mirror is paused."),
  MIRROR_SOURCE("A value is missing or invalid (422). Or the source is unknown, unreachable or another cluster than "
      + "before, or rejects the mirror's credentials (42214).", ErrorCode.INVALID_MIRROR_SOURCE,
      "This broker has no file old.properties in mirror.sources.dir."),
  UNUSABLE_SCHEMA("The schema does not match its meta-schema, refers to another document, has a reference cycle, "
      + "exceeds a limit, or has parts without effect (42213).", ErrorCode.INVALID_SCHEMA,
      "The schema is not usable: it does not match its meta-schema at /minimum: string found, number expected."),
  UNDECODABLE(undecodable("A filter may also fail to evaluate the record. `Next-Offset` and `Link` skip it."),
      ErrorCode.UNDECODABLE_RECORD,
      undecodableMessage("read from offset 8"), ResponseHeader.NEXT_OFFSET, HIGH_WATERMARK, LAST_STABLE_OFFSET,
      LOG_START_OFFSET, TOPIC_ID,
      LINK),
  UNDECODABLE_IN_TOPIC(undecodable("A filter may also fail to evaluate the record. `Next-Cursor` and `Link` skip it."),
      ErrorCode.UNDECODABLE_RECORD,
      undecodableMessage("follow the Link header"), NEXT_CURSOR, TOPIC_ID, LINK),
  UNDECODABLE_RECORD("The record cannot be represented in this format. The `auto` format can represent it.",
      ErrorCode.UNDECODABLE_RECORD,
      "The record at offset 7 cannot be represented in the format json. Read it with format=auto."),
  UNDECODABLE_IN_POLL(undecodable("The consumer's position stays before it."), ErrorCode.UNDECODABLE_RECORD,
      undecodableMessage("seek to offset 8"), ResponseHeader.OFFSET_RESET),
  REGISTRY_NOT_FOUND("The subject (40401), the version (40402) or the schema (40403) does not exist. The subject "
      + "(40404) or the version (40406) is already soft-deleted, or is not yet soft-deleted (40405, 40407). The "
      + "subject has no config (40408) or mode (40409) of its own.", ErrorCode.SUBJECT_NOT_FOUND,
      "Subject 'orders-value' not found."),
  INCOMPATIBLE_SCHEMA("The schema is incompatible with a version of the subject (40901).",
      ErrorCode.INCOMPATIBLE_SCHEMA,
      "The schema is incompatible with subject 'orders-value' at the compatibility level BACKWARD."),
  REGISTRY_INVALID("The schema (42201), the version (42202), the config (42203), the mode (42204) or the subject "
      + "(42208) is invalid. Or the mode does not permit the change (42205), a schema refers to "
      + "the version (42206), the ID does not match (42207), a limit is exceeded (42209), or the request has a rule "
      + "set (42210).", ErrorCode.INVALID_REGISTRY_SCHEMA, "The field 'references' must be an array."),
  THROTTLED("A quota is exceeded or too many authentications have failed (42901), the broker receives more "
      + "produce requests than it can serve (42902), or it has no memory for a new idempotency key or producer "
      + "session (42903).", ErrorCode.THROTTLED,
      "The quota producer_byte_rate is exceeded. Retry in 3 s.", RETRY_AFTER, ResponseHeader.IDEMPOTENCY_WINDOW_MS),
  FAILED("An internal error. The broker's log has the details under `request_id`.", ErrorCode.INTERNAL,
      "Internal server error."),
  UNAVAILABLE("The leader or the controller is not available (50302). Or too few replicas are in sync, or the "
      + "outcome is unknown (50003).", ErrorCode.LEADER_NOT_AVAILABLE, "The leader is not available.", RETRY_AFTER);

  private final String description;
  private final ErrorCode code;
  private final String message;
  private final List<ResponseHeader> headers;

  ErrorResponse(String description, ErrorCode code, String message, ResponseHeader... headers) {
    this.description = description;
    this.code = code;
    this.message = message;
    this.headers = List.of(headers);
  }

  private static String undecodable(String next) {
    return "The first record, which `topic`, `partition` and `offset` identify, cannot be represented in this format. "
        + "The `auto` format can represent it. " + next;
  }

  private static String undecodableMessage(String next) {
    return "value deserialization error for format json at offset 7. To read every record with format=auto, "
        + "specify " + "application/vnd.ottla.auto.v2+json in the Accept header; to skip this record, " + next + ".";
  }

  /** Appends the common error responses and the {@code specific} ones to an OpenAPI operation's responses. */
  static void addAll(String path, HttpMethod method, Operation operation, List<ErrorResponse> specific,
      Components components) {
    boolean v3 = path.startsWith("/v3");
    List<ErrorResponse> errors = new ArrayList<>(
        List.of(BAD_REQUEST, UNAUTHENTICATED, UNAUTHORIZED, NOT_ACCEPTABLE, THROTTLED, FAILED, UNAVAILABLE));
    errors.addAll(path.contains("{") ? List.of(NOT_FOUND) : List.of());
    errors.addAll(v3 && method != HttpMethod.GET ? List.of(CONFLICT) : List.of());
    if (operation.getRequestBody() != null) {
      errors.addAll(List.of(TOO_SLOW, TOO_LARGE, UNSUPPORTED_TYPE, INCOMPLETE));
    }
    boolean registry = MediaTypes.defaultFor(path).equals(MediaTypes.REGISTRY);
    if (registry) {
      errors.removeAll(List.of(NOT_FOUND, INCOMPLETE));
      errors.addAll(path.contains("{") ? List.of(REGISTRY_NOT_FOUND) : List.of());
      errors.addAll(path.contains("{") || method != HttpMethod.GET ? List.of(REGISTRY_INVALID) : List.of());
    }
    errors.addAll(specific);
    errors.sort(Comparator.comparingInt(error -> HttpError.of(error.code).status()));

    // An error has the media type of the successful response, or the path's default type if the error occurs before
    // content negotiation.
    Set<String> types = new LinkedHashSet<>(List.of(MediaTypes.defaultFor(path)));
    ApiResponse success = operation.getResponses().get("200");
    if (success != null && success.getContent() != null) {
      success.getContent().keySet().forEach(type -> types.add(type.equals("*/*") ? MediaTypes.JSON : type));
    }
    types.removeAll(Set.of(TailType.SSE, TailType.LINES, TailType.TEXT_LINES));
    types.addAll(path.endsWith("/schema") ? List.of(MediaTypes.JSON) : List.of());
    String produce =
        operation.getResponses().containsKey("204") && method == HttpMethod.POST
            && path.startsWith("/topics")
                ? "Produce" : "";
    for (ErrorResponse error : errors) {
      String name = ApiDescription.capitalized(error, "") + (registry ? "OfRegistry" : v3 ? "Resource"
          : types.contains(MediaTypes.JSON) ? produce + "Json" : types.size() > 1 ? "Records" : produce);
      ApiResponse response = error.response(types, produce + "Error");
      if (!produce.isEmpty()) {
        ResponseHeader.IDEMPOTENCY_WINDOW_MS.addTo(response); // the failure of a record can have any status
      }
      components.addResponses(name, response);
      operation.getResponses().put("" + HttpError.of(error.code).status(), new ApiResponse().$ref(name));
    }
  }

  private ApiResponse response(Set<String> types, String schema) {
    ObjectNode example = JsonNodeFactory.instance.objectNode().put("error_code", HttpError.of(code).errorCode())
        .put("message", message).put("outcome", code.outcome().name().toLowerCase(Locale.ROOT));
    if (code == ErrorCode.UNDECODABLE_RECORD) {
      example.put("topic", "orders").put("partition", 0).put("offset", 7);
    } else if (code == ErrorCode.INTERNAL) {
      example.put("request_id", "f3b1c7de-0c3c-4b5c-9f57-6f3a1f1f0f63");
    }
    ApiResponse response = new ApiResponse().description(description).content(new Content());
    types.forEach(type -> response.getContent().addMediaType(type,
        new MediaType().schema(new JsonSchema().$ref(schema)).example(example)));
    headers.forEach(header -> header.addTo(response));
    ResponseHeader.WARNING.addTo(response);
    return response;
  }
}
