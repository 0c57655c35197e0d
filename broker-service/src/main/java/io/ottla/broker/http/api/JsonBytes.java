package io.ottla.broker.http.api;

import static io.ottla.formats.text.ByteScan.unicodeLineBreak;

import io.ottla.formats.text.ByteScan;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberOutput;

/**
 * An append-only buffer of UTF-8 JSON, for responses on the hot paths. The input is copied once, and no serializer
 * lookup or content negotiation takes place. With Jackson's {@code JsonGenerator}, a broker needs 1.3 times the CPU
 * time to read 100-byte records in the default format, base64, and 1.15 times in the format {@code json}.
 *
 * <p>The buffer grows in chunks. Full chunks are either kept in memory or written to a stream. The caller is
 * responsible for commas and braces. This class is not thread-safe.
 */
public final class JsonBytes {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NULL = ascii("null");
  private static final byte[] NEXT_LINE = ascii("\\u0085");
  private static final byte[] LINE_SEPARATOR = ascii("\\u2028");
  private static final byte[] PARAGRAPH_SEPARATOR = ascii("\\u2029");
  private static final long[] POWERS_OF_TEN = LongStream.iterate(1, power -> 10 * power).limit(19).toArray();
  private static final int MAX_LONG_DIGITS = 20;
  /** A multiple of three, so that only the last chunk is padded. */
  private static final int BASE64_CHUNK = 3 * 1024;
  private static final int MIN_CHUNK = 64;
  private static final int MAX_CHUNK = 256 * 1024;

  private final @Nullable OutputStream stream;
  private final boolean escapesLineBreaks;
  private final List<byte[]> full = new ArrayList<>(0);
  private int fullLength;
  private byte[] bytes;
  private int length;

  /** Creates an in-memory buffer for a small document, with a first chunk of about {@code expected} bytes. */
  public JsonBytes(int expected) {
    this(expected, null);
  }

  /**
   * Creates a buffer that writes each full chunk to {@code stream}, if given, so that {@link #writeTo} writes only the
   * last chunk. If the stream fails, the append methods throw {@link UncheckedIOException}.
   */
  public JsonBytes(int expected, @Nullable OutputStream stream) {
    this(expected, stream, false);
  }

  private JsonBytes(int expected, @Nullable OutputStream stream, boolean escapesLineBreaks) {
    this.stream = stream;
    this.escapesLineBreaks = escapesLineBreaks;
    this.bytes = chunk(expected);
  }

  /**
   * Creates a buffer for a response that clients split into lines. It escapes U+0085, U+2028 and U+2029, at which
   * Python's {@code splitlines} also ends a line. Valid JSON has these characters only in strings. Every appended range
   * must consist of whole characters.
   */
  static JsonBytes forLines(int expected, @Nullable OutputStream stream) {
    return new JsonBytes(expected, stream, true);
  }

  private static byte[] chunk(int wanted) {
    return new byte[Math.clamp(wanted, MIN_CHUNK, MAX_CHUNK)];
  }

  public static byte[] ascii(String constant) {
    return constant.getBytes(StandardCharsets.US_ASCII);
  }

  /** Appends bytes that are already JSON. Only a buffer {@link #forLines} changes them. */
  public JsonBytes raw(byte[] json) {
    return raw(json, 0, json.length);
  }

  public JsonBytes raw(byte[] json, int from, int to) {
    return escapesLineBreaks ? copyEscapingLineBreaks(json, from, to) : copy(json, from, to);
  }

  private JsonBytes copyEscapingLineBreaks(byte[] json, int from, int to) {
    int plainFrom = from;
    for (int at = unicodeLineBreak(json, from, to); at < to; at = unicodeLineBreak(json, plainFrom, to)) {
      boolean isNextLine = json[at] == (byte) 0xc2;
      byte[] escape = isNextLine ? NEXT_LINE : json[at + 2] == (byte) 0xa8 ? LINE_SEPARATOR : PARAGRAPH_SEPARATOR;
      copy(json, plainFrom, at).copy(escape, 0, escape.length);
      plainFrom = at + (isNextLine ? 2 : 3);
    }
    return copy(json, plainFrom, to);
  }

  private JsonBytes copy(byte[] json, int from, int to) {
    if (to - from > bytes.length - length) {
      return copyInChunks(json, from, to);
    }
    System.arraycopy(json, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  private JsonBytes copyInChunks(byte[] json, int from, int to) {
    int at = from;
    while (at < to) {
      int part = Math.min(to - at, ensureSpace());
      System.arraycopy(json, at, bytes, length, part);
      length += part;
      at += part;
    }
    return this;
  }

  /** Appends one ASCII character without escaping it. */
  public JsonBytes raw(char character) {
    ensureSpace();
    bytes[length++] = (byte) character;
    return this;
  }

  public JsonBytes nullValue() {
    return raw(NULL);
  }

  public JsonBytes number(long value) {
    if (bytes.length - length < MAX_LONG_DIGITS) {
      return raw(ascii(Long.toString(value)));
    }
    length = NumberOutput.outputLong(value, bytes, length);
    return this;
  }

  /** Returns the number of bytes that {@link #number} appends for this value. */
  public static int numberLength(long value) {
    if (value <= 0) {
      return Long.toString(value).length();
    }
    int log = (Long.SIZE - Long.numberOfLeadingZeros(value)) * 1233 / 4096; // floor(log10(value)), or one more
    return value >= POWERS_OF_TEN[log] ? log + 1 : log;
  }

  /** Returns the number of bytes that {@link #base64} appends for {@code size} input bytes. */
  public static long base64Length(int size) {
    return 2 + (size + 2L) / 3 * 4;
  }

  /** Returns the number of bytes that {@link #string} appends for this range. */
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

  public JsonBytes base64(byte[] content, int from, int to) {
    raw('"');
    for (int at = from; at < to; at += BASE64_CHUNK) {
      raw(Base64.getEncoder().encode(Arrays.copyOfRange(content, at, Math.min(to, at + BASE64_CHUNK))));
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

  /** Starts a new chunk if the current chunk is full, and returns the number of free bytes, which is at least 1. */
  private int ensureSpace() {
    if (length == bytes.length) {
      nextChunk();
    }
    return bytes.length - length;
  }

  private void nextChunk() {
    if (stream == null) {
      full.add(bytes);
      bytes = chunk((int) Math.min(2L * length(), MAX_CHUNK));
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

  /** Returns the total number of bytes appended. */
  public int length() {
    return fullLength + length;
  }

  /**
   * Writes the buffered bytes to a stream. Call this method only once.
   *
   * @throws IOException if the write fails, or if the client reads below the {@link MinimumDataRate}
   */
  public void writeTo(OutputStream out) throws IOException {
    if (!full.isEmpty()) {
      OutputStream paced = MinimumDataRate.enforce(out);
      for (byte[] chunk : full) {
        paced.write(chunk);
      }
    }
    if (length > 0) { // a response that has reached its Content-Length rejects even an empty write
      out.write(bytes, 0, length);
    }
  }

  @Override
  public String toString() {
    ByteArrayOutputStream all = new ByteArrayOutputStream(length());
    full.forEach(all::writeBytes);
    all.write(bytes, 0, length);
    return all.toString(StandardCharsets.UTF_8);
  }
}
