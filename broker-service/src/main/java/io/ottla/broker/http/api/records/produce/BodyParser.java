package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.records.produce.BodyFormat.Split;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a request whose body has no envelope to records, which point into the body. The constructor validates the
 * headers and parameters, so that an invalid request is rejected before its body is read. Each instance is used once.
 */
final class BodyParser {
  /** The key and header bytes that each record may repeat without counting toward {@code http.max.body.bytes}. */
  private static final int FREE_REPEATED_BYTES = 256;
  private static final long RECORD_BYTES = ObjectSize.of(0, List.of());

  private final HttpServletRequest request;
  private final HttpLimits limits;
  private final HeldMemory memory;
  private final long partition;
  private final RecordFields fields;
  private final BodyFormat format;
  private final @Nullable KeyField keyField;
  private final boolean structuredEvents;
  private final ProducerRecords records = new ProducerRecords(1);
  private final ProducerRecords.Bytes key = new ProducerRecords.Bytes();
  private final ProducerRecords.Bytes value = new ProducerRecords.Bytes();

  /** @param partition the partition in the path, or null */
  BodyParser(HttpServletRequest request, @Nullable Integer partition, boolean textKeys, HttpLimits limits,
      RecordDelays delays) {
    this.request = request;
    this.limits = limits;
    this.partition = partition == null ? ProducerRecords.NONE : partition;
    memory = ApiFilter.memory(request);
    fields = new RecordFields(request, delays);
    format = BodyFormat.of(request.getContentType(), QueryParameters.text(request, "split"), fields.isBinaryEvent());
    structuredEvents = !fields.isBinaryEvent() && format.hasStructuredEvents();
    String keyPath = QueryParameters.text(request, "key_field");
    keyField = keyPath == null ? null : new KeyField(keyPath, textKeys);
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
    if (fields.isTombstone()) {
      addTombstone(body);
    } else {
      boolean inspected = structuredEvents || keyField != null;
      addAll(body, inspected || format.splitsUtf8(body) ? utf8(body, bodies) : body, inspected);
    }
    memory.reserve(0);
    return records;
  }

  private byte[] utf8(byte[] body, BodyReader bodies) throws IOException {
    return bodies.toUtf8(request, body,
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
      if (records.size() == limits.maxRecords()) {
        throw ErrorCode.REQUEST_TOO_LARGE.exception("A request may contain at most " + limits.maxRecords()
            + " records. Split the request, or raise the setting http.max.records.");
      }
      key.set(inspected ? inspect(new JsonSlice(text, from, to, line)) : sharedKey());
      memory.add(RECORD_BYTES);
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
    long bytes = CostliestRecord.in(text, elements ? 2 : 1);
    if (memory.bytes() + bytes > memory.largest()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A record in the request is too large for this broker's memory "
          + "budget.");
    }
    return bytes;
  }

  /** Validates a JSON value and returns its record's key. */
  private byte @Nullable [] inspect(JsonSlice json) {
    byte[] found = structuredEvents ? CloudEvents.structuredKey(json, records.size()) : null;
    if (fields.key() != null) {
      return fields.key();
    }
    found = keyField == null ? found : keyField.of(json, records.size());
    memory.add(found == null ? 0 : found.length);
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
    byte[] shared = sharedKey();
    long each = shared == null ? 0 : shared.length;
    for (Header header : headers) {
      each += header.key().length() + (header.value() == null ? 0 : header.value().length);
    }
    if ((each - FREE_REPEATED_BYTES) * records.size() > limits.maxBodyBytes()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("The key and headers add " + each + " bytes to each of "
          + records.size() + " records, which exceeds http.max.body.bytes (" + limits.maxBodyBytes()
          + "). Split the request, or send shorter headers.");
    }
    BodyReader.countExtraBytes(request, each * records.size());
  }
}
