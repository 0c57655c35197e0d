package io.ottla.broker.http.api.records.produce;

import static io.ottla.broker.records.fetch.RawRecordHeaders.BASE64_HEADER_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.CONTENT_TYPE;
import static io.ottla.broker.records.fetch.RawRecordHeaders.EVENT_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.HEADER_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.KEY;
import static io.ottla.broker.records.fetch.RawRecordHeaders.KEY_BASE64;
import static io.ottla.broker.records.fetch.RawRecordHeaders.STORED_EVENT_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.TIMESTAMP;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import io.ottla.formats.Timestamps;
import io.ottla.formats.text.Utf8;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The fields that the {@code Record-*} and {@code ce-*} headers of a request give to each of its records. The servlet
 * container returns each byte of a header as one character.
 */
final class RecordFields {
  static final String TOMBSTONE = "Record-Tombstone";
  static final String DELAY = "Record-Delay";
  static final String DELIVER_AT = "Record-Deliver-At";

  private final boolean binaryEvent;
  private final List<Header> headers = new ArrayList<>();
  private final byte @Nullable [] key;
  private final boolean binaryKey;
  private final byte @Nullable [] eventKey;
  private final long timestamp;
  private final boolean tombstone;

  /** @throws OttlaException INVALID_REQUEST if a header is malformed or contradicts another header */
  RecordFields(HttpServletRequest request, RecordDelays delays) {
    binaryEvent = request.getHeader(EVENT_PREFIX + CloudEvents.VERSION) != null;
    for (Enumeration<String> names = request.getHeaderNames(); names.hasMoreElements();) {
      addHeaders(request, names.nextElement().toLowerCase(Locale.ROOT));
    }
    key = parseKey(single(request, KEY), single(request, KEY_BASE64));
    binaryKey = key != null && request.getHeader(KEY_BASE64) != null;
    eventKey = binaryEvent ? CloudEvents.binaryKey(headers) : null;
    timestamp = parseTimestamp(TIMESTAMP, single(request, TIMESTAMP));
    String deliverAt = single(request, DELIVER_AT);
    Header delay = delays.header(parseDelay(single(request, DELAY)),
        deliverAt == null ? null : parseTimestamp(DELIVER_AT, deliverAt));
    if (delay != null) {
      headers.add(delay);
    }
    headers.addAll(StoredHeaders.of(request));
    tombstone = parseTombstone(single(request, TOMBSTONE));
  }

  private void addHeaders(HttpServletRequest request, String name) {
    if (name.regionMatches(true, 0, HEADER_PREFIX, 0, HEADER_PREFIX.length())) {
      String stored = suffix(name, HEADER_PREFIX);
      Collections.list(request.getHeaders(name))
          .forEach(value -> headers.add(new Header(stored, utf8(value, HEADER_PREFIX, BASE64_HEADER_PREFIX, stored))));
    } else if (name.regionMatches(true, 0, BASE64_HEADER_PREFIX, 0, BASE64_HEADER_PREFIX.length())) {
      String stored = suffix(name, BASE64_HEADER_PREFIX);
      Collections.list(request.getHeaders(name))
          .forEach(value -> headers.add(new Header(stored, base64(value, BASE64_HEADER_PREFIX + stored))));
    } else if (binaryEvent && name.startsWith(EVENT_PREFIX)) {
      headers.add(new Header(STORED_EVENT_PREFIX + suffix(name, EVENT_PREFIX),
          CloudEvents.decode(name, String.valueOf(single(request, name)))));
    }
  }

  private static String suffix(String name, String prefix) {
    if (name.length() == prefix.length()) {
      throw invalid("The header " + prefix + " needs a name after the hyphen.");
    }
    return name.substring(prefix.length());
  }

  private static @Nullable String single(HttpServletRequest request, String name) {
    Enumeration<String> values = request.getHeaders(name);
    String value = values.hasMoreElements() ? values.nextElement() : null;
    if (values.hasMoreElements()) {
      throw invalid("The header " + name + " may occur only once.");
    }
    return value;
  }

  private static byte @Nullable [] parseKey(@Nullable String text, @Nullable String base64) {
    if (text != null && base64 != null) {
      throw invalid("The headers " + KEY + " and " + KEY_BASE64 + " are mutually exclusive.");
    }
    return text != null ? utf8(text, KEY, KEY_BASE64, "") : base64 == null ? null : base64(base64, KEY_BASE64);
  }

  /** @param suffix completes the name of the header, and that of its alternative in base64 */
  private static byte[] utf8(String value, String name, String alternative, String suffix) {
    byte[] bytes = value.getBytes(ISO_8859_1);
    if (!Utf8.isValid(bytes)) {
      throw invalid("The header " + name + suffix + " is not valid UTF-8. Send its bytes in " + alternative + suffix
          + " instead.");
    }
    return bytes;
  }

  private static byte[] base64(String value, String name) {
    try {
      return Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException e) {
      throw invalid("The header " + name + " is not valid base64.");
    }
  }

  private static @Nullable Long parseDelay(@Nullable String text) {
    try {
      return text == null ? null : Long.valueOf(text);
    } catch (NumberFormatException e) {
      throw invalid("The header " + DELAY + " must be a whole number of milliseconds.");
    }
  }

  private static long parseTimestamp(String name, @Nullable String text) {
    try {
      return text == null ? ProducerRecords.NONE : Timestamps.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid("The header " + name + " is invalid: " + e.getMessage() + ".");
    }
  }

  private static boolean parseTombstone(@Nullable String text) {
    if (text != null && !text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
      throw invalid("The header " + TOMBSTONE + " must be true or false.");
    }
    return Boolean.parseBoolean(text);
  }

  private static OttlaException invalid(String message) {
    return ErrorCode.INVALID_REQUEST.exception(message);
  }

  /** Returns whether the request is a CloudEvent in binary mode. */
  boolean isBinaryEvent() {
    return binaryEvent;
  }

  /** Returns the key in {@code Record-Key} or {@code Record-Key-Base64}, or null. */
  byte @Nullable [] key() {
    return key;
  }

  /** Returns whether the key is in {@code Record-Key-Base64}. */
  boolean hasBinaryKey() {
    return binaryKey;
  }

  /** Returns the {@code partitionkey} of a CloudEvent in binary mode, or null. */
  byte @Nullable [] eventKey() {
    return eventKey;
  }

  /** Returns the timestamp, or {@link ProducerRecords#NONE}. */
  long timestamp() {
    return timestamp;
  }

  boolean isTombstone() {
    return tombstone;
  }

  /** Returns the bytes of a key and of headers that count toward a quota. */
  static long bytes(byte @Nullable [] key, List<Header> headers) {
    long bytes = key == null ? 0 : key.length;
    for (Header header : headers) {
      bytes += header.key().length() + (header.value() == null ? 0 : header.value().length);
    }
    return bytes;
  }

  /** Returns the record headers, starting with this media type unless the request specifies that header itself. */
  List<Header> headers(String contentType) {
    List<Header> all = new ArrayList<>(headers);
    if (!tombstone && headers.stream().noneMatch(header -> header.key().equals(CONTENT_TYPE))) {
      all.addFirst(new Header(CONTENT_TYPE, contentType.getBytes(ISO_8859_1)));
    }
    return List.copyOf(all);
  }
}
