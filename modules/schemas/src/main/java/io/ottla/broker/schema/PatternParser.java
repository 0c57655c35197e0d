package io.ottla.broker.schema;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.ottla.broker.schema.PatternNode.Anchor;
import io.ottla.broker.schema.PatternNode.Characters;
import io.ottla.broker.schema.PatternNode.Choice;
import io.ottla.broker.schema.PatternNode.Lookaround;
import io.ottla.broker.schema.PatternNode.Repetition;
import io.ottla.broker.schema.PatternNode.Sequence;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A recursive descent parser for ECMA-262 regular expressions. Counted repetitions are written out later, so the parser
 * also bounds the size of the automaton. Each instance is used once.
 */
final class PatternParser {
  private static final int MAX_STATES = 3_000;
  private static final int MAX_DEPTH = 50;
  private static final int MAX_COUNT = 1_000;
  private static final int STATE_BYTES = 150;
  private static final int PROPERTY_BYTES = 8_000;
  private static final Pattern QUANTIFIER = Pattern.compile("[*+?]|\\{(\\d{1,9})(?:,(\\d{0,9}))?\\}");

  private final String source;
  private int properties;
  private int at;

  /** @param sizeInBytes an upper estimate of the heap size of the automaton */
  record Result(PatternNode tree, long sizeInBytes) {}

  /** @param states an upper bound, which must not change, because all broker versions must accept the same patterns */
  private record Part(PatternNode node, long states) {}

  PatternParser(String source) {
    this.source = source;
  }

  /** @throws UnusableInputException if the expression is malformed, too large, or needs backtracking */
  Result parse() {
    Part all = alternatives(0);
    require(at == source.length(), "it has an unmatched ')'");
    return new Result(all.node(), STATE_BYTES * (all.states() + source.length()) + (long) PROPERTY_BYTES * properties);
  }

  private Part alternatives(int depth) {
    require(depth <= MAX_DEPTH, "its groups are nested too deeply");
    List<PatternNode> branches = new ArrayList<>();
    List<PatternNode> parts = new ArrayList<>();
    long states = 2;
    while (at < source.length() && source.charAt(at) != ')') {
      if (take("|")) {
        branches.add(new Sequence(List.copyOf(parts)));
        parts.clear();
        states += 3;
      } else {
        Part part = repetition(atom(depth));
        parts.add(part.node());
        states += part.states();
      }
      require(states <= MAX_STATES, "it is too large with its repetitions written out; use maxLength instead");
    }
    branches.add(new Sequence(List.copyOf(parts)));
    return new Part(new Choice(branches), states);
  }

  private Part atom(int depth) {
    require(quantifier() == null, "a quantifier has nothing to repeat");
    return take("(") ? group(depth) : new Part(terminal(), 1);
  }

  private PatternNode terminal() {
    if (take("^")) {
      return Anchor.START;
    } else if (take("$")) {
      return Anchor.END;
    } else if (take("\\b")) {
      return Anchor.WORD_BOUNDARY;
    } else if (take("\\B")) {
      return Anchor.NO_WORD_BOUNDARY;
    } else if (take(".")) {
      return new Characters(CodePointSet.DOT);
    }
    CodePointSet.Builder set = new CodePointSet.Builder();
    if (take("[")) {
      characterClass(set);
    } else if (isAtClassEscape(at)) {
      classEscape(set);
    } else {
      set.add(character());
    }
    return new Characters(set.build());
  }

  private Part group(int depth) {
    boolean ahead = take("?=") || take("?!");
    boolean lookaround = ahead || take("?<=") || take("?<!");
    boolean negated = source.charAt(at - 1) == '!';
    if (!lookaround) {
      if (take("?P<") || take("?<")) {
        until('>');
      } else {
        require(take("?:") || !take("?"), "it sets flags");
      }
    }
    Part body = alternatives(depth + 1);
    require(take(")"), "a ')' is missing");
    return lookaround ? new Part(new Lookaround(body.node(), ahead, negated), body.states()) : body;
  }

  private @Nullable Matcher quantifier() {
    Matcher found = QUANTIFIER.matcher(source.substring(at, Math.min(source.length(), at + 21)));
    return found.lookingAt() ? found : null;
  }

  /** Applies the quantifier of an atom, if it has one. */
  private Part repetition(Part atom) {
    Matcher found = quantifier();
    if (found == null) {
      return atom;
    }
    at += found.end();
    take("?"); // a lazy quantifier matches the same strings
    if (found.group(1) == null) {
      return new Part(new Repetition(atom.node(), found.group().equals("+") ? 1 : 0,
          found.group().equals("?") ? 1 : Repetition.UNBOUNDED), atom.states() + 2);
    }
    int least = Integer.parseInt(found.group(1));
    boolean unbounded = "".equals(found.group(2));
    int most = found.group(2) == null || unbounded ? least : Integer.parseInt(found.group(2));
    require(least <= most && most <= MAX_COUNT, "repetition counts must be in order and at most " + MAX_COUNT);
    return new Part(new Repetition(atom.node(), least, unbounded ? Repetition.UNBOUNDED : most),
        Math.max(1, most) * atom.states() + most - least + 2);
  }

  private void characterClass(CodePointSet.Builder set) {
    if (take("^")) {
      set.negate();
    }
    while (!take("]")) {
      if (isAtClassEscape(at)) {
        classEscape(set);
      } else {
        int first = character();
        int last = !source.startsWith("-]", at) && !isAtClassEscape(at + 1) && take("-") ? character() : first;
        require(first <= last, "a range of characters is out of order");
        set.add(first, last);
      }
    }
  }

  private boolean isAtClassEscape(int index) {
    return index + 1 < source.length() && source.charAt(index) == '\\'
        && "dDwWsSpP".indexOf(source.charAt(index + 1)) >= 0;
  }

  private void classEscape(CodePointSet.Builder set) {
    at++;
    switch (next()) {
      case 'd' -> set.addAll(CodePointSet.DIGITS);
      case 'D' -> set.addAllExcept(CodePointSet.DIGITS);
      case 'w' -> set.addAll(CodePointSet.WORD);
      case 'W' -> set.addAllExcept(CodePointSet.WORD);
      case 's' -> set.addAll(CodePointSet.SPACES);
      case 'S' -> set.addAllExcept(CodePointSet.SPACES);
      case 'p' -> set.addProperty(property());
      default -> set.addProperty(property().negate());
    }
  }

  private IntPredicate property() {
    require(take("{") && ++properties <= 100, "it has a malformed \\p, or more than 100");
    String text = until('}');
    String name = text.substring(text.indexOf('=') + 1);
    IntPredicate property = UnicodeProperties.named(name);
    if (property == null) {
      throw unsupported("the Unicode property " + Violation.shorten(name, 50) + " is unknown");
    }
    return property;
  }

  /** Returns the code point of the next character or escape. */
  private int character() {
    int first = next();
    if (first != '\\') {
      return first;
    }
    int escaped = next();
    return switch (escaped) {
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'v' -> 0x0b;
      case 'b' -> '\b';
      case '0' -> 0;
      case 'c' -> next() % 32;
      case 'x' -> hex(2);
      case 'u' -> take("{") ? codePoint(until('}')) : unicodeEscape();
      default -> {
        require(escaped != 'k' && (escaped < '1' || escaped > '9'), "backreferences need backtracking");
        require(escaped > 'z' || !Character.isLetter(escaped), "it has the unknown escape \\" + (char) escaped);
        yield escaped;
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
    require(at <= source.length(), "it has a malformed hexadecimal escape");
    return codePoint(source.substring(at - digits, at));
  }

  private int codePoint(String digits) {
    require(!digits.isEmpty() && digits.chars().allMatch(HexFormat::isHexDigit),
        "it has a malformed hexadecimal escape");
    int value = 0;
    for (int i = 0; i < digits.length(); i++) {
      value = 16 * value + HexFormat.fromHexDigit(digits.charAt(i));
      require(value <= Character.MAX_CODE_POINT, "an escape is beyond the last code point");
    }
    return value;
  }

  /** Returns the name or number before a closing character, and skips that character. */
  private String until(char closing) {
    int start = at;
    for (int one = next(); one != closing; one = next()) {
      require(Character.isLetterOrDigit(one) || one == '_' || one == '=', "a '" + closing + "' is missing");
    }
    return source.substring(start, at - 1);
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
