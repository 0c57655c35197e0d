package io.ottla.broker.group.core;

import com.google.re2j.Pattern;

/**
 * A regular expression for whole topic names. RE2/J matches in linear time, which matters because a coordinator matches
 * under its lock.
 *
 * <p>Patterns are stored in the offsets topic, and brokers of every version must accept them and read them alike. This
 * class therefore accepts a fixed subset of Java's syntax and translates it. It also bounds the size of the compiled
 * program, because RE2/J expands nested counted repetitions without a limit.
 */
public final class TopicPattern {
  private static final int MAX_LENGTH = 1_000;
  private static final int MAX_STATES = 400;
  private static final int MAX_COPIES = 4_000;
  private static final int MAX_DEPTH = 50;
  private static final int UNBOUNDED = -1;

  /** A subexpression in RE2/J syntax, with its number of automaton states and of copies that repetitions expand to. */
  private record Part(String regex, long states, long copies) {
    static final Part EMPTY = new Part("", 0, 0);

    Part {
      regex = states == 0 ? "" : regex; // empty groups would add instructions that the limit does not count
      states = Math.min(states, MAX_STATES); // prevents overflow
      copies = Math.min(copies, MAX_COPIES + 1);
    }

    Part then(Part next) {
      return new Part(regex + next.regex, states + next.states, copies + next.copies);
    }

    Part repeat(int least, int most) {
      int times = Math.max(least, most);
      String count = "{" + least + "," + (most == UNBOUNDED ? "" : most) + "}";
      long total = most == UNBOUNDED ? states * (least + 1) + 1 : states * most + most - least;
      return new Part("(?:" + regex + ")" + count, total,
          (copies + 1) * times + (most == UNBOUNDED ? copies : 0));
    }
  }

  private final String text;
  private final Pattern compiled;
  private int at;

  private TopicPattern(String text) {
    this.text = text;
    Part whole = alternatives(1);
    require(at == text.length(), "unexpected ')'");
    require(whole.states < MAX_STATES && whole.copies <= MAX_COPIES, "it is too complex");
    this.compiled = Pattern.compile(whole.regex, Pattern.DOTALL);
  }

  /** @throws IllegalArgumentException with a message for the client if the pattern is not supported */
  public static TopicPattern of(String text) {
    if (text.isEmpty() || text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("A topic pattern must have 1 to " + MAX_LENGTH + " characters.");
    }
    return new TopicPattern(text);
  }

  /** Returns whether the whole name matches. */
  public boolean matches(String name) {
    return compiled.matches(name);
  }

  private Part alternatives(int depth) {
    require(depth <= MAX_DEPTH, "it is too complex");
    Part all = Part.EMPTY;
    boolean branches = false;
    while (at < text.length() && !isAt(")")) {
      branches |= isAt("|");
      all = all.then(take("|") ? new Part(")|(", 1, 0) : repeated(single(depth)));
    }
    // Each branch is a capturing group, which RE2/J does not merge with others. It would confuse A with [Aa] there.
    return new Part(branches ? "(?:(" + all.regex + "))" : all.regex, all.states, all.copies);
  }

  private Part repeated(Part part) {
    Part repeated;
    if (take("*")) {
      repeated = part.repeat(0, UNBOUNDED);
    } else if (take("+")) {
      repeated = part.repeat(1, UNBOUNDED);
    } else if (take("?")) {
      repeated = part.repeat(0, 1);
    } else if (take("{")) {
      int least = count();
      int most = take(",") ? (isAt("}") ? UNBOUNDED : count()) : least;
      require(take("}") && (most == UNBOUNDED || most >= least), "a repetition must have the form {2}, {2,} or {2,5}");
      repeated = part.repeat(least, most);
    } else {
      return part;
    }
    take("?"); // a reluctant repetition matches the same whole names
    require(!isAt("*+?{"), "two repetitions follow each other");
    return repeated;
  }

  private int count() {
    int start = at;
    while (isAt("0123456789")) {
      at++;
    }
    require(at > start && at - start <= 3, "a repetition count must have 1 to 3 digits");
    return Integer.parseInt(text.substring(start, at));
  }

  private Part single(int depth) {
    char c = text.charAt(at++);
    require("*+?{".indexOf(c) < 0, "there is nothing to repeat before '" + c + "'");
    require(c != '^' || at == 1, "'^' is allowed only at the beginning");
    require(c != '$' || at == text.length(), "'$' is allowed only at the end");
    return switch (c) {
      case '(' -> group(depth);
      case '^', '$' -> Part.EMPTY;
      case '[' -> new Part(characterClass(), 1, 0);
      case '\\' -> new Part(escaped(), 1, 0);
      case '.' -> new Part(".", 1, 0);
      default -> new Part(literal(c), 1, 0);
    };
  }

  private Part group(int depth) {
    require(!take("?") || take(":"), "a group that begins with '(?' must begin with '(?:'");
    Part inner = alternatives(depth + 1);
    require(take(")"), "a ')' is missing");
    return inner;
  }

  private String characterClass() {
    StringBuilder regex = new StringBuilder(take("^") ? "[^" : "[");
    for (int start = at; at < text.length() && (!isAt("]") || at == start);) {
      require(!isAt("[") && !text.startsWith("&&", at), "'[' and '&&' are not supported within '[…]'");
      char from = text.charAt(at++);
      regex.append(from == '\\' ? escaped() : literal(from));
      if (from != '\\' && at + 1 < text.length() && text.charAt(at + 1) != ']' && take("-")) {
        char to = text.charAt(at++);
        require(to >= from && to != '\\', "'" + from + "-" + to + "' is not a valid range");
        regex.append('-').append(literal(to));
      }
    }
    require(take("]"), "a ']' is missing");
    return regex + "]";
  }

  private String escaped() {
    require(at < text.length(), "it ends with an unescaped '\\'");
    char c = text.charAt(at++);
    boolean isClass = "dDwW".indexOf(c) >= 0;
    require(isClass || c > 'z' || !Character.isLetterOrDigit(c), "'\\" + c + "' is not supported");
    return isClass ? "\\" + c : literal(c);
  }

  private static String literal(char c) {
    return "\\x{" + Integer.toHexString(c) + "}";
  }

  private boolean isAt(String anyOf) {
    return at < text.length() && anyOf.indexOf(text.charAt(at)) >= 0;
  }

  private boolean take(String character) {
    boolean found = isAt(character);
    at += found ? 1 : 0;
    return found;
  }

  private static void require(boolean condition, String reason) {
    if (!condition) {
      throw new IllegalArgumentException("Invalid topic pattern: " + reason
          + ". A pattern may contain literal characters, '.', classes such as [a-z], [^_], \\d and \\w, groups, '|', "
          + "and the repetitions *, +, ? and {2,5}. Lookaround, flags such as (?i) and backreferences are not "
          + "supported.");
    }
  }
}
