package io.ottla.cli.consume;

import io.ottla.formats.text.ByteScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for a page of records in the binary format. It accepts only the layout that brokers write: fixed field
 * order, no white space and no escapes. A general JSON parser needs seconds of JIT compilation before it is fast, which
 * is longer than many runs last.
 */
final class PageScanner {
  private static final int MAX_DIGITS = 18;

  private final byte[] body;
  private int at;

  private PageScanner(byte[] body) {
    this.body = body;
  }

  /** Returns the records, or null if the body has another layout or is invalid. */
  static @Nullable List<FetchedRecord> scan(byte[] body) {
    try {
      return new PageScanner(body).page();
    } catch (IllegalArgumentException | ArithmeticException e) {
      return null;
    }
  }

  private List<FetchedRecord> page() {
    List<FetchedRecord> records = new ArrayList<>();
    expect("[");
    while (!skip("]")) {
      expect(records.isEmpty() ? "{\"topic\":" : ",{\"topic\":");
      records.add(record());
    }
    require(at == body.length);
    return records;
  }

  private FetchedRecord record() {
    String topic = new String(string(), StandardCharsets.UTF_8);
    expect(",\"key\":");
    byte[] key = base64();
    expect(",\"value\":");
    byte[] value = base64();
    expect(",\"partition\":");
    int partition = Math.toIntExact(number());
    expect(",\"offset\":");
    long offset = number();
    expect(",\"timestamp\":");
    long timestamp = number();
    String headers = skip(",\"headers\":") ? headers() : null;
    expect("}");
    return new FetchedRecord(topic, partition, offset, timestamp, key, value, headers, null, null);
  }

  private String headers() {
    int from = at;
    expect("[");
    do {
      expect("{\"key\":");
      string();
      expect(",\"value\":");
      base64();
      expect("}");
    } while (skip(","));
    expect("]");
    return new String(body, from, at - from, StandardCharsets.UTF_8);
  }

  private byte @Nullable [] base64() {
    return skip("null") ? null : Base64.getDecoder().decode(string());
  }

  private byte[] string() {
    expect("\"");
    int from = at;
    at = ByteScan.escaped(body, from, body.length);
    expect("\"");
    return Arrays.copyOfRange(body, from, at - 1);
  }

  private long number() {
    int sign = skip("-") ? -1 : 1;
    int from = at;
    long value = 0;
    while (at < body.length && body[at] >= '0' && body[at] <= '9') {
      value = 10 * value + (body[at++] - '0');
    }
    require(at > from && at - from <= MAX_DIGITS);
    return sign * value;
  }

  /** Advances past the ASCII text and returns true, if the text is next. */
  private boolean skip(String text) {
    if (text.length() > body.length - at)
      return false;
    for (int i = 0; i < text.length(); i++) {
      if (body[at + i] != text.charAt(i))
        return false;
    }
    at += text.length();
    return true;
  }

  private void expect(String text) {
    require(skip(text));
  }

  private static void require(boolean expected) {
    if (!expected)
      throw new IllegalArgumentException("the page has another layout");
  }
}
