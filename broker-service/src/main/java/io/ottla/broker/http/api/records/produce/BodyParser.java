package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.records.produce.BodyFormat.Split;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.typed.Encoding.Input;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicKeys;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import io.ottla.formats.text.Utf8;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Converts a request whose body has no envelope to records, which point into the body. The constructor validates the
 * headers and parameters, so that an invalid request is rejected before its body is read. Each instance is used once.
 */
final class BodyParser {
  /** The key and header bytes that each record may repeat without counting toward {@code http.max.body.bytes}. */
  private static final int FREE_REPEATED_BYTES = 256;
  /** The heap size of a record's entries in the growing arrays of its request, and of its entry in the response. */
  private static final long RECORD_BYTES = 192;
  private static final long KEY_ARRAY_BYTES = 24;
  /** Parsing a line of up to this length takes less memory than a request is charged anyway. */
  private static final int SHORT_LINE_BYTES = 1024;
  private static final byte[] UTF8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private final HttpServletRequest request;
  private final HttpLimits limits;
  private final HeldMemory memory;
  private final long partition;
  private final RecordFields fields;
  private final BodyFormat format;
  private final @Nullable KeyField keyField;
  private final boolean structuredEvents;
  private final Input keyInput;
  private final RecordInputs inputs = new RecordInputs();
  private final ProducerRecords records = new ProducerRecords(1);
  private final ProducerRecords.Bytes key = new ProducerRecords.Bytes();
  private final ProducerRecords.Bytes value = new ProducerRecords.Bytes();
  private int maxLines;
  private int lines;

  /** The records of the valid lines, of which there may be none, and the positions of all lines. */
  record ValidLines(ProducerRecords records, SourceLines source) {}

  /**
   * @param partition the partition in the path, or null
   * @param textKeys the query parameter {@code text_keys}, or null
   */
  BodyParser(HttpServletRequest request, @Nullable Integer partition, @Nullable Boolean textKeys, HttpLimits limits,
      RecordDelays delays) {
    this.request = request;
    this.limits = limits;
    this.partition = partition == null ? ProducerRecords.NONE : partition;
    memory = ApiFilter.memory(request);
    fields = new RecordFields(request, delays);
    format = BodyFormat.of(request.getContentType(), QueryParameters.text(request, "split"), fields.isBinaryEvent());
    structuredEvents = !fields.isBinaryEvent() && format.hasStructuredEvents();
    String keyPath = QueryParameters.text(request, "key_field");
    keyField = keyPath == null ? null : new KeyField(keyPath,
        textKeys != null ? textKeys : TopicKeys.areStoredAsText(delays.cluster().image(), delays.topic()));
    keyInput = keyField != null && !Boolean.TRUE.equals(textKeys) ? Input.JSON
        : fields.hasBinaryKey() ? Input.BYTES : Input.TEXT;
    if (keyField != null && (fields.key() != null || fields.isTombstone())) {
      throw ErrorCode.INVALID_REQUEST.exception("Query parameter 'key_field' cannot be combined with the headers "
          + "Record-Key, Record-Key-Base64 or Record-Tombstone.");
    }
  }

  /**
   * Returns the records of the request, of which there is at least one.
   *
   * @param body the decompressed body, which this method may modify
   */
  ProducerRecords parse(byte[] body, BodyReader bodies) throws IOException {
    maxLines = maxLines();
    if (fields.isTombstone()) {
      addTombstone(body);
    } else {
      boolean inspected = structuredEvents || keyField != null;
      addAll(body, notAnEnvelope(inspected || format.splitsUtf8(body) ? utf8(body, bodies) : body), inspected);
    }
    memory.reserve(0);
    return records;
  }

  /** Like {@link #parse}, but collects invalid lines instead of failing, and leaves the body unchanged. */
  ValidLines parseValid(byte[] body, BodyReader bodies) throws IOException {
    maxLines = maxLines();
    SourceLines source;
    if (fields.isTombstone()) {
      addTombstone(body);
      source = new SourceLines(body, memory);
      source.addRecord(0, 0, 1);
    } else {
      boolean inspected = structuredEvents || keyField != null;
      boolean utf8 = inspected || format.splitsUtf8(body);
      source = addValid(body, notAnEnvelope(utf8 ? utf8IfPossible(body, bodies) : body), utf8, inspected);
    }
    memory.reserve(0);
    return new ValidLines(records, source);
  }

  /** Returns the text, unless it is an envelope that the request has not asked to store. */
  private byte[] notAnEnvelope(byte[] text) {
    if (EnvelopeShape.matches(text) && format.mayBeEnvelope() && !fields.isBinaryEvent()
        && QueryParameters.text(request, "split") == null) {
      throw ErrorCode.INVALID_REQUEST.exception("The body is an envelope with 'records', which this endpoint would "
          + "store as one value. To produce its records, send it to POST /topics/{topic}, without /records. To store "
          + "the body as it is, add split=none.");
    }
    return text;
  }

  RecordFields fields() {
    return fields;
  }

  RecordEncodings encodings(SchemaOptions options) {
    return inputs.encodings(options, options.encoding(RecordPart.KEY, keyInput),
        options.encoding(RecordPart.VALUE, format.valueInput()));
  }

  /** By default, only the memory limits the records, because some log shippers cannot limit their batches. */
  private int maxLines() {
    long fitting = (memory.largest() / 4 * 3 - memory.bytes()) / RECORD_BYTES;
    return limits.hasDefaultMaxRecords() ? Math.clamp(fitting, limits.maxRecords(), Integer.MAX_VALUE)
        : limits.maxRecords();
  }

  private void countLine() {
    if (lines++ == maxLines) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A request may contain at most " + maxLines + " records. Split the "
          + "request, or " + (limits.hasDefaultMaxRecords() ? "give the broker a larger heap."
              : "raise the setting http.max.records."));
    }
    memory.add(RECORD_BYTES);
  }

  /** Converts the body like {@link #utf8}. A body that cannot be converted is taken as UTF-8 with invalid lines. */
  private byte[] utf8IfPossible(byte[] body, BodyReader bodies) throws IOException {
    try {
      return utf8(body, bodies);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.INVALID_REQUEST) {
        throw e;
      }
    }
    if (!Arrays.equals(body, 0, Math.min(body.length, UTF8_MARK.length), UTF8_MARK, 0, UTF8_MARK.length)) {
      return body;
    }
    memory.add(body.length);
    return Arrays.copyOfRange(body, UTF8_MARK.length, body.length);
  }

  /** @param utf8 whether a line must be valid UTF-8 */
  @SuppressWarnings("ReferenceEquality") // a body that needs no conversion is not copied
  private SourceLines addValid(byte[] body, byte[] text, boolean utf8, boolean inspected) {
    boolean whole = format.split() == Split.NONE;
    boolean json = !whole && format.split() != Split.LINES;
    boolean compacts = json && format.split() != Split.JSON_LINES;
    List<Header> headers = fields.headers(whole || text == body ? format.storedType() : format.convertedType());
    memory.add(ObjectSize.of(0, headers) + (compacts ? text.length : 0));
    byte[] values = compacts ? text.clone() : text;
    SourceLines source = new SourceLines(whole ? body : text, memory);
    BodySplitter.splitUnchecked(text, format.split(), (from, to, line) -> {
      countLine();
      int sourceTo = whole ? body.length : to;
      try {
        key.set(validate(new JsonSlice(text, from, to, line), utf8, json, inspected));
      } catch (OttlaException e) {
        if (e.code().retriable()) {
          throw e;
        }
        source.addInvalid(from, sourceTo, line, e.code(), e.getMessage());
        return;
      }
      int start = json ? BodySplitter.skipBlanks(text, from, to) : from;
      int end = compacts ? CompactJson.compactInPlace(values, start)
          : json ? BodySplitter.trimBlanks(text, start, to) : to;
      records.add(partition, fields.timestamp(), key, whole ? value.set(body) : value.set(values, start, end), headers);
      source.addRecord(from, sourceTo, line);
    });
    chargeRepeated(headers);
    return source;
  }

  /** Validates one line and returns its record's key. */
  private byte @Nullable [] validate(JsonSlice line, boolean utf8, boolean json, boolean inspected) {
    int invalidAt = utf8 ? Utf8.invalidAt(line.body(), line.from(), line.to()) : -1;
    if (invalidAt >= 0) {
      throw ErrorCode.INVALID_REQUEST
          .exception("The line is not valid UTF-8 at byte " + (invalidAt - line.from() + 1) + ".");
    }
    if (!json && !inspected) {
      return sharedKey();
    }
    long parsing = line.to() - line.from() <= SHORT_LINE_BYTES ? 0
        : requireMemoryFor(CostliestRecord.in(line.body(), line.from(), line.to(), 1));
    memory.add(parsing);
    try {
      if (inspected) {
        return inspect(line);
      }
      line.readValue(JsonParser::skipChildren);
      return sharedKey();
    } finally {
      memory.add(-parsing);
    }
  }

  private byte[] utf8(byte[] body, BodyReader bodies) throws IOException {
    boolean json = structuredEvents || keyField != null || !format.isPlainLines();
    return bodies.toUtf8(request, body, json,
        (message, line) -> JsonSlice.error(ErrorCode.INVALID_REQUEST, message, Math.max(1, line)));
  }

  private void addTombstone(byte[] body) {
    if (body.length > 0) {
      throw ErrorCode.INVALID_REQUEST.exception("A request with Record-Tombstone: true must have an empty body.");
    }
    List<Header> headers = fields.headers(format.storedType());
    memory.add(ObjectSize.of(0, headers));
    records.add(partition, fields.timestamp(), key.set(sharedKey()), value.set(null), headers);
    chargeRepeated(headers);
  }

  /**
   * @param text the body in UTF-8 if it is parsed or converted, and otherwise the body itself
   * @param inspected whether each value is parsed for its key or its CloudEvents attributes
   */
  @SuppressWarnings("ReferenceEquality") // a body that needs no conversion is not copied
  private void addAll(byte[] body, byte[] text, boolean inspected) {
    boolean whole = format.split() == Split.NONE;
    List<Header> headers = fields.headers(whole || text == body ? format.storedType() : format.convertedType());
    long parsing = inspected || (!whole && format.split() != Split.LINES) ? parsingBytes(text) : 0;
    memory.add(parsing + ObjectSize.of(0, headers));
    BodySplitter.split(text, format.split(), (from, to, line) -> {
      countLine();
      key.set(inspected ? inspect(new JsonSlice(text, from, to, line)) : sharedKey());
      records.add(partition, fields.timestamp(), key, whole ? value.set(body) : value.set(text, from, to), headers);
    });
    memory.add(-parsing);
    if (records.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The request body contains no records.");
    }
    chargeRepeated(headers);
  }

  /** Estimates the peak memory for parsing one value. */
  private long parsingBytes(byte[] text) {
    int first = BodySplitter.skipBlanks(text, 0, text.length);
    boolean elements = (format.split() == Split.JSON_VALUES || format.split() == Split.JSON_ARRAY)
        && first < text.length && text[first] == '[';
    return requireMemoryFor(CostliestRecord.in(text, elements ? 2 : 1));
  }

  private long requireMemoryFor(long bytes) {
    if (memory.bytes() + bytes > memory.largest()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A record in the request is too large for this broker's memory "
          + "budget.");
    }
    return bytes;
  }

  /** Validates a JSON value and returns its record's key. */
  private byte @Nullable [] inspect(JsonSlice json) {
    byte[] found = structuredEvents ? CloudEvents.structuredKey(json, lines - 1) : null;
    if (fields.key() != null) {
      return fields.key();
    }
    found = keyField == null ? found : keyField.of(json, lines - 1);
    if (keyField != null && keyField.isUnquoted()) {
      inputs.setStringKey(records.size());
    }
    memory.add(found == null ? 0 : KEY_ARRAY_BYTES + found.length);
    return found;
  }

  private byte @Nullable [] sharedKey() {
    return fields.key() != null ? fields.key() : fields.eventKey();
  }

  /**
   * Limits the bytes that the request's headers add to its records, and counts them toward the user's quota. Otherwise
   * a small request with many lines could write thousands of times its size.
   */
  private void chargeRepeated(List<Header> headers) {
    long each = RecordFields.bytes(sharedKey(), headers);
    if ((each - FREE_REPEATED_BYTES) * lines > limits.maxBodyBytes()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("The key and headers add " + each + " bytes to each of "
          + lines + " records, which exceeds http.max.body.bytes (" + limits.maxBodyBytes()
          + "). Split the request, or send shorter headers.");
    }
    BodyReader.countExtraBytes(request, each * records.size());
  }
}
