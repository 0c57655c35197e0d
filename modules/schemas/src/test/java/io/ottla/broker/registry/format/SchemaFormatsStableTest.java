package io.ottla.broker.registry.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.avro.AvroFormat;
import io.ottla.broker.registry.format.jsonschema.JsonSchemaFormat;
import io.ottla.broker.registry.format.protobuf.ProtobufFormat;
import io.ottla.common.memory.HeldMemory;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The texts that identify a schema, and the conversions between JSON and payloads. The expected values are those of
 * release 0.4.0 and must never change.
 */
class SchemaFormatsStableTest {
  private static final String NUMBERS = """
      [1.0, 1.10, 100.0, 1e3, 1E+400, 1e-7, -0.0, -0, 123456789012345678901234567890, 0.12345678901234567890123]""";
  private static final String TEXT = """
      "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\t\\n\\f\\u001f\\u007f\\"\\\\\"""";

  private static ParsedSchema parse(SchemaFormat format, String text) {
    return format.parse(text, new LinkedHashMap<>(), true);
  }

  /** Returns the different texts among the canonical, normalized, lookup and serialized texts, in that order. */
  private static String texts(SchemaFormat format, String text) {
    ParsedSchema schema = parse(format, text.replace("NUMBERS", NUMBERS).replace("TEXT", TEXT));
    return Stream.of(schema.canonicalText(), schema.normalizedText(), schema.lookupText(), schema.serializedText())
        .distinct().map(one -> one + "\n").collect(joining());
  }

  /** Returns a line for each line of JSON: the payload, and the JSON that the payload decodes to. */
  private static String payloads(SchemaFormat format, String schema, JsonMapping mapping, String lines) {
    PayloadCodec codec = parse(format, schema).codec(format instanceof ProtobufFormat ? List.of(0) : List.of());
    return lines.replace("NUMBERS", NUMBERS).replace("TEXT", TEXT).lines()
        .map(line -> roundTrip(codec, mapping, line) + "\n").collect(joining());
  }

  private static String roundTrip(PayloadCodec codec, JsonMapping mapping, String json) {
    PayloadOutput payload = new PayloadOutput(HeldMemory.unlimited(), 1 << 20);
    try {
      codec.encode(ByteBuffer.wrap(json.getBytes(UTF_8)), mapping, payload, PayloadBudget.unlimitedMemory());
    } catch (InvalidPayloadException e) {
      return "rejected";
    }
    PayloadOutput decoded = new PayloadOutput(HeldMemory.unlimited(), 1 << 20);
    codec.decode(ByteBuffer.wrap(payload.toByteArray()), mapping, decoded, PayloadBudget.unlimitedMemory());
    return HexFormat.of().formatHex(payload.toByteArray()) + " " + new String(decoded.toByteArray(), UTF_8);
  }

  @Test
  void avroSchema() {
    assertThat(texts(new AvroFormat(), """
        {"z": [1.0, 1.10, 1e3, 1e-7, -0.0, 9223372036854775807, 0.12345678901234567890123], "fields": [
          {"default": 1.10, "type": "double", "name": "d", "y": {"b": 1, "a": false}, "aliases": ["q", "p"]},
          {"name": "f", "type": "float", "default": 1e3},
          {"name": "s", "type": {"type": "string"}, "default": TEXT},
          {"name": "m", "type": {"values": "long", "type": "map"}, "default": {"b": 9007199254740993, "a": -0}},
          {"name": "n", "type": {"scale": 2, "precision": 9, "logicalType": "decimal", "type": "bytes"}}],
         "doc": TEXT, "name": "a.R", "type": "record", "b": true}
        """)).isEqualTo("""
        {"type":"record","name":"R","namespace":"a","doc":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\",\
        "fields":[{"name":"d","type":"double","default":1.1,"aliases":["q","p"],"y":{"b":1,"a":false}},\
        {"name":"f","type":"float","default":1000.0},{"name":"s","type":"string",\
        "default":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\"},{"name":"m","type":{"type":"map",\
        "values":"long"},"default":{"b":9007199254740993,"a":0}},{"name":"n","type":{"type":"bytes","scale":2,\
        "precision":9,"logicalType":"decimal"}}],"z":[1.0,1.1,1000.0,1.0E-7,-0.0,9223372036854775807,\
        0.12345678901234568],"b":true}
        {"type":"record","name":"R","namespace":"a","doc":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\",\
        "fields":[{"name":"d","type":"double","default":1.1,"aliases":["q","p"],"y":{"a":false,"b":1}},\
        {"name":"f","type":"float","default":1000.0},{"name":"s","type":"string",\
        "default":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\"},{"name":"m","type":{"type":"map",\
        "values":"long"},"default":{"b":9007199254740993,"a":0}},{"name":"n","type":{"type":"bytes",\
        "logicalType":"decimal","precision":9,"scale":2}}],"b":true,"z":[1.0,1.1,1000.0,1.0E-7,-0.0,\
        9223372036854775807,0.12345678901234568]}
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void jsonSchema() {
    assertThat(texts(new JsonSchemaFormat(), """
        {"type": "object", "title": TEXT, "required": ["b", "a"], "properties": {
          "b": {"enum": NUMBERS}, "😀": {"multipleOf": 0.010, "maximum": 1e2, "default": null}, "a": true}}
        """)).isEqualTo("""
        {"type":"object","title":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\","required":["b","a"],\
        "properties":{"b":{"enum":[1.0,1.10,100.0,1E+3,1E+400,1E-7,0.0,0,123456789012345678901234567890,\
        0.12345678901234567890123]},"😀":{"multipleOf":0.010,"maximum":1E+2,"default":null},"a":true}}
        {"properties":{"a":true,"b":{"enum":[1.0,1.10,100.0,1E+3,1E+400,1E-7,0.0,0,\
        123456789012345678901234567890,0.12345678901234567890123]},"😀":{"default":null,"maximum":1E+2,\
        "multipleOf":0.010}},"required":["b","a"],"title":"é😀😀//<LS>\\u0000\\b\\t\\n\\f\\u001F\u007f\\"\\\\",\
        "type":"object"}
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void protobufSchema() {
    assertThat(texts(new ProtobufFormat(), """
        syntax = "proto2"; message M { optional string s = 2 [default = "é😀/\\n", json_name = "é"];
        optional double d = 1 [default = 1e3]; }
        """)).isEqualTo("""
        syntax = "proto2";

        message M {
          optional string s = 2 [
            default = "é😀/\\n",
            json_name = "é"
          ];
          optional double d = 1 [default = 1e3];
        }

        syntax = "proto2";

        message M {
          optional double d = 1 [default = 1000];
          optional string s = 2 [
            default = "é😀/\\n",
            json_name = "é"
          ];
        }

        CgdkZWZhdWx0IjAKAU0SFwoBcxgCIAEoCToIw6nwn5iALwpSAsOpEhIKAWQYASABKAE6BDEwMDBSAWQ=
        """);
  }

  @Test
  void avroPayloads() {
    String schema = """
        {"type": "record", "name": "R", "fields": [
          {"name": "v", "type": ["null", "long", "string", {"type": "map", "values": "int"}], "default": null},
          {"name": "d", "type": {"type": "array", "items": "double"}, "default": []},
          {"name": "f", "type": "float", "default": 0.1},
          {"name": "n", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2},
           "default": "\\u00ff"}]}
        """;
    assertThat(payloads(new AvroFormat(), schema, JsonMapping.PLAIN, """
        {"v": TEXT}
        {"v": "\\uD800"}
        {"v": 9223372036854775807, "f": 16777217, "n": 1234567890123456789012345.60}
        {"v": 9223372036854775808}
        {"n": 1e3, "f": 1.00000017881393421514957253748434595763683319091796875001, "v": 1e3}
        {"v": 1.0, "f": -0.0, "n": -0.0}
        {"d": [1.0, 1e3, -0.0, -0, 2e23, 1e-7, 123456789012345678901234567890, 0.12345678901234567890123]}
        {"d": [1E+400]}
        {"v": {"b": 1, "😀": 2, "a": 3}}
        {"v": {"a": 1, "a": 2}}
        {"v": 1, "v": 2}
        {"v": 1} 2
        """) + payloads(new AvroFormat(), schema, JsonMapping.PROXY, """
        {"v": {"string": TEXT}, "d": [1e3], "f": 1.10, "n": "\\u0000\\b\\u001f/\\u007f\\u0080\\u00ff"}
        """)).isEqualTo("""
        0430c3a9f09f9880f09f98802f2fe280a80008090a0c1f7f225c00cdcccc3d02ff \
        {"v":"é😀😀//<LS>\\u0000\\u0008\\t\\n\\u000c\\u001f\u007f\\"\\\\","d":[],"f":0.1,"n":"-0.01"}
        rejected
        02feffffffffffffffff01000000804b16661efdf158f2a82c9f4b80 {"v":9223372036854775807,"d":[],"f":1.6777216E7,\
        "n":"1234567890123456789012345.60"}
        rejected
        02d00f000100803f060186a0 {"v":1000,"d":[],"f":1.0000001,"n":"1000.00"}
        020200000000800200 {"v":1,"d":[],"f":-0.0,"n":"0.00"}
        0010000000000000f03f0000000000408f4000000000000000800000000000000080f64ae1c7022dc54448afbc9af2d77a3e3e376\
        cff90eef8455ff64637dd9abf3f00cdcccc3d02ff {"v":null,"d":[1.0,1000.0,-0.0,-0.0,2.0E23,1.0E-7,\
        1.2345678901234568E29,0.12345678901234568],"f":0.1,"n":"-0.01"}
        rejected
        060602620208f09f9880040261060000cdcccc3d02ff {"v":{"b":1,"😀":2,"a":3},"d":[],"f":0.1,"n":"-0.01"}
        rejected
        rejected
        rejected
        0430c3a9f09f9880f09f98802f2fe280a80008090a0c1f7f225c020000000000408f4000cdcc8c3f0e00081f2f7f80ff \
        {"v":{"string":"é😀😀//<LS>\\u0000\\u0008\\t\\n\\u000c\\u001f\u007f\\"\\\\"},"d":[1000.0],"f":1.1,\
        "n":"\\u0000\\u0008\\u001f/\u007f\u0080ÿ"}
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void protobufPayloads() {
    String schema = """
        syntax = "proto3";
        import "google/protobuf/struct.proto";
        message M { string the_text = 1; sint64 l = 2; uint64 u = 3; repeated double d = 4; float f = 5; bytes b \
        = 6;
          map<string, int32> m = 7; google.protobuf.Value v = 8; }
        """;
    assertThat(payloads(new ProtobufFormat(), schema, JsonMapping.PLAIN, """
        {"the_text": TEXT}
        {"the_text": "\\uD800"}
        {"u": 18446744073709551615, "l": "-9223372036854775808", "f": 16777217, "b": "/+8="}
        {"l": 9223372036854775808}
        {"l": 1e3, "u": 1.0, "f": 1.00000017881393421514957253748434595763683319091796875001}
        {"d": [1.0, 1e3, -0.0, -0, 2e23, 1e-7, 123456789012345678901234567890, 0.12345678901234567890123]}
        {"d": [1E+400]}
        {"m": {"b": 1, "😀": 2, "a": 3}, "v": {"z": [1.10, null], "a": true}}
        {"m": {"a": 1, "a": 2}}
        {"l": 1, "l": 2}
        {"l": 1} 2
        """) + payloads(new ProtobufFormat(), schema, JsonMapping.PROXY, """
        {"theText": TEXT, "l": 9007199254740993, "f": -0.0}
        """)).isEqualTo("""
        0a18c3a9f09f9880f09f98802f2fe280a80008090a0c1f7f225c \
        {"the_text":"é😀😀//\\u2028\\u0000\\b\\t\\n\\f\\u001f\u007f\\"\\\\","l":"0","u":"0","d":[],"f":0.0,\
        "b":"","m":{}}
        rejected
        10ffffffffffffffffff0118ffffffffffffffffff012d0000804b3202ffef {"the_text":"","l":"-9223372036854775808",\
        "u":"18446744073709551615","d":[],"f":1.6777216E7,"b":"/+8=","m":{}}
        rejected
        10d00f18012d0100803f {"the_text":"","l":"1000","u":"1","d":[],"f":1.0000001,"b":"","m":{}}
        2240000000000000f03f0000000000408f4000000000000000800000000000000080f64ae1c7022dc54448afbc9af2d77a3e3e376\
        cff90eef8455ff64637dd9abf3f {"the_text":"","l":"0","u":"0","d":[1.0,1000.0,-0.0,-0.0,2.0E23,1.0E-7,\
        1.2345678901234568E29,0.12345678901234568],"f":0.0,"b":"","m":{}}
        rejected
        3a050a016210013a080a04f09f988010023a050a0161100342232a210a160a017a1211320f0a09119a9999999999f13f0a0208000\
        a070a016112022001 {"the_text":"","l":"0","u":"0","d":[],"f":0.0,"b":"","m":{"a":3,"b":1,"😀":2},\
        "v":{"a":true,"z":[1.1,null]}}
        rejected
        rejected
        rejected
        0a18c3a9f09f9880f09f98802f2fe280a80008090a0c1f7f225c1082808080808080202d00000080 \
        {"theText":"é😀😀//\\u2028\\u0000\\b\\t\\n\\f\\u001f\u007f\\"\\\\","l":"9007199254740993","u":"0","d":[],\
        "f":-0.0,"b":"","m":{}}
        """);
  }

  @Test
  void jsonSchemaPayloads() {
    assertThat(payloads(new JsonSchemaFormat(), "{}", JsonMapping.PLAIN, """
        { "b": [1.0, 1E+400, -0.0], "a": "é😀\\/\\u2028" }
        "\\uD800"
        {"a": 1, "a": 2}
        1 2
        """)).isEqualTo("""
        7b2262223a5b312e302c31452b3430302c2d302e305d2c2261223a22c3a9f09f98805c2f5c7532303238227d {"b":[1.0,\
        1E+400,-0.0],"a":"é😀\\/\\u2028"}
        225c754438303022 "\\uD800"
        rejected
        rejected
        """);
  }
}
