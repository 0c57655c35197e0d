package io.ottla.broker.records.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code or}, {@code not}, groups and case-insensitive operators, and that released filters are unchanged. */
class BooleanFilterTest {
  private static Record record(String value) {
    return new Record(0, 0, "k".getBytes(UTF_8), value.getBytes(UTF_8), List.of(new Header("h", "1".getBytes(UTF_8))));
  }

  private static boolean matches(String filter, String value) {
    return RecordFilter.parse(filter).matches(PackedRecords.of(List.of(record(value))), 0);
  }

  private static String join(Random random, List<String> tokens, int max) {
    return random.ints(1 + random.nextInt(max), 0, tokens.size()).mapToObj(tokens::get).collect(Collectors.joining());
  }

  @Test
  void everyReleasedFilterKeepsItsMatches() {
    Random random = new Random(1);
    List<String> words = List.of("a", "b", "or", "OR", "not", "and", "(", "(", ")", ")", "*", " ");
    List<String> tokens = Stream
        .concat(words.stream(), Stream.of(" and ", " and ", " and ", " or ", "not ", "\"", "(a", "b)",
            "\"a or (b)\"", "value.f(x) = 1", "value.or ~ \"not\"", "header.h=1", "key != \"*\"", "value", "~"))
        .toList();
    PackedRecords records = PackedRecords.of(Stream.concat(Stream.generate(() -> join(random, words, 12)).limit(30),
        Stream.of("a or (b)", "{\"f(x)\":1,\"or\":\"not (a)\"}")).map(BooleanFilterTest::record).toList());
    int ambiguous = 0;
    int hits = 0;
    for (int i = 0; i < 15_000; i++) {
      String text = join(random, tokens, 6);
      List<RecordFilter> released;
      try {
        released = new ReleasedFilterParser(text).terms().stream()
            .map(term -> new RecordFilter("", term, -1))
            .toList();
      } catch (OttlaException e) {
        continue;
      }
      RecordFilter current = RecordFilter.parse(text);
      List<Integer> expected = hits(records, index -> released.stream().allMatch(one -> one.matches(records, index)));
      assertThat(hits(records, index -> current.matches(records, index))).as(text).isEqualTo(expected);
      ambiguous += catchThrowable(() -> RecordFilter.parseStrictly(text)) == null ? 0 : 1;
      hits += expected.size();
    }
    assertThat(ambiguous).as("filters whose parentheses look like groups").isGreaterThan(10);
    assertThat(hits).isGreaterThan(10_000);
  }

  private static List<Integer> hits(PackedRecords records, Predicate<Integer> matches) {
    return IntStream.range(0, records.size()).boxed().filter(matches).toList();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      or                      | for      | true  | false
      not                     | x        | false | false
      not and or              | nor not  | true  | false
      f(x)                    | f(x)     | true  | false
      (a and b)               | a b      | false | true
      ( a and b)              | a b      | true  | false
      not(a)                  | b        | false | true
      NOT(a)                  | b        | false | true
      a and (b                | a (b     | true  | true
      not (a)                 | b        | true  | false
      not(key = "x")          | b        | true  | false
      "(a)"                   | (a)      | true  | false
      a OR b AND NOT c        | ac       | true  | false
      (a or b) and not c      | ac       | false | false
      not value.x = 1         | {}       | true  | false
      """)
  void parenthesesAndKeywordsAreTextOnlyInThePlainForm(String filter, String value, boolean matches,
      boolean ambiguous) {
    assertThat(matches(filter, value)).isEqualTo(matches);
    assertThat(catchThrowable(() -> RecordFilter.parseStrictly(filter)) != null).isEqualTo(ambiguous);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      value.urgent                     | 0
      header.type                      | 0
      type:order                       | 0
      'order'                          | 0
      exists(value.urgent)             | 0
      key = 1 and a and b              | 12
      not value.urgent or ("a" and b)  | 4
      not key = 1 or ("a" and "b")     | -1
      value.a = true and header.b = 1  | -1
      """)
  void theFirstUnquotedWordCanBeRejected(String filter, int position) {
    Throwable error = catchThrowable(RecordFilter.parse(filter)::requireQuotedText);
    assertThat(error instanceof OttlaException rejected ? rejected.details().get("position") : -1).isEqualTo(position);
  }

  /** @param precedence 0 for or, 1 for and, 2 for anything else */
  private record Formula(String text, int precedence, Predicate<String> holds) {
    String within(int outer) {
      return precedence < outer ? "(" + text + ")" : text;
    }
  }

  private static Formula formula(Random random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(4);
    if (kind == 0) {
      String letter = Character.toString('a' + random.nextInt(3));
      return new Formula(random.nextBoolean() ? letter : "value ~ \"" + letter + "\"", 2, one -> one.contains(letter));
    }
    Formula left = formula(random, depth - 1);
    Formula right = formula(random, depth - 1);
    return switch (kind) {
      case 1 -> new Formula("not " + left.within(2), 2, left.holds().negate());
      case 2 -> new Formula(left.within(1) + " and " + right.within(1), 1, left.holds().and(right.holds()));
      default -> new Formula(left.text() + " or " + right.text(), 0, left.holds().or(right.holds()));
    };
  }

  @Test
  void notBindsTighterThanAndWhichBindsTighterThanOr() {
    Random random = new Random(2);
    for (int i = 0; i < 500; i++) {
      Formula formula = formula(random, 4);
      for (String value : List.of("", "a", "b", "c", "ab", "ac", "bc", "abc")) {
        assertThat(matches(formula.text(), value)).as("%s on %s", formula.text(), value)
            .isEqualTo(formula.holds().test(value));
      }
    }
  }

  @Test
  void theNestingAndTheTermsOfAllGroupsAreLimited() {
    assertThat(matches("( ".repeat(16) + "a" + ")".repeat(16), "a")).isTrue();
    assertThatThrownBy(() -> RecordFilter.parse("( ".repeat(400) + "a")).hasMessageContaining("position 32:");
    assertThatThrownBy(() -> RecordFilter.parse("not ".repeat(17) + "a")).hasMessageContaining("position 64:");
    assertThatThrownBy(() -> RecordFilter.parse("(a or b) or ".repeat(8) + "c")).hasMessageContaining("position 96:");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value.a = 1                       | UNKNOWN
      not value.a = 1                   | UNKNOWN
      value.a = 1 and header.h = 1      | UNKNOWN
      value.a = 1 and header.h = 2      | FALSE
      value.a = 1 or key = "k"          | TRUE
      value.a = 1 or key = "x"          | UNKNOWN
      not (value.a = 1 and key = "x")   | TRUE
      """)
  void anUnknownValueDecidesNothing(String filter, Truth expected) {
    PackedRecords records = PackedRecords.of(List.of(record("?")));
    assertThat(RecordFilter.parse(filter).test(records, 0, Operand.STORED, Operand.UNKNOWN)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value =* "köln"         | KÖLN                    | true
      value = "köln"          | KÖLN                    | false
      value !=* "köln"        | "K\\u00d6LN"            | false
      value ~* "öl"           | {"a":"K\\u00d6LN"}      | true
      value.a ~* "ÖL"         | {"a":"köln"}            | true
      value.A =* "köln"       | {"a":"köln"}            | false
      value.a =* "TRUE"       | {"a":true}              | false
      value =* "ΟΔΟΣ"         | οδος                    | true
      value =* "istanbul"     | İSTANBUL                | true
      value =* "STRASSE"      | straße                  | false
      value =* "koln"         | köln                    | false
      key=*"K"                | x                       | true
      """)
  void anOperatorWithAnAsteriskIgnoresCase(String filter, String value, boolean expected) {
    assertThat(matches(filter, value)).isEqualTo(expected);
  }

  @Test
  void everyCodePointIsFoldedAndInvalidBytesAreKept() {
    int[] all = IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
        .filter(one -> one < Character.MIN_SURROGATE || one > Character.MAX_SURROGATE).toArray();
    int[] folded = IntStream.of(all).map(one -> Character.toLowerCase(Character.toUpperCase(one))).toArray();
    assertThat(CaseFolding.fold(Bytes.of(new String(all, 0, all.length).getBytes(UTF_8)))
        .compare(Bytes.of(new String(folded, 0, folded.length).getBytes(UTF_8)))).isZero();
    assertThat(CaseFolding.fold(Bytes.of("Ⱥ".repeat(100).getBytes(UTF_8)))).hasToString("ⱥ".repeat(100));
    // A stray continuation byte, an overlong A, a code point that is too high, and a truncated sequence.
    Bytes invalid = Bytes.of(new byte[] {(byte) 0x80, (byte) 0xC1, (byte) 0x81, (byte) 0xF7, (byte) 0xBF, (byte) 0xBF,
        (byte) 0xBF, (byte) 0xFF, (byte) 0xC3, 'x', (byte) 0xE2, (byte) 0x84});
    assertThat(CaseFolding.fold(invalid).compare(invalid)).isZero();
  }
}
