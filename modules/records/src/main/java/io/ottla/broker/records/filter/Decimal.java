package io.ottla.broker.records.filter;

/**
 * A JSON number with the exact value {@code sign * 0.digits * 10^exponent}. Unlike {@link java.math.BigDecimal}, it is
 * parsed and compared in linear time, whatever a record contains.
 *
 * @param digits the significant digits, without leading or trailing zeros
 */
record Decimal(int sign, String digits, long exponent) implements Comparable<Decimal> {
  /** Larger exponents saturate. A filter's exponent has at most nine digits, so comparisons with it remain exact. */
  private static final long MAX_EXPONENT = 1_000_000_000_000_000L;

  /** The argument must be a valid JSON number. */
  static Decimal of(Bytes number) {
    boolean negative = number.at(0) == '-';
    StringBuilder digits = new StringBuilder();
    long exponent = 0;
    boolean fraction = false;
    int at = negative ? 1 : 0;
    for (; at < number.length() && number.at(at) != 'e' && number.at(at) != 'E'; at++) {
      char next = (char) number.at(at);
      if (next == '.') {
        fraction = true;
      } else if (next == '0' && digits.isEmpty()) {
        exponent -= fraction ? 1 : 0;
      } else {
        digits.append(next);
        exponent += fraction ? 0 : 1;
      }
    }
    int length = digits.length();
    while (length > 0 && digits.charAt(length - 1) == '0') {
      length--;
    }
    return length == 0
        ? new Decimal(0, "", 0)
        : new Decimal(negative ? -1 : 1, digits.substring(0, length), exponent + exponent(number, at + 1));
  }

  private static long exponent(Bytes number, int from) {
    long value = 0;
    for (int at = from; at < number.length(); at++) {
      if (number.at(at) >= '0') {
        value = Math.min(MAX_EXPONENT, value * 10 + number.at(at) - '0');
      }
    }
    return from < number.length() && number.at(from) == '-' ? -value : value;
  }

  @Override
  public int compareTo(Decimal other) {
    if (sign != other.sign) {
      return Integer.compare(sign, other.sign);
    }
    return sign
        * (exponent != other.exponent ? Long.compare(exponent, other.exponent) : digits.compareTo(other.digits));
  }
}
