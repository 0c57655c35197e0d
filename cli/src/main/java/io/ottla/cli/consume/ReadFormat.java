package io.ottla.cli.consume;

import io.ottla.cli.client.AutoFormat;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import java.util.List;
import java.util.Locale;

/** The format in which a command requests records. */
public enum ReadFormat {
  /** The stored bytes. */
  BINARY("application/vnd.kafka.binary.v2+json"),
  /** JSON for the typed parts of a topic's records, and the stored bytes for the other parts. */
  AUTO(AutoFormat.MEDIA_TYPE);

  private final String mediaType;

  ReadFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  String mediaType() {
    return mediaType;
  }

  /** Returns the format's name in the REST API. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the topic's keys arrive as text. The auto format has already made them JSON strings. */
  boolean fetchesTextKeys(Topics.Description topic) {
    return this == BINARY && topic.textKeys();
  }

  /** Parses the response to a read or a poll. */
  List<FetchedRecord> records(Reply page) {
    return this == BINARY ? FetchedRecord.listOf(page)
        : AutoFormat.records(page).valueStream().map(FetchedRecord::of).toList();
  }
}
