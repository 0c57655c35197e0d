package io.ottla.broker.http.api;

import io.ottla.formats.text.ByteScan;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * JSON in UTF-8 that grows piece by piece, for the answers on the hot paths: what it is given is copied once, and
 * nothing is looked up or negotiated. The pieces are kept, or each goes to a stream when it is full. The caller is
 * responsible for commas and braces. Not thread-safe.
 */
public final class JsonBytes {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NULL = ascii("null");
  /** 00 to 99. */
  private static final byte[] DIGIT_PAIRS = ascii(
      IntStream.range(100, 200).mapToObj(n -> Integer.toString(n).substring(1)).collect(Collectors.joining()));
  private static final long[] POWERS_OF_TEN = LongStream.iterate(1, power -> 10 * power).limit(19).toArray();
  private static final int MAX_LONG_DIGITS = 20;
  private static final int MIN_PIECE = 64;
  private static final int MAX_PIECE = 256 * 1024;

  private final @Nullable OutputStream stream;
  private final List<byte[]> full = new ArrayList<>(0);
  private int fullLength;
  private byte[] bytes;
  private int length;

  /** An empty buffer for something small, whose first piece has room for this many bytes. */
  public JsonBytes(int expected) {
    this(expected, null);
  }

  /**
   * An empty buffer.
   *
   * @param stream takes each full piece, and {@link #writeTo} only the last; appending throws
   *     {@link UncheckedIOException} when it fails
   */
  public JsonBytes(int expected, @Nullable OutputStream stream) {
    this.stream = stream;
    this.bytes = piece(expected);
  }

  private static byte[] piece(int wanted) {
    return new byte[Math.clamp(wanted, MIN_PIECE, MAX_PIECE)];
  }

  /** The bytes of a constant. */
  public static byte[] ascii(String constant) {
    return constant.getBytes(StandardCharsets.US_ASCII);
  }

  /** Appends bytes that are JSON already. */
  public JsonBytes raw(byte[] json) {
    return raw(json, 0, json.length);
  }

  /** Appends a part of an array that is JSON already. */
  public JsonBytes raw(byte[] json, int from, int to) {
    if (to - from > bytes.length - length) {
      return rawInPieces(json, from, to);
    }
    System.arraycopy(json, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  private JsonBytes rawInPieces(byte[] json, int from, int to) {
    int at = from;
    while (at < to) {
      int part = Math.min(to - at, room());
      System.arraycopy(json, at, bytes, length, part);
      length += part;
      at += part;
    }
    return this;
  }

  /** Appends one ASCII character. */
  public JsonBytes raw(char character) {
    room();
    bytes[length++] = (byte) character;
    return this;
  }

  /** Appends {@code null}. */
  public JsonBytes nothing() {
    return raw(NULL);
  }

  /** Appends a number. */
  public JsonBytes number(long value) {
    if (value < 0 || bytes.length - length < MAX_LONG_DIGITS) {
      return raw(ascii(Long.toString(value)));
    }
    int digits = numberLength(value);
    byte[] target = bytes;
    int at = length + digits;
    long rest = value;
    for (; rest >= 10; rest /= 100) {
      int pair = 2 * (int) (rest % 100);
      target[--at] = DIGIT_PAIRS[pair + 1];
      target[--at] = DIGIT_PAIRS[pair];
    }
    if (at > length) {
      target[length] = (byte) ('0' + rest);
    }
    length += digits;
    return this;
  }

  /** Bytes that {@link #number} appends. */
  public static int numberLength(long value) {
    if (value <= 0) {
      return Long.toString(value).length();
    }
    int log = (Long.SIZE - Long.numberOfLeadingZeros(value)) * 1233 / 4096; // the logarithm to the base 10, or one more
    return value >= POWERS_OF_TEN[log] ? log + 1 : log;
  }

  /** Bytes that {@link #base64} appends for so many. */
  public static long base64Length(int size) {
    return 2 + (size + 2L) / 3 * 4;
  }

  /** Bytes that {@link #string} appends. */
  public static long stringLength(byte[] utf8, int from, int to) {
    long size = 2L + to - from;
    for (int at = ByteScan.escaped(utf8, from, to); at < to; at = ByteScan.escaped(utf8, at + 1, to)) {
      size += "\"\\\n\r\t".indexOf(utf8[at]) >= 0 ? 1 : "u0000".length();
    }
    return size;
  }

  /** Appends a quoted and escaped string. */
  public JsonBytes string(String text) {
    return string(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Appends a quoted and escaped string given as valid UTF-8. */
  public JsonBytes string(byte[] utf8) {
    return string(utf8, 0, utf8.length);
  }

  /** The same for a part of an array. */
  public JsonBytes string(byte[] utf8, int from, int to) {
    raw('"');
    int plainFrom = from;
    for (int at = ByteScan.escaped(utf8, from, to); at < to; at = ByteScan.escaped(utf8, plainFrom, to)) {
      raw(utf8, plainFrom, at);
      escape(utf8[at]);
      plainFrom = at + 1;
    }
    return raw(utf8, plainFrom, to).raw('"');
  }

  /** Appends bytes as a quoted Base64 string. */
  public JsonBytes base64(byte[] content) {
    return base64(content, 0, content.length);
  }

  /** The same for a part of an array. */
  public JsonBytes base64(byte[] content, int from, int to) {
    raw('"');
    for (int at = from; at < to;) {
      int fits = room() / 4 * 3;
      int end = at + Math.min(to - at, Math.max(3, fits));
      if (fits > 0) {
        length = Base64Range.encode(content, at, end, bytes, length);
      } else {
        byte[] across = new byte[4]; // lies in two pieces
        raw(across, 0, Base64Range.encode(content, at, end, across, 0));
      }
      at = end;
    }
    return raw('"');
  }

  private void escape(byte b) {
    raw('\\');
    switch (b) {
      case '"', '\\' -> raw((char) b);
      case '\n' -> raw('n');
      case '\r' -> raw('r');
      case '\t' -> raw('t');
      default -> raw('u').raw('0').raw('0').raw((char) HEX[b >> 4]).raw((char) HEX[b & 0xf]);
    }
  }

  /** Bytes that fit into the last piece, at least one: a full one is followed by another. */
  private int room() {
    if (length == bytes.length) {
      nextPiece();
    }
    return bytes.length - length;
  }

  private void nextPiece() {
    if (stream == null) {
      full.add(bytes);
      bytes = piece((int) Math.min(2L * length(), MAX_PIECE));
    } else {
      try {
        stream.write(bytes, 0, length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    fullLength += length;
    length = 0;
  }

  /** Number of bytes. */
  public int length() {
    return fullLength + length;
  }

  /**
   * Writes all of it, once.
   *
   * @throws IOException also when the client takes it so slowly that it holds memory others need
   */
  public void writeTo(OutputStream out) throws IOException {
    if (!full.isEmpty()) {
      OutputStream paced = MinimumDataRate.enforce(out);
      for (byte[] piece : full) {
        paced.write(piece);
      }
    }
    out.write(bytes, 0, length);
  }

  @Override
  public String toString() {
    ByteArrayOutputStream all = new ByteArrayOutputStream(length());
    full.forEach(all::writeBytes);
    all.write(bytes, 0, length);
    return all.toString(StandardCharsets.UTF_8);
  }
}
