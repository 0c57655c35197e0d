package io.ottla.cli.consume;

import io.ottla.formats.json.StoredAs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Formats a record as one line of JSON without loss of information. A key or value that is JSON is copied verbatim,
 * including the digits of its numbers. Other UTF-8 text becomes a string with {@code *_encoding: "text"}, and anything
 * else becomes Base64 with {@code *_encoding: "base64"}.
 */
final class RecordLine {
  private static final int USUAL_START_LENGTH = 128;
  private static final byte[] NULL = utf8("null");
  private static final byte[] VALUE = utf8(",\"value\":");
  private static final byte[] END = utf8("}\n");

  private RecordLine() {
  }

  /**
   * Returns the line in UTF-8, including its line feed.
   *
   * @param textKey whether a key in UTF-8 is a string without an encoding, as on a topic with {@code key.format=text}
   */
  static byte[] of(FetchedRecord record, boolean textKey) {
    Long timestamp = record.timestamp();
    String headers = record.headers();
    StringBuilder start = new StringBuilder(USUAL_START_LENGTH).append("{\"topic\":\"");
    JsonStringEncoder.getInstance().quoteAsString(record.topic(), start);
    start.append("\",\"partition\":").append(record.partition()).append(",\"offset\":").append(record.offset());
    if (timestamp != null)
      start.append(",\"timestamp\":").append(timestamp.longValue());
    return concat(utf8(start.append(",\"key\":").toString()), key(record, textKey), VALUE,
        json("value", record.value(), record.valueDecoding()),
        headers == null ? END : utf8(",\"headers\":" + headers + "}\n"));
  }

  private static byte[] key(FetchedRecord record, boolean textKey) {
    byte[] key = record.key();
    return textKey && key != null && StoredAs.of(key) != StoredAs.BASE64
        ? utf8(quoted(new String(key, StandardCharsets.UTF_8)))
        : json("key", key, record.keyDecoding());
  }

  private static byte[] json(String field, byte @Nullable [] bytes, @Nullable Decoding decoding) {
    if (decoding == null)
      return json(field, bytes);
    return switch (decoding) {
      case Decoding.Decoded(int id, String message) ->
          concat(bytes == null ? NULL : bytes, utf8(",\"" + field + "_schema_id\":" + id
              + (message == null ? "" : ",\"" + field + "_message\":" + quoted(message))));
      case Decoding.Failed(String error) ->
          concat(json(field, bytes), utf8(",\"" + field + "_decode_error\":" + quoted(error)));
    };
  }

  /** Returns a key or value as JSON, followed by the member that names its encoding if it needs one. */
  private static byte[] json(String field, byte @Nullable [] bytes) {
    if (bytes == null)
      return NULL;
    StoredAs kind = StoredAs.of(bytes);
    if (kind == StoredAs.JSON)
      return bytes;
    String text = kind == StoredAs.TEXT ? new String(bytes, StandardCharsets.UTF_8)
        : Base64.getEncoder().encodeToString(bytes);
    return utf8(quoted(text) + ",\"" + field + "_encoding\":\"" + kind.encoding() + "\"");
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    JsonStringEncoder.getInstance().quoteAsString(text, quoted);
    return quoted.append('"').toString();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] concat(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer all = ByteBuffer.allocate(length);
    for (byte[] part : parts) {
      all.put(part);
    }
    return all.array();
  }
}
