package io.ottla.broker.registry.format.protobuf;

import static io.ottla.broker.registry.format.protobuf.Protos.PROTO3;
import static io.ottla.broker.registry.format.protobuf.Protos.codec;
import static io.ottla.broker.registry.format.protobuf.Protos.decode;
import static io.ottla.broker.registry.format.protobuf.Protos.encode;
import static io.ottla.broker.registry.format.protobuf.Protos.validate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadCodec;
import java.util.HexFormat;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtobufCodecTest {
  private static final PayloadCodec ORDER = codec(PROTO3 + """
      import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
      import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
      import "google/protobuf/field_mask.proto"; import "google/protobuf/wrappers.proto";
      message Order {
        int32 order_id = 1; string note = 2; repeated Line lines = 3; map<int32, Line> by_number = 4;
        oneof payment { string card = 5; Order parent = 6; }
        uint64 total = 7; float ratio = 8; bytes raw = 9; State state = 10; repeated sint32 deltas = 11;
        google.protobuf.Any any = 12; google.protobuf.Value extra = 13; google.protobuf.Timestamp at = 14;
        google.protobuf.Duration ttl = 15; google.protobuf.FieldMask mask = 16; google.protobuf.BoolValue paid = 17;
      }
      message Line { string sku = 1; int32 count = 2; }
      enum State { NEW = 0; DONE = 1; }""");
  private static final PayloadCodec LEGACY = codec("""
      message A { required int32 id = 1; optional E e = 2; optional group G = 3 { required bool b = 4; }
        extensions 10 to 12; }
      enum E { X = 1; }
      extend A { optional string label = 10; }""");

  @Test
  void theMappingsDifferInNamesAndDefaults() {
    PayloadCodec codec = codec(
        PROTO3 + "message A { int64 order_id = 1; bool is_paid = 2; repeated A more = 3; optional int32 n = 4; }");
    byte[] payload = encode(codec, "{\"orderId\":9007199254740993,\"is_paid\":false,\"more\":null}");
    assertThat(decode(codec, payload)).isEqualTo("{\"order_id\":\"9007199254740993\"}");
    assertThat(decode(codec, payload, JsonMapping.PROXY))
        .isEqualTo("{\"orderId\":\"9007199254740993\",\"isPaid\":false,\"more\":[]}");
  }

  @Test
  void theBytesDoNotDependOnTheOrderOfMembers() {
    assertThat(encode(ORDER, "{\"total\":0,\"lines\":[{\"count\":2,\"sku\":\"a\"}],\"note\":\"b\",\"order_id\":1}"))
        .isEqualTo(hex("0801 120162 1a05 0a0161 1002"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"order_id":"7","total":1.8446744073709551615e19} | {"order_id":7,"total":"18446744073709551615"}
      {"order_id":7.0,"state":1,"raw":"-_8"}            | {"order_id":7,"raw":"+/8=","state":"DONE"}
      {"ratio":"-Infinity","state":7,"card":""}         | {"card":"","ratio":"-Infinity","state":7}
      {"at":"2026-01-01T01:00:00.5+01:00","ttl":"-0.5s"} | {"at":"2026-01-01T00:00:00.500Z","ttl":"-0.500s"}
      {"mask":"a.fooBar,b","paid":false,"extra":null}   | {"extra":null,"mask":"a.fooBar,b","paid":false}
      {"extra":{"a":[1,"x",null,{},[]]}}                | {"extra":{"a":[1.0,"x",null,{},[]]}}
      {"note":"é","any":{"sku":"a","@type":"x/Line"}}   | {"note":"é","any":{"@type":"x/Line","sku":"a"}}
      {"any":{"value":"1s","@type":"/google.protobuf.Duration"}} | {"any":{"@type":"/google.protobuf.Duration","value":"1s"}}
      {"any":{"any":{},"@type":"x/Order"}}              | {"any":{"@type":"x/Order","any":{}}}
      """)
  void everyFormOfInputIsAccepted(String input, String output) {
    byte[] payload = encode(ORDER, input);
    validate(ORDER, payload);
    assertThat(decode(ORDER, payload)).isEqualTo(output);
    assertThat(encode(ORDER, output)).isEqualTo(payload);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"lines":[{},{"skew":"a"}]}       | /lines/1/skew      | no such field
      {"lines":[null]}                  | /lines/0           | expected an object
      {"by_number":{"1":{"count":1.5}}} | /by_number/1/count | fraction
      {"by_number":{"1":{},"01":{}}}    | /by_number/01      | twice
      {"order_id":1,"orderId":1}        | /order_id          | twice
      {"order_id":2147483648}           | /order_id          | range
      {"order_id":1e999999999}          | /order_id          | range
      {"total":-1}                      | /total             | range
      {"total":"18446744073709551616"}  | /total             | range
      {"ratio":1e39}                    | /ratio             | range
      {"note":7}                        | /note              | expected a string
      {"note":"\\ud800"}                | /note              | surrogate
      {"state":"OLD"}                   | /state             | no value
      {"raw":"*"}                       | /raw               | base64
      {"card":"a","parent":{}}          | /parent            | same oneof
      {"at":"yesterday"}                | /at                | RFC 3339
      {"any":{"@type":"x/Other"}}       | /any/@type         | type URL
      {"any":{"sku":"a"}}               | /any               | @type
      []                                | ''                 | expected an object
      {} {}                             | ''                 | more than one
      {"note":                          | ''                 | not valid JSON
      """)
  void anInvalidValueNamesItsField(String json, String pointer, String reason) {
    assertRejected(() -> encode(ORDER, json), pointer, reason);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      1a00 1a03 0a01ff           | /lines/1/sku      | UTF-8
      2207 0805 1203 0a01ff      | /by_number/5/sku  | UTF-8
      0d00000000                 | /order_id         | wire type
      12ffffffff07               | /note             | ends in the middle
      12ffffffffffffffffff01     | /note             | ends in the middle
      08ffffffffffffffffffff01   | /order_id         | longer than 10 bytes
      0801 00                    | ''                | field number 0
      0c                         | ''                | group
      """)
  void aMalformedPayloadNamesItsField(String payload, String pointer, String reason) {
    assertRejected(() -> validate(ORDER, hex(payload)), pointer, reason);
    assertRejected(() -> decode(ORDER, hex(payload)), pointer, reason);
  }

  @Test
  void anUnknownFieldFailsValidationButNotDecoding() {
    assertRejected(() -> validate(ORDER, hex("1a02 1801")), "/lines/0", "Line has no field with the number 3");
    assertThat(decode(ORDER, hex("1a02 1801"))).isEqualTo("{\"lines\":[{}]}");
  }

  @Test
  void repeatedOccurrencesAreMergedAsInProtobufsLibraries() {
    byte[] payload = hex("5802 0801 5a020304 0802 3203120161 2a0162 32020805 32023801 22020801 2206080112021003");
    assertThat(decode(ORDER, payload))
        .isEqualTo("{\"order_id\":2,\"by_number\":{\"1\":{\"count\":3}},\"parent\":{\"order_id\":5,\"total\":\"1\"},"
            + "\"deltas\":[1,-2,2]}");
  }

  @Test
  void proto2HasRequiredFieldsClosedEnumsGroupsAndExtensions() {
    String json = "{\"id\":0,\"g\":{\"b\":true},\"[label]\":\"x\"}";
    assertThat(encode(LEGACY, json)).isEqualTo(hex("0800 1b20011c 520178"));
    assertThat(decode(LEGACY, encode(LEGACY, json))).isEqualTo(json);
    validate(LEGACY, hex("0800 5801"));
    assertRejected(() -> encode(LEGACY, "{\"id\":null}"), "/id", "required");
    assertRejected(() -> encode(LEGACY, "{\"id\":1,\"e\":2}"), "/e", "no value");
    assertRejected(() -> validate(LEGACY, hex("0800 1b1c")), "/g/b", "required");
    assertRejected(() -> decode(LEGACY, hex("0800 1b1c")), "/g/b", "required");
    assertRejected(() -> validate(LEGACY, hex("0800 1002")), "/e", "no value");
  }

  @Test
  void aTypeWithAWellKnownNameAndOtherFieldsIsAnObject() {
    PayloadCodec codec = codec(PROTO3 + "package google.protobuf; message Timestamp { string text = 1; }");
    assertThat(decode(codec, hex("0a0161"))).isEqualTo("{\"text\":\"a\"}");
  }

  @Test
  void fieldsWithTheSameJsonNameStayDistinct() {
    PayloadCodec codec = codec(PROTO3 + "message A { int32 a_b = 1; int32 aB = 2; }");
    assertThat(decode(codec, hex("0801 1002"), JsonMapping.PROXY)).isEqualTo("{\"a_b\":1,\"aB\":2}");
  }

  @Test
  void valuesNestOneHundredLevels() {
    String deepest = "{\"parent\":".repeat(99) + "{}" + "}".repeat(99);
    byte[] payload = encode(ORDER, deepest);
    validate(ORDER, payload);
    assertThat(decode(ORDER, payload)).isEqualTo(deepest);
    byte[] deeper = hex("32%02x%02x".formatted((payload.length & 0x7f) | 0x80, payload.length >> 7)
        + HexFormat.of().formatHex(payload));
    assertTooDeep(() -> validate(ORDER, deeper));
    assertTooDeep(() -> decode(ORDER, deeper));
    assertTooDeep(() -> encode(ORDER, "{\"parent\":" + deepest + "}"));
    assertTooDeep(() -> encode(ORDER, "{\"extra\":" + "[".repeat(100_000)));
    assertTooDeep(() -> validate(LEGACY, hex("5b".repeat(100_000))));
  }

  private static void assertTooDeep(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(InvalidPayloadException.class).hasMessageContaining("100 levels");
  }

  private static void assertRejected(ThrowingCallable call, String pointer, String reason) {
    assertThatThrownBy(call).hasMessageContaining(reason).isInstanceOfSatisfying(InvalidPayloadException.class,
        e -> assertThat(e.jsonPointer()).isEqualTo(pointer));
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }
}
