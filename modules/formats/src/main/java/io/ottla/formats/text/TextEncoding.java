package io.ottla.formats.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The detected encoding of a text. In order of precedence, it is determined by a byte order mark, by the declared
 * charset, or by a pattern of zero bytes that indicates UTF-16 or UTF-32; the default is UTF-8. Text in any other
 * encoding is rejected instead of guessed. The error names the likely encoding, which the user can then declare.
 *
 * @param mark the length of the byte order mark, in bytes
 */
public record TextEncoding(Charset charset, int mark) {
  /** The number of bytes at the start of a stream that are examined. */
  public static final int HEAD_BYTES = 64 << 10;

  /** Converts a whole text to UTF-8 without a byte order mark. Returns the same array if no conversion is needed. */
  public static byte[] utf8(byte[] text, @Nullable Charset declared) throws UnreadableText {
    TextEncoding encoding = of(text, Math.min(text.length, HEAD_BYTES), declared);
    if (!encoding.charset.equals(UTF_8))
      return encoding.decoded(text);
    int invalid = Utf8.invalidAt(text, encoding.mark, text.length);
    if (invalid >= 0)
      throw EncodingGuess.error(text, invalid, text.length, 1);
    return encoding.mark == 0 ? text : Arrays.copyOfRange(text, encoding.mark, text.length);
  }

  /** Decodes a text that starts with a byte order mark. Returns an empty value if it has none. */
  public static Optional<String> decodeIfMarked(byte[] text) throws UnreadableText {
    return marked(text, text.length) == null ? Optional.empty() : Optional.of(new String(utf8(text, null), UTF_8));
  }

  /**
   * Detects the encoding from the first bytes of a text, whose last character may be truncated.
   *
   * @param declared the charset that the user or sender specified, or null; a byte order mark takes precedence
   * @throws UnreadableText if the encoding cannot be determined with certainty
   */
  public static TextEncoding of(byte[] head, int length, @Nullable Charset declared) throws UnreadableText {
    TextEncoding marked = marked(head, length);
    if (marked != null)
      return marked;
    if (declared != null)
      return new TextEncoding(declared, 0);
    Charset wide = WideText.of(head, length);
    if (wide != null)
      return new TextEncoding(wide, 0);
    int invalid = Utf8.invalidAt(head, 0, Utf8.lastWhole(head, 0, length));
    if (invalid >= 0)
      throw EncodingGuess.error(head, invalid, length, 1);
    return new TextEncoding(UTF_8, 0);
  }

  /**
   * Returns the stream as UTF-8 without a byte order mark. {@code text} must be positioned at its first byte. UTF-8
   * input is passed through without validation.
   */
  public InputStream utf8(InputStream text) throws IOException {
    text.skipNBytes(mark);
    return charset.equals(UTF_8) ? text : new DecodedStream(text, charset);
  }

  /** Throws {@link UnreadableText} if the line is not valid UTF-8. */
  public static void requireUtf8(byte[] line, long number) throws UnreadableText {
    int invalid = Utf8.invalidAt(line, 0, line.length);
    if (invalid >= 0)
      throw EncodingGuess.error(line, invalid, line.length, number);
  }

  /**
   * Returns the charset for a common name such as {@code utf8}, {@code latin1}, {@code cp1252} or {@code macroman}, or
   * an empty value if the name is unknown.
   */
  public static Optional<Charset> named(String name) {
    for (String candidate : new String[] {name, "x-" + name, "x-mac" + name.replaceFirst("(?i)^mac[ _-]?", "")}) {
      try {
        if (Charset.isSupported(candidate))
          return Optional.of(Charset.forName(candidate));
      } catch (IllegalCharsetNameException e) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  private byte[] decoded(byte[] text) throws UnreadableText {
    try (InputStream decoded = utf8(new ByteArrayInputStream(text))) {
      return decoded.readAllBytes();
    } catch (UnreadableText e) {
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable TextEncoding marked(byte[] head, int length) {
    int first = 0;
    for (int i = 0; i < 4; i++) {
      first = first << 8 | (i < length ? head[i] & 0xFF : 0x01);
    }
    if (first >>> 8 == 0xEFBBBF)
      return new TextEncoding(UTF_8, 3);
    if (first == 0xFFFE0000)
      return new TextEncoding(UTF_32LE, 4);
    if (first == 0x0000FEFF)
      return new TextEncoding(UTF_32BE, 4);
    return switch (first >>> 16) {
      case 0xFFFE -> new TextEncoding(UTF_16LE, 2);
      case 0xFEFF -> new TextEncoding(UTF_16BE, 2);
      default -> null;
    };
  }
}
