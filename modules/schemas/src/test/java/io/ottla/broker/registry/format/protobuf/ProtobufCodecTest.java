package io.ottla.broker.registry.format.protobuf;

import static io.ottla.broker.registry.format.protobuf.Protos.PROTO3;
import static io.ottla.broker.registry.format.protobuf.Protos.codec;
import static io.ottla.broker.registry.format.protobuf.Protos.decode;
import static io.ottla.broker.registry.format.protobuf.Protos.encode;
import static io.ottla.broker.registry.format.protobuf.Protos.parse;
import static io.ottla.broker.registry.format.protobuf.Protos.validate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.protobuf.codec.MessageTypes;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

final class ProtobufCodecTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final ProtobufSchema SCHEMA = parse(PROTO3 + """
      import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
      import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
      import "google/protobuf/field_mask.proto"; import "google/protobuf/wrappers.proto";
      message Order {
        int32 order_id = 1; string note = 2; repeated Line lines = 3; map<int32, Line> by_number = 4;
        oneof payment { string card = 5; Order parent = 6; }
        uint64 total = 7; float ratio = 8; bytes raw = 9; State state = 10; repeated sint32 deltas = 11;
        google.protobuf.Any any = 12; google.protobuf.Value extra = 13; google.protobuf.Timestamp at = 14;
        google.protobuf.Duration ttl = 15; google.protobuf.FieldMask mask = 16; google.protobuf.BoolValue paid = 17;
        double weight = 18; map<uint32, google.protobuf.Timestamp> times = 19;
      }
      message Line { string sku = 1; int32 count = 2; }
      enum State { NEW = 0; DONE = 1; }""");
  private static final PayloadCodec ORDER = SCHEMA.codec(List.of(0));
  private static final PayloadCodec LEGACY = codec("""
      message A { required int32 id = 1; optional E e = 2; optional group G = 3 { required bool b = 4; }
        extensions 10 to 12; }
      enum E { X = 1; }
      extend A { optional string label = 10; }""");

  @Test
  void bothMappingsIncludeDefaultValuesAndDifferInNames() {
    PayloadCodec codec = codec(
        PROTO3 + "message A { int64 order_id = 1; bool is_paid = 2; repeated A more = 3; optional int32 n = 4; }");
    byte[] payload = encode(codec, "{\"orderId\":9007199254740993,\"is_paid\":false,\"more\":null}");
    assertThat(decode(codec, payload)).isEqualTo("{\"order_id\":\"9007199254740993\",\"is_paid\":false,\"more\":[]}");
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
      {"note":"é","any":{"sku":"a","@type":"x/Line"}}   | {"note":"é","any":{"@type":"x/Line","sku":"a","count":0}}
      {"any":{"value":"1s","@type":"/google.protobuf.Duration"}} | {"any":{"@type":"/google.protobuf.Duration","value":"1s"}}
      {"any":{},"ratio":7.038531e-26,"weight":-0.0}     | {"ratio":7.038531E-26,"any":{},"weight":-0.0}
      {"total":0e-999999999,"weight":"1e2","state":1.0} | {"state":"DONE","weight":100.0}
      {"times":{"4294967295":"0001-01-01T00:00:00Z"}}   | {"times":{"4294967295":"0001-01-01T00:00:00Z"}}
      {"extra":[9007199254740992,123456789012345670000]} | {"extra":[9.007199254740992E15,1.2345678901234567E20]}
      {"extra":[184467440737095516160,-0.0, 1 ]}        | {"extra":[1.844674407370955E20,-0.0,1.0]}
      {"extra":{"a":-184467440737095516160.5}}          | {"extra":{"a":-1.844674407370955E20}}
      """)
  void everyFormOfInputIsAccepted(String input, String output) {
    byte[] payload = encode(ORDER, input);
    validate(ORDER, payload);
    assertThat(withoutDefaults(decode(ORDER, payload))).isEqualTo(output);
    assertThat(encode(ORDER, decode(ORDER, payload))).isEqualTo(payload);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {note:a}                                 | ''            | not valid JSON
      {} {}                                    | ''            | more than one
      {"note":"a","note":"b"}                  | /note         | twice
      {"order_id":0,"orderId":1}               | /orderId      | twice
      {"extra":{"a":1,"a":2}}                  | /extra/a      | twice
      {"by_number":{"1":{},"01":{}}}           | /by_number/01 | leading zeros
      {"note":7}                               | /note         | expected a string
      {"note":"\\ud800"}                       | /note         | surrogate
      {"paid":"true"}                          | /paid         | true or false
      {"ratio":"0x1p3f"}                       | /ratio        | not a number
      {"ratio":3.402824e38}                    | /ratio        | range
      {"weight":1.797694e308}                  | /weight       | range
      {"extra":[1e999]}                        | /extra/0      | range
      {"extra":{"id":9007199254740993}}        | /extra/id     | exactly
      {"at":"2026-02-30T00:00:00Z"}            | /at           | RFC 3339
      {"at":["2026-01-01T00:00:00Z"]}          | /at           | expected a string
      {"ttl":"0.0000000001s"}                  | /ttl          | duration
      {"mask":"a_b"}                           | /mask         | lowerCamelCase
      {"any":{"@type":"/google.protobuf.Duration","valeu":"1s"}} | /any/valeu | only
      """)
  void anInvalidValueThatTheLibraryAcceptsIsRejected(String json, String pointer, String reason) throws IOException {
    Descriptor type = SCHEMA.file().getMessageType(0);
    JsonFormat.parser().usingTypeRegistry(TypeRegistry.newBuilder().add(type).build()).merge(json,
        DynamicMessage.newBuilder(type));
    assertRejected(() -> encode(ORDER, json), pointer, reason);
  }

  @Test
  void theLibraryAloneWouldChangeTwoNumbers() throws IOException {
    Descriptor type = SCHEMA.file().getMessageType(0);
    String json = "{\"ratio\":7.038531e-26,\"weight\":-0.0}";
    DynamicMessage.Builder alone = DynamicMessage.newBuilder(type);
    JsonFormat.parser().merge(json, alone);
    assertThat(alone.build().toByteArray()).isEqualTo(hex("45fe43ae15"));
    assertThat(encode(ORDER, json)).isEqualTo(hex("45fd43ae15 91010000000000000080"));
  }

  @Test
  void aScalarCanBeTheWholeValue() {
    PayloadCodec codec = new MessageTypes(DoubleValue.getDescriptor().getFile()).codec(DoubleValue.getDescriptor());
    assertThat(List.of("1e2", " 100 ", "\"100\"\n"))
        .allMatch(json -> decode(codec, encode(codec, json)).equals("100.0"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"lines":[{},{"skew":"a"}]}       | /lines/1/skew      | no such field
      {"lines":[null]}                  | /lines/0           | expected an object
      {"by_number":{"1":{"count":1.5}}} | /by_number/1/count | fraction
      {"order_id":2147483648}           | /order_id          | range
      {"order_id":1e999999999}          | /order_id          | range
      {"total":1e-999999999}            | /total             | fraction
      {"note":["a"]}                    | /note              | expected a string
      {"by_number":[{"key":1}]}         | /by_number         | expected an object
      {"ttl":"315576000001s"}           | /ttl               | 10,000 years
      {"total":-1}                      | /total             | range
      {"total":"18446744073709551616"}  | /total             | range
      {"ratio":1e39}                    | /ratio             | range
      {"state":"OLD"}                   | /state             | no value
      {"raw":"*"}                       | /raw               | base64
      {"card":"a","parent":{}}          | /parent            | same oneof
      {"at":"yesterday"}                | /at                | RFC 3339
      {"any":{"@type":"x/Other"}}       | /any/@type         | type URL
      {"any":{"sku":"a"}}               | /any               | @type
      []                                | ''                 | expected an object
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
      08ffffffffffffffffffff01   | /order_id         | malformed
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
    assertThat(withoutDefaults(decode(ORDER, hex("1a02 1801")))).isEqualTo("{\"lines\":[{\"sku\":\"\",\"count\":0}]}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      9a0110 08ffffffff0f 1208 08ffffffffffff7f        | /times/4294967295 | years 1 to 9999
      7a0d 0801 10ffffffffffffffffff01                 | /ttl              | inconsistent
      6a0d 320b 0a09 11000000000000f87f                | /extra/0          | NaN
      820104 0a026142                                  | /mask             | snake_case
      820105 0a03612262                                | /mask             | snake_case
      6205 0a03782f59                                  | /any/@type        | type URL
      6208 0a06782f4c696e65 6205 12030a01ff            | /any/sku          | UTF-8
      """)
  void aValidPayloadWithoutAJsonFormNamesItsField(String payload, String pointer, String reason) {
    validate(ORDER, hex(payload));
    assertRejected(() -> decode(ORDER, hex(payload)), pointer, reason);
  }

  @Test
  void requiredFieldsCanBeSplitOverOccurrences() {
    PayloadCodec codec = codec("""
        message A { optional B one = 1; repeated B many = 2; map<string, B> named = 3; }
        message B { required int32 x = 1; required int32 y = 2; }""");
    validate(codec, hex("0a020801 0a021002"));
    assertThat(decode(codec, hex("0a020801 0a021002"))).startsWith("{\"one\":{\"x\":1,\"y\":2}");
    assertRejected(() -> validate(codec, hex("0a020801 0a020802")), "/one/y", "required");
    assertRejected(() -> validate(codec, hex("12020801 12021002")), "/many/0/y", "required");
    assertRejected(() -> validate(codec, hex("1a03 0a016b")), "/named/k/x", "required");
  }

  @Test
  void aValueIsChargedBeforeTheLibraryBuildsIt() {
    byte[] lines = hex("1a00".repeat(300_000));
    validate(ORDER, lines);
    assertExceeds(() -> decode(ORDER, lines), "memory limit");
    ByteString any = Any.newBuilder().setTypeUrl("x/Order").setValue(ByteString.copyFrom(lines)).build().toByteString();
    assertExceeds(() -> decode(ORDER, field(12, any).toByteArray()), "memory limit");
    assertExceeds(() -> encode(ORDER, "{\"lines\":[" + "{},".repeat(200_000) + "{}]}"), "memory limit");
  }

  @Test
  void workThatIsQuadraticInTheLibraryIsLimited() {
    assertExceeds(() -> decode(ORDER, hex("3203 f80701".repeat(20_000))), "work limit");
    ByteString longKey = field(1, field(1, ByteString.copyFromUtf8("k".repeat(100_000))));
    ByteString struct = longKey.concat(ByteString.copyFrom(hex("0a03 0a0161".repeat(2_000))));
    assertExceeds(() -> decode(ORDER, field(13, field(5, struct)).toByteArray()), "work limit");
  }

  @Test
  void aSchemaRemembersFewUndeclaredEnumNumbers() {
    PayloadCodec codec = codec(PROTO3 + "message A { E e = 1; } enum E { X = 0; }");
    IntStream.rangeClosed(1, 256).forEach(number -> encode(codec, "{\"e\":" + number + "}"));
    assertThat(decode(codec, hex("0807"))).isEqualTo("{\"e\":7}");
    validate(codec, hex("088102"));
    assertExceeds(() -> decode(codec, hex("088102")), "undeclared enum numbers");
    assertExceeds(() -> encode(codec, "{\"e\":257}"), "undeclared enum numbers");
  }

  @Test
  void repeatedOccurrencesAreMergedAsInProtobufsLibraries() {
    byte[] payload = hex("5802 0801 5a020304 0802 3203120161 2a0162 32020805 32023801 22020801 2206080112021003");
    assertThat(encode(ORDER, decode(ORDER, payload))).isEqualTo(encode(ORDER, """
        {"order_id":2,"by_number":{"1":{"count":3}},"parent":{"order_id":5,"total":"1"},"deltas":[1,-2,2]}"""));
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
    assertRejected(() -> decode(LEGACY, hex("0800 1002")), "/e", "no value");
    assertRejected(() -> decode(LEGACY, hex("0800 5201ff")), "/[label]", "UTF-8");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      package google.protobuf; message Timestamp { int32 n = 1; } | well-known type
      message A { int32 aB = 1; int32 a_b = 2; }                  | same JSON name
      message A { int32 n = 1 [json_name = "a\\"b"]; }            | needs escaping
      """)
  void aTypeThatTheLibraryWouldMisreadIsOnlyValidated(String schema, String reason) {
    PayloadCodec codec = codec(PROTO3 + schema);
    validate(codec, hex("0801"));
    assertRejected(() -> decode(codec, hex("0801")), "", reason);
    assertRejected(() -> encode(codec, "{}"), "", reason);
  }

  @Test
  void valuesNestOneHundredLevels() {
    String deepest = "{\"parent\":".repeat(99) + "{}" + "}".repeat(99);
    byte[] payload = encode(ORDER, deepest);
    validate(ORDER, payload);
    assertThat(encode(ORDER, decode(ORDER, payload))).isEqualTo(payload);
    byte[] deeper = field(6, ByteString.copyFrom(payload)).toByteArray();
    assertTooDeep(() -> validate(ORDER, deeper));
    assertTooDeep(() -> decode(ORDER, deeper));
    assertTooDeep(() -> encode(ORDER, "{\"parent\":" + deepest + "}"));
    assertTooDeep(() -> encode(ORDER, "{\"extra\":" + "[".repeat(100_000)));
    assertTooDeep(() -> validate(LEGACY, hex("5b".repeat(100_000))));
  }

  @Test
  void theContentOfAnAnyCountsTowardsTheDepth() {
    Any any = Any.getDefaultInstance();
    for (int level = 0; level < 100; level++) {
      any = Any.pack(any);
    }
    byte[] payload = field(12, any.toByteString()).toByteArray();
    assertTooDeep(() -> decode(ORDER, payload));
  }

  private static void assertTooDeep(ThrowingCallable call) {
    assertExceeds(call, "100 levels");
  }

  private static void assertExceeds(ThrowingCallable call, String limit) {
    assertThatThrownBy(call).hasMessageContaining(limit).isInstanceOfSatisfying(InvalidPayloadException.class,
        e -> assertThat(e.isLimit()).isTrue());
  }

  /** Removes the members that an empty order has too. */
  private static String withoutDefaults(String order) {
    ObjectNode members = (ObjectNode) JSON.readTree(order);
    JsonNode empty = JSON.readTree(decode(ORDER, new byte[0]));
    members.properties().removeIf(member -> member.getValue().equals(empty.get(member.getKey())));
    return members.toString();
  }

  private static ByteString field(int number, ByteString value) {
    return UnknownFieldSet.newBuilder()
        .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build()).build().toByteString();
  }

  private static void assertRejected(ThrowingCallable call, String pointer, String reason) {
    assertThatThrownBy(call).hasMessageContaining(reason).isInstanceOfSatisfying(InvalidPayloadException.class,
        e -> assertThat(e.jsonPointer()).isEqualTo(pointer));
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }
}
