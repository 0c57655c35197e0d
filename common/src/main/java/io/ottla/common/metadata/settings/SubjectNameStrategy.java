package io.ottla.common.metadata.settings;

import org.jspecify.annotations.Nullable;

/** Derives the subject of a key or value, as the strategies of Confluent's serializers do. */
public enum SubjectNameStrategy {
  TOPIC_NAME,
  RECORD_NAME,
  TOPIC_RECORD_NAME;

  /** Returns the name of the class that implements this strategy in Confluent's serializers. */
  String confluentClass() {
    return "io.confluent.kafka.serializers.subject." + switch (this) {
      case TOPIC_NAME -> "TopicNameStrategy";
      case RECORD_NAME -> "RecordNameStrategy";
      case TOPIC_RECORD_NAME -> "TopicRecordNameStrategy";
    };
  }

  /**
   * Returns the subject, or null if this strategy needs a record name and there is none.
   *
   * @param recordName the full name of an Avro record or Protobuf message, or the title of a JSON Schema
   */
  public @Nullable String subject(String topic, RecordPart part, @Nullable String recordName) {
    return switch (this) {
      case TOPIC_NAME -> topic + "-" + part.label();
      case RECORD_NAME -> recordName;
      case TOPIC_RECORD_NAME -> recordName == null ? null : topic + "-" + recordName;
    };
  }
}
