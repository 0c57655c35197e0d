package io.ottla.broker.records.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.avro.AvroFormat;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Filters on the unions and times of decoded records. */
class DecodedFilterTest {
  private static final String SCHEMA = """
      {"type":"record","name":"R","fields":[
        {"name":"a","type":["null","boolean","int","string","bytes"]},
        {"name":"map","type":{"type":"map","values":"string"}},
        {"name":"event","type":[
          {"type":"record","name":"shop.Paid","fields":[{"name":"n","type":{"type":"array","items":["int","long"]}}]},
          {"type":"map","values":{"type":"array","items":["int","long"]}}]},
        {"name":"at","type":[{"type":"long","logicalType":"timestamp-millis"},"string"]},
        {"name":"local","type":{"type":"long","logicalType":"local-timestamp-millis"}},
        {"name":"clock","type":{"type":"int","logicalType":"time-millis"}}]}""";
  private static final String VALUE = """
      {"a":"orders","map":{"string":"orders"},"event":{"shop.Paid":{"n":[1,2,3]}},
       "at":"2024-03-01T10:00:00.500Z","local":"2024-03-01T10:00:00.5","clock":"10:00:00"}""";

  private static boolean matches(String filter, String schema, String value) {
    PayloadCodec codec = new AvroFormat().parse(schema, new LinkedHashMap<>(), true).codec(List.of());
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 10_000);
    codec.encode(ByteBuffer.wrap(value.getBytes(UTF_8)), JsonMapping.PLAIN, out, PayloadBudget.unlimitedMemory());
    byte[] payload = out.toByteArray();
    out.reset();
    codec.decode(ByteBuffer.wrap(payload), JsonMapping.PLAIN, out, PayloadBudget.unlimitedMemory());
    Operand decoded = Operand.of(out.toByteArray(), out.namedBranches());
    return RecordFilter.parse(filter).test(stored(payload), 0, Operand.STORED, decoded) == Truth.TRUE;
  }

  private static PackedRecords stored(byte[] value) {
    return PackedRecords.of(List.of(new Record(0, 0, null, value, List.of())));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value.a = "orders"                | true
      value.a != "orders"               | false
      value.a =* "ORDERS"               | true
      value.a ~ "rder"                  | true
      value.a.string = "orders"         | true
      value.a.bytes = "orders"          | false
      value.map = "orders"              | false
      value.event.n[0] = 1              | true
      value.event.n[2] > 2              | true
      value.event."shop.Paid".n[1] = 2  | true
      value.event.map.n[1] = 2          | false
      """)
  void aPathMayOmitTheNameOfABranchButNotTheKeyOfAMap(String filter, boolean expected) {
    assertThat(matches(filter, SCHEMA, VALUE)).isEqualTo(expected);
  }

  @Test
  void theWholeValueMayBeAUnion() {
    assertThat(matches("value = 20 and value.long = 20", "[\"long\",\"double\"]", "20")).isTrue();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value.at >= "2024-03-01T10:00:00Z"         | true
      value.at >= "2024-03-01T10:30:00+01:00"    | true
      value.at < "2024-03-01T10:00:00Z"          | false
      value.at = "2024-03-01 11:00:00.5+0100"    | true
      value.at != "2024-03-01T10:00:00.5Z"       | false
      value.at = "2024-03-01T10:00:00.500"       | false
      value.at > "2024-03-01"                    | true
      value.at < "2024-13-01T00:00:00Z"          | true
      value.local = "2024-03-01T10:00:00.500"    | true
      value.clock <= "10:00"                     | true
      """)
  void timesOfOneKindAreComparedAsTimes(String filter, boolean expected) {
    assertThat(matches(filter, SCHEMA, VALUE)).isEqualTo(expected);
  }

  @Test
  void jsonThatIsNotDecodedIsComparedAsText() {
    assertThat(RecordFilter.parse("value.at < \"2024-03-01T10:00:00Z\"").matches(stored(VALUE.getBytes(UTF_8)), 0))
        .isTrue();
  }
}
