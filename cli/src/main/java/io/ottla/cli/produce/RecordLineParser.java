package io.ottla.cli.produce;

import static io.ottla.formats.text.Utf8.isValid;

import io.ottla.cli.produce.InputRecord.Header;
import io.ottla.formats.Timestamps;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonLimits;
import io.ottla.formats.json.Utf8;
import io.ottla.formats.security.Digests;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses one line of {@code --input record} in a single pass. Timestamps and headers have the forms that the REST API
 * accepts, and any other field is rejected. JSON keys and values are copied byte for byte and never converted to trees.
 */
public final class RecordLineParser {
  /** The parser factory. Its limits accept at least every key and value that {@code consume} prints as JSON. */
  private static final JsonFactory PARSERS = JsonDefaults.factory()
      .streamReadConstraints(JsonDefaults.readLimits().maxNestingDepth(JsonLimits.MAX_DEPTH + 1)
          .maxStringLength(Integer.MAX_VALUE).build())
      .disable(JsonFactory.Feature.CHARSET_DETECTION).disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
      .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES).build();
  private static final String FIELDS = "a record has the fields key, value, key_encoding, value_encoding, timestamp,"
      + " headers, topic, partition and offset; --input json stores each whole line as a value";
  private static final String FROM_KCAT = "convert the output of `kcat -J` with"
      + " `jq -c '{key, key_encoding: \"text\", value: .payload, value_encoding: \"text\", timestamp: .ts}'`";
  private static final long NO_TIMESTAMP = -1;

  private final long line;
  private final byte[] text;
  private final boolean keepPartition;
  private final boolean fromBackup;
  private long offset = -1;

  /**
   * The position and size of a record in a backup.
   *
   * @param timestamp null if the record has none
   * @param bytes the approximate size of its key, value and headers
   */
  public record Summary(int partition, long offset, @Nullable Long timestamp, int bytes) {}

  /**
   * A key or value whose encoding is not yet known. It holds the field's byte range in the line, and its text unless it
   * is an object or an array.
   */
  private record Field(int from, int to, @Nullable String scalar) {}

  /** @param fromBackup whether a numeric timestamp is always milliseconds, even if it looks like seconds */
  RecordLineParser(long line, byte[] text, boolean keepPartition, boolean fromBackup) {
    this.line = line;
    this.text = text;
    this.keepPartition = keepPartition;
    this.fromBackup = fromBackup;
  }

  /** Validates one line of a backup, and returns the position and size of its record. */
  public static Summary summarize(long line, byte[] text) throws IOException {
    RecordLineParser parser = new RecordLineParser(line, text, true, true);
    try {
      InputRecord parsed = parser.parse();
      Integer partition = parsed.partition();
      if (partition == null || parser.offset < 0) {
        throw new BadLine(line, "it has no " + (partition == null ? "partition" : "offset"));
      }
      return new Summary(partition, parser.offset, parsed.timestamp(), parsed.bytes());
    } catch (BadLine e) {
      throw new IOException("line " + line + " is invalid: " + e.reason(), e);
    }
  }

  /**
   * Reports the schemas that one line of a backup may use: the ids in the prefixes of its key and value, and the guids
   * in its headers.
   */
  public static void findSchemas(byte[] text, IntConsumer ids, Consumer<UUID> guids) throws IOException {
    InputRecord parsed;
    try {
      parsed = new RecordLineParser(1, text, true, true).parse();
    } catch (BadLine e) {
      throw new IOException("a record is invalid: " + e.reason(), e);
    }
    findId(parsed.key(), ids);
    findId(parsed.value(), ids);
    for (Header header : parsed.headers()) {
      byte[] id = header.value();
      if (!header.key().equals(Encoding.idHeader("key")) && !header.key().equals(Encoding.idHeader("value"))) {
        continue;
      }
      findId(id, ids);
      if (id != null && id.length > 2 * Long.BYTES && id[0] == 1) {
        ByteBuffer guid = ByteBuffer.wrap(id, 1, 2 * Long.BYTES);
        guids.accept(new UUID(guid.getLong(), guid.getLong()));
      }
    }
  }

  private static void findId(byte @Nullable [] bytes, IntConsumer ids) {
    if (bytes != null && bytes.length > Integer.BYTES && bytes[0] == 0) {
      ids.accept(ByteBuffer.wrap(bytes).getInt(1));
    }
  }

  /** Returns a SHA-256 digest of the key, the value and the headers in one line of a backup. */
  public static String digest(byte[] text) throws IOException {
    try {
      InputRecord parsed = new RecordLineParser(1, text, true, true).parse();
      MessageDigest digest = Digests.sha256();
      update(digest, parsed.key());
      update(digest, parsed.value());
      for (Header header : parsed.headers()) {
        update(digest, header.key().getBytes(StandardCharsets.UTF_8));
        update(digest, header.value());
      }
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (BadLine e) {
      throw new IOException("a record is invalid: " + e.reason(), e);
    }
  }

  private static void update(MessageDigest digest, byte @Nullable [] part) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part == null ? -1 : part.length).array());
    if (part != null) {
      digest.update(part);
    }
  }

  private InputRecord parse() throws BadLine {
    return parse(KeyBytes.JSON);
  }

  /** @param keys how a key is stored that is a string without an encoding */
  InputRecord parse(KeyBytes keys) throws BadLine {
    try (JsonParser json = PARSERS.createParser(ObjectReadContext.empty(), text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new BadLine(line, "it is not a JSON object", FIELDS);
      }
      InputRecord parsed = fields(json, keys);
      if (json.nextToken() != null) {
        throw new BadLine(line, "it is not JSON: there is more text after the value");
      }
      return parsed;
    } catch (JacksonException e) {
      throw JsonValues.notJson(line, e);
    }
  }

  private InputRecord fields(JsonParser json, KeyBytes keys) throws BadLine {
    Set<String> seen = new HashSet<>();
    Field key = null;
    Field value = null;
    String keyEncoding = null;
    String valueEncoding = null;
    String keyMessage = null;
    String valueMessage = null;
    Integer partition = null;
    Long timestamp = null;
    List<Header> headers = List.of();
    boolean keyDecoded = false;
    boolean valueDecoded = false;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      if (!seen.add(name)) {
        throw new BadLine(line, "the field " + name + " occurs twice");
      }
      JsonToken token = json.nextToken();
      switch (name) {
        case "key" -> key = field(json);
        case "value" -> value = field(json);
        case "key_encoding" -> keyEncoding = scalar(json, name);
        case "value_encoding" -> valueEncoding = scalar(json, name);
        case "timestamp" -> timestamp = timestamp(json, fromBackup || seen.contains("offset"));
        case "headers" -> headers = headers(json);
        case "partition" -> partition = keepPartition ? partition(json) : null;
        case "offset" -> offset = fromBackup && token == JsonToken.VALUE_NUMBER_INT ? json.getLongValue() : -1;
        case "key_schema_id" -> keyDecoded = scalar(json, name) != null;
        case "value_schema_id" -> valueDecoded = scalar(json, name) != null;
        case "key_message" -> keyMessage = scalar(json, name);
        case "value_message" -> valueMessage = scalar(json, name);
        case "topic", "key_decode_error", "value_decode_error" -> {
        }
        case "payload", "ts" -> throw new BadLine(line, "it has the unknown field " + name, FROM_KCAT);
        default -> throw new BadLine(line, "it has the unknown field " + name, FIELDS);
      }
      json.skipChildren();
    }
    if (!seen.contains("key") && !seen.contains("value")) {
      throw new BadLine(line, "it has neither a key nor a value", FIELDS);
    }
    if (fromBackup && !(seen.contains("key") && seen.contains("value"))) { // a backup writes a null explicitly
      throw new BadLine(line, "it has no " + (seen.contains("key") ? "value" : "key"));
    }
    if (keys == KeyBytes.TEXT && keyEncoding == null && key != null && text[key.from()] == '"') {
      keyEncoding = "text";
    }
    // A decoded null is a value and not a tombstone, and the header with the schema id describes only encoded bytes.
    return new InputRecord(line, keyDecoded && key == null ? jsonNull() : bytes("key", key, keyEncoding),
        valueDecoded && value == null ? jsonNull() : bytes("value", value, valueEncoding), partition, timestamp,
        withoutId(withoutId(headers, "key", keyDecoded), "value", valueDecoded), keyMessage, valueMessage);
  }

  static byte[] jsonNull() {
    return "null".getBytes(StandardCharsets.UTF_8);
  }

  private static List<Header> withoutId(List<Header> headers, String part, boolean decoded) {
    return decoded ? headers.stream().filter(header -> !header.key().equals(Encoding.idHeader(part))).toList()
        : headers;
  }

  private static @Nullable Field field(JsonParser json) {
    JsonToken token = json.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    int from = (int) json.currentTokenLocation().getByteOffset();
    String scalar = token.isScalarValue() ? json.getString() : null;
    json.skipChildren();
    return new Field(from, (int) json.currentLocation().getByteOffset(), scalar);
  }

  private byte @Nullable [] bytes(String name, @Nullable Field field, @Nullable String encoding) throws BadLine {
    if (field == null) {
      return null;
    }
    if (encoding == null || encoding.equals("json")) {
      return Arrays.copyOfRange(text, field.from(), field.to());
    }
    String scalar = field.scalar();
    if (scalar == null) {
      throw new BadLine(line, "its " + name + " must be a string, because " + name + "_encoding is " + encoding);
    }
    return decode(name, scalar, encoding);
  }

  private byte[] decode(String name, String content, String encoding) throws BadLine {
    if (encoding.equals("text")) {
      return utf8(name, content);
    }
    if (!encoding.equals("base64")) {
      throw new BadLine(line, "its " + name + " has the unknown encoding " + encoding, "use text or base64");
    }
    try {
      return Base64.getDecoder().decode(content);
    } catch (IllegalArgumentException e) {
      throw new BadLine(line, "its " + name + " is not valid base64",
          "to send it as text, specify the encoding, as in \"value_encoding\":\"text\"");
    }
  }

  private byte[] utf8(String name, String content) throws BadLine {
    byte[] bytes = Utf8.encode(content);
    if (bytes == null) {
      throw new BadLine(line, "its " + name + " contains an unpaired surrogate");
    }
    return bytes;
  }

  private @Nullable String scalar(JsonParser json, String name) throws BadLine {
    if (!json.currentToken().isScalarValue()) {
      throw new BadLine(line, "its " + name + " must not be an object or an array");
    }
    return json.currentToken() == JsonToken.VALUE_NULL ? null : json.getString();
  }

  private @Nullable Integer partition(JsonParser json) throws BadLine {
    String number = scalar(json, "partition");
    try {
      return number == null ? null : new BigDecimal(number.strip()).intValueExact();
    } catch (ArithmeticException | NumberFormatException e) {
      throw new BadLine(line, "its partition must be an integer, but is " + number);
    }
  }

  /** @param wasStored whether a number is milliseconds even if it looks like seconds */
  private @Nullable Long timestamp(JsonParser json, boolean wasStored) throws BadLine {
    String time = scalar(json, "timestamp");
    if (time == null) {
      return null;
    }
    JsonToken token = json.currentToken();
    try {
      if (token != JsonToken.VALUE_NUMBER_INT && !(token.isNumeric() && time.matches(".*[eE].*"))) {
        return Timestamps.parse(time);
      }
      long millis = new BigDecimal(time).longValueExact();
      if (millis < NO_TIMESTAMP) {
        throw new BadLine(line, "its timestamp " + time + " is before 1970");
      }
      return millis == NO_TIMESTAMP ? null : wasStored ? millis : Timestamps.requireMillis(millis);
    } catch (ArithmeticException | NumberFormatException e) {
      throw new BadLine(line, "its timestamp " + time + " is not a number of milliseconds since 1970");
    } catch (IllegalArgumentException e) {
      throw new BadLine(line, "its timestamp is invalid: " + e.getMessage());
    }
  }

  private List<Header> headers(JsonParser json) throws BadLine {
    List<Header> headers = new ArrayList<>();
    switch (json.currentToken()) {
      case VALUE_NULL -> {
      }
      case START_OBJECT -> {
        for (String name = json.nextName(); name != null; name = json.nextName()) {
          json.nextToken();
          headers.add(header(name, scalar(json, "header value"), "text"));
        }
      }
      case START_ARRAY -> {
        while (json.nextToken() != JsonToken.END_ARRAY) {
          headers.add(header(json));
        }
      }
      default -> throw new BadLine(line, "its headers must be an array or an object");
    }
    return headers;
  }

  private Header header(JsonParser json) throws BadLine {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new BadLine(line, "each element of its headers must be an object with a key and a value");
    }
    Set<String> seen = new HashSet<>();
    String key = null;
    String value = null;
    String encoding = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      json.nextToken();
      if (!seen.add(name.equals("name") ? "key" : name)) {
        throw new BadLine(line, "the field " + name + " occurs twice in a header");
      }
      switch (name) {
        case "key", "name" -> key = scalar(json, "header key");
        case "value" -> value = scalar(json, "header value");
        case "value_encoding" -> encoding = scalar(json, "header encoding");
        default -> throw new BadLine(line, "a header has the unknown field " + name);
      }
    }
    if (key == null) {
      throw new BadLine(line, "a header has no key");
    }
    Header header = header(key, value, encoding == null ? "base64" : encoding);
    byte[] bytes = header.value();
    // Many words, such as "paid", are also valid base64. The backups of older releases name no encoding.
    if (encoding == null && !fromBackup && bytes != null && !isValid(bytes)) {
      throw new BadLine(line, "a header value is not UTF-8 in base64",
          "add \"value_encoding\":\"text\" to the header to send text, or \"value_encoding\":\"base64\" for "
              + "binary data");
    }
    return header;
  }

  private Header header(String key, @Nullable String value, String encoding) throws BadLine {
    utf8("header key", key);
    return new Header(key, value == null ? null : decode("header value", value, encoding));
  }
}
