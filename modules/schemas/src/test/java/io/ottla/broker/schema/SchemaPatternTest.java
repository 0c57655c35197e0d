package io.ottla.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.StringNode;

class SchemaPatternTest {
  private static boolean matches(CompiledSchema schema, String text) {
    return schema.violations(UTF_8.encode(StringNode.valueOf(text).toString()), List.of(),
        new Budget(HeldMemory.unlimited())).isEmpty();
  }

  private static CompiledSchema schema(String pattern) {
    return CompiledSchema.of("{\"pattern\":" + StringNode.valueOf(pattern) + "}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = ' ', textBlock = """
      b abc ac
      ^\\d{3}-\\d{2,}$ 123-45 123-4
      ^[\\w-.]+@[^\\s@]+$ a-b.c@d a@b@c
      ^[+-]?[a-c\\]]$ -] d
      ^\\u00e4\\x41\\/$ äA/ aA/
      ^\\ud83d\\ude00.$ 😀😀 😀
      ^\\p{Lu}\\p{Script=Greek}$ Äα äα
      ^(?<year>\\d+?)(?:a|b)$ 1b 1c
      ^a{,2}[^]$ a{,2}x aax
      ^(A|[Aa]x)$ ax a
      ^[[:alpha:]]$ a] b
      ^[\\D\\S]\\W[^\\P{Lu}]\\b$ 1-A 1-a
      ^(?!\\.)(?!.*\\.\\.)[a-z.]+@x$ a.b@x a..b@x
      ^(?=.{1,5}$)[a-z]+(\\.[a-z]+)*$ ab.cd abc.de
      ^P(\\d+W|(?=\\d|T\\d)(\\d+D)?(T(?=\\d)(\\d+H)?)?)$ P1DT2H P1DT
      ^(?!^[-+.]*$)[+-]?\\d*\\.?\\d*$ -.5 -.
      (?<=😀)a(?=😀) 😀a😀 😀a
      ^\\p{Letter}\\p{gc=Decimal_Number}\\P{Uppercase_Letter}$ ä٣b ä٣Ä
      ^\\p{Extended_Pictographic}\\p{sc=Grek}$ 😀α aα
      ^(?P<word>a+)$ aa ab
      """)
  void aPatternHasItsEcmaScriptMeaning(String pattern, String matching, String other) {
    assertThat(matches(schema(pattern), matching)).isTrue();
    assertThat(matches(schema(pattern), other)).isFalse();
  }

  @Test
  void theEndIsNotBeforeALineBreakAndWhiteSpaceIncludesUnicode() {
    assertThat(matches(schema("^a$"), "a\n")).isFalse();
    assertThat(matches(schema("^.$"), "\r")).isFalse();
    assertThat(matches(schema("^\\s\\S$"), (char) 0xa0 + "x")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(a)\\1", "(?=a", "(?i)a", "\\Qa", "a**", "*", "(", ")", "[a", "\\", "a{2,1}", "a{1001}",
      "[z-a]", "\\u12", "\\u{110000}", "\\p{Nope}"})
  void anUnsupportedPatternIsNamedInTheError(String pattern) {
    assertThatThrownBy(() -> schema(pattern)).hasMessageContaining("the pattern " + pattern + " is not supported");
  }

  @Test
  void randomPatternsMatchTheSameStringsAsInJava() {
    Random random = new Random(1);
    for (int i = 0; i < 400; i++) {
      String pattern = (random.nextBoolean() ? "^" : "") + expression(random, 2) + (random.nextBoolean() ? "$" : "");
      CompiledSchema schema = schema(pattern);
      for (int k = 0; k < 10; k++) {
        String text = random.ints(random.nextInt(5), 0, 4).mapToObj(at -> "abA1".substring(at, at + 1))
            .collect(Collectors.joining());
        assertThat(matches(schema, text)).as("%s on %s", pattern, text)
            .isEqualTo(Pattern.compile(pattern).matcher(text).find());
      }
    }
  }

  /** Java supports only a lookbehind of bounded length. */
  private static String lookaround(Random random, int depth) {
    String sign = random.nextBoolean() ? "=" : "!";
    return random.nextBoolean() ? "(?" + sign + expression(random, depth) + (random.nextBoolean() ? "$)" : ")")
        : "(?<" + sign + List.of("a", "ab", "^.", "b|A1?", "\\b.").get(random.nextInt(5)) + ")";
  }

  private static String expression(Random random, int depth) {
    List<String> atoms = List.of("a", "b", "A", "[Aa]", "[^a]", ".", "\\d");
    List<String> quantifiers = List.of("", "", "", "*", "+", "?", "{2}", "{0,2}", "{1,}");
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(_ -> depth > 0 && random.nextInt(4) == 0 ? lookaround(random, depth - 1)
            : (depth > 0 && random.nextInt(3) == 0
                ? "(" + expression(random, depth - 1) + "|" + expression(random, depth - 1) + ")"
                : atoms.get(random.nextInt(atoms.size()))) + quantifiers.get(random.nextInt(quantifiers.size())))
        .collect(Collectors.joining());
  }
}
