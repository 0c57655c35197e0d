package io.ottla.broker.records.fetch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts a record's key and headers to HTTP headers. Producers choose these bytes freely, so this class encodes the
 * values that HTTP cannot carry unchanged. It omits invalid names, and everything that exceeds the size limit.
 */
public final class RawRecordHeaders {
  public static final String KEY = "Record-Key";
  public static final String KEY_BASE64 = "Record-Key-Base64";
  public static final String TIMESTAMP = "Record-Timestamp";
  public static final String HEADER_PREFIX = "Record-Header-";
  /** Does not start with {@link #HEADER_PREFIX}, after which any name may follow. */
  public static final String BASE64_HEADER_PREFIX = "Record-Base64-Header-";
  /** The name of the record header that stores the media type of the value. */
  public static final String CONTENT_TYPE = "content-type";
  /** The prefixes of CloudEvents attributes in HTTP headers and in record headers. */
  public static final String EVENT_PREFIX = "ce-";
  public static final String STORED_EVENT_PREFIX = "ce_";
  /** The limit for the header lines that contain the record's key and headers. */
  static final int MAX_BYTES = 4096;
  private static final int MAX_TYPE_BYTES = 1024;
  /** The colon, the space and the line end. */
  private static final int LINE_OVERHEAD = 4;
  private static final Pattern NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
  private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w!#$&^.+-]+/[\\w!#$&^.+-]+ *(;.*)?");
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private final List<Map.Entry<String, String>> lines = new ArrayList<>();
  private final @Nullable String contentType;
  private int remaining = MAX_BYTES;

  /**
   * Converts the first record of the list. Its key has priority within the limit, then its CloudEvents attributes, and
   * then its printable headers.
   */
  public RawRecordHeaders(String topic, int partition, PackedRecords records) {
    lines.addAll(List.of(Map.entry("Record-Topic", topic), Map.entry("Record-Partition", Integer.toString(partition)),
        Map.entry("Record-Offset", Long.toString(records.offset(0))),
        Map.entry(TIMESTAMP, Long.toString(records.timestamp(0)))));
    int keySize = records.keySize(0);
    if (keySize >= 0 && keySize <= MAX_BYTES) {
      addKey(Arrays.copyOfRange(records.bytes(0), records.keyAt(0), records.keyAt(0) + keySize));
    }
    String type = null;
    List<Map.Entry<String, String>> others = new ArrayList<>();
    List<Header> binary = new ArrayList<>();
    for (Header header : records.headers(0)) {
      byte[] value = header.value();
      String name = header.key();
      if (value == null || name.length() + value.length > MAX_BYTES || !NAME.matcher(name).matches()) {
        continue;
      }
      if (name.equalsIgnoreCase(CONTENT_TYPE) && isMediaType(value)) {
        type = new String(value, US_ASCII);
      } else if (name.startsWith(STORED_EVENT_PREFIX) && name.length() > STORED_EVENT_PREFIX.length()) {
        add(EVENT_PREFIX + name.substring(STORED_EVENT_PREFIX.length()), percentEncoded(value));
      } else if (isPrintable(value)) {
        others.add(Map.entry(HEADER_PREFIX + name, new String(value, US_ASCII)));
      } else {
        binary.add(header);
      }
    }
    others.forEach(header -> add(header.getKey(), header.getValue()));
    binary.forEach(header -> add(BASE64_HEADER_PREFIX + header.key(),
        Base64.getEncoder().encodeToString(Objects.requireNonNull(header.value()))));
    contentType = type;
  }

  private void addKey(byte[] key) {
    if (isPrintable(key)) {
      add(KEY, new String(key, US_ASCII));
    } else {
      add(KEY_BASE64, Base64.getEncoder().encodeToString(key));
    }
  }

  private void add(String name, String value) {
    int bytes = name.length() + value.length() + LINE_OVERHEAD;
    if (bytes <= remaining) {
      remaining -= bytes;
      lines.add(Map.entry(name, value));
    }
  }

  /** Percent-encodes spaces, double quotes, percent signs and all bytes that are not printable ASCII. */
  private static String percentEncoded(byte[] value) {
    StringBuilder out = new StringBuilder(value.length);
    for (byte b : value) {
      if (b > ' ' && b <= '~' && b != '"' && b != '%') {
        out.append((char) b);
      } else {
        out.append('%').append(HEX.toHexDigits(b));
      }
    }
    return out.toString();
  }

  private static boolean isMediaType(byte[] value) {
    return value.length <= MAX_TYPE_BYTES && isPrintable(value)
        && MEDIA_TYPE.matcher(new String(value, US_ASCII)).matches();
  }

  /** Returns whether the bytes are printable ASCII without a space at either end, which HTTP would remove. */
  private static boolean isPrintable(byte[] bytes) {
    for (byte b : bytes) {
      if (b < ' ' || b > '~') {
        return false;
      }
    }
    return bytes.length == 0 || (bytes[0] != ' ' && bytes[bytes.length - 1] != ' ');
  }

  /** Returns the last usable {@code content-type} header of the record, or the fallback. */
  public String contentTypeOr(Supplier<String> fallback) {
    return Objects.requireNonNullElseGet(contentType, fallback);
  }

  /** Returns the names and values of the HTTP headers. A name can occur several times. */
  public List<Map.Entry<String, String>> lines() {
    return lines;
  }
}
