package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.http.api.records.produce.BodyFormat.Split;
import io.ottla.broker.records.fetch.StoredJson;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.text.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Seeded property tests: bodies are assembled from known records, which the splitter must return. */
class BodySplitterTest {
  private static final int SEEDS = 300;
  private static final List<String> SCALARS = List.of("0", "-0", "1.10", "-12e+3", "123456789012345678901234567890",
      "true", "false", "null", "\"\"", "\"a b\"", "\"\\\"]},\"", "\"\\\\\"", "\"\\n\\u00e9\"", "\"é€\uD83D\uDE00\"");

  /** Returns the tokens of a random JSON value. */
  private static List<String> value(Random random, int depth) {
    int kind = depth > 3 ? 0 : random.nextInt(3);
    if (kind == 0) {
      return List.of(SCALARS.get(random.nextInt(SCALARS.size())));
    }
    List<String> tokens = new ArrayList<>(List.of(kind == 1 ? "[" : "{"));
    for (int i = 0, count = random.nextInt(4); i < count; i++) {
      tokens.addAll(i == 0 ? List.of() : List.of(","));
      tokens.addAll(kind == 1 ? List.of() : List.of("\"k " + random.nextInt(2) + "\"", ":"));
      tokens.addAll(value(random, depth + 1));
    }
    tokens.add(kind == 1 ? "]" : "}");
    return tokens;
  }

  private static String blanks(Random random, String alphabet) {
    StringBuilder text = new StringBuilder();
    while (random.nextInt(3) == 0) {
      text.append(alphabet.charAt(random.nextInt(alphabet.length())));
    }
    return text.toString();
  }

  private static String spaced(Random random, List<String> tokens, String alphabet) {
    return tokens.stream().map(token -> blanks(random, alphabet) + token).collect(Collectors.joining());
  }

  private static List<String> split(String body, Split split) {
    byte[] bytes = body.getBytes(UTF_8);
    List<int[]> ranges = new ArrayList<>();
    BodySplitter.split(bytes, split, (from, to, _) -> ranges.add(new int[] {from, to}));
    return ranges.stream().map(range -> new String(bytes, range[0], range[1] - range[0], UTF_8)).toList();
  }

  @Test
  void theElementsOfAnArrayAndValuesInARowAreReturnedWithoutWhiteSpace() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<String> expected = new ArrayList<>();
      List<String> written = new ArrayList<>();
      for (int i = random.nextInt(6); i > 0; i--) {
        List<String> tokens = value(random, 0);
        expected.add(String.join("", tokens));
        written.add(spaced(random, tokens, " \t\r\n") + blanks(random, " \t\r\n"));
      }
      String array = blanks(random, " \n") + "[" + String.join(",", written) + "]" + blanks(random, " \n");
      assertThat(split(array, Split.JSON_VALUES)).as("seed %d", seed).isEqualTo(expected);
      assertThat(split(array, Split.JSON_ARRAY)).as("seed %d", seed).isEqualTo(expected);

      written.removeIf(text -> text.strip().startsWith("["));
      expected.removeIf(text -> text.startsWith("["));
      assertThat(split(String.join(" ", written), Split.JSON_VALUES)).as("seed %d", seed).isEqualTo(expected);
    }
  }

  @Test
  void valuesNeedNoSeparatorWhereJsonIsUnambiguous() {
    assertThat(split("{\"a\": 1}{}true{ }null\"x\"\"y\"[1,[2]][3]", Split.JSON_VALUES))
        .containsExactly("{\"a\":1}", "{}", "true", "{}", "null", "\"x\"", "\"y\"", "1", "[2]", "3");
  }

  @Test
  void eachJsonLineIsReturnedAsWrittenAndATruncatedLineIsReportedByItsNumber() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
      List<String> lines = new ArrayList<>();
      for (int i = random.nextInt(8); i >= 0; i--) {
        lines.add((random.nextInt(4) == 0 ? "" : spaced(random, value(random, 0), " \t")) + blanks(random, " \t"));
      }
      assertThat(split(String.join(end, lines) + (random.nextBoolean() ? end : ""), Split.JSON_LINES))
          .as("seed %d", seed).isEqualTo(lines.stream().map(String::strip).filter(line -> !line.isEmpty()).toList());

      int broken = random.nextInt(lines.size());
      lines.set(broken, List.of("{\"a\":", "\"open", "1 2", "[1,]").get(random.nextInt(4)));
      OttlaException failure =
          catchThrowableOfType(OttlaException.class, () -> split(String.join(end, lines), Split.JSON_LINES));
      assertThat(failure.details()).as("seed %d", seed).containsEntry("line", broken + 1L);
      assertThat(failure).hasMessageContaining("line " + (broken + 1));
    }
  }

  @Test
  void linesKeepEveryByteExceptTheirLineEnd() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<String> expected = new ArrayList<>();
      StringBuilder body = new StringBuilder();
      for (int i = random.nextInt(8); i > 0; i--) {
        byte[] bytes = new byte[random.nextInt(4) * random.nextInt(40)];
        random.nextBytes(bytes);
        String line = new String(bytes, ISO_8859_1).replace('\n', ' ').replaceFirst("\r\\z", " ");
        expected.addAll(line.isEmpty() ? List.of() : List.of(line));
        body.append(line).append(i == 1 && random.nextBoolean() ? "" : random.nextBoolean() ? "\n" : "\r\n");
      }
      byte[] bytes = body.toString().getBytes(ISO_8859_1);
      List<String> found = new ArrayList<>();
      BodySplitter.split(bytes, Split.LINES,
          (from, to, _) -> found.add(new String(bytes, from, to - from, ISO_8859_1)));
      assertThat(found).as("seed %d", seed).isEqualTo(expected);
    }
  }

  @Test
  void aCorruptedBodyYieldsOnlyValidJsonOrAnErrorWithALine() {
    int rejected = 0;
    for (int seed = 0; seed < 10 * SEEDS; seed++) {
      Random random = new Random(seed);
      byte[] body = (spaced(random, value(random, 0), " \n") + "\n" + spaced(random, value(random, 0), " "))
          .getBytes(UTF_8);
      body[random.nextInt(body.length)] = (byte) "{}[]\",:\\ \n0-e\0".charAt(random.nextInt(14));
      if (!Utf8.isValid(body)) {
        continue;
      }
      List<int[]> ranges = new ArrayList<>();
      try {
        BodySplitter.split(body, random.nextBoolean() ? Split.JSON_VALUES : Split.JSON_LINES,
            (from, to, _) -> ranges.add(new int[] {from, to}));
      } catch (OttlaException e) {
        assertThat(e.code()).as("seed %d", seed).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat((Long) e.details().get("line")).as("seed %d", seed).isPositive();
        rejected++;
      }
      for (int[] range : ranges) {
        assertThat(StoredJson.isJson(body, range[0], range[1])).as("seed %d", seed).isTrue();
      }
    }
    assertThat(rejected).isBetween(SEEDS, 10 * SEEDS - 1);
  }

  @Test
  void aValueBeyondTheJsonLimitsIsRejectedWithItsLine() {
    for (String value : List.of("[".repeat(5000), "1".repeat(2000))) {
      OttlaException failure =
          catchThrowableOfType(OttlaException.class, () -> split("1\n" + value + "\n", Split.JSON_VALUES));
      assertThat(failure).hasMessageContaining("exceeds a limit");
      assertThat(failure.details()).containsKey("line");
    }
  }
}
