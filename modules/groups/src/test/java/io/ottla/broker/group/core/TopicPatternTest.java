package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPatternTest {
  private static final String[] PIECES = {"a", "b", "c", ".", "\\.", "-", "[ab]", "[^a]", "[a-c.]", "[-a]", "\\d",
      "\\w", "\\W",
      "1", "(", "(?:", ")", "|", "*", "+", "?", "*?", "{2}", "{1,}", "{0,2}", ".*"};

  @Test
  void matchesWholeNames() {
    TopicPattern pattern = TopicPattern.of("^orders-(eu|us)[0-9]*$");
    assertThat(pattern.matches("orders-eu")).isTrue();
    assertThat(pattern.matches("orders-us12")).isTrue();
    assertThat(pattern.matches("orders-eu-old")).isFalse();
    assertThat(pattern.matches("my-orders-eu")).isFalse();
  }

  @Test
  void agreesWithJavaRegularExpressions() {
    Random random = new Random(1);
    int understood = 0;
    int matched = 0;
    for (int run = 0; run < 30_000; run++) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < 1 + random.nextInt(7); i++) {
        text.append(PIECES[random.nextInt(PIECES.length)]);
      }
      TopicPattern pattern;
      try {
        pattern = TopicPattern.of(text.toString());
      } catch (IllegalArgumentException e) {
        continue;
      }
      understood++;
      Pattern oracle = Pattern.compile(text.toString());
      for (int i = 0; i < 10; i++) {
        StringBuilder name = new StringBuilder();
        for (int j = 0; j < random.nextInt(5); j++) {
          name.append("abc.-1".charAt(random.nextInt(6)));
        }
        boolean matches = oracle.matcher(name).matches();
        assertThat(pattern.matches(name.toString())).as("'%s' with '%s'", text, name).isEqualTo(matches);
        matched += matches ? 1 : 0;
      }
    }
    assertThat(understood).isGreaterThan(5_000);
    assertThat(matched).isGreaterThan(5_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "(", "a)", "[a", "*a", "a**", "a{2", "a{5,2}", "a{1000}", "\\", "\\p{L}", "\\1", "(?i)a",
      "(?=a)",
      "a^", "$a", "[a&&b]", "[[a]]", "(((a{100}){100}){100})", "((){999}){999}"})
  void rejectsUnsupportedSyntax(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> TopicPattern.of(text));
  }

  /** Stored subscriptions may use this syntax, which RE2 rejects or reads differently. */
  @ParameterizedTest
  @CsvSource(delimiter = ' ', textBlock = """
      a{02} aa a{02}
      [\\d-a] - .
      []a] a b
      a\\_b\\é? a_b ab
      ^*a a b
      A|[Aa]b ab a
      (a){0}b b ab
      ((a{999}){999}){0}b b ab
      """)
  void acceptsSyntaxThatRe2DoesNotShare(String text, String matching, String other) {
    assertThat(TopicPattern.of(text).matches(matching)).isTrue();
    assertThat(TopicPattern.of(text).matches(other)).isFalse();
  }

  @Test
  void theSizeLimitDoesNotChangeBetweenVersions() {
    assertThat(TopicPattern.of("(a{19}){21}").matches("a".repeat(399))).isTrue();
    assertThatIllegalArgumentException().isThrownBy(() -> TopicPattern.of("(a{20}){20}"));
  }

  @Test
  void theLargestPatternsCompileAndMatch() {
    assertThat(TopicPattern.of("a{0,199}").matches("a".repeat(199))).isTrue();
    assertThat(TopicPattern.of("(a" + "()".repeat(490) + "){249}").matches("a".repeat(249))).isTrue();
    assertThat(TopicPattern.of("|".repeat(398) + "a").matches("a")).isTrue();
  }

  /** A backtracking engine such as {@code java.util.regex} tries 2^60 paths for this pattern. */
  @Test
  void avoidsCatastrophicBacktracking() {
    assertThat(TopicPattern.of("(a+)+b").matches("a".repeat(249))).isFalse();
    assertThat(TopicPattern.of("(|a)(|a)".repeat(30) + "b").matches("a".repeat(249))).isFalse();
  }
}
