package io.ottla.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.common.memory.HeldMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shorthands for the tests of Protobuf schemas. Payloads are passed in the middle of a larger buffer. */
final class Protos {
  static final String PROTO3 = "syntax = \"proto3\";\n";

  private Protos() {
  }

  static ProtobufSchema parse(String text) {
    return parse(text, Map.of());
  }

  static ProtobufSchema parse(String text, Map<String, String> references) {
    return (ProtobufSchema) new ProtobufFormat().parse(text, new LinkedHashMap<>(references), true);
  }

  static ParsedSchema parseImported(String text) {
    return new ProtobufFormat().parse(text, new LinkedHashMap<>(), false);
  }

  static PayloadCodec codec(String text) {
    return parse(text).codec(List.of(0));
  }

  static void validate(PayloadCodec codec, byte[] payload) {
    codec.validate(embedded(payload), PayloadBudget.unlimitedMemory());
  }

  static byte[] encode(PayloadCodec codec, String json) {
    PayloadOutput out = outputAfterOneByte();
    codec.encode(embedded(json.getBytes(UTF_8)), JsonMapping.PLAIN, out, PayloadBudget.unlimitedMemory());
    return Arrays.copyOfRange(out.array(), 1, out.size());
  }

  static String decode(PayloadCodec codec, byte[] payload) {
    return decode(codec, payload, JsonMapping.PLAIN);
  }

  static String decode(PayloadCodec codec, byte[] payload, JsonMapping mapping) {
    PayloadOutput out = outputAfterOneByte();
    codec.decode(embedded(payload), mapping, out, PayloadBudget.unlimitedMemory());
    return new String(out.array(), 1, out.size() - 1, UTF_8);
  }

  private static PayloadOutput outputAfterOneByte() {
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 16 << 20);
    out.write(0);
    return out;
  }

  private static ByteBuffer embedded(byte[] bytes) {
    return ByteBuffer.allocate(bytes.length + 8).put(5, bytes).slice(2, bytes.length + 4).position(3)
        .limit(bytes.length + 3);
  }
}
