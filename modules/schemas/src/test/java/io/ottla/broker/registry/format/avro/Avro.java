package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.common.memory.HeldMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Helpers for the tests of this package. Schemas and values are written with ' in place of ". */
final class Avro {
  private Avro() {
  }

  static String json(String text) {
    return text.replace('\'', '"');
  }

  static ParsedSchema parse(String schema, String... references) {
    SequencedMap<String, String> texts = new LinkedHashMap<>();
    Arrays.stream(references).forEach(text -> texts.put("reference" + texts.size(), json(text)));
    return new AvroFormat().parse(json(schema), texts, true);
  }

  static String record(String name, String... fields) {
    return "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
  }

  static String field(String name, String type) {
    return "{'name':'" + name + "','type':" + type + "}";
  }

  static String field(String name, String type, String defaultValue) {
    return "{'name':'" + name + "','type':" + type + ",'default':" + defaultValue + "}";
  }

  static byte[] encode(ParsedSchema schema, JsonMapping mapping, String json) {
    PayloadOutput out = output();
    schema.codec(List.of()).encode(inside(json.getBytes(UTF_8)), mapping, out, PayloadBudget.unlimitedMemory());
    return out.toByteArray();
  }

  static String decode(ParsedSchema schema, JsonMapping mapping, byte[] payload) {
    PayloadOutput out = output();
    schema.codec(List.of()).decode(inside(payload).asReadOnlyBuffer(), mapping, out, PayloadBudget.unlimitedMemory());
    return new String(out.toByteArray(), UTF_8);
  }

  static void validate(ParsedSchema schema, byte[] payload) {
    schema.codec(List.of()).validate(inside(payload), PayloadBudget.unlimitedMemory());
  }

  private static PayloadOutput output() {
    return new PayloadOutput(HeldMemory.unlimited(), 16 << 20);
  }

  /** Returns a buffer with an offset and a position, and with other bytes on both sides. */
  private static ByteBuffer inside(byte[] bytes) {
    return ByteBuffer.allocate(bytes.length + 12).put(2, bytes).slice(1, bytes.length + 1).position(1);
  }
}
