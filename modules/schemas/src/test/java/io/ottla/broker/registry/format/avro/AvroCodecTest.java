package io.ottla.broker.registry.format.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.management.ThreadMXBean;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroCodecTest {
  private static final Map<String, String> TYPES = Map.of(
      "PRICE", "{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}",
      "WIDE", "{'type':'fixed','name':'W','size':16,'logicalType':'decimal','precision':38,'scale':0}",
      "DATE", "{'type':'int','logicalType':'date'}",
      "CLOCK", "{'type':'int','logicalType':'time-millis'}",
      "INSTANT", "{'type':'long','logicalType':'timestamp-millis'}",
      "COUNTS", "{'type':'map','values':'int'}",
      "NULLS", "{'type':'array','items':'null'}",
      "ORDER", Avro.record("shop.Order", Avro.field("id", "'long'"), Avro.field("note", "['null','string']", "null")),
      "REFUND", Avro.record("Refund", Avro.field("id", "'long'"), Avro.field("amount", "'int'")),
      "LIST", Avro.record("Node", Avro.field("next", "['null','Node']")));

  private static ParsedSchema schema(String row) {
    String text = row;
    for (Map.Entry<String, String> type : TYPES.entrySet()) {
      text = text.replace(type.getKey(), type.getValue());
    }
    return Avro.parse(text);
  }

  /** A row has the schema, the input, the payload, and the output if it differs from the input. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ORDER | {'note':'é', 'id':7} | 0e0204c3a9 | {'id':7,'note':'é'}
      ORDER | {'\\u0069d':7} | 0e00 | {'id':7,'note':null}
      ORDER | {'id':7,'note':{'string':''}} | 0e0200 | {'id':7,'note':''}
      'long' | 9007199254740993 | 8280808080808020 |
      'long' | -9223372036854775808 | ffffffffffffffffff01 |
      'int' | 1.0e1 | 14 | 10
      'string' | '\\n\\u0001\\ud83d\\ude00' | 0c0a01f09f9880 | '\\n\\u0001😀'
      'string' | '\\b\\f\\u001F/\\t' | 0a080c1f2f09 | '\\u0008\\u000c\\u001f/\\t'
      'bytes' | '/wA=' | ff00 |
      'float' | 'NaN' | 0000c07f |
      'double' | -0.0 | 0000000000000080 |
      [PRICE] | 1.1 | 00026e | '1.10'
      WIDE | '-1' | ffffffffffffffffffffffffffffffff |
      DATE | 1 | 02 | '1970-01-02'
      CLOCK | '00:00:00.001' | 02 |
      CLOCK | -1 | 01 |
      INSTANT | '1970-01-01T00:59:59.999+01:00' | 01 | '1969-12-31T23:59:59.999Z'
      ['int','long'] | {'long':1} | 0202 |
      ['int','long'] | 4294967296 | 028080808020 |
      ['double','string'] | '1' | 020231 |
      ['null','long','string'] | '' | 0400 |
      [ORDER,{'type':'map','values':'string'}] | {'id':'1'} | 0202046964023100 |
      [INSTANT,'string'] | '2024-03-01 10:00Z' | 0222323032342d30332d30312031303a30305a |
      ['string','double'] | 'a' | 000261 |
      [ORDER,REFUND] | {'id':1,'amount':2} | 020204 |
      [ORDER,REFUND] | {'id':1} | 000200 | {'id':1,'note':null}
      ['int',COUNTS] | {'int':1} | 0002 | 1
      ['int',COUNTS] | {'map':{'int':1}} | 020206696e740200 |
      ['null',COUNTS] | {'map':1} | 0202066d61700200 |
      """)
  void plainJsonIsConvertedExactly(String type, String input, String payload, @Nullable String output) {
    ParsedSchema schema = schema(type);
    byte[] encoded = Avro.encode(schema, JsonMapping.PLAIN, Avro.json(input));
    assertThat(HexFormat.of().formatHex(encoded)).isEqualTo(payload);
    assertThat(Avro.decode(schema, JsonMapping.PLAIN, encoded)).isEqualTo(Avro.json(output == null ? input : output));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ORDER | {'id':7,'n/te':1} | /n~1te | no such field
      ORDER | {'note':null} | /id | missing
      ORDER | {'id':1,'id':2} | /id | twice
      COUNTS | {'a':1,'b':2,'\\u0061':3} | /a | the key occurs twice
      [ORDER,COUNTS] | {'a':1,'a':2} | /a | the key occurs twice
      ORDER | {'id':1,'note':2} | /note | expected one of [null, string]
      ORDER | {'id':1} x | `` | not JSON
      ORDER | {'id':1,} | `` | not JSON
      ORDER | {'id':01} | `` | not JSON
      ORDER | `` | `` | not JSON
      [ORDER,REFUND] | {'id':1,'amount':'x'} | /amount | expected int
      {'type':'array','items':COUNTS} | [{},{'a':2147483648}] | /1/a | outside the range of int
      'long' | 9223372036854775808 | `` | outside the range
      'long' | 1e999999999 | `` | outside the range
      'long' | '1.5' | `` | fraction
      'long' | '007' | `` | found a string
      'long' | '' | `` | found a string
      'int' | '2147483648' | `` | outside the range
      'double' | '1,5' | `` | found a string
      'boolean' | '1' | `` | found a string
      ['double','bytes'] | '12345' | `` | base64
      DATE | '20240301' | `` | such as
      INSTANT | '2024-03-01 10:00:00' | `` | such as
      'long' | 1.5 | `` | fraction
      'float' | 1e39 | `` | outside the range
      'string' | '\\ud800' | `` | surrogate
      'bytes' | '*' | `` | base64
      PRICE | 1.001 | `` | after the point
      PRICE | 1e-999999999 | `` | after the point
      PRICE | '1000' | `` | more than 5 digits
      PRICE | 1e999999999 | `` | more than 5 digits
      INSTANT | '2026-01-01T00:00:00.0001Z' | `` | too precise
      INSTANT | '2026-01-01T00:00:00' | `` | such as
      [ORDER,COUNTS] | {'id':1} | `` | select one
      """)
  void anInvalidValueIsRejectedWithItsLocation(String type, String input, String pointer, String message) {
    InvalidPayloadException failure = catchThrowableOfType(InvalidPayloadException.class,
        () -> Avro.encode(schema(type), JsonMapping.PLAIN, Avro.json(input)));
    assertThat(failure).hasMessageContaining(message);
    assertThat(failure.jsonPointer()).isEqualTo(pointer);
  }

  @Test
  void tokensAreFoundAfterWhiteSpaceAndTextOfAnyLength() {
    ParsedSchema schema = schema("{'type':'array','items':ORDER}");
    String compact = Avro.json("[" + "{'id':-12,'note':'é]😀\\\\'},".repeat(5_000) + "{'id':0,'note':null}]");
    String spaced = " " + compact.replaceAll("[,:{}]", " \r\n$0\t") + "\n";
    assertThat(Avro.decode(schema, JsonMapping.PLAIN, Avro.encode(schema, JsonMapping.PLAIN, spaced)))
        .isEqualTo(compact);
  }

  @Test
  void everyPrefixOfAValueIsNotJson() {
    ParsedSchema schema = schema("ORDER");
    String json = Avro.json("{'id':-1.0e1, 'note':'a\\u0061\\\\', 'x':[true,null]}");
    for (int length = 0; length < json.length(); length++) {
      String prefix = json.substring(0, length);
      assertThat(catchThrowableOfType(InvalidPayloadException.class,
          () -> Avro.encode(schema, JsonMapping.PLAIN, prefix))).as(prefix).hasMessageContaining("not JSON");
    }
  }

  @Test
  void theProxyMappingIsAvrosJsonEncoding() {
    ParsedSchema schema = schema("{'type':'array','items':['null',ORDER,PRICE,DATE]}");
    String json = Avro.json("[null,{'shop.Order':{'id':1,'note':{'string':'x'}}},{'bytes':'ÿ'},{'int':3}]");
    byte[] payload = Avro.encode(schema, JsonMapping.PROXY, json);
    assertThat(Avro.decode(schema, JsonMapping.PROXY, payload)).isEqualTo(json);
    assertThat(Avro.decode(schema, JsonMapping.PLAIN, payload))
        .isEqualTo(Avro.json("[null,{'id':1,'note':'x'},'-0.01','1970-01-04']"));
    assertThatThrownBy(() -> Avro.encode(schema, JsonMapping.PROXY, "[3]")).hasMessageContaining("BRANCH");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ORDER | 0e | ends too early
      ORDER | 0e0000 | 1 byte follows
      ORDER | 0e04 | no branch 2
      ORDER | 0e0202ff | not UTF-8
      ORDER | 0e02feffffff0f | does not fit in the remaining
      ORDER | 0e0201 | does not fit in the remaining
      'boolean' | 02 | not a boolean
      'int' | 8080808010 | does not fit in an int
      'long' | ffffffffffffffffff02 | does not fit in a long
      COUNTS | 010202610200 | declared size
      NULLS | 80dac40900 | work limit
      NULLS | ffffffffffffffffff0100 | block of
      """)
  void aMalformedPayloadIsRejected(String type, String hex, String message) {
    byte[] payload = HexFormat.of().parseHex(hex);
    assertThatThrownBy(() -> Avro.validate(schema(type), payload)).isInstanceOf(InvalidPayloadException.class)
        .hasMessageContaining(message);
    assertThatThrownBy(() -> Avro.decode(schema(type), JsonMapping.PLAIN, payload)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      PRICE | 01e240 | more than 5 digits | 1234.56
      PRICE | 0186a0 | more than 5 digits | 1000.00
      WIDE | 7fffffffffffffffffffffffffffffff | more than 38 digits | 170141183460469231731687303715884105727
      """)
  void aDecimalAboveItsPrecisionIsRejectedButStillDecoded(String type, String hex, String message, String number) {
    byte[] payload = HexFormat.of().parseHex(hex);
    assertThatThrownBy(() -> Avro.validate(schema(type), payload)).hasMessageContaining(message);
    assertThat(Avro.decode(schema(type), JsonMapping.PLAIN, payload)).isEqualTo('"' + number + '"');
  }

  @Test
  void aDecimalWithMoreThan1000DigitsIsNotDecoded() {
    byte[] payload = new byte[500];
    payload[0] = 1;
    assertThatThrownBy(() -> Avro.decode(schema("PRICE"), JsonMapping.PLAIN, payload))
        .hasMessageContaining("more than 1000 digits");
  }

  /** A row has the schema, an input that the strict mapping rejects, and the strict form of the same value. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ['null','boolean','int','string','bytes'] | 'orders' | {'string':'orders'}
      ['null','int','bytes','string'] | '' | {'string':''}
      ['bytes',{'type':'enum','name':'E','symbols':['PAID']}] | 'PAID' | {'E':'PAID'}
      [PRICE,'string'] | '007' | {'string':'007'}
      ['bytes',WIDE] | '1250' | {'W':'1250'}
      ['null','long','double'] | 20 | {'long':20}
      ['int','long'] | 1 | {'int':1}
      ['double','long'] | 20 | {'double':20.0}
      ['double','long'] | 9007199254740993 | {'long':9007199254740993}
      ['float','double'] | 0.5 | {'float':0.5}
      ['float','double'] | 0.1 | {'double':0.1}
      ['float','double'] | 1e-99999999999 | {'double':0.0}
      ['double',PRICE] | 0.1 | '0.10'
      ORDER | {'id':'9007199254740993','note':''} | {'id':9007199254740993,'note':''}
      'double' | '-1.5e2' | -150.0
      'boolean' | 'false' | false
      ['null','boolean','int'] | 'true' | true
      ['null','int','double'] | '2.5' | 2.5
      ['double','long'] | '9007199254740993' | {'long':9007199254740993}
      ['long','null'] | '' | null
      ['null','boolean'] | '' | null
      ['null',PRICE] | '' | null
      ['null',INSTANT] | '' | null
      [ORDER,REFUND] | {'id':'1','amount':'2'} | {'id':1,'amount':2}
      ['null',COUNTS] | {'map':{'a':'1'}} | {'a':1}
      INSTANT | '2024-03-01T10:00:00.123+0000' | '2024-03-01T10:00:00.123Z'
      INSTANT | '2024-03-01 10:00:00+00:00' | '2024-03-01T10:00:00Z'
      INSTANT | '2024-03-01 10:00:00 -0130' | '2024-03-01T11:30:00Z'
      INSTANT | '2024-03-01 10:00:00+01' | '2024-03-01T09:00:00Z'
      [DATE,INSTANT] | '2024-03-01 10:00:00 UTC' | '2024-03-01T10:00:00Z'
      {'type':'long','logicalType':'local-timestamp-millis'} | '2024-03-01 10:00:00' | '2024-03-01T10:00:00'
      """)
  void thePlainMappingAcceptsOtherFormsOfAValue(String type, String input, String output) {
    ParsedSchema schema = schema(type);
    assertThat(Avro.decode(schema, JsonMapping.PLAIN, Avro.encode(schema, JsonMapping.PLAIN, Avro.json(input))))
        .isEqualTo(Avro.json(output));
    assertThatThrownBy(() -> Avro.encode(schema, JsonMapping.STRICT, Avro.json(input)))
        .isInstanceOf(InvalidPayloadException.class);
  }

  /** These cases are the reason for the checks around the library's decoder. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'string' | 02ff
      'boolean' | 02
      'int' | 8080808010
      'long' | ffffffffffffffffff02
      [PRICE] | 00060186a0
      COUNTS | 010202610200
      NULLS | 8092f40100
      """)
  void theLibraryAloneAcceptsAPayloadThatIsMalformedOrOverTheBudget(String type, String hex) throws IOException {
    byte[] payload = HexFormat.of().parseHex(hex);
    BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(payload, null);

    new GenericDatumReader<>(new Schema.Parser().parse(schema(type).canonicalText())).read(null, decoder);

    assertThat(decoder.isEnd()).isTrue();
    assertThatThrownBy(() -> Avro.validate(schema(type), payload)).isInstanceOf(InvalidPayloadException.class);
  }

  @Test
  void theValuesOfARequestShareOneDecoderAndValidateWithoutAllocating() {
    PayloadCodec codec = schema("{'type':'map','values':[ORDER,PRICE,'double']}").codec(List.of());
    ByteBuffer valid = ByteBuffer.wrap(HexFormat.of().parseHex("060261000e0204c3a9026202026e026304000000000000000000"));
    PayloadBudget budget = PayloadBudget.unlimitedMemory();
    assertThatThrownBy(() -> codec.validate(valid.slice(0, 7), budget)).isInstanceOf(InvalidPayloadException.class);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    codec.validate(valid, budget);

    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 10_000; i++) {
      codec.validate(valid, budget);
    }

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8 * 10_000);
  }

  @Test
  void aDefaultThatIsTriedDuringDecodingDoesNotDisturbTheDecoder() {
    ParsedSchema schema =
        schema("{'type':'array','items':[ORDER," + Avro.record("Id", Avro.field("id", "'int'")) + "]}");

    assertThat(Avro.decode(schema, JsonMapping.PLAIN, HexFormat.of().parseHex("040202020400")))
        .isEqualTo(Avro.json("[{'Id':{'id':1}},{'Id':{'id':2}}]"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'type':'array','items':COUNTS} | [{},{'a':1,'b':2}] | [{},{'a':1,'b':2}]
      ['null','boolean',ORDER] | {'id':7} | {'id':7,'note':null}
      {'type':'array','items':['boolean','float']} | [true,1.5,'NaN'] | [true,1.5,'NaN']
      'double' | 1 | 1.0
      [PRICE,'null'] | 'ÿ' | '-0.01'
      PRICE | '' | '0.00'
      {'type':'enum','name':'E','symbols':['A','B']} | 'B' | 'B'
      {'type':'fixed','name':'F','size':3} | 'ÿ' | '/wAA'
      """)
  void aMissingFieldTakesItsDefault(String type, String defaultValue, String output) {
    ParsedSchema schema = schema(Avro.record("R", Avro.field("f", type, defaultValue)));

    assertThat(Avro.decode(schema, JsonMapping.PLAIN, Avro.encode(schema, JsonMapping.PLAIN, "{}")))
        .isEqualTo(Avro.json("{'f':" + output + "}"));
  }

  @Test
  void aStoredMapWithARepeatedKeyIsStillDecoded() {
    byte[] payload = HexFormat.of().parseHex("020402610202610400");

    assertThat(Avro.decode(schema("[ORDER,COUNTS]"), JsonMapping.PLAIN, payload)).isEqualTo(Avro.json("{'a':1,'a':2}"));
  }

  @Test
  void aDecimalWithoutBytesIsRejectedButStillDecoded() {
    ParsedSchema record = schema(Avro.record("R", Avro.field("f", "PRICE", "''")));

    assertThatThrownBy(() -> Avro.validate(record, new byte[1])).hasMessageContaining("no bytes");
    assertThatThrownBy(() -> Avro.validate(schema("PRICE"), new byte[0])).hasMessageContaining("no bytes");
    assertThatThrownBy(() -> Avro.encode(record, JsonMapping.PROXY, "{\"f\":\"\"}")).hasMessageContaining("no bytes");
    assertThat(Avro.encode(record, JsonMapping.PLAIN, "{}")).containsExactly(2, 0);
    assertThat(Avro.decode(record, JsonMapping.PLAIN, new byte[1])).isEqualTo(Avro.json("{'f':'0.00'}"));
  }

  @Test
  void aBlockMayDeclareItsSize() {
    assertThat(Avro.decode(schema("COUNTS"), JsonMapping.PLAIN, HexFormat.of().parseHex("01060261020202620400")))
        .isEqualTo(Avro.json("{'a':1,'b':2}"));
  }

  @Test
  void aRecursiveValueMayHave250Levels() {
    ParsedSchema list = schema("LIST");
    String json = "{\"next\":".repeat(250) + "null" + "}".repeat(250);
    byte[] payload = Avro.encode(list, JsonMapping.PLAIN, json);
    assertThat(Avro.decode(list, JsonMapping.PLAIN, payload)).isEqualTo(json);
    assertThat(Avro.encode(list, JsonMapping.PROXY, Avro.decode(list, JsonMapping.PROXY, payload))).isEqualTo(payload);

    byte[] endless = new byte[100_000];
    Arrays.fill(endless, (byte) 2);
    assertThatThrownBy(() -> Avro.validate(list, endless)).hasMessageContaining("250 levels");
    assertThatThrownBy(() -> Avro.decode(list, JsonMapping.PLAIN, endless)).hasMessageContaining("250 levels");
    assertThatThrownBy(() -> Avro.encode(list, JsonMapping.PLAIN, "{\"next\":" + json + "}"))
        .hasMessageContaining("250 levels");
    assertThatThrownBy(() -> Avro.encode(list, JsonMapping.PLAIN, "[".repeat(100_000)))
        .hasMessageContaining("250 levels");
  }

  @Test
  void exponentialWorkEndsAtTheLimit() {
    String type = Avro.record("R0");
    for (int i = 1; i < 60; i++) {
      type = Avro.record("R" + i, Avro.field("a", type), Avro.field("b", "'R" + (i - 1) + "'"));
    }
    ParsedSchema emptyRecords = Avro.parse(type);
    assertThatThrownBy(() -> Avro.validate(emptyRecords, new byte[0])).hasMessageContaining("work limit");

    String next = Avro.field("next", "['null','A','B']");
    ParsedSchema twins = Avro.parse("[" + Avro.record("A", next) + "," + Avro.record("B", next) + "]");
    assertThatThrownBy(() -> Avro.encode(twins, JsonMapping.PLAIN, "{\"next\":".repeat(60) + "1" + "}".repeat(60)))
        .hasMessageContaining("work limit");
  }
}
