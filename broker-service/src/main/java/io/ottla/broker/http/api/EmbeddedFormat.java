package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The encoding of keys and values in the JSON of a request or a response. */
public enum EmbeddedFormat {
  /** Any JSON value; stored as its compact text. */
  JSON("application/vnd.kafka.json.v2+json"),
  /** Base64 strings. */
  BINARY("application/vnd.kafka.binary.v2+json"),
  /** Plain strings; stored as their UTF-8 bytes. */
  TEXT("application/vnd.kafka.text.v2+json"),
  /** For reads only. JSON data is returned as JSON, other data as text or base64 with the encoding's name. */
  AUTO("application/vnd.ottla.auto.v2+json"),
  /** Avro's JSON encoding; stored in the schema registry's wire format, as are the next two formats. */
  AVRO("application/vnd.kafka.avro.v2+json"),
  /** Protobuf's JSON mapping. */
  PROTOBUF("application/vnd.kafka.protobuf.v2+json"),
  /** JSON that has a JSON Schema. */
  JSONSCHEMA("application/vnd.kafka.jsonschema.v2+json");

  private final String mediaType;

  EmbeddedFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  public String mediaType() {
    return mediaType;
  }

  /** Returns whether the format needs the schema registry. Of all readers, only a consumer can have such a format. */
  public boolean usesRegistry() {
    return this == AVRO || this == PROTOBUF || this == JSONSCHEMA;
  }

  /**
   * Returns the format with this media type, unless it uses the registry. The media type must be in lower case and have
   * no parameters.
   */
  public static @Nullable EmbeddedFormat named(String mediaType) {
    for (EmbeddedFormat format : values()) {
      if (format.mediaType.equals(mediaType) && !format.usesRegistry()) {
        return format;
      }
    }
    return null;
  }

  /** Returns the format with this {@link #shortName}, unless it uses the registry. */
  public static @Nullable EmbeddedFormat ofShortName(String name) {
    return Arrays.stream(values()).filter(format -> format.shortName().equals(name) && !format.usesRegistry())
        .findFirst().orElse(null);
  }

  public String shortName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the format of a produce request. Plain {@code application/json} means JSON. */
  public static EmbeddedFormat ofContentType(@Nullable String header) {
    String essence = MediaTypes.essence(header);
    EmbeddedFormat format = essence.equals(MediaTypes.JSON) ? JSON : named(essence);
    if (format == null || format == AUTO) {
      throw ErrorCode.UNSUPPORTED_V2_MEDIA_TYPE.exception(
          "Content-Type is " + (header == null ? "missing" : "'" + header + "'")
              + ", but must be one of " + MediaTypes.JSON + ", " + JSON.mediaType + ", " + BINARY.mediaType + ", "
              + TEXT.mediaType + ", or the media type of avro, protobuf or jsonschema" + (essence.contains(".v1+")
                  ? "; version 1 of the API is not supported."
                  : "; with curl: -H 'Content-Type: application/json'."));
    }
    return format;
  }
}
