package io.ottla.cli.bench;

import java.util.Locale;

/** How a drain asks for records. */
public enum ReadFormat {
  /** Record batches as they are stored, which is what Kafka's consumer gets. */
  BATCHES("application/vnd.kafka.records.v1+octet-stream"),
  /** Base64 in JSON. */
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
