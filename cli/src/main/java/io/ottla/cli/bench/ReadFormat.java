package io.ottla.cli.bench;

import java.util.Locale;

/** The format in which the consume benchmark requests records. */
public enum ReadFormat {
  /** Record batches in their stored format, as Kafka's consumer receives them. */
  BATCHES("application/vnd.kafka.records.v1+octet-stream"),
  /** JSON with Base64-encoded keys and values. */
  BINARY(RecordFormat.BINARY.mediaType()),
  JSON(RecordFormat.JSON.mediaType());

  private final String mediaType;

  ReadFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  String mediaType() {
    return mediaType;
  }
}
