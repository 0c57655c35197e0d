package io.ottla.broker.http.api.docs;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.MediaType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The OpenAPI schemas of records and errors. The broker parses and writes these bodies without data binding, so the
 * types are never instantiated. The tests validate real responses against them.
 */
public final class RecordSchemas {
  public static final String TIME = "Milliseconds since 1970, or a time such as 2026-12-31T23:59:59Z.";
  public static final String SCHEMA_ID = "Only for a decoded key or value: the id of the schema that wrote it.";
  public static final String MESSAGE_NAME = "Only for a decoded Protobuf key or value: its message's full name.";
  public static final String DECODE_ERROR = "Only for a key or value that is returned as stored because it cannot be "
      + "decoded: the reason.";
  public static final String DECODED = "Only in the binary format with `decode=true`: the decoded JSON, in base64.";
  private static final String CODE = "The HTTP status, or a five-digit number that starts with it.";
  private static final String MESSAGE = "What failed, and what to do.";
  private static final String REQUEST_ID = "With status 500: the ID of the request in the broker's log.";

  private static final String STRING_ENCODING =
      "With `application/json`: the field is a string that holds the bytes in this encoding, as in a read.";
  private static final String WITH_SCHEMA = "In the formats avro, protobuf and jsonschema: ";
  private static final String SKIPPING = "Only with `skip_invalid` or `dead_letter_topic`: ";

  private RecordSchemas() {
  }

  @Schema(enumAsRef = true, description = "`refused`: the request changed nothing. `unknown`: the request may have "
      + "taken effect, so check before you retry it.")
  enum Outcome {
    @JsonProperty("refused")
    REFUSED,
    @JsonProperty("unknown")
    UNKNOWN
  }

  @Schema(name = "Error")
  @Required({"error_code", "message", "outcome"})
  record ErrorBody(@Schema(description = CODE) int errorCode, @Schema(description = MESSAGE) String message,
      Outcome outcome, @Schema(description = REQUEST_ID) String requestId,
      @Schema(description = "With status 422 of a read: the topic of the undecodable record.") String topic,
      int partition, long offset,
      @Schema(description = "For a malformed search filter: the index of the first wrong character.") int position,
      @Schema(description = "With status 410 of the metadata log: the index of its first entry.") long logStartIndex,
      @Schema(description = "With 42211 or 42215 of an atomic write: the first invalid "
          + "records.") List<SchemaViolation> errors,
      @Schema(description = "If no receipt was accepted: the result of each one.") List<Object> results,
      @Schema(description = "With 40919 of a switch: each obstacle's `kind`, `name` and `message`, and whether it is "
          + "`acceptable`.") List<Object> obstacles,
      @Schema(description = "With `obstacles`: the entries that do not prevent the switch.") List<Object> leftBehind,
      @Schema(description = "With `obstacles`: the number of entries beyond 1,000 in each list.") int unlisted) {}

  @Schema(description = "The request has failed, or its outcome is unknown. `offsets` is present if the records "
      + "failed individually.")
  @Required({"error_code", "message", "outcome"})
  record ProduceError(@Schema(description = CODE) int errorCode, @Schema(description = MESSAGE) String message,
      Outcome outcome, @Schema(description = REQUEST_ID) String requestId, List<ProduceResult> offsets,
      @Schema(description = "For a body without an envelope: the invalid line, counted from 1.") int line,
      @Schema(description = "With status 412: the offset that the partition's next record gets.") long endOffset,
      @Schema(description = "With 42211: the first ten violations of the topic's schema. With 42215: the first "
          + "expired records.") List<SchemaViolation> errors,
      @Nullable Integer keySchemaId, @Nullable Integer valueSchemaId) {}

  @Required({"record", "path", "message"})
  record SchemaViolation(@Schema(description = "The record's index in the request, counted from 0.") int record,
      @Schema(allowableValues = "key", description = "Absent if the violation is in the value.") String part,
      @Schema(description = "A JSON Pointer into the key or value.") String path, String message) {}

  public record ProduceRequest(@ArraySchema(minItems = 1) List<ProduceRecord> records,
      @Schema(description = WITH_SCHEMA + "the schema to register for the keys.") @Nullable String keySchema,
      @Schema(description = "Instead of `key_schema`.") @Nullable Integer keySchemaId,
      @Schema(description = WITH_SCHEMA + "the schema to register for the values.") @Nullable String valueSchema,
      @Schema(description = "Instead of `value_schema`.") @Nullable Integer valueSchemaId) {}

  @Required({})
  record ProduceRecord(
      @Schema(description = "Any JSON value (json), a base64 string (binary) or a string (text). Null or absent for "
          + "no key. Equal values are the same key in any spelling, and go to the same partition.") Object key,
      @Schema(allowableValues = {"text", "base64"}, description = STRING_ENCODING) String keyEncoding,
      @Schema(description = "Encoded like the key. Null or absent for a tombstone.") Object value,
      @Schema(allowableValues = {"text", "base64"}, description = STRING_ENCODING) String valueEncoding,
      @Schema(description = "By default the key selects the partition, or else chance.") @Nullable Integer partition,
      @Schema(types = {"integer", "string", "null"}, format = "int64",
          description = TIME + " The default is the time of arrival.") Object timestamp,
      List<ProducedHeader> headers,
      @Schema(minimum = "0", maximum = "604800000",
          description = "Queues and subscriptions deliver the record after this delay. Other readers see it "
              + "immediately.") Long delayMs,
      @Schema(types = {"integer", "string"}, format = "int64",
          description = "Instead of `delay_ms`: the delivery time. " + TIME) Object deliverAt){}

  @Required("key")
  record ProducedHeader(String key, @Nullable String value, @Schema(allowableValues = {"base64", "text"},
      description = "The encoding of `value`. The default is base64, which with `application/json` must decode to "
          + "UTF-8.") String valueEncoding){}

  @ApiDoc(example = "{'offsets':[{'partition':0,'offset':42,'error_code':null,'error':null}],"
      + "'key_schema_id':null,'value_schema_id':null}")
  @Required({"offsets", "key_schema_id", "value_schema_id"})
  public record ProduceResponse(
      @Schema(description = "One entry per record, in the order of the request. Empty if `written` is "
          + "present.") List<ProduceResult> offsets,
      @Schema(description = "The schema that has encoded the keys, or null.") @Nullable Integer keySchemaId,
      @Schema(description = "The schema that has encoded the first value, or null.") @Nullable Integer valueSchemaId,
      @Schema(description = SKIPPING + "the number of records that were written.") Integer written,
      @Schema(description = SKIPPING + "the number of invalid lines.") Integer invalid,
      @Schema(description = SKIPPING + "the first ten invalid lines.") List<InvalidLine> errors) {}

  @Required({"line", "error_code", "message"})
  record InvalidLine(int line, int errorCode, String message) {}

  @Required({"partition", "offset", "error_code", "error"})
  record ProduceResult(@Nullable Integer partition,
      @Schema(description = "Null if the record was not written.") @Nullable Long offset,
      @Schema(description = "Null if the record was written.") @Nullable Integer errorCode, @Nullable String error,
      @Schema(description = "The same as `error`. Absent if the record was written.") String message,
      Outcome outcome) {}

  @Schema(enumAsRef = true,
      description = "The encoding of a key or value that is returned as a string. Absent for JSON, "
          + "for a text key of a topic with `key.format=text`, and in the formats of the REST proxies.")
  enum Encoding {
    @JsonProperty("text")
    TEXT,
    @JsonProperty("base64")
    BASE64
  }

  @Schema(name = "Record")
  @Required({"topic", "key", "value", "partition", "offset", "timestamp"})
  record FetchedRecord(String topic, @Schema(description = "Null for no key.") Object key, Encoding keyEncoding,
      @Schema(description = "Null for a tombstone.") Object value, Encoding valueEncoding, int partition, long offset,
      @Schema(description = "Milliseconds since 1970.") long timestamp,
      @Schema(description = "Absent if the record has no headers.") List<RecordHeader> headers,
      @Schema(description = SCHEMA_ID) int keySchemaId, @Schema(description = SCHEMA_ID) int valueSchemaId,
      @Schema(description = MESSAGE_NAME) String keyMessage, @Schema(description = MESSAGE_NAME) String valueMessage,
      @Schema(description = DECODE_ERROR) String keyDecodeError,
      @Schema(description = DECODE_ERROR) String valueDecodeError, @Schema(description = DECODED) String keyDecoded,
      @Schema(description = DECODED) String valueDecoded) {}

  @Required("key")
  record RecordHeader(String key, @Schema(description = "Base64.") @Nullable String value,
      @Schema(allowableValues = "base64",
          description = "Marks a value that is not UTF-8. Absent in the proxies' formats.") String valueEncoding) {}

  /** Returns the type with the fields of a request schema that annotations refer to by name. */
  public static Class<?> typeOf(String reference) {
    return switch (reference) {
      case "ProduceRequest" -> ProduceRequest.class;
      case "AtomicRecord" -> ProduceRecord.class;
      default -> Void.class;
    };
  }

  /** Adds the schemas that no annotation refers to, and the parts that annotations cannot express. */
  static void declare(Components components) {
    List.of(ErrorBody.class, ProduceError.class, ProduceRequest.class)
        .forEach(type -> ApiDescription.schema(type, components));
    components.addSchemas("RecordList", type("array").items(ApiDescription.schema(FetchedRecord.class, components)));
    Objects.requireNonNull(components.getSchemas().get("ProduceRecord")).addProperty("headers",
        new JsonSchema().description("An array with base64 values, or an object with text values.")
            .addOneOfItem(type("array").items(new JsonSchema().$ref("ProducedHeader")))
            .addOneOfItem(type("object").additionalProperties(type("string", "null"))).addOneOfItem(type("null")));
    JsonSchema atomic = type("object");
    atomic.addProperty("topic", type("string")).addRequiredItem("topic");
    io.swagger.v3.oas.models.media.Schema<?> produced =
        Objects.requireNonNull(components.getSchemas().get("ProduceRecord"));
    produced.getProperties().forEach(atomic::addProperty);
    components.addSchemas("AtomicRecord", atomic);
  }

  private static JsonSchema type(String... types) {
    JsonSchema schema = new JsonSchema();
    List.of(types).forEach(schema::addType);
    return schema;
  }

  /** Returns the OpenAPI schema and an example for a list of records in this format. */
  static MediaType records(EmbeddedFormat format) {
    String fields = switch (format) {
      case JSON -> "'key':'user-7','value':{'amount':12},'headers':[{'key':'trace','value':'YWJj'}]";
      case BINARY -> "'key':'dXNlci03','value':'eyJhbW91bnQiOjEyfQ=='";
      case TEXT -> "'key':'user-7','value':'hello'";
      case AUTO -> "'key':'user-7','value':{'amount':12}";
      case AVRO -> "'key':null,'value':{'amount':12,'note':{'string':'rush'}},'value_schema_id':1";
      case PROTOBUF, JSONSCHEMA -> "'key':null,'value':{'amount':12},'value_schema_id':1";
    };
    return new MediaType().schema(new JsonSchema().$ref("RecordList")).example(
        Examples.parse("[{'topic':'orders'," + fields + ",'partition':0,'offset':42,'timestamp':1700000000000}]"));
  }
}
