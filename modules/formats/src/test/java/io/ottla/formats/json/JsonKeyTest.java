package io.ottla.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

@SuppressWarnings({"RefactorSwitch", "LoopOverCharArray", "OperatorPrecedence"})
class JsonKeyTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "\"user-7\"           | \"user-7\"",
      "\"caf\\u00e9\"       | \"café\"",
      "\"a\\u0026b\\/c\"    | \"a&b/c\"",
      "\"\\ud83d\\ude00\"   | \"😀\"",
      "\"\\u0009\\u000A\\u0001\\u0022\" | \"\\t\\n\\u0001\\\"\"",
      "\"\\uD83D\"          | \"\\ud83d\"",
      "1.10                 | 1.1",
      "1E1                  | 10",
      "10.0                 | 10",
      "-0.0                 | 0",
      "-0                   | 0",
      "0.00120e1            | 0.012",
      "0.0000001            | 0.0000001",
      "1e-70                | 1E-70",
      "10e+99999999999999999999 | 1E100000000000000000000",
      "12345678901234567890123456789012345678901234567890123456789012345678901 | "
          + "12345678901234567890123456789012345678901234567890123456789012345678901",
      "9007199254740993     | 9007199254740993",
      "{ \"b\" : [ 1.0, { } ], \"\\u0061\" : null } | {\"a\":null,\"b\":[1,{}]}",
      "[ ]                  | []",
      "true                 | true"})
  void aKeyHasOneSpelling(String given, String bytes) throws IOException {
    assertThat(new String(JsonKey.of(given.getBytes(UTF_8)), UTF_8)).isEqualTo(bytes);
  }

  @Test
  void keysAreTheSameBytesWhenTheirValuesAreEqualAndOnlyThen() throws IOException {
    for (int seed = 0; seed < 20_000; seed++) {
      Random random = new Random(seed);
      Object one = value(random, 3);
      Object other = random.nextBoolean() ? one : value(random, 3);
      String spelled = spell(one, random);
      String again = spell(other, random);
      String key = new String(JsonKey.of(spelled.getBytes(UTF_8)), UTF_8);
      assertThat(new String(JsonKey.of(again.getBytes(UTF_8)), UTF_8).equals(key))
          .as("seed %d: %s and %s", seed, spelled, again)
          .isEqualTo(one.equals(other));
      assertThat(parse(key)).as("seed %d: %s", seed, spelled).isEqualTo(one);
      assertThat(new String(JsonKey.of(key.getBytes(UTF_8)), UTF_8)).as("seed %d", seed).isEqualTo(key);
    }
  }

  @Test
  void limitsAreFarAboveWhatPeopleSend() throws IOException {
    String deep = "[".repeat(1000) + "]".repeat(1000);
    assertThat(new String(JsonKey.of(deep.getBytes(UTF_8)), UTF_8)).isEqualTo(deep);
    assertThatThrownBy(() -> JsonKey.of(("[" + deep + "]").getBytes(UTF_8))).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> JsonKey.of("1 2".getBytes(UTF_8))).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> JsonKey.of("{\"a\":1,\"\\u0061\":1}".getBytes(UTF_8))).isInstanceOf(IOException.class);
  }

  /** Few different values, so that two of them are often equal. */
  private static Object value(Random random, int depth) {
    switch (random.nextInt(depth == 0 ? 5 : 7)) {
      case 0 -> {
        return random.nextBoolean();
      }
      case 1, 2 -> {
        int digits = random.nextInt(-30, 30) * (random.nextInt(4) == 0 ? 1_000_003 : 1);
        int scale = random.nextInt(5) == 0 ? random.nextInt(-90, 90) : random.nextInt(-3, 3);
        return normal(new BigDecimal(BigInteger.valueOf(digits), scale));
      }
      case 3, 4 -> {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
          text.appendCodePoint("a\"\\\n\u0001/&é€😀".codePoints().toArray()[random.nextInt(10)]);
        }
        return text.toString();
      }
      case 5 -> {
        List<Object> elements = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
          elements.add(value(random, depth - 1));
        }
        return elements;
      }
      default -> {
        Map<String, Object> members = new HashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
          members.put(String.valueOf("abé\"".charAt(random.nextInt(4))), value(random, depth - 1));
        }
        return members;
      }
    }
  }

  private static BigDecimal normal(BigDecimal number) {
    return number.signum() == 0 ? BigDecimal.ZERO : number.stripTrailingZeros();
  }

  private static String spell(Object value, Random random) {
    String blank = " ".repeat(random.nextInt(2));
    return blank + switch (value) {
      case BigDecimal number -> number(number, random);
      case String text -> quoted(text, random);
      case List<?> elements ->
          "[" + String.join(",", elements.stream().map(e -> spell(e, random)).toList()) + blank + "]";
      case Map<?, ?> members -> {
        List<String> spelled = new ArrayList<>();
        members.forEach(
            (name, member) -> spelled.add(quoted((String) name, random) + blank + ":" + spell(member, random)));
        Collections.shuffle(spelled, random);
        yield "{" + String.join(",", spelled) + "}";
      }
      default -> value.toString();
    };
  }

  private static String number(BigDecimal number, Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> number.toPlainString();
      case 1 -> number.toString();
      case 2 -> number.setScale(number.scale() + random.nextInt(70)).toString();
      default -> number.unscaledValue() + (random.nextBoolean() ? ".00e" : "E") + -number.scale();
    };
  }

  private static String quoted(String text, Random random) {
    StringBuilder out = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      if (c < ' ' || random.nextInt(3) == 0 && !Character.isSurrogate(c)) {
        out.append(String.format(random.nextBoolean() ? "\\u%04x" : "\\u%04X", (int) c));
      } else if (c == '"' || c == '\\' || c == '/' && random.nextBoolean()) {
        out.append('\\').append(c);
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }

  private static Object parse(String json) throws IOException {
    try (JsonParser parser = JsonDefaults.mapper().build().createParser(json)) {
      parser.nextToken();
      return read(parser);
    }
  }

  private static Object read(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_ARRAY -> {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(read(parser));
        }
        yield elements;
      }
      case START_OBJECT -> {
        Map<String, Object> members = new HashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String name = parser.currentName();
          parser.nextToken();
          members.put(name, read(parser));
        }
        yield members;
      }
      case VALUE_STRING -> parser.getString();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> normal(parser.getDecimalValue());
    };
  }
}
