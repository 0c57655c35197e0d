package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How keys and values are written inside the JSON of a request or an answer. */
public enum EmbeddedFormat {
  /** Any JSON value; stored as its compact text. */
  JSON("application/vnd.kafka.json.v2+json"),
  /** Base64 strings. */
  BINARY("application/vnd.kafka.binary.v2+json"),
  /** Plain strings; stored as their UTF-8 bytes. */
  TEXT("application/vnd.kafka.text.v2+json"),
  /** For reading only: JSON where it is JSON, else text or Base64, marked as such. Shows every record. */
  AUTO("application/vnd.ottla.auto.v2+json");

  private final String mediaType;

  EmbeddedFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  /** The media type that names the format. */
  public String mediaType() {
    return mediaType;
  }

  /** The format a media type names, in lower case and without parameters, or null. */
  public static @Nullable EmbeddedFormat named(String mediaType) {
    for (EmbeddedFormat format : values()) {
      if (format.mediaType.equals(mediaType)) {
        return format;
      }
    }
    return null;
  }

  /** The name without what all of them share: {@code json}, {@code binary}, {@code text} or {@code auto}. */
  public String shortName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The format of a produce request. Plain {@code application/json} means JSON.
   *
   * @throws OttlaException 415 for a missing or other type
   */
  public static EmbeddedFormat ofContentType(@Nullable String header) {
    String essence = MediaTypes.essence(header);
    EmbeddedFormat format = essence.equals(MediaTypes.JSON) ? JSON : named(essence);
    if (format == null || format == AUTO) {
      throw ErrorCode.UNSUPPORTED_V2_MEDIA_TYPE.exception(
          "Content-Type is " + (header == null ? "missing" : "'" + header + "'")
              + ", but must be one of " + MediaTypes.JSON + ", " + JSON.mediaType + ", " + BINARY.mediaType + ", "
              + TEXT.mediaType + (essence.matches(".*(avro|protobuf|jsonschema|\\.v1\\+).*")
                  ? "; version 1 of the API and formats that need a schema registry are not supported."
                  : "; with curl: -H 'Content-Type: application/json'."));
    }
    return format;
  }
}
