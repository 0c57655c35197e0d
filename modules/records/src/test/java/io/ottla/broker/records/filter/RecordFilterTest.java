package io.ottla.broker.records.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class RecordFilterTest {
  private static final String ORDER = """
      {"id": 12345678901234567890123, "amount": 10.50, "paid": true, "note": null, "a.b": 1, "code": "42",
       "customer": {"name": "Zo\\u00eb \\ud83d\\ude00", "tags": ["x", "y,]"]}, "twice": 1, "twice": 2}""";
  private static final Record RECORD = new Record(0, 0, bytes("\"k-1\""), bytes(ORDER),
      List.of(new Header("__dlq.errors.group", bytes("billing")), new Header("try", bytes("1")),
          new Header("try", bytes("2")),
          new Header("empty", null), new Header("a b", bytes("c"))));

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static boolean matches(String filter, Record record) {
    return RecordFilter.parse(filter).matches(PackedRecords.of(List.of(record)), 0);
  }

  private static boolean matchesValue(String filter, byte @Nullable [] value) {
    return matches(filter, new Record(0, 0, bytes("key"), value, List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  ", "amount", "paid", "\"\\\"paid\\\": true\"", "Zoë", "key = \"k-1\"",
      "key=\"\\\"k-1\\\"\"",
      "key != \"k\"", "key != 1", "key > \"k\"", "key ~ 1", "value.id = 12345678901234567890123",
      "value.id > 12345678901234567890122",
      "value.amount = 1.05e1", "value.amount>=10.5 AND value.amount<=10.5", "value.paid = true", "value.note = null",
      "value.\"a.b\" = 1", "value.customer.name = \"Zoë 😀\"", "value.customer.name ~ \"ë\"",
      "value.customer ~ \"tags\"",
      "value.customer.tags[1] = \"y,]\"", "value.customer.tags.0 = \"x\"", "value.twice = 2", "value.code != 42",
      "header.__dlq.errors.group = \"billing\"", "header.try = 1 and header.try > 1", "header.empty = null",
      "header.TRY = 1", "header.\"a b\" ~ \"c\"", "amount and key ~ \"k\" and \"tags\""})
  void aRecordMatches(String filter) {
    assertThat(matches(filter, RECORD)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"AMOUNT", "k-1", "key", "value.id", "key = \"k\"", "key != \"k-1\"", "key = null", "key < 5",
      "value.id = 12345678901234567890124", "value.amount > 10.5", "value.amount = \"10.50\"", "value.code = 42",
      "value.missing != 1", "value.missing = null", "value.amount.x = 1", "value.customer.tags[2] != 1",
      "value.customer.tags.x != 1",
      "value.name ~ \"\"", "value.twice = 1", "header.missing != 1", "header.empty ~ \"\"", "amount and nothing"})
  void aRecordDoesNotMatch(String filter) {
    assertThat(matches(filter, RECORD)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      hello world             | 6
      key =                   | 5
      key = abc               | 6
      key == "a"              | 5
      key < null              | 6
      key = 01                | 6
      key = 1e1234567890      | 6
      key = "a                | 6
      key = "\\x"             | 6
      key = 1 and             | 11
      key = 1 xor key = 2     | 8
      a or                    | 4
      a or or b               | 5
      a or not                | 8
      (a or b                 | 7
      (a or b c)              | 8
      a or b)                 | 6
      a or ()                 | 6
      f(x) or b               | 5
      f(x) and key =          | 14
      key =* 1                | 7
      key <* "a"              | 5
      a and size > 1          | 6
      "key" = 1               | 0
      = 1                     | 0
      header = 1              | 6
      header. = 1             | 7
      value..a = 1            | 6
      value[x] = 1            | 6
      value[1]x = 1           | 8
      value."a"               | 9
      """)
  void anErrorHasThePositionOfItsCause(String filter, int position) {
    assertThat(errorPosition(filter)).isEqualTo(position);
  }

  private static @Nullable Object errorPosition(String filter) {
    OttlaException error = catchThrowableOfType(OttlaException.class, () -> RecordFilter.parse(filter));
    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_QUERY_PARAMETER);
    return error.details().get("position");
  }

  @Test
  void theLengthTheTermsAndThePathsAreLimited() {
    assertThat(matchesValue("a".repeat(1_000), bytes("a".repeat(1_000)))).isTrue();
    assertThat(errorPosition("a".repeat(1_001))).isEqualTo(1_000);
    assertThat(matchesValue("a and ".repeat(15) + "a", bytes("a"))).isTrue();
    assertThat(errorPosition("a and ".repeat(16) + "a")).isEqualTo(96);
    assertThat(matchesValue("value" + "[0]".repeat(16) + "=1", bytes("[".repeat(16) + "1" + "]".repeat(16)))).isTrue();
    assertThat(errorPosition("value" + "[0]".repeat(17) + "=1")).isEqualTo(53);
  }

  @Test
  void plainTextAndNullAreComparedAsAWhole() {
    assertThat(matchesValue("key = \"key\" and value = \"42\" and value = 42.0", bytes("42"))).isTrue();
    assertThat(matchesValue("value = null and value != \"\"", null)).isTrue();
    assertThat(matchesValue("value = \"\"", new byte[0])).isTrue();
    assertThat(matchesValue("value.a = 1", bytes("{\"a\":1"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      value.amount > 10          | true
      value.amount = 12.5        | true
      value.amount = "12.5"      | false
      value.id != 7              | false
      value.note > 0             | false
      value.empty = 0            | false
      key = "k" and rush         | true
      """)
  void aNumberMatchesADecodedStringThatHoldsANumber(String filter, boolean matches) {
    PackedRecords stored = PackedRecords.of(List.of(new Record(0, 0, bytes("k"), new byte[5], List.of())));
    byte[] json = bytes("{\"amount\":\"12.50\",\"id\":\"7\",\"note\":\"1 rush\",\"empty\":\"\"}");
    assertThat(RecordFilter.parse(filter).test(stored, 0, Operand.STORED, Operand.of(json, null)))
        .isEqualTo(Truth.of(matches));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\":1", "{\"a\":1}x", "{\"a\":1,\"b\":oops}", "{\"b\" 2,\"a\":1}", " ", ""})
  void aMemberOfInvalidJsonHasNoValue(String text) {
    assertThat(matchesValue("value.a = 1", text.getBytes(UTF_8))).isFalse();
    assertThat(matchesValue("value.a != 2", text.getBytes(UTF_8))).isFalse();
  }

  @Test
  void aNameWithEscapesIsComparedAsItsText() {
    assertThat(matchesValue("value.ab = 1", " {\"ab\":2,\"a\\u0062\":1,\"abc\":3} ".getBytes(UTF_8))).isTrue();
    assertThat(matchesValue("value.an = 1", "{\"\\n\":1}".getBytes(UTF_8))).isFalse();
  }

  @Test
  void extremeValuesAreEvaluated() {
    String deep = "[".repeat(200_000) + "]".repeat(200_000);
    assertThat(matchesValue("value.b = 1", bytes("{\"a\":" + deep + ",\"b\":1}"))).isTrue();
    assertThat(matchesValue("value > 1e999999999", bytes("1e" + "9".repeat(500_000)))).isTrue();
    assertThat(matchesValue("value > 0 and value < 1e-999999999", bytes("1e-" + "9".repeat(500_000)))).isTrue();
    assertThat(matchesValue("value > 1e499999 and value < 1e500000", bytes("7".repeat(500_000)))).isTrue();
    assertThat(matchesValue("a".repeat(999) + "b", bytes("a".repeat(1_000_000)))).isFalse();
  }

  @Test
  void numbersAreOrderedAsBigDecimalOrdersThem() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      String stored = number(random);
      String literal = number(random);
      int order = new BigDecimal(stored).compareTo(new BigDecimal(literal));
      assertThat(matchesValue("value " + (order < 0 ? "<" : order > 0 ? ">" : "=") + literal, bytes(stored)))
          .as("%s, %s", stored, literal).isTrue();
    }
  }

  private static String number(Random random) {
    return (random.nextBoolean() ? "-" : "") + (random.nextBoolean() ? "0" : "1" + text(random, "019", 3))
        + (random.nextBoolean() ? "" : ".0" + text(random, "019", 3))
        + (random.nextBoolean() ? "" : List.of("e", "E+", "e-").get(random.nextInt(3)) + random.nextInt(4));
  }

  private static String text(Random random, String alphabet, int maxLength) {
    int[] characters = alphabet.codePoints().toArray();
    StringBuilder text = new StringBuilder();
    random.ints(random.nextInt(maxLength + 1), 0, characters.length).forEach(i -> text.appendCodePoint(characters[i]));
    return text.toString();
  }

  @Test
  void containsAgreesWithStringContains() {
    Random random = new Random(2);
    for (int i = 0; i < 10_000; i++) {
      String wanted = text(random, "ab", 6);
      String value = text(random, "ab", 20);
      assertThat(matchesValue('"' + wanted + '"', bytes(value))).as("%s in %s", wanted, value)
          .isEqualTo(value.contains(wanted));
    }
  }

  @Test
  void everyScalarOfARandomDocumentIsFoundAtItsPath() throws Exception {
    Random random = new Random(3);
    ObjectWriter plain = JsonDefaults.mapper().build().writer();
    List<ObjectWriter> writers =
        List.of(plain, plain.withDefaultPrettyPrinter(), plain.with(JsonWriteFeature.ESCAPE_NON_ASCII));
    for (int i = 0; i < 2_000; i++) {
      Map<String, JsonNode> scalars = new LinkedHashMap<>();
      byte[] json = writers.get(i % 3).writeValueAsBytes(document(random, "value", 4, scalars));
      scalars.forEach((path, scalar) -> {
        assertThat(matchesValue(path + " = " + scalar, json)).as("%s in %s", path, new String(json, UTF_8)).isTrue();
        assertThat(matchesValue(path + " != " + scalar, json)).isFalse();
      });
    }
  }

  private static JsonNode document(Random random, String path, int depth, Map<String, JsonNode> scalars) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    String alphabet = "a1 .,:\"\\/\n{}[]é😀";
    int kind = random.nextInt(depth == 0 ? 4 : 10);
    if (kind >= 7) {
      ObjectNode object = nodes.objectNode();
      Stream.generate(() -> text(random, alphabet, 3)).limit(random.nextInt(4)).distinct().toList()
          .forEach(name -> object.set(name, document(random, path + "." + nodes.stringNode(name), depth - 1, scalars)));
      return object;
    }
    if (kind >= 4) {
      ArrayNode array = nodes.arrayNode();
      for (int length = random.nextInt(4); array.size() < length;) {
        array.add(document(random, path + "[" + array.size() + "]", depth - 1, scalars));
      }
      return array;
    }
    JsonNode scalar =
        List.<JsonNode>of(nodes.stringNode(text(random, alphabet, 6)), nodes.numberNode(random.nextLong()),
            nodes.booleanNode(random.nextBoolean()), nodes.nullNode()).get(kind);
    scalars.put(path, scalar);
    return scalar;
  }

  @Test
  void corruptJsonNeverFailsAFilterAndNeverMatchesBeyondItsBytes() {
    Random random = new Random(4);
    List<RecordFilter> filters =
        Stream.of("value.a.a > 1", "value.a[1] ~ \"\"", "value[1].a = \"é\"", "value[2] != 1", "value < \"x\"", "é")
            .map(RecordFilter::parse).toList();
    // The syntax check accepts any text after deep nesting, so the path is then evaluated on arbitrary bytes.
    String deep = "[".repeat(65) + "]".repeat(65);
    List<String> starts =
        List.of("", "{\"a\":", "[" + deep + ",", "{\"b\":" + deep + ",\"a\":", "{\"b\":" + deep + ",");
    for (int i = 0; i < 20_000; i++) {
      byte[] value = bytes(starts.get(i % starts.size()) + text(random, "{}[]\"\"\"\\\\uda01e-.:, é", 14));
      if (value.length > 0 && random.nextInt(4) == 0) {
        value[random.nextInt(value.length)] = (byte) random.nextInt();
      }
      PackedRecords alone = PackedRecords.of(List.of(new Record(0, 0, null, value, List.of())));
      Record neighbor = new Record(0, 0, null, bytes("1\"}]é".repeat(100)), List.of());
      PackedRecords packed = PackedRecords.of(List.of(neighbor, alone.getFirst(), neighbor));
      filters.forEach(filter -> assertThat(filter.matches(packed, 1)).isEqualTo(filter.matches(alone, 0)));
    }
  }

  @Test
  void anyTextIsParsedOrRejectedAtAPositionWithinIt() {
    Random random = new Random(5);
    List<String> tokens = List.of("key", "value", "header", ".", "[", "]", "0", "-", "e", "\"", "\\", "u", " ", " and ",
        "=", "!", "<", "~", "null", "é", "\ud83d");
    int parsed = 0;
    for (int i = 0; i < 30_000; i++) {
      String filter =
          random.ints(random.nextInt(8), 0, tokens.size()).mapToObj(tokens::get).collect(Collectors.joining());
      try {
        var _ = matches(filter, RECORD);
        parsed++;
      } catch (OttlaException e) {
        assertThat((Integer) e.details().get("position")).as(filter).isBetween(0, filter.length());
      }
    }
    assertThat(parsed).isBetween(3_000, 27_000);
  }
}
