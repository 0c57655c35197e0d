package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.records.decode.DecodedField;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.StoredJson;
import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import io.ottla.formats.json.StoredAs;
import io.ottla.formats.text.ByteScan;
import io.ottla.formats.text.Utf8;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a partition's records as elements of a JSON array, and stops before the first record that the format cannot
 * represent. The constructor computes the length of the output.
 */
public final class PartitionJson {
  private static final byte[] TOPIC = JsonBytes.ascii("{\"topic\":");
  private static final byte[] KEY = JsonBytes.ascii(",\"key\":");
  private static final byte[] VALUE = JsonBytes.ascii(",\"value\":");
  private static final byte[] KEY_ENCODING = JsonBytes.ascii(",\"key_encoding\":");
  private static final byte[] VALUE_ENCODING = JsonBytes.ascii(",\"value_encoding\":");
  private static final byte[] TIMESTAMP = JsonBytes.ascii(",\"timestamp\":");
  private static final byte[] HEADERS = JsonBytes.ascii(",\"headers\":[");
  private static final byte[] HEADER_KEY = JsonBytes.ascii("{\"key\":");
  private static final String BASE64_DECLARED = ",\"key_encoding\":\"base64\",\"value_encoding\":\"base64\"";
  private static final int NULL_LENGTH = "null".length();

  private final PackedRecords records;
  private final EmbeddedFormat format;
  /** The JSON text that precedes each record's key. {@code beforeOffset} is the text between its value and offset. */
  private final byte[] opening;
  private final byte[] beforeOffset;
  /** The encoding (JSON, text or base64) chosen for each key and value. Empty if the format has only one. */
  private final StoredAs[] forms;
  private final boolean exactValues;
  /** Whether a key is a string, which has an encoding only if it is base64. */
  private final boolean stringKeys;
  /** Whether a header that is not UTF-8 names its encoding, which a produce request in JSON requires. */
  private final boolean declaresBinaryHeaders;
  /** The results for the leading records that belong to the page, or null if no record is decoded. */
  private final @Nullable List<DecodedRecord> decoded;
  private int shown;
  private long length;
  private @Nullable String problem;

  /** @param decoded the result of {@link io.ottla.broker.records.decode.DecodedPage#add} */
  public PartitionJson(String topic, PartitionRecords part, RecordFormat format,
      @Nullable List<DecodedRecord> decoded) {
    this(topic, part, format, decoded, true);
  }

  private PartitionJson(String topic, PartitionRecords part, RecordFormat format,
      @Nullable List<DecodedRecord> decoded, boolean exactValues) {
    this.decoded = decoded;
    this.exactValues = exactValues;
    this.records = part.records();
    this.format = format.embedded();
    this.declaresBinaryHeaders = this.format == EmbeddedFormat.AUTO || format.declaresBase64();
    this.stringKeys = format.hasStringKeys(topic);
    this.opening = new JsonBytes(0).raw(TOPIC).string(topic).raw(KEY).toString().getBytes(StandardCharsets.UTF_8);
    this.beforeOffset = JsonBytes
        .ascii(
            (format.declaresBase64() ? BASE64_DECLARED : "") + ",\"partition\":" + part.partition() + ",\"offset\":");
    int count = decoded == null ? records.size() : decoded.size();
    this.forms =
        new StoredAs[stringKeys || this.format == EmbeddedFormat.AUTO || this.format.usesRegistry() ? 2 * count : 0];
    while (shown < count && measure(shown)) {
      shown++;
    }
  }

  /**
   * Encodes records for workers and tails. The format {@code auto} then returns a JSON value as JSON even if the client
   * cannot restore its white space. Keys stay exact, because their white space determines the partition.
   */
  public static PartitionJson forProcessing(String topic, PartitionRecords part, RecordFormat format,
      @Nullable List<DecodedRecord> decoded) {
    return new PartitionJson(topic, part, format, decoded, false);
  }

  /** Returns the number of leading records that can be encoded in the requested format. */
  public int shown() {
    return shown;
  }

  /** Returns the JSON length in bytes of the records that will be written, without the commas between them. */
  public long length() {
    return length;
  }

  /** Returns why the format cannot represent the first omitted record, or null if no record is omitted for that. */
  public @Nullable String problem() {
    return problem;
  }

  private boolean measure(int i) {
    byte[] bytes = records.bytes(i);
    DecodedRecord result = decoded == null ? DecodedRecord.UNCHANGED : decoded.get(i);
    long key = measure(2 * i, bytes, records.keyAt(i), records.keySize(i), KEY_ENCODING, result.key());
    long value = measure(2 * i + 1, bytes, records.valueAt(i), records.valueSize(i), VALUE_ENCODING, result.value());
    if (key < 0 || value < 0) {
      problem = (key < 0 ? "key" : "value") + " deserialization error for format " + format.shortName();
      return false;
    }
    length +=
        opening.length + key + VALUE.length + value + beforeOffset.length + JsonBytes.numberLength(records.offset(i))
            + TIMESTAMP.length + JsonBytes.numberLength(records.timestamp(i)) + 1;
    if (!records.headers(i).isEmpty()) {
      JsonBytes counter = new JsonBytes(0, OutputStream.nullOutputStream());
      headers(counter, records.headers(i));
      length += counter.length();
    }
    return true;
  }

  /** Returns the JSON length in bytes of a key or value, or -1 if it cannot be encoded in the requested format. */
  private long measure(int field, byte[] bytes, int at, int size, byte[] encodingName, @Nullable DecodedField result) {
    if (result == null) {
      return measureStored(field, bytes, at, size, encodingName);
    }
    byte[] json = replacement(result);
    long content = json == null ? measureStored(field, bytes, at, size, encodingName)
        : format == EmbeddedFormat.TEXT ? JsonBytes.stringLength(json, 0, json.length) : json.length;
    return content < 0 ? -1 : content + report(field).length(result, json == null);
  }

  /** Returns the JSON that replaces the stored bytes, or null. The binary format always keeps them. */
  private byte @Nullable [] replacement(@Nullable DecodedField result) {
    return format == EmbeddedFormat.BINARY ? null : DecodedField.jsonOf(result);
  }

  private static DecodedJson report(int field) {
    return field % 2 == 0 ? DecodedJson.KEY : DecodedJson.VALUE;
  }

  private long measureStored(int field, byte[] bytes, int at, int size, byte[] encodingName) {
    if (size < 0) {
      return NULL_LENGTH;
    }
    int end = at + size;
    if (stringKeys && field % 2 == 0) {
      forms[field] = Utf8.invalidAt(bytes, at, end) < 0 ? StoredAs.TEXT : StoredAs.BASE64;
      return forms[field] == StoredAs.TEXT ? JsonBytes.stringLength(bytes, at, end)
          : JsonBytes.base64Length(size) + encodingLength(encodingName, StoredAs.BASE64);
    }
    return switch (format) {
      case BINARY -> JsonBytes.base64Length(size);
      case JSON -> StoredJson.isJson(bytes, at, end) ? size : -1;
      case TEXT -> Utf8.invalidAt(bytes, at, end) < 0 ? JsonBytes.stringLength(bytes, at, end) : -1;
      case AUTO, AVRO, PROTOBUF, JSONSCHEMA -> {
        boolean exact = exactValues || field % 2 == 0;
        StoredAs form = exact ? StoredAs.of(bytes, at, end) : StoredAs.ignoringWhiteSpace(bytes, at, end);
        forms[field] = form;
        yield form == StoredAs.JSON ? size
            : (form == StoredAs.TEXT ? JsonBytes.stringLength(bytes, at, end) : JsonBytes.base64Length(size))
                + encodingLength(encodingName, form);
      }
    };
  }

  private static int encodingLength(byte[] encodingName, StoredAs form) {
    return encodingName.length + form.encoding().length() + 2;
  }

  /** Writes the encodable records as JSON array elements, with a leading comma unless {@code first} is true. */
  void writeTo(JsonBytes out, boolean first) {
    for (int i = 0; i < shown; i++) {
      write(first && i == 0 ? out : out.raw(','), i, false);
      out.raw('}');
    }
  }

  /** Writes one record without the closing brace, so that the caller can add members. */
  public void writeOpen(JsonBytes out, int i) {
    write(out, i, false);
  }

  /** Writes one record without any line break, and without the closing brace so that the caller can add members. */
  public void writeOpenLine(JsonBytes out, int i) {
    write(out, i, true);
  }

  private void write(JsonBytes out, int i, boolean oneLine) {
    byte[] bytes = records.bytes(i);
    DecodedRecord result = decoded == null ? DecodedRecord.UNCHANGED : decoded.get(i);
    write(out.raw(opening), 2 * i, bytes, records.keyAt(i), records.keySize(i), KEY_ENCODING, oneLine, result.key());
    write(out.raw(VALUE), 2 * i + 1, bytes, records.valueAt(i), records.valueSize(i), VALUE_ENCODING, oneLine,
        result.value());
    out.raw(beforeOffset).number(records.offset(i)).raw(TIMESTAMP).number(records.timestamp(i));
    if (!records.headers(i).isEmpty()) {
      headers(out, records.headers(i));
    }
  }

  private void write(JsonBytes out, int field, byte[] bytes, int at, int size, byte[] encodingName, boolean oneLine,
      @Nullable DecodedField result) {
    if (result == null) {
      writeStored(out, field, bytes, at, size, encodingName, oneLine);
      return;
    }
    byte[] json = replacement(result);
    if (json == null) {
      writeStored(out, field, bytes, at, size, encodingName, oneLine);
    } else if (format == EmbeddedFormat.TEXT) {
      out.string(json);
    } else {
      out.raw(json);
    }
    report(field).write(out, result, json == null);
  }

  private void writeStored(JsonBytes out, int field, byte[] bytes, int at, int size, byte[] encodingName,
      boolean oneLine) {
    if (size < 0) {
      out.nullValue();
      return;
    }
    int end = at + size;
    if (stringKeys && field % 2 == 0) {
      if (forms[field] == StoredAs.TEXT) {
        out.string(bytes, at, end);
      } else {
        out.base64(bytes, at, end).raw(encodingName).string(StoredAs.BASE64.encoding());
      }
      return;
    }
    switch (format) {
      case JSON -> json(out, bytes, at, end, oneLine);
      case TEXT -> out.string(bytes, at, end);
      case BINARY -> out.base64(bytes, at, end);
      case AUTO, AVRO, PROTOBUF, JSONSCHEMA -> {
        switch (oneLine && field % 2 == 0 ? keyFormInLine(forms[field], bytes, at, end) : forms[field]) {
          case JSON -> json(out, bytes, at, end, oneLine);
          case TEXT -> out.string(bytes, at, end).raw(encodingName).string(StoredAs.TEXT.encoding());
          case BASE64 -> out.base64(bytes, at, end).raw(encodingName).string(StoredAs.BASE64.encoding());
        }
      }
    }
  }

  /**
   * A line escapes Unicode line breaks. A produce request keeps the escapes in an object or an array, which would then
   * be another key, so such a key is written as text. A string key is canonicalized, which restores its bytes.
   */
  private static StoredAs keyFormInLine(StoredAs form, byte[] bytes, int at, int end) {
    return form == StoredAs.JSON && bytes[at] != '"' && ByteScan.unicodeLineBreak(bytes, at, end) < end ? StoredAs.TEXT
        : form;
  }

  /** Copies stored JSON. A line break in valid JSON is always white space between tokens, so it can be dropped. */
  private static void json(JsonBytes out, byte[] bytes, int at, int end, boolean oneLine) {
    int from = at;
    for (int i = at; oneLine && i < end; i++) {
      if (bytes[i] == '\n' || bytes[i] == '\r') {
        out.raw(bytes, from, i);
        from = i + 1;
      }
    }
    out.raw(bytes, from, end);
  }

  private void headers(JsonBytes out, List<Header> headers) {
    out.raw(HEADERS);
    boolean first = true;
    for (Header header : headers) {
      if (!first) {
        out.raw(',');
      }
      first = false;
      out.raw(HEADER_KEY).string(header.key()).raw(VALUE);
      byte[] value = header.value();
      if (value == null) {
        out.nullValue();
      } else {
        out.base64(value);
        if (declaresBinaryHeaders && !Utf8.isValid(value)) {
          out.raw(VALUE_ENCODING).string(StoredAs.BASE64.encoding());
        }
      }
      out.raw('}');
    }
    out.raw(']');
  }
}
