package io.ottla.formats.json;

import java.math.BigInteger;

/** Canonicalizes JSON numbers by exact value: {@code 1.10} and {@code 11E-1} both become {@code 1.1}. */
final class JsonNumbers {
  /** The maximum number of leading or trailing zeros to write out. A number that needs more uses an exponent. */
  private static final int MAX_ZEROS = 64;

  private JsonNumbers() {
  }

  /** The argument must be a valid JSON number. */
  static String canonical(String number) {
    if (isPlainInteger(number)) {
      return number;
    }
    boolean negative = number.charAt(0) == '-';
    int exponentAt = Math.max(number.indexOf('e'), number.indexOf('E'));
    String mantissa = number.substring(negative ? 1 : 0, exponentAt < 0 ? number.length() : exponentAt);
    int point = mantissa.indexOf('.');
    String all = point < 0 ? mantissa : mantissa.substring(0, point) + mantissa.substring(point + 1);
    int from = 0;
    while (from < all.length() && all.charAt(from) == '0') {
      from++;
    }
    if (from == all.length()) {
      return "0";
    }
    int to = all.length();
    while (all.charAt(to - 1) == '0') {
      to--;
    }
    // the value is digits * 10^exponent
    String digits = all.substring(from, to);
    BigInteger exponent = exponentAt < 0 ? BigInteger.ZERO : new BigInteger(number.substring(exponentAt + 1));
    exponent = exponent.add(BigInteger.valueOf(all.length() - to - (point < 0 ? 0 : mantissa.length() - point - 1)));
    return (negative ? "-" : "") + written(digits, exponent);
  }

  private static String written(String digits, BigInteger exponent) {
    if (exponent.bitLength() < Integer.SIZE - 1) {
      int shift = exponent.intValue();
      int point = digits.length() + shift;
      if (shift >= 0 && shift <= MAX_ZEROS) {
        return digits + "0".repeat(shift);
      }
      if (shift < 0 && point > 0) {
        return digits.substring(0, point) + "." + digits.substring(point);
      }
      if (shift < 0 && point >= -MAX_ZEROS) {
        return "0." + "0".repeat(-point) + digits;
      }
    }
    return digits + "E" + exponent;
  }

  /** Detects the common case, an integer that is already canonical because it is short or does not end with a zero. */
  private static boolean isPlainInteger(String number) {
    int length = number.length();
    if (length > MAX_ZEROS && number.charAt(length - 1) == '0') {
      return false;
    }
    for (int i = number.charAt(0) == '-' ? 1 : 0; i < length; i++) {
      if (number.charAt(i) < '0' || number.charAt(i) > '9') {
        return false;
      }
    }
    return !number.equals("-0");
  }
}
