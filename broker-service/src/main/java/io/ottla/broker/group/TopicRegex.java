package io.ottla.broker.group;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.ottla.common.error.ErrorCode;

/**
 * The regular expressions with which Kafka consumers subscribe (KIP-848). Unlike a {@link TopicPattern}, they use RE2's
 * own syntax. RE2/J expands counted repetitions without a limit, so their size is estimated before they are compiled.
 */
final class TopicRegex {
  private static final int MAX_LENGTH = 1_000;
  private static final int MAX_SIZE = 2_000;
  /**
   * Quoting would defeat the size estimate. Topic names are ASCII, and RE2/J's case folding of other characters can be
   * very expensive.
   */
  private static final Pattern UNSUPPORTED = Pattern.compile("\\\\[QxpP]|[^[:ascii:]]");

  private TopicRegex() {
  }

  /** @throws OttlaException INVALID_REGULAR_EXPRESSION if the expression is malformed or too large */
  static Pattern compile(String regex) {
    if (regex.length() > MAX_LENGTH || expandedSize(regex) > MAX_SIZE) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION.exception("The subscription's regular expression is too complex. It "
          + "may have " + MAX_LENGTH + " characters, or " + MAX_SIZE + " with its counted repetitions written out.");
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

  /** Returns an upper bound. A repetition after a parenthesis is assumed to repeat everything before it. */
  private static long expandedSize(String regex) {
    long size = 0;
    for (int at = 0; at < regex.length() && size <= MAX_SIZE; at++) {
      size++;
      if (regex.charAt(at) == '{' && at > 0) {
        int times = largestCount(regex, at + 1);
        size = regex.charAt(at - 1) == ')' ? size * Math.max(1, times) : size + times;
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
