package io.ottla.broker.group.core;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.ottla.common.error.ErrorCode;

/**
 * The regular expressions with which Kafka consumers subscribe (KIP-848). Unlike a {@link TopicPattern}, they use RE2's
 * own syntax. RE2/J expands counted repetitions without a limit, so their size is estimated before they are compiled.
 */
final class TopicRegex {
  // RE2/J compiles and matches recursively, with up to one call for each character of the expanded expression. These
  // three limits prevent a stack overflow, which would stop the node.
  private static final int MAX_SIZE = 1_000;
  private static final int MAX_GROUPS = 100;
  private static final int MAX_COUNT = 256;
  /**
   * Quoting would defeat the size estimate. Topic names are ASCII, and RE2/J's case folding of other characters can be
   * very expensive.
   */
  private static final Pattern UNSUPPORTED = Pattern.compile("\\\\[QxpP]|[^[:ascii:]]");

  private TopicRegex() {
  }

  /** @throws OttlaException INVALID_REGULAR_EXPRESSION if the expression is malformed or too large */
  static Pattern compile(String regex) {
    if (expandedSize(regex) > MAX_SIZE || regex.chars().filter(one -> one == '(').count() > MAX_GROUPS) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION.exception("The subscription's regular expression is too complex. It "
          + "may have " + MAX_GROUPS + " groups, repetition counts up to " + MAX_COUNT + ", and " + MAX_SIZE
          + " characters with its counted repetitions written out. Use * or + instead of large counts.");
    }
    if (UNSUPPORTED.matcher(regex).find()) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION.exception("The subscription's regular expression may contain only "
          + "ASCII characters, and none of the escapes \\Q, \\x, \\p and \\P.");
    }
    try {
      return Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION
          .exception("The subscription's regular expression is not valid in RE2 syntax: " + e.getDescription() + ".");
    }
  }

  /**
   * Returns an upper bound. A repetition after a parenthesis is assumed to repeat everything before it, and each copy
   * is assumed to be optional, which takes one more character.
   */
  static long expandedSize(String regex) {
    long size = 0;
    for (int at = 0; at < regex.length() && size <= MAX_SIZE; at++) {
      size++;
      if (regex.charAt(at) == '{' && at > 0) {
        int times = largestCount(regex, at + 1);
        if (times > MAX_COUNT) {
          return Long.MAX_VALUE;
        }
        size = regex.charAt(at - 1) == ')' ? size * Math.max(1, times) + times : size + 2L * times;
      }
    }
    return size;
  }

  private static int largestCount(String regex, int from) {
    int largest = 0;
    int count = 0;
    for (int at = from; at < regex.length() && "0123456789,".indexOf(regex.charAt(at)) >= 0; at++) {
      count = regex.charAt(at) == ',' ? 0 : Math.min(MAX_SIZE, 10 * count + regex.charAt(at) - '0');
      largest = Math.max(largest, count);
    }
    return largest;
  }
}
