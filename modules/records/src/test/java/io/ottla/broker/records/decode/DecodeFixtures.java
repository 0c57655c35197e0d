package io.ottla.broker.records.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Schemas, and values whose bytes follow the formats' specifications. */
public final class DecodeFixtures {
  public static final int ORDER_ID = 1;
  private static final String ORDER = """
      {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},\
      {"name":"note","type":["null","string"],"default":null}]}""";

  private DecodeFixtures() {
  }

  public static UUID guid(int id) {
    return new UUID(5, id);
  }

  /** Returns the records that register a schema as the first version of a subject. */
  public static List<MetadataRecord> schema(String subject, int id, SchemaType type, String text) {
    return List.of(new MetadataRecord.RegisteredSchemaRecord(id, guid(id), type, text, List.of(), null),
        new MetadataRecord.SubjectVersionRecord(subject, 1, id));
  }

  public static List<MetadataRecord> orderSchema(String subject) {
    return schema(subject, ORDER_ID, SchemaType.AVRO, ORDER);
  }

  /** Returns the records that register an array whose items are stored in one byte, and have 2 KB of JSON. */
  public static List<MetadataRecord> wideSchema(String subject, int id) {
    return schema(subject, id, SchemaType.AVRO, """
        {"type":"array","items":{"type":"record","name":"W","fields":[{"name":"%s","type":"int"}]}}"""
        .formatted("f".repeat(2_000)));
  }

  /** Returns a value of {@link #wideSchema} with fewer than 8,192 items. */
  public static byte[] wide(int id, int items) {
    return Arrays.copyOf(framed(id, 0x80 | (2 * items), items >> 6), 5 + 2 + items + 1);
  }

  public static MetadataRecord typed(String topic) {
    return new MetadataRecord.ConfigRecord(ConfigResource.topic(topic), "value.schema.validation", "id");
  }

  public static byte[] framed(int id, int... payload) {
    ByteBuffer data = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id);
    for (int one : payload) {
      data.put((byte) one);
    }
    return data.array();
  }

  /** Returns an order with an id below 64 and the note "x". */
  public static byte[] order(int id) {
    return framed(ORDER_ID, 2 * id, 2, 2, 'x');
  }

  public static String orderJson(int id) {
    return "{\"id\":" + id + ",\"note\":\"x\"}";
  }

  /** Returns the JSON of a field, or else its error. */
  public static String text(@Nullable DecodedField field) {
    return switch (field) {
      case null -> "stored";
      case DecodedField.Json decoded -> new String(decoded.json(), UTF_8);
      case DecodedField.Failed failed -> failed.message();
    };
  }
}
