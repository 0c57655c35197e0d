package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.records.produce.SchemaOptions;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the fields with which the key or value of a v3 record selects a schema from the registry. */
final class PartSchema {
  private static final String JSON_SCHEMA = "JSONSCHEMA";

  private PartSchema() {
  }

  /**
   * Removes the fields of the selection, and returns it, or null if the key or value has no schema.
   *
   * @param members the fields of the key or value, each as compact JSON
   * @param type the field {@code type} in upper case, or null
   */
  static @Nullable SchemaChoice take(Map<String, byte[]> members, @Nullable String type) {
    SchemaType schemaType = schemaType(type);
    if (members.isEmpty() && schemaType == null) {
      return null;
    }
    String subject = text(members, "subject");
    SubjectNameStrategy strategy = strategy(text(members, "subject_name_strategy"));
    Integer id = number(members, "schema_id");
    Integer version = number(members, "schema_version");
    String schema = text(members, "schema");
    SchemaChoice choice = new SchemaChoice(schemaType, subject, strategy, id, version, schema);
    if (choice.equals(SchemaChoice.LATEST)) {
      return null;
    }
    if (schemaType == null && (type != null || schema != null)) {
      throw RecordDocument.rejected("With a schema, 'type' must be AVRO, PROTOBUF or JSONSCHEMA.");
    }
    if (subject != null && strategy != null) {
      throw RecordDocument.rejected("'subject' cannot be combined with 'subject_name_strategy'.");
    }
    if (Stream.of(id, version, schema).filter(Objects::nonNull).count() > 1) {
      throw RecordDocument.rejected("Only one of 'schema_id', 'schema_version' and 'schema' may be present.");
    }
    return choice;
  }

  /** Returns the name of a type in requests and reports. */
  static String name(SchemaType type) {
    return type == SchemaType.JSON ? JSON_SCHEMA : type.name();
  }

  private static @Nullable SchemaType schemaType(@Nullable String type) {
    return switch (type) {
      case "AVRO" -> SchemaType.AVRO;
      case "PROTOBUF" -> SchemaType.PROTOBUF;
      case JSON_SCHEMA -> SchemaType.JSON;
      case null, default -> null;
    };
  }

  private static @Nullable SubjectNameStrategy strategy(@Nullable String name) {
    try {
      return name == null ? null : SubjectNameStrategy.valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw RecordDocument.rejected("'subject_name_strategy' must be TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME.");
    }
  }

  private static @Nullable String text(Map<String, byte[]> members, String name) {
    byte[] json = members.remove(name);
    if (json == null || RecordDocument.isNull(json)) {
      return null;
    }
    String text = RecordDocument.text(json);
    if (text == null) {
      throw RecordDocument.rejected("'" + name + "' must be a string.");
    }
    return text;
  }

  private static @Nullable Integer number(Map<String, byte[]> members, String name) {
    byte[] json = members.remove(name);
    if (json == null || RecordDocument.isNull(json)) {
      return null;
    }
    Integer number = SchemaOptions.positiveNumber(
        Objects.requireNonNullElseGet(RecordDocument.text(json), () -> new String(json, StandardCharsets.UTF_8)));
    if (number == null) {
      throw RecordDocument.rejected("'" + name + "' must be a positive integer.");
    }
    return number;
  }
}
