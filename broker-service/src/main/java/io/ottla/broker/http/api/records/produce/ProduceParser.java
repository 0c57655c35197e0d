package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import io.ottla.formats.Timestamps;
import io.ottla.formats.json.StoredAs;
import io.ottla.formats.json.Utf8;
import io.ottla.formats.text.ByteScan;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.base.ParserBase;

/**
 * A streaming parser for the body of a produce request. Decoded keys and values overwrite their text in the body; no
 * JSON tree is built. The whole body is validated first, so a rejected request has written nothing.
 */
public final class ProduceParser {
  private static final int USUAL_RECORD_BYTES = 128;
  /** Caps the initial capacity of the record list, so that it is small enough to leave out of the memory budget. */
  private static final int FIRST_RECORDS = 128;
  /** The fields of a read record that do not affect the record that is produced from it. */
  private static final Set<String> IGNORED_FIELDS = Set.of("topic", "offset", "key_decode_error", "value_decode_error",
      "key_decoded", "value_decoded", "id", "event", "receipt", "delivery_count", "lease_expires_at");

  private final byte[] body;
  private final EnvelopeFormat envelope;
  private final EmbeddedFormat format;
  private final @Nullable Boolean requestedTextKeys;
  private final @Nullable Integer urlPartition;
  private final boolean allowsRepeatedPartition;
  private final int maxRecords;
  private final Supplier<RecordDelays> delays;
  private final @Nullable AtomicFields atomic;
  private final HeldMemory memory;
  private final ProducerRecords.Bytes key = new ProducerRecords.Bytes();
  private final ProducerRecords.Bytes value = new ProducerRecords.Bytes();
  private final JsonPart jsonKey;
  private final JsonPart jsonValue;
  private int index;
  /** The topic to which {@code textKeys} applies. */
  private @Nullable String keyTopic;
  private boolean textKeys;

  private ProduceParser(byte[] body, EnvelopeFormat envelope, @Nullable Boolean textKeys,
      @Nullable Integer urlPartition,
      boolean allowsRepeatedPartition, int maxRecords, Supplier<RecordDelays> delays, @Nullable AtomicFields atomic,
      HeldMemory memory) {
    this.atomic = atomic;
    this.allowsRepeatedPartition = allowsRepeatedPartition;
    this.body = body;
    this.envelope = envelope;
    this.format = envelope.embedded();
    this.requestedTextKeys = textKeys;
    this.urlPartition = urlPartition;
    this.maxRecords = maxRecords;
    this.delays = delays;
    this.memory = memory;
    jsonKey = new JsonPart(RecordPart.KEY, body, envelope.inputs(), memory, this::error);
    jsonValue = new JsonPart(RecordPart.VALUE, body, envelope.inputs(), memory, this::error);
  }

  /**
   * Parses a body and returns its records, of which there is at least one.
   *
   * @param body the request body; it is modified, and the records point into it
   * @param format receives the fields that select schemas
   * @param textKeys the query parameter {@code text_keys}, or null
   * @param urlPartition the partition in the path, which the records must not contradict
   * @param allowsRepeatedPartition whether the records may also specify the partition that is in the path
   * @param memory the request's memory, which is charged for the records but not for the body
   * @throws OttlaException if the body is invalid or too large, or BUSY if the memory is not available now
   */
  static List<ProducerRecord> parse(byte[] body, EnvelopeFormat format, @Nullable Boolean textKeys,
      @Nullable Integer urlPartition, boolean allowsRepeatedPartition, int maxRecords, RecordDelays delays,
      HeldMemory memory) {
    return new ProduceParser(body, format, textKeys, urlPartition, allowsRepeatedPartition, maxRecords, () -> delays,
        null, memory).parse();
  }

  /** Like {@link #parse}, for an atomic write, which needs no records if it commits offsets. */
  public static List<ProducerRecord> parseAtomic(byte[] body, EnvelopeFormat format, @Nullable Boolean textKeys,
      int maxRecords,
      AtomicFields atomic, HeldMemory memory) {
    return new ProduceParser(body, format, textKeys, null, true, maxRecords, atomic::endRecord, atomic, memory).parse();
  }

  private List<ProducerRecord> parse() {
    long parsing = CostliestRecord.in(body);
    if (memory.bytes() + parsing > memory.largest()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A record in the request is too large for this broker's memory "
          + "budget.");
    }
    memory.add(parsing);
    List<ProducerRecord> records = JsonInput.read(body, this::request);
    memory.add(-parsing);
    return records;
  }

  private List<ProducerRecord> request(JsonParser json) {
    JsonToken first = json.nextToken();
    if (first == null) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The request body is empty; it must be an object with 'records'.");
    }
    if (first != JsonToken.START_OBJECT) {
      throw ErrorCode.MALFORMED_BODY.exception("The request body must be an object with 'records'.");
    }
    List<ProducerRecord> records = List.of();
    String unknown = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      switch (name) {
        case "records" -> records = token == JsonToken.VALUE_NULL ? records : records(json, token);
        case "key_schema", "key_schema_id", "value_schema", "value_schema_id" ->
            envelope.readSchemaField(json, name, memory);
        default -> {
          if (atomic != null && name.equals("commit")) {
            atomic.readCommit(json);
          } else {
            unknown = name;
            json.skipChildren();
          }
        }
      }
    }
    if (records.isEmpty() && (atomic == null || !atomic.hasCommit())) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'records' is missing or empty."
          + (unknown == null || atomic != null ? ""
              : " To store this body as a record, send it to POST /topics/{topic}/records."));
    }
    if (unknown != null) {
      throw ErrorCode.MALFORMED_BODY.exception("Unknown field '" + unknown + "'.");
    }
    return records;
  }

  private List<ProducerRecord> records(JsonParser json, JsonToken token) {
    if (token != JsonToken.START_ARRAY) {
      throw ErrorCode.MALFORMED_BODY.exception("'records' must be an array.");
    }
    ProducerRecords records = new ProducerRecords(Math.min(FIRST_RECORDS, body.length / USUAL_RECORD_BYTES));
    for (JsonToken element = json.nextToken(); element != JsonToken.END_ARRAY; element = json.nextToken()) {
      if (element != JsonToken.START_OBJECT) {
        throw ErrorCode.MALFORMED_BODY.exception("Element " + index + " of 'records' must be an object.");
      }
      if (index == maxRecords) {
        throw ErrorCode.REQUEST_TOO_LARGE.exception(
            "A request may contain at most " + maxRecords + " records. Split the request, or raise the setting "
                + "http.max.records.");
      }
      record(json, records);
      index++;
    }
    return records;
  }

  private void record(JsonParser json, ProducerRecords records) {
    Integer partition = urlPartition;
    Long timestamp = null;
    Long delayMs = null;
    Long deliverAtMs = null;
    key.set(null);
    value.set(null);
    jsonKey.reset();
    jsonValue.reset();
    List<Header> headers = List.of();
    boolean hasPayload = false;
    boolean wasRead = false;
    String onlyIfRead = null;
    String unknown = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      switch (name) {
        case "value" -> {
          part(json, token, RecordPart.VALUE);
          hasPayload = true;
        }
        case "key" -> {
          part(json, token, RecordPart.KEY);
          hasPayload = true;
        }
        case "key_encoding" -> unknown = encoding(json, jsonKey) ? unknown : name;
        case "value_encoding" -> unknown = encoding(json, jsonValue) ? unknown : name;
        case "partition" -> partition = partition(json, token);
        case "timestamp" -> timestamp =
            wasRead && token == JsonToken.VALUE_NUMBER_INT ? storedTimestamp(json) : timestamp(json, token, name);
        case "delay_ms" -> delayMs = delay(json, token);
        case "deliver_at" -> deliverAtMs = timestamp(json, token, name);
        case "headers" ->
            headers = new HeaderFields(json, envelope.declaresBinaryHeaders(), this::malformed).read(token);
        default -> {
          if (atomic != null && name.equals("topic")) {
            atomic.readTopic(json);
          } else if (!fieldOfRead(json, name)) {
            unknown = name;
          } else if (name.equals("offset")) {
            wasRead = true;
          } else {
            onlyIfRead = name;
          }
        }
      }
    }
    // Without an offset, a field such as 'topic' is more likely an instruction than a remainder of a read.
    unknown = unknown == null && !wasRead ? onlyIfRead : unknown;
    unknown = unknown == null && wasRead && !hasPayload ? "offset" : unknown;
    if (unknown != null) {
      throw hasPayload
          ? malformed("Unknown field '" + unknown + "'")
          : ErrorCode.INCOMPLETE_REQUEST.exception(inRecord("Neither 'key' nor 'value'"));
    }
    RecordDelays target = delays.get();
    if (format == EmbeddedFormat.JSON) {
      jsonKey.convert(index, jsonKey.isString() && hasTextKeys(target), wasRead, key);
      jsonValue.convert(index, false, wasRead, value);
    }
    Header delay = target.header(delayMs, deliverAtMs);
    if (delay != null) {
      headers = Stream.concat(headers.stream(), Stream.of(delay)).toList();
    }
    memory.add(ObjectSize.of(0, headers));
    records.add(partition == null ? ProducerRecords.NONE : partition,
        timestamp == null ? ProducerRecords.NONE : timestamp,
        key, value, headers);
  }

  private void part(JsonParser json, JsonToken token, RecordPart part) {
    boolean isKey = part == RecordPart.KEY;
    if (format == EmbeddedFormat.JSON) {
      (isKey ? jsonKey : jsonValue).read(json);
    } else {
      textOrBinary(json, token, format, part.label(), isKey ? key : value);
    }
  }

  /** Reads {@code key_encoding} or {@code value_encoding}, and returns whether the format permits it. */
  private boolean encoding(JsonParser json, JsonPart part) {
    if (!envelope.acceptsReadRecords()) {
      json.skipChildren();
      return false;
    }
    return part.readEncoding(json) != StoredAs.TEXT || format == EmbeddedFormat.JSON;
  }

  /** Consumes any other field, and returns whether a read, a tail, a search or a queue adds it to a record. */
  private boolean fieldOfRead(JsonParser json, String name) {
    boolean known = envelope.acceptsReadRecords();
    switch (known ? name : "") {
      case "key_schema_id" -> jsonKey.readSchemaId(json);
      case "value_schema_id" -> jsonValue.readSchemaId(json);
      case "key_message" -> jsonKey.readMessage(json);
      case "value_message" -> jsonValue.readMessage(json);
      default -> known = known && IGNORED_FIELDS.contains(name);
    }
    json.skipChildren();
    return known;
  }

  @SuppressWarnings("ReferenceEquality") // the records of a topic share its name
  private boolean hasTextKeys(RecordDelays target) {
    if (target.topic() != keyTopic) {
      keyTopic = target.topic();
      textKeys = envelope.hasTextKeys(requestedTextKeys, target.cluster().image(), keyTopic);
    }
    return textKeys;
  }

  private void textOrBinary(JsonParser json, JsonToken token, EmbeddedFormat as, String what,
      ProducerRecords.Bytes bytes) {
    if (token == JsonToken.VALUE_NULL) {
      bytes.set(null);
      return;
    }
    int from = start(json) + 1;
    int to = token == JsonToken.VALUE_STRING ? end(json) - 1 : -1;
    if (as == EmbeddedFormat.TEXT && to >= 0 && ByteScan.escaped(body, from, to) == to) {
      bytes.set(body, from, to);
      return;
    }
    byte[] decoded = as == EmbeddedFormat.TEXT ? text(json, token, what) : base64(json, token, what);
    System.arraycopy(decoded, 0, body, from, decoded.length);
    bytes.set(body, from, from + decoded.length);
  }

  /** Returns the index of the current value in the body. Avoids the parser's location API, which allocates. */
  static int start(JsonParser json) {
    return (int) ((ParserBase) json).getTokenCharacterOffset() - 1;
  }

  /** Validates the current string and returns its end index. The parser does not read the string's bytes again. */
  private int end(JsonParser json) {
    json.finishToken();
    return CompactJson.endOfString(body, start(json)) + 1;
  }

  private byte[] text(JsonParser json, JsonToken token, String what) {
    if (token != JsonToken.VALUE_STRING) {
      throw ErrorCode.INCOMPLETE_REQUEST
          .exception("Because the embedded format is 'text', the " + what + " must be a string");
    }
    byte[] utf8 = Utf8.encode(json.getString());
    if (utf8 == null) {
      throw malformed("The " + what + " contains an unpaired UTF-16 surrogate");
    }
    return utf8;
  }

  private byte[] base64(JsonParser json, JsonToken token, String what) {
    if (token == JsonToken.VALUE_STRING) {
      try {
        return Base64.getDecoder().decode(json.getString());
      } catch (IllegalArgumentException e) {
        // rejected below
      }
    }
    throw ErrorCode.INVALID_BASE64.exception(inRecord("The " + what + " is not a base64 string"));
  }

  private @Nullable Integer partition(JsonParser json, JsonToken token) {
    if (token == JsonToken.VALUE_NULL) {
      return urlPartition;
    }
    int partition;
    try {
      partition = number(json, token).intValueExact();
    } catch (ArithmeticException | NumberFormatException e) {
      throw malformed("'partition' must be an integer");
    }
    if (urlPartition != null && (urlPartition != partition || !allowsRepeatedPartition)) {
      throw malformed(allowsRepeatedPartition
          ? "'partition' differs from the partition in the path"
          : "'partition' is already specified by the path");
    }
    return partition;
  }

  private @Nullable Long delay(JsonParser json, JsonToken token) {
    try {
      return token == JsonToken.VALUE_NULL ? null : number(json, token).longValueExact();
    } catch (ArithmeticException | NumberFormatException e) {
      throw malformed("'delay_ms' must be a whole number");
    }
  }

  private @Nullable Long timestamp(JsonParser json, JsonToken token, String field) {
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    try {
      String text = json.getString();
      if (token == JsonToken.VALUE_STRING || (token == JsonToken.VALUE_NUMBER_FLOAT && !text.matches(".*[eE].*"))) {
        return Timestamps.parse(text);
      }
      long timestamp = number(json, token).longValueExact();
      if (timestamp >= 0) {
        // Records copied from another topic use the binary format, so its timestamps skip the plausibility check.
        return format == EmbeddedFormat.BINARY ? timestamp : Timestamps.requireMillis(timestamp);
      }
    } catch (ArithmeticException | NumberFormatException e) {
      // rejected below
    } catch (IllegalArgumentException e) {
      throw malformed("'" + field + "': " + e.getMessage());
    }
    throw malformed("'" + field + "' must be milliseconds since 1970");
  }

  /** Parses the timestamp of a read record, which need not be plausible. A record without a timestamp has -1. */
  private static @Nullable Long storedTimestamp(JsonParser json) {
    long timestamp = json.getLongValue();
    return timestamp < 0 ? null : timestamp;
  }

  /** Parses a number. It may be quoted or end in ".0", because data frames and spreadsheets write integers that way. */
  private static BigDecimal number(JsonParser json, JsonToken token) {
    if (token.isNumeric() || token == JsonToken.VALUE_STRING) {
      return new BigDecimal(json.getString().strip());
    }
    throw new NumberFormatException();
  }

  private OttlaException malformed(String what) {
    return error(ErrorCode.MALFORMED_BODY, what);
  }

  private OttlaException error(ErrorCode code, String what) {
    return code.exception(inRecord(what));
  }

  private String inRecord(String what) {
    return what + " in record " + index + " of the request.";
  }
}
