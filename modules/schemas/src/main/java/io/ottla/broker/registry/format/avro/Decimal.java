package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/** Avro's logical type {@code decimal}: an unscaled big-endian integer in two's complement, with a fixed scale. */
record Decimal(int precision, int scale) {
  /** Conversion takes quadratic time, so longer values are rejected even if the schema's precision allows them. */
  private static final int MAX_DIGITS = 1_000;
  private static final int MAX_LONG_DIGITS = 18;
  private static final int MAX_TEXT_LENGTH = 2 * MAX_DIGITS + 20;
  private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++(\\.\\d*+)?|\\.\\d++)([eE][+-]?\\d++)?");

  /** Returns whether a text that stands for bytes was probably meant as a number. */
  static boolean looksLikeNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  private int digits() {
    return Math.min(precision, MAX_DIGITS);
  }

  /** Rejects a value without bytes, which Avro's Java library cannot read. A stored one still decodes as zero. */
  static void requireNotEmpty(int length) {
    if (length == 0) {
      throw new InvalidPayloadException("", "the decimal has no bytes; write zero as one zero byte");
    }
  }

  /** Checks that a stored value is within the precision. Only a large value near its limit causes an allocation. */
  void check(byte[] bytes, int from, int length, PayloadBudget budget) {
    int end = from + length;
    int start = significantStart(bytes, from, end);
    int size = end - start;
    if (size <= Long.BYTES) {
      long value = size == 0 || bytes[start] >= 0 ? 0 : -1;
      for (int i = start; i < end; i++) {
        value = (value << Byte.SIZE) | (bytes[i] & 0xFF);
      }
      if (digits() > MAX_LONG_DIGITS) {
        return;
      }
      long bound = Math.powExact(10L, digits());
      if (value >= bound || value <= -bound) {
        throw overflow();
      }
    } else if (size * 5L > digits() * 2L) { // a byte holds fewer than 2.5 digits
      if (size > digits() || read(bytes, from, length, budget).precision() > digits()) {
        throw overflow();
      }
    }
  }

  /** Checks only that a stored value is short enough to be formatted. */
  void checkConvertible(byte[] bytes, int from, int length, PayloadBudget budget) {
    new Decimal(MAX_DIGITS, scale).check(bytes, from, length, budget);
  }

  /** Skips the leading bytes that only extend the sign. */
  private static int significantStart(byte[] bytes, int from, int end) {
    int start = from;
    while (start + 1 < end && bytes[start] == bytes[start + 1] >> 7) {
      start++;
    }
    return start;
  }

  private BigDecimal read(byte[] bytes, int from, int length, PayloadBudget budget) {
    int start = significantStart(bytes, from, from + length);
    int size = from + length - start;
    budget.spend(1 + (long) size * size / 64);
    return new BigDecimal(size == 0 ? BigInteger.ZERO : new BigInteger(bytes, start, size), scale);
  }

  /** Formats a value that has passed {@link #checkConvertible}. */
  String format(byte[] bytes, int from, int length, PayloadBudget budget) {
    BigDecimal value = read(bytes, from, length, budget);
    return scale > MAX_DIGITS ? value.toString() : value.toPlainString();
  }

  /** Returns the shortest stored form of a number, which is never rounded. */
  byte[] parse(String text, PayloadBudget budget) {
    BigDecimal value = exact(text, budget);
    if (value.signum() == 0) {
      return new byte[1];
    }
    if (value.scale() > scale) {
      throw new InvalidPayloadException("", "the decimal has more than " + scale + " digits after the point");
    }
    if ((long) value.precision() - value.scale() + scale > digits()) {
      throw overflow();
    }
    budget.spend((long) scale - value.scale());
    return value.setScale(scale).unscaledValue().toByteArray();
  }

  /** Parses a number exactly, and removes its trailing zeros. */
  static BigDecimal exact(String text, PayloadBudget budget) {
    if (text.length() > MAX_TEXT_LENGTH) {
      throw new InvalidPayloadException("", "the number is longer than " + MAX_TEXT_LENGTH + " characters");
    }
    budget.spend(2 + (long) text.length() * text.length() / 64);
    try {
      return new BigDecimal(text).stripTrailingZeros();
    } catch (NumberFormatException | ArithmeticException e) {
      throw new InvalidPayloadException("", JsonStrings.excerpt(text) + " is not a decimal number");
    }
  }

  private InvalidPayloadException overflow() {
    return new InvalidPayloadException("",
        "the decimal has more than " + digits() + " digits, including " + scale + " after the point");
  }
}
