package io.ottla.broker.http.api.docs;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.headers.Header;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.util.Set;

/** The response headers in the OpenAPI document. */
public enum ResponseHeader {
  RETRY_AFTER("int32", false, "The number of seconds after which a retry may succeed."),
  START_OFFSET("int64", false, "For record batches: the requested offset. The first batch may start before it."),
  NEXT_OFFSET("int64", true, "The offset for the next request."),
  HIGH_WATERMARK("int64", true, "The end of the records that are on every in-sync replica."),
  LAST_STABLE_OFFSET("int64", true, "The end of the readable records. An open transaction holds it below the high "
      + "watermark."),
  LOG_START_OFFSET("int64", true, "The first offset that is still in the log."),
  TOPIC_ID("uuid", true, "The topic's ID. A topic that is deleted and re-created has a new ID and its own offsets."),
  METADATA_LEVEL("int32", false, "The cluster's metadata level."),
  TYPED_PARTS("", false, "For a typed topic: `key`, `value` or `key,value`, the parts of a record that must have a "
      + "registered schema."),
  KEY_FORMAT("", false, "`text` or `json`: the topic's `key.format`, or `json` if its keys are typed."),
  CONSUMER_WARNING("", false, "A part of the request has no effect or matches nothing yet, or the session expired."),
  OFFSET_RESET("", false, "The positions that were outside their logs and that this poll has reset, such as "
      + "`orders-0;from=2;to=10`, separated by commas."),
  OFFSET_SKIP("", false, "The offsets without records that this poll has passed after the last record of a partition, "
      + "such as `orders-0;from=9;to=10`. A client that commits explicit offsets can commit `to`."),
  POLL_ID("", false, "Identifies this response, for the parameter `last_poll_id` of the next poll."),
  GROUP_GENERATION("int64", true, "The version of the consumer's assignment. It increases with every change."),
  WARNING("", false, "One for each option or setting that has no effect, and for each likely mistake."),
  IDEMPOTENCY_REPLAYED("", false, "`true` if an earlier request wrote the records and this request wrote nothing."),
  IDEMPOTENCY_WINDOW_MS("int64", false, "With an `Idempotency-Key`: the milliseconds for which keys are currently "
      + "remembered. A retry of an older request may be written again. 0 if the window is not known."),
  PRODUCER_EPOCH("int64", false, "In a producer session: the current epoch."),
  PRODUCER_SEQ("int64", false, "In a producer session: the request's sequence number, or the last one with 40922."),
  PRODUCER_EXPECTED_SEQ("int64", false, "The sequence number that the partition expects from the session."),
  PRODUCER_RECEIVED_SEQ("int64", false, "The sequence number of the rejected request."),
  ETAG("", false, "The topic ID, partition and end offset, for `If-Match` in a conditional write."),
  LINK("", true, "The URL for the next request, with `rel=\"next\"`."),
  FILTER_APPLIED("", false, "`true` if the response has only the records that match `filter`, `text` and `key`."),
  NEXT_CURSOR("", true, "The next position in each partition, for the parameter `cursor`."),
  UNAVAILABLE_PARTITIONS("", false, "The partitions that could not be read, usually because they have no leader. "
      + "The cursor keeps their positions."),
  RECORD_TOPIC("", false, "The record's topic."),
  RECORD_PARTITION("int32", false, "The record's partition."),
  RECORD_OFFSET("int64", false, "The record's offset."),
  RECORD_TIMESTAMP("int64", false, "The record's timestamp, in milliseconds since 1970."),
  RECORD_KEY("", false, "The record's key, if it is printable ASCII."),
  RECORD_KEY_BASE64("", false, "The record's key in base64, if it is not printable ASCII."),
  SCHEMA_VERSION("int32", true, "The version of the topic's schema."),
  SET_COOKIE("", false, "The cookies of a console session."),
  LOCATION("uri", true, "The URL of the created resource.");

  private final String format;
  private final boolean required;
  private final String description;

  ResponseHeader(String format, boolean required, String description) {
    this.format = format;
    this.required = required;
    this.description = description;
  }

  void declare(Components components) {
    components.addHeaders(ApiDescription.capitalized(this, ""),
        new Header().description(description).required(required ? true : null).schema(new JsonSchema()
            .types(Set.of(format.startsWith("int") ? "integer" : "string")).format(format.isEmpty() ? null : format)));
  }

  /** Adds this header, unless the response has its own description of it. */
  void addTo(ApiResponse response) {
    if (this == WARNING && response.getHeaders() != null && response.getHeaders().containsKey("Warning")) {
      return;
    }
    response.addHeaderObject(
        this == ETAG ? "ETag" : ApiDescription.capitalized(this == CONSUMER_WARNING ? WARNING : this, "-"),
        new Header().$ref(ApiDescription.capitalized(this, "")));
  }
}
