package io.ottla.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The parser is the measure: what it takes is JSON, and nothing else is. */
class JsonSyntaxTest {
  private static final JsonFactory PARSERS = JsonDefaults.factory()
      .disable(JsonFactory.Feature.CHARSET_DETECTION).build();
  private static final String[] PIECES = {"{", "}", "[", "]", ",", ":", "\"", "\\", "\"a\"", "\"\\u00e9\"", "\"\\n\"",
      "\"\u00e9\"", "\"\\x\"", "\"\t\"", "0", "-", "1", "12", "01", "1.5", "1.", ".5", "e", "E+3", "1e-7", "true",
      "false",
      "null", "nul", " ", "\n", "\u000b", "{\"a\":1}", "[1,2]", "{\"a\":", "\"b\":[", "NaN", "/", "'a'", "\u007f"};

  private static boolean parses(byte[] json) {
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), json)) {
      if (parser.nextToken() == null) {
        return false;
      }
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null;
    } catch (JacksonException e) {
      return false;
    }
  }

  private static void compare(String text) {
    byte[] json = text.getBytes(UTF_8);
    assertThat(JsonSyntax.of(json)).as(text).isEqualTo(parses(json) ? JsonSyntax.VALUE : JsonSyntax.OTHER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "{}", "[]", " [ ] ", "{ }", "0", "-0", "-", "--1", "00", "-01", "1e5", "1E+05", "1e",
      "1.e5", "0.0",
      "\"\"", "\"", "\"a", "\"\\\"", "\"\\u12", "\"\\u12\"", "\"\\u12g4\"", "\"\\ud800\"", "{\"a\":1,}",
      "{\"a\":1,\"a\":2}", "{\"a\"}",
      "{\"a\":}", "{a:1}", "{,}", "[,]", "[1,]", "[1 2]", "[1}", "{\"a\":1]", "[[[]],{}]", "1 2", "true1", "nullnull",
      "[true,null]",
      "{\"a\":{\"b\":[{},[1,{\"c\":null}]]}}", "\ufeff1", "]", "}"})
  void isWhatAParserTakes(String text) {
    compare(text);
  }

  @Test
  void agreesWithAParserOnWhateverIsPutTogether() {
    Random random = new Random(7);
    int values = 0;
    for (int i = 0; i < 200_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int pieces = 1 + random.nextInt(7); pieces > 0; pieces--) {
        text.append(PIECES[random.nextInt(PIECES.length)]);
      }
      compare(text.toString());
      values += parses(text.toString().getBytes(UTF_8)) ? 1 : 0;
    }
    assertThat(values).as("JSON among them").isGreaterThan(2_000);
  }

  @Test
  void agreesWithAParserOnDamagedValues() {
    Random random = new Random(8);
    String whole = "{\"id\": 17, \"tags\": [\"a\", \"b\\u00e9\"], \"at\": {\"x\": -1.5e3, \"y\": null}, \"ok\": true}";
    for (int i = 0; i < 50_000; i++) {
      StringBuilder text = new StringBuilder(whole);
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        int at = random.nextInt(text.length());
        if (random.nextBoolean()) {
          text.deleteCharAt(at);
        } else {
          text.setCharAt(at, "{}[],:\"\\ 0a-.e".charAt(random.nextInt(14)));
        }
      }
      compare(text.toString());
    }
  }

  @Test
  void leavesTheDeepestToAParser() {
    compare("[".repeat(64) + "]".repeat(64));
    assertThat(JsonSyntax.of(("[".repeat(65) + "]".repeat(65)).getBytes(UTF_8))).isEqualTo(JsonSyntax.DEEP);
  }

  /** Keys and values lie side by side when they are read. */
  @Test
  void aPartOfAnArrayIsJudgedWithoutItsNeighbours() {
    byte[] all = "[12.5e3,true,{\"long enough name\": \"a\\\"\\u00e4\"},null] ".getBytes(StandardCharsets.UTF_8);
    for (int from = 0; from <= all.length; from++) {
      for (int to = from; to <= all.length; to++) {
        byte[] alone = Arrays.copyOfRange(all, from, to);
        assertThat(JsonSyntax.of(all, from, to)).isEqualTo(JsonSyntax.of(alone));
        assertThat(StoredAs.of(all, from, to)).isEqualTo(StoredAs.of(alone));
      }
    }
  }
}
