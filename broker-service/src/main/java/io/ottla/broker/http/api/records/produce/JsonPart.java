package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.StoredAs;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The key or the value of a record in the JSON format. Its bytes depend on other fields of the record, which can follow
 * it, so it is converted at the record's end, in place in the body. One instance is reused for successive records.
 */
final class JsonPart {
  private static final byte[] JSON_NULL = "null".getBytes(UTF_8);

  private final RecordPart part;
  private final byte[] body;
  private final RecordInputs inputs;
  private final HeldMemory memory;
  private final BiFunction<ErrorCode, String, OttlaException> error;
  /** The start of the JSON text in the body, or -1 for null. */
  private int from = -1;
  /** The end of a string key, an object or an array. */
  private int to;
  /** The canonical form of a key, unless the key is a string without escapes. */
  private byte @Nullable [] canonical;
  private @Nullable StoredAs encoding;
  private @Nullable Integer schemaId;
  private @Nullable String message;

  /** @param error creates an error that names the current record */
  JsonPart(RecordPart part, byte[] body, RecordInputs inputs, HeldMemory memory,
      BiFunction<ErrorCode, String, OttlaException> error) {
    this.part = part;
    this.body = body;
    this.inputs = inputs;
    this.memory = memory;
    this.error = error;
  }

  void reset() {
    from = -1;
    canonical = null;
    encoding = null;
    schemaId = null;
    message = null;
  }

  /** Validates the JSON value at the parser's current token, and advances to its last token. */
  void read(JsonParser json) {
    JsonToken token = json.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return;
    }
    from = ProduceParser.start(json);
    if (part == RecordPart.VALUE) {
      JsonInput.skipValue(json);
      json.finishToken();
      to = ProduceParser.start(json) + 1;
      return;
    }
    if (token == JsonToken.VALUE_STRING) {
      json.finishToken();
      to = CompactJson.endOfString(body, from) + 1;
    }
    canonical = token == JsonToken.VALUE_STRING && JsonKey.isAsWritten(body, from, to) ? null : JsonKey.read(json);
    if (token.isStructStart()) {
      to = ProduceParser.start(json) + 1;
    }
  }

  /** Reads {@code key_encoding} or {@code value_encoding}, and returns it. */
  @Nullable
  StoredAs readEncoding(JsonParser json) {
    encoding = json.currentToken() == JsonToken.VALUE_NULL ? null : switch (json.getString()) {
      case "text" -> StoredAs.TEXT;
      case "base64" -> StoredAs.BASE64;
      default -> throw malformed("'" + part.label() + "_encoding' must be text or base64");
    };
    return encoding;
  }

  void readSchemaId(JsonParser json) {
    if (json.currentToken() != JsonToken.VALUE_NULL) {
      schemaId = SchemaOptions.positiveNumber(json.getString());
      if (schemaId == null) {
        throw malformed("'" + part.label() + "_schema_id' must be the id of a schema");
      }
    }
  }

  void readMessage(JsonParser json) {
    if (json.currentToken() != JsonToken.VALUE_NULL && json.currentToken() != JsonToken.VALUE_STRING) {
      throw malformed("'" + part.label() + "_message' must be a string");
    }
    message = json.getValueAsString();
  }

  boolean isString() {
    return from >= 0 && body[from] == '"';
  }

  /**
   * Sets the bytes to store. A key is canonicalized, so that equal JSON values are the same key however they are
   * written. A value only loses its white space.
   *
   * @param asText whether a string is stored without its quotes
   * @param wasRead whether the record is the result of a read, whose stored form is to be kept
   */
  void convert(int index, boolean asText, boolean wasRead, ProducerRecords.Bytes bytes) {
    Integer decodedWith = encoding == null ? schemaId : null;
    if (decodedWith != null) {
      memory.add(RecordInputs.DECODED_BYTES + (message == null ? 0 : 2L * message.length()));
      inputs.setDecoded(index, part, decodedWith, message);
    }
    if (from < 0) {
      bytes.set(decodedWith == null ? null : JSON_NULL); // a decoded null is a value, and not a tombstone
    } else if (encoding != null) {
      if (!isString()) {
        throw malformed("'" + part.label() + "_encoding' requires the " + part.label() + " to be a string");
      }
      int end = unescape();
      bytes.set(body, from + 1, encoding == StoredAs.BASE64 ? decodeBase64(end) : end);
      inputs.setBytes(index, part);
    } else if (asText && isString() && decodedWith == null) {
      bytes.set(body, from + 1, unescape());
      inputs.setStringKey(index);
    } else if (part == RecordPart.VALUE) {
      bytes.set(body, from, wasRead ? endOfStoredForm() : CompactJson.compactInPlace(body, from));
    } else if (canonical == null) {
      bytes.set(body, from, to);
    } else if (wasRead && !isString()) {
      bytes.set(body, from, endOfStoredForm());
    } else {
      memory.add(canonical.length); // may be longer than the key's text in the body
      bytes.set(canonical);
    }
  }

  /**
   * Returns the end of JSON that a read has returned. A read writes no white space after the field's colon, and no line
   * breaks. If the client's serializer has added either, the white space was not stored, and is removed.
   */
  private int endOfStoredForm() {
    boolean verbatim = body[from - 1] == ':' && (body[from] == '{' || body[from] == '[');
    for (int i = from; verbatim && i < to; i++) {
      verbatim = body[i] != '\n' && body[i] != '\r';
    }
    return verbatim ? to : CompactJson.compactInPlace(body, from);
  }

  /** Replaces the content of the string with its UTF-8 bytes, and returns their end. */
  private int unescape() {
    int end = part == RecordPart.KEY ? to : CompactJson.endOfString(body, from) + 1;
    if (JsonKey.isAsWritten(body, from, end)) {
      return end - 1;
    }
    byte[] utf8 = JsonKey.text(body, from, end);
    if (utf8 == null) {
      throw malformed("The " + part.label() + " contains an unpaired UTF-16 surrogate");
    }
    System.arraycopy(utf8, 0, body, from + 1, utf8.length);
    return from + 1 + utf8.length;
  }

  /** Replaces the base64 in the string with its bytes, and returns their end. */
  private int decodeBase64(int end) {
    try {
      ByteBuffer decoded = Base64.getDecoder().decode(ByteBuffer.wrap(body, from + 1, end - from - 1));
      int length = decoded.remaining();
      decoded.get(body, from + 1, length);
      return from + 1 + length;
    } catch (IllegalArgumentException e) {
      throw error.apply(ErrorCode.INVALID_BASE64, "The " + part.label() + " is not a base64 string");
    }
  }

  private OttlaException malformed(String what) {
    return error.apply(ErrorCode.MALFORMED_BODY, what);
  }
}
