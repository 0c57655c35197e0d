package io.ottla.broker.schema;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.regex.RegularExpression;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An ECMA-262 regular expression, translated for RE2/J, which matches in linear time. RE2/J expands counted repetitions
 * without a limit and compiles recursively, so the translation also bounds the size of the program.
 */
final class SchemaPattern implements RegularExpression {
  private static final int MAX_INSTRUCTIONS = 3_000;
  private static final int MAX_DEPTH = 50;
  private static final int MAX_COUNT = 1_000;
  private static final int TRANSITIONS_PER_STEP = 8;
  private static final int INSTRUCTION_BYTES = 150;
  private static final int UNICODE_CLASS_BYTES = 8_000;
  private static final String SPACES = "\\t-\\r \\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}\\x{205f}"
      + "\\x{3000}\\x{feff}";
  private static final String NON_SPACES = "\\x00-\\x08\\x0e-\\x1f!-\\x{9f}\\x{a1}-\\x{167f}\\x{1681}-\\x{1fff}"
      + "\\x{200b}-\\x{2027}\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}"
      + "\\x{ff00}-\\x{10ffff}";
  private static final Pattern QUANTIFIER = Pattern.compile("[*+?]|\\{(\\d{1,9})(?:,(\\d{0,9}))?\\}");

  private final String source;
  private final StringBuilder translated = new StringBuilder();
  private final Pattern compiled;
  private final long instructions;
  /** The instructions of a leading repetition such as {@code ^.{1,500}}, of which only two are active at a time. */
  private long inactive;
  private int unicodeClasses;
  private int at;

  /** @throws UnusableInputException if the expression is malformed, too large, or needs backtracking */
  SchemaPattern(String source) {
    this.source = source;
    instructions = alternatives(0);
    require(at == source.length(), "it has an unmatched ')'");
    try {
      compiled = Pattern.compile(translated.toString());
    } catch (PatternSyntaxException e) {
      throw unsupported(e.getDescription());
    }
  }

  /** Returns an estimate of the heap size of the compiled expression. */
  long sizeInBytes() {
    return INSTRUCTION_BYTES * (instructions + source.length()) + (long) UNICODE_CLASS_BYTES * unicodeClasses;
  }

  @Override
  public boolean matches(String value) {
    Evaluation.current().budget().spend(1 + (value.length() + 1L) * (instructions - inactive) / TRANSITIONS_PER_STEP);
    return compiled.matcher(value).find();
  }

  /** Each branch is a capturing group, because RE2/J confuses A with [Aa] when it merges the prefixes of branches. */
  private long alternatives(int depth) {
    require(depth <= MAX_DEPTH, "its groups are nested too deeply");
    translated.append("(?:(");
    long size = 2;
    boolean fixedPosition = depth == 0 && source.startsWith("^");
    while (at < source.length() && source.charAt(at) != ')') {
      if (take("|")) {
        translated.append(")|(");
        fixedPosition = false;
        size += 3;
      } else {
        long atom = atom(depth);
        long repeated = repetition(atom);
        inactive += fixedPosition && atom == 1 ? Math.max(0, repeated - 2) : 0;
        fixedPosition &= repeated == 1;
        size += repeated;
      }
      require(size <= MAX_INSTRUCTIONS, "it is too large with its repetitions written out; use maxLength instead");
    }
    translated.append("))");
    return size;
  }

  private long atom(int depth) {
    require(quantifier() == null, "a quantifier has nothing to repeat");
    if (take("(")) {
      return group(depth);
    } else if (take("[")) {
      characterClass();
    } else if (take(".")) {
      translated.append("[^\\n\\r\\x{2028}\\x{2029}]");
    } else if (take("^") || take("$")) {
      translated.append(source.charAt(at - 1));
    } else if (take("\\b") || take("\\B")) {
      translated.append(source, at - 2, at);
    } else {
      translated.append('[').append(character()).append(']');
    }
    return 1;
  }

  private long group(int depth) {
    require(!take("?=") && !take("?!") && !take("?<=") && !take("?<!"), "lookahead and lookbehind need backtracking");
    if (take("?<")) {
      until('>');
    } else {
      require(take("?:") || !take("?"), "it sets flags");
    }
    long size = alternatives(depth + 1);
    require(take(")"), "a ')' is missing");
    return size;
  }

  private @Nullable Matcher quantifier() {
    Matcher found = QUANTIFIER.matcher(source.substring(at, Math.min(source.length(), at + 21)));
    return found.lookingAt() ? found : null;
  }

  /** Translates the quantifier of an atom, if it has one, and returns the size of both together. */
  private long repetition(long atom) {
    Matcher found = quantifier();
    if (found == null) {
      return atom;
    }
    at += found.end();
    take("?"); // a lazy quantifier matches the same strings
    if (found.group(1) == null) {
      translated.append(found.group());
      return atom + 2;
    }
    int least = Integer.parseInt(found.group(1));
    boolean unbounded = "".equals(found.group(2));
    int most = found.group(2) == null || unbounded ? least : Integer.parseInt(found.group(2));
    require(least <= most && most <= MAX_COUNT, "repetition counts must be in order and at most " + MAX_COUNT);
    translated.append('{').append(least).append(',').append(unbounded ? "" : most).append('}');
    return Math.max(1, most) * atom + most - least + 2;
  }

  private void characterClass() {
    boolean negated = take("^");
    if (take("]")) {
      translated.append(negated ? "[" : "[^").append("\\x00-\\x{10ffff}]");
      return;
    }
    translated.append(negated ? "[^" : "[");
    while (!take("]")) {
      boolean startsRange = !isAtClassEscape(at);
      translated.append(character());
      if (startsRange && !source.startsWith("-]", at) && !isAtClassEscape(at + 1) && take("-")) {
        translated.append('-').append(character());
      }
    }
    translated.append(']');
  }

  private boolean isAtClassEscape(int index) {
    return index + 1 < source.length() && source.charAt(index) == '\\'
        && "dDwWsSpP".indexOf(source.charAt(index + 1)) >= 0;
  }

  /** Returns the next character or escape in the syntax that RE2/J accepts inside brackets. */
  private String character() {
    int first = next();
    if (first != '\\') {
      return literal(first);
    }
    int escaped = next();
    return switch (escaped) {
      case 'd', 'D', 'w', 'W', 'f', 'n', 'r', 't', 'v' -> "\\" + (char) escaped;
      case 's' -> SPACES;
      case 'S' -> NON_SPACES;
      case 'b' -> literal('\b');
      case '0' -> literal(0);
      case 'c' -> literal(next() % 32);
      case 'x' -> literal(hex(2));
      case 'u' -> take("{") ? "\\x{" + until('}') + "}" : literal(unicodeEscape());
      case 'p', 'P' -> {
        require(take("{") && ++unicodeClasses <= 100, "it has a malformed \\p, or more than 100");
        String name = until('}');
        yield "\\" + (char) escaped + "{" + name.substring(name.indexOf('=') + 1) + "}";
      }
      default -> {
        require(escaped != 'k' && (escaped < '1' || escaped > '9'), "backreferences need backtracking");
        require(escaped > 'z' || !Character.isLetter(escaped), "it has the unknown escape \\" + (char) escaped);
        yield literal(escaped);
      }
    };
  }

  private int unicodeEscape() {
    char first = (char) hex(4);
    boolean pair = Character.isHighSurrogate(first) && source.regionMatches(true, at, "\\ud", 0, 3) && take("\\u");
    return pair ? Character.toCodePoint(first, (char) hex(4)) : first;
  }

  private int hex(int digits) {
    at += digits;
    require(at <= source.length() && source.substring(at - digits, at).chars().allMatch(HexFormat::isHexDigit),
        "it has a malformed hexadecimal escape");
    return HexFormat.fromHexDigits(source, at - digits, at);
  }

  /** Returns the name or number before a closing character, and skips that character. */
  private String until(char closing) {
    int start = at;
    for (int one = next(); one != closing; one = next()) {
      require(Character.isLetterOrDigit(one) || one == '_' || one == '=', "a '" + closing + "' is missing");
    }
    return source.substring(start, at - 1);
  }

  private static String literal(int codePoint) {
    return "\\x{" + Integer.toHexString(codePoint) + "}";
  }

  private int next() {
    require(at < source.length(), "it ends unexpectedly");
    int codePoint = source.codePointAt(at);
    at += Character.charCount(codePoint);
    return codePoint;
  }

  private boolean take(String text) {
    boolean found = source.startsWith(text, at);
    at += found ? text.length() : 0;
    return found;
  }

  private void require(boolean condition, String reason) {
    if (!condition) {
      throw unsupported(reason);
    }
  }

  private UnusableInputException unsupported(String reason) {
    return new UnusableInputException("the pattern " + Violation.shorten(source, 100) + " is not supported: " + reason);
  }
}
