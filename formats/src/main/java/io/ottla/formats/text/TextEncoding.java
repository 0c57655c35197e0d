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
 * How a text's bytes are to be read: by its byte order mark, else as declared, else as UTF-16 or UTF-32 when its zeros
 * say so, else as UTF-8. What is none of these is refused and never guessed: the refusal names the likely encoding,
 * which the user can then declare.
 *
 * @param mark how many bytes the byte order mark has
 */
public record TextEncoding(Charset charset, int mark) {
  /** How much of a stream is looked at. */
  public static final int HEAD_BYTES = 64 << 10;

  /** A whole text as UTF-8 without mark: the array itself when it is that already. */
  public static byte[] utf8(byte[] text, @Nullable Charset declared) throws UnreadableText {
    TextEncoding encoding = of(text, Math.min(text.length, HEAD_BYTES), declared);
    if (!encoding.charset.equals(UTF_8))
      return encoding.decoded(text);
    int invalid = Utf8.invalidAt(text, encoding.mark, text.length);
    if (invalid >= 0)
      throw EncodingGuess.refusal(text, invalid, text.length, 1);
    return encoding.mark == 0 ? text : Arrays.copyOfRange(text, encoding.mark, text.length);
  }

  /**
   * The encoding of a text that begins with these bytes. The last character may be cut off.
   *
   * @param declared what the user or the sender says it is, or null; a mark in the text is believed more
   * @throws UnreadableText if these bytes are in none that can be told for certain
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
      throw EncodingGuess.refusal(head, invalid, length, 1);
    return new TextEncoding(UTF_8, 0);
  }

  /** The stream as UTF-8 without mark; {@code text} stands at its first byte. UTF-8 passes through unchecked. */
  public InputStream utf8(InputStream text) throws IOException {
    text.skipNBytes(mark);
    return charset.equals(UTF_8) ? text : new DecodedStream(text, charset);
  }

  /** Refuses a line of a longer text unless it is UTF-8. */
  public static void requireUtf8(byte[] line, long number) throws UnreadableText {
    int invalid = Utf8.invalidAt(line, 0, line.length);
    if (invalid >= 0)
      throw EncodingGuess.refusal(line, invalid, line.length, number);
  }

  /**
   * The charset that people mean by a name such as {@code utf8}, {@code latin1}, {@code cp1252} or {@code macroman};
   * empty if unknown.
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
