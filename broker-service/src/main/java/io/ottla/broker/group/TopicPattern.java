package io.ottla.broker.group;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression for whole topic names, in the part of the usual syntax that names need: characters, {@code .},
 * classes as {@code [a-z]} and {@code \d}, groups, {@code |}, and {@code * + ? {2,5}}. Matching takes time in
 * proportion to the name, whatever a client sends; Java's own expressions can take years, and a coordinator matches
 * under its lock.
 */
public final class TopicPattern {
  private static final int MAX_LENGTH = 1_000;
  private static final int MAX_STATES = 400;
  private static final int MAX_DEPTH = 50;
  private static final int ACCEPTED = 0;

  /** Adds the states that match something and then go on to another state; returns the first of them. */
  private interface Part {
    int addBefore(int next);
  }

  /** A state goes on to {@code next} with a character that fits; without one, where there is no test, to both. */
  private record State(@Nullable IntPredicate test, int next, int other) {}

  private final String text;
  private final List<State> states = new ArrayList<>();
  private final int first;
  private int at;
  private int depth;
  private int copies;

  private TopicPattern(String text) {
    this.text = text;
    states.add(new State(null, ACCEPTED, ACCEPTED));
    Part whole = alternatives();
    if (at < text.length()) {
      throw refused("unexpected '" + text.charAt(at) + "'");
    }
    this.first = whole.addBefore(ACCEPTED);
  }

  /**
   * Reads a pattern.
   *
   * @throws IllegalArgumentException with the reason, for people, when it is not understood
   */
  public static TopicPattern of(String text) {
    if (text.isEmpty() || text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("A topic pattern has 1 to " + MAX_LENGTH + " characters.");
    }
    return new TopicPattern(text);
  }

  /** Whether the whole name matches. */
  public boolean matches(String name) {
    BitSet current = new BitSet();
    enter(first, current);
    for (int i = 0; i < name.length() && !current.isEmpty(); i++) {
      BitSet next = new BitSet();
      for (int state = current.nextSetBit(0); state >= 0; state = current.nextSetBit(state + 1)) {
        IntPredicate test = states.get(state).test();
        if (test != null && test.test(name.charAt(i))) {
          enter(states.get(state).next(), next);
        }
      }
      current = next;
    }
    return current.get(ACCEPTED);
  }

  /** Adds a state and all that are reached from it without a character. */
  private void enter(int state, BitSet reached) {
    if (!reached.get(state)) {
      reached.set(state);
      State entered = states.get(state);
      if (entered.test() == null) {
        enter(entered.next(), reached);
        enter(entered.other(), reached);
      }
    }
  }

  private int add(@Nullable IntPredicate test, int next, int other) {
    if (states.size() == MAX_STATES) {
      throw refused("it is too complex");
    }
    states.add(new State(test, next, other));
    return states.size() - 1;
  }

  private Part alternatives() {
    if (++depth > MAX_DEPTH) {
      throw refused("it is too complex");
    }
    Part left = sequence();
    while (take('|')) {
      Part one = left;
      Part other = sequence();
      left = next -> add(null, one.addBefore(next), other.addBefore(next));
    }
    depth--;
    return left;
  }

  private Part sequence() {
    List<Part> parts = new ArrayList<>();
    while (at < text.length() && text.charAt(at) != '|' && text.charAt(at) != ')') {
      parts.add(repeated(single()));
    }
    return next -> {
      int start = next;
      for (Part part : parts.reversed()) {
        start = part.addBefore(start);
      }
      return start;
    };
  }

  private Part repeated(Part part) {
    int least;
    int most;
    if (take('*')) {
      least = 0;
      most = -1;
    } else if (take('+')) {
      least = 1;
      most = -1;
    } else if (take('?')) {
      least = 0;
      most = 1;
    } else if (take('{')) {
      least = count();
      most = take(',') ? (at < text.length() && text.charAt(at) == '}' ? -1 : count()) : least;
      if (!take('}') || (most >= 0 && most < least)) {
        throw refused("a repetition is written {2}, {2,} or {2,5}");
      }
    } else {
      return part;
    }
    take('?'); // as few as possible: no difference for a whole name
    if (at < text.length() && "*+?{".indexOf(text.charAt(at)) >= 0) {
      throw refused("two repetitions follow each other");
    }
    return next -> repeat(part, least, most, next);
  }

  private int repeat(Part part, int least, int most, int next) {
    int start = next;
    if (most < 0) {
      int loop = add(null, next, next);
      states.set(loop, new State(null, part.addBefore(loop), next));
      start = loop;
    }
    for (int i = 0; i < Math.max(least, most); i++) {
      if (++copies > 10 * MAX_STATES) {
        throw refused("it is too complex");
      }
      start = i < most - least ? add(null, part.addBefore(start), next) : part.addBefore(start);
    }
    return start;
  }

  private int count() {
    int start = at;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    if (at == start || at - start > 3) {
      throw refused("a repetition has a number of up to 3 digits");
    }
    return Integer.parseInt(text.substring(start, at));
  }

  private Part single() {
    char c = text.charAt(at++);
    return switch (c) {
      case '(' -> group();
      case '[' -> test(characterClass());
      case '\\' -> test(escaped());
      case '.' -> test(_ -> true);
      case '^' -> {
        if (at > 1) {
          throw refused("'^' stands at the beginning");
        }
        yield next -> next;
      }
      case '$' -> {
        if (at < text.length()) {
          throw refused("'$' stands at the end");
        }
        yield next -> next;
      }
      case '*', '+', '?', '{' -> throw refused("there is nothing to repeat before '" + c + "'");
      default -> test(other -> other == c);
    };
  }

  private Part test(IntPredicate test) {
    return next -> add(test, next, next);
  }

  private Part group() {
    if (take('?') && !take(':')) {
      throw refused("of the groups that begin with '(?' only '(?:' is known");
    }
    Part inner = alternatives();
    if (!take(')')) {
      throw refused("a ')' is missing");
    }
    return inner;
  }

  private IntPredicate characterClass() {
    boolean negated = take('^');
    IntPredicate any = _ -> false;
    int start = at;
    while (at < text.length() && (text.charAt(at) != ']' || at == start)) {
      char from = text.charAt(at++);
      if (from == '[' || text.startsWith("&&", at - 1)) {
        throw refused("'[' and '&&' have no meaning within '[…]'");
      }
      if (from == '\\') {
        any = any.or(escaped());
      } else if (at + 1 < text.length() && text.charAt(at) == '-' && text.charAt(at + 1) != ']') {
        char to = text.charAt(at + 1);
        if (to < from || to == '\\') {
          throw refused("'" + from + "-" + to + "' is no range");
        }
        any = any.or(c -> c >= from && c <= to);
        at += 2;
      } else {
        any = any.or(c -> c == from);
      }
    }
    if (!take(']')) {
      throw refused("a ']' is missing");
    }
    return negated ? any.negate() : any;
  }

  private IntPredicate escaped() {
    if (at == text.length()) {
      throw refused("'\\' stands at the end");
    }
    char c = text.charAt(at++);
    return switch (c) {
      case 'd' -> TopicPattern::isDigit;
      case 'D' -> other -> !isDigit(other);
      case 'w' -> TopicPattern::isWord;
      case 'W' -> other -> !isWord(other);
      default -> {
        if (isWord(c) && c != '_') {
          throw refused("'\\" + c + "' is not known");
        }
        yield other -> other == c;
      }
    };
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWord(int c) {
    return isDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }

  private boolean take(char c) {
    boolean there = at < text.length() && text.charAt(at) == c;
    if (there) {
      at++;
    }
    return there;
  }

  private IllegalArgumentException refused(String reason) {
    return new IllegalArgumentException("The topic pattern is not understood: " + reason
        + ". A pattern may contain literal characters, '.', classes such as [a-z], [^_], \\d and \\w, groups, '|', "
        + "and the repetitions *, +, ? and {2,5}. Lookaround, flags such as (?i) and backreferences are not "
        + "supported.");
  }
}
