package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.records.produce.Handling;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.Encoding.Input;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicKeys;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.RecordPart;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The format of a body with {@code records}, and the schemas that its fields select. In the formats with schemas, keys
 * and values are parsed as JSON and encoded later. Each instance belongs to one request.
 */
public final class EnvelopeFormat {
  public static final String AVRO = "application/vnd.kafka.avro.v2+json";
  public static final String PROTOBUF = "application/vnd.kafka.protobuf.v2+json";
  public static final String JSON_SCHEMA = "application/vnd.kafka.jsonschema.v2+json";

  private final EmbeddedFormat embedded;
  /** Null in the formats without schemas. */
  private final @Nullable SchemaType type;
  /** Whether the media type is {@code application/json}, and not that of a REST proxy. */
  private final boolean own;
  private final RecordInputs inputs = new RecordInputs();
  /** The parts whose bytes or text are JSON, although the format is not. */
  private List<RecordPart> jsonParts = List.of();
  private @Nullable SchemaChoice keySchema;
  private @Nullable SchemaChoice valueSchema;

  EnvelopeFormat(EmbeddedFormat embedded, @Nullable SchemaType type) {
    this(embedded, type, false);
  }

  EnvelopeFormat(EmbeddedFormat embedded, @Nullable SchemaType type, boolean own) {
    this.own = own;
    this.embedded = embedded;
    this.type = type;
  }

  /** @throws io.ottla.common.error.OttlaException UNSUPPORTED_V2_MEDIA_TYPE */
  public static EnvelopeFormat of(HttpServletRequest request) {
    String essence = MediaTypes.essence(request.getContentType());
    SchemaType type = switch (essence) {
      case AVRO -> SchemaType.AVRO;
      case PROTOBUF -> SchemaType.PROTOBUF;
      case JSON_SCHEMA -> SchemaType.JSON;
      default -> null;
    };
    return new EnvelopeFormat(
        type != null ? EmbeddedFormat.JSON : EmbeddedFormat.ofContentType(request.getContentType()), type,
        essence.equals(MediaTypes.JSON));
  }

  /** Applies the query parameter {@code encode}, and returns this format. */
  EnvelopeFormat withJsonParts(HttpServletRequest request) {
    String parts = QueryParameters.text(request, "encode");
    jsonParts = switch (parts) {
      case null -> List.of();
      case "key" -> List.of(RecordPart.KEY);
      case "value" -> List.of(RecordPart.VALUE);
      case "key,value", "value,key" -> List.of(RecordPart.values());
      default -> throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameter 'encode' must be key, value or key,value.");
    };
    if (parts != null && embedded == EmbeddedFormat.JSON) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameter 'encode' applies only to the binary and text formats.");
    }
    return this;
  }

  /** Returns the format in which keys and values are parsed. */
  EmbeddedFormat embedded() {
    return embedded;
  }

  /**
   * Returns whether a key is parsed as text if it is a string. A schema gives the same bytes either way.
   *
   * @param requested the query parameter {@code text_keys}, or null
   */
  boolean hasTextKeys(@Nullable Boolean requested, MetadataImage image, String topic) {
    return type == null && (requested != null ? requested : own && TopicKeys.areStoredAsText(image, topic));
  }

  /** Returns whether a record may have the fields that a read in the auto or the binary format returns. */
  boolean acceptsReadRecords() {
    return own || embedded == EmbeddedFormat.BINARY;
  }

  /** Returns whether a header that is not UTF-8 must name its encoding. */
  boolean declaresBinaryHeaders() {
    return own;
  }

  /**
   * Returns the request's handling. The CLI and the console also use the media types of the REST proxies, and select
   * their handling with the preference of RFC 7240, which a broker of release 0.4.0 ignores.
   */
  public Handling handling(HttpServletRequest request) {
    return own ? Handling.STRICT : switch (request.getHeader("Prefer")) {
      case "handling=strict" -> Handling.STRICT;
      case "handling=lenient" -> Handling.LENIENT;
      case null, default -> Handling.STANDARD;
    };
  }

  RecordInputs inputs() {
    return inputs;
  }

  /** Reads one of the fields {@code key_schema}, {@code key_schema_id} and their counterparts for values. */
  void readSchemaField(JsonParser json, String name, HeldMemory memory) {
    JsonToken token = json.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return;
    }
    if (type == null) {
      json.skipChildren();
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + name + "' requires the Content-Type " + AVRO + ", " + PROTOBUF
          + " or " + JSON_SCHEMA + ". To encode plain JSON, use the query parameter 'value_schema_id'.");
    }
    boolean key = name.startsWith("key");
    SchemaChoice choice = key ? keySchema : valueSchema;
    if (name.endsWith("_id")) {
      choice = SchemaChoice.ofId(type, id(json, name));
    } else if (token != JsonToken.VALUE_STRING) {
      throw ErrorCode.INVALID_RECORD_SCHEMA.exception("'" + name + "' must be a string that contains the schema.");
    } else if (json.getStringLength() > RegistryLimits.MAX_SCHEMA_BYTES) {
      throw ErrorCode.INVALID_RECORD_SCHEMA
          .exception("'" + name + "' exceeds the limit of " + RegistryLimits.MAX_SCHEMA_BYTES + " bytes.");
    } else if (choice == null) { // as in Confluent's REST Proxy, an id takes precedence
      memory.add(2L * json.getStringLength());
      choice = SchemaChoice.ofText(type, json.getString());
    }
    if (key) {
      keySchema = choice;
    } else {
      valueSchema = choice;
    }
  }

  private static int id(JsonParser json, String name) {
    try {
      return Integer.parseInt(json.getString());
    } catch (NumberFormatException e) {
      throw ErrorCode.MALFORMED_BODY.exception("'" + name + "' must be an integer.");
    }
  }

  /**
   * Returns the encodings of the parsed records.
   *
   * @throws io.ottla.common.error.OttlaException KEY_SCHEMA_MISSING or VALUE_SCHEMA_MISSING
   */
  public RecordEncodings encodings(List<ProducerRecord> records, SchemaOptions options, @Nullable Boolean textKeys) {
    if (type != null) {
      return options.forAll(withSchema(type, RecordPart.KEY, keySchema, records, options),
          withSchema(type, RecordPart.VALUE, valueSchema, records, options));
    }
    boolean json = embedded == EmbeddedFormat.JSON;
    Input key = jsonParts.contains(RecordPart.KEY) || (json && !Boolean.TRUE.equals(textKeys)) ? Input.JSON
        : embedded == EmbeddedFormat.BINARY ? Input.BYTES : Input.TEXT;
    Input value = json || jsonParts.contains(RecordPart.VALUE) ? Input.JSON : Input.BYTES;
    return inputs.encodings(options, options.encoding(RecordPart.KEY, key), options.encoding(RecordPart.VALUE, value));
  }

  private static Encoding withSchema(SchemaType type, RecordPart part, @Nullable SchemaChoice inBody,
      List<ProducerRecord> records, SchemaOptions options) {
    String field = part.label() + "_schema";
    SchemaChoice inQuery = options.encoding(part, Input.PROXY_JSON).choice();
    if (inBody != null && inQuery != null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameter '" + field + "_id' cannot be combined with a schema in the body.");
    }
    SchemaChoice choice = inQuery != null ? inQuery.requiring(type) : inBody;
    ProducerRecords all = ProducerRecords.of(records);
    if (choice == null && IntStream.range(0, all.size()).anyMatch(index -> all.has(index, part))) {
      throw (part == RecordPart.KEY ? ErrorCode.KEY_SCHEMA_MISSING : ErrorCode.VALUE_SCHEMA_MISSING)
          .exception("The request has " + part.label() + "s, but neither '" + field + "' nor '" + field + "_id'.");
    }
    return options.encoding(part, Input.PROXY_JSON, choice);
  }
}
