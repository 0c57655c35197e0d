package io.ottla.formats.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

class StoredAsTest {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final List<String> SCALARS = List.of("1", "null", "\"a\"", "\"\\ud800\"", "\t-1.5e3");
  private static final List<String> NAMES = List.of("a", "b", "ab", "", "é", "😀", "\\u0061", "\\u00e9", "\\ud800");

  @ParameterizedTest
  @ValueSource(strings = {"1", "\"user-7\"", "{\"a\": [1.10, null]}", "false"})
  void jsonOnOneLineIsJson(String stored) {
    assertThat(StoredAs.of(stored.getBytes(StandardCharsets.UTF_8))).isEqualTo(StoredAs.JSON);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "user-7", "null", " 1", "{\n}", "[1,\t2,3,4,5,6,\r7,8,9,10,11]", "1 2",
      "{\"a\":1,\"a\":2}", "{", "naïve"})
  void otherTextIsText(String stored) {
    assertThat(StoredAs.of(stored.getBytes(StandardCharsets.UTF_8))).isEqualTo(StoredAs.TEXT);
  }

  @Test
  void agreesWithTheStrictParserOnRandomValues() {
    Random random = new Random(1);
    Map<StoredAs, Integer> counts = new EnumMap<>(StoredAs.class);
    for (int i = 0; i < 20_000; i++) {
      counts.merge(compareWithParser("[" + value(random, 4) + "]"), 1, Integer::sum);
    }
    assertThat(counts.get(StoredAs.JSON)).isGreaterThan(2_000);
    assertThat(counts.get(StoredAs.TEXT)).isGreaterThan(2_000);
  }

  @Test
  void agreesWithTheStrictParserAtItsLimits() {
    for (int excess = -1; excess <= 2; excess++) {
      compareWithParser("[" + "1".repeat(JsonLimits.MAX_NUMBER_LENGTH + excess) + "]");
      compareWithParser("-1." + "1".repeat(JsonLimits.MAX_NUMBER_LENGTH + excess - 1));
      compareWithParser("{\"" + "n".repeat(JsonLimits.MAX_NAME_LENGTH + excess) + "\":1}");
      compareWithParser("[".repeat(JsonLimits.MAX_DEPTH + excess) + "]".repeat(JsonLimits.MAX_DEPTH + excess));
    }
    StringBuilder members = new StringBuilder("{");
    for (int i = 0; i < 200; i++) {
      members.append("\"n").append(i).append("\":0,");
      assertThat(compareWithParser(members + "\"last\":0}")).isEqualTo(StoredAs.JSON);
      assertThat(compareWithParser(members + "\"n0\":0}")).isEqualTo(StoredAs.TEXT);
    }
  }

  private static String value(Random random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(4);
    if (kind == 0) {
      return SCALARS.get(random.nextInt(SCALARS.size()));
    }
    StringJoiner parts = kind == 1 ? new StringJoiner(",", "[", "]") : new StringJoiner(", ", "{", "}");
    for (int left = random.nextInt(4); left > 0; left--) {
      String name =
          kind == 1 ? "" : "\"" + NAMES.get(random.nextInt(random.nextInt(8) == 0 ? NAMES.size() : 6)) + "\":";
      parts.add(name + value(random, depth - 1));
    }
    return parts.toString();
  }

  private static StoredAs compareWithParser(String text) {
    byte[] stored = text.getBytes(StandardCharsets.UTF_8);
    StoredAs expected = StoredAs.JSON;
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), stored)) {
      parser.nextToken();
      parser.skipChildren();
    } catch (JacksonException e) {
      expected = StoredAs.TEXT;
    }
    assertThat(StoredAs.of(stored)).as(text).isEqualTo(expected);
    return expected;
  }

  @Test
  void whatIsNoTextIsBase64() {
    assertThat(StoredAs.of(new byte[] {'"', (byte) 0xe9, '"'})).isEqualTo(StoredAs.BASE64);
  }
}
