package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.BodyEncoding;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.records.typed.Encoding.Input;
import io.ottla.common.error.ErrorCode;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a request body without an envelope becomes records. The request's {@code Content-Type} and its
 * parameter {@code split} determine the format.
 *
 * @param storedType the value of each record's {@code content-type} header
 */
public record BodyFormat(Split split, String storedType) {
  public static final String OCTET_STREAM = "application/octet-stream";
  static final String NDJSON = "application/x-ndjson";
  static final String EVENT = "application/cloudevents+json";
  static final String EVENT_BATCH = "application/cloudevents-batch+json";
  private static final Set<String> JSON_LINES = Set.of(NDJSON, "application/ndjson", "application/jsonl",
      "application/x-jsonl", "application/jsonlines", "application/x-jsonlines", "application/json-lines",
      "application/x-json-stream", "application/stream+json");
  private static final Pattern CHARSET = Pattern.compile("(?i)(;[ \\t]*charset=)[^;]*");

  /** The parts of a body that become records. */
  enum Split {
    /** The whole body, byte for byte. */
    NONE,
    /** Each line that is not empty. */
    LINES,
    /** Each line that is not blank, which must be one JSON value. */
    JSON_LINES,
    /** Each JSON value, or each element if the value is an array. */
    JSON_VALUES,
    /** Each element of one JSON array. */
    JSON_ARRAY
  }

  /**
   * @param split the query parameter {@code split}, or null
   * @param binaryEvent whether the request is a CloudEvent in binary mode, which is never split
   */
  static BodyFormat of(@Nullable String contentType, @Nullable String split, boolean binaryEvent) {
    if (split != null && !split.equals("none") && !split.equals("lines")) {
      throw ErrorCode.INVALID_REQUEST.exception("Query parameter 'split' must be none or lines.");
    }
    String sent = contentType == null || contentType.isBlank() ? OCTET_STREAM : contentType;
    String essence = MediaTypes.essence(sent);
    if (essence.startsWith("application/vnd.kafka.") && !"none".equals(split)) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception("This endpoint does not accept the Content-Type " + essence
          + ". Send a body with 'records' to POST /topics/{topic} instead.");
    }
    if (binaryEvent || "none".equals(split)) {
      return new BodyFormat(Split.NONE, sent);
    }
    boolean json = essence.equals(MediaTypes.JSON);
    if (json || JSON_LINES.contains(essence)) {
      return new BodyFormat(split != null ? Split.LINES : json ? Split.JSON_VALUES : Split.JSON_LINES, MediaTypes.JSON);
    }
    if (essence.equals(EVENT_BATCH)) {
      return new BodyFormat(split != null ? Split.LINES : Split.JSON_ARRAY, EVENT);
    }
    return new BodyFormat(split != null ? Split.LINES : Split.NONE, sent);
  }

  /** Returns the form of the values. The last two types are the defaults of curl and of JavaScript's fetch. */
  Input valueInput() {
    String essence = MediaTypes.essence(storedType);
    return essence.equals(MediaTypes.JSON) || essence.endsWith("+json") ? Input.JSON
        : essence.equals("application/x-www-form-urlencoded") || essence.equals("text/plain") ? Input.UNLABELLED
            : Input.BYTES;
  }

  /** Returns whether the media type is one with which clients send an envelope, on purpose or by default. */
  boolean mayBeEnvelope() {
    return split == Split.JSON_VALUES || valueInput() == Input.UNLABELLED;
  }

  /** Returns whether each record is a CloudEvent in the JSON event format. */
  boolean hasStructuredEvents() {
    return MediaTypes.essence(storedType).equals(EVENT);
  }

  /**
   * Returns whether the body must be converted to UTF-8 before it is split. Lines of plain text are converted only if
   * they have a byte order mark or are in UTF-16 or UTF-32, so that one stray byte does not fail a batch of log lines.
   */
  boolean splitsUtf8(byte[] body) throws IOException {
    return isPlainLines() ? BodyEncoding.needsConversion(body, storedType) : split != Split.NONE;
  }

  boolean isPlainLines() {
    return split == Split.LINES && !storedType.equals(MediaTypes.JSON);
  }

  /** Returns the stored type for records that were converted to UTF-8. */
  String convertedType() {
    return CHARSET.matcher(storedType).replaceAll("$1utf-8");
  }
}
