package io.ottla.formats.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.ErrorReportConfiguration;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.io.ContentReference;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.ByteSourceJsonBootstrapper;
import tools.jackson.core.util.BufferRecycler;

/**
 * Converts text to UTF-8 from the charset of its byte order mark or from a declared charset; the default is UTF-8. The
 * mark overrides a declaration that contradicts it, as in a browser, because HTTP clients add a charset by default.
 *
 * @param markLength the length of the byte order mark, in bytes
 */
public record TextDecoder(Charset charset, int markLength) {
  /** UTF-8 without a byte order mark, which needs no conversion. */
  public static final TextDecoder PLAIN = new TextDecoder(UTF_8, 0);
  private static final int HEAD_BYTES = 1024;
  /** Zero bytes as UTF-16 has them, which are valid UTF-8 too. A run of NULs does not match. */
  private static final Pattern UTF_16_ZEROS = Pattern.compile("[\\x00-\\x06][^\\x00]\\x00|\\n\\x00(?!\\x00)");

  /**
   * Returns the decoder for a text that starts with {@code head}.
   *
   * @throws UnreadableText if the text would be misread because it is UTF-16 or UTF-32 of an unknown byte order
   */
  public static TextDecoder of(byte[] head, @Nullable Charset declared) throws IOException {
    TextDecoder decoder = markedOrDeclared(head, declared);
    if (decoder.isPlain() && hasZerosOfUtf16(head) && !isPlausibleUtf8(head))
      throw new UnreadableText(0, "looks like UTF-16 or UTF-32 without a byte order mark, or like binary data");
    return decoder;
  }

  /** Like {@link #of}, but Jackson detects UTF-16 and UTF-32, which is reliable because JSON starts with ASCII. */
  public static TextDecoder ofJson(byte[] head, @Nullable Charset declared) throws IOException {
    TextDecoder decoder = markedOrDeclared(head, declared);
    int firstCharacter = Math.min(head.length, 4);
    if (!decoder.isPlain() || ByteScan.zero(head, 0, firstCharacter) == firstCharacter)
      return decoder;
    try (IOContext context = new IOContext(StreamReadConstraints.defaults(), StreamWriteConstraints.defaults(),
        ErrorReportConfiguration.defaults(), new BufferRecycler(), ContentReference.unknown(), false,
        JsonEncoding.UTF8)) {
      String name = new ByteSourceJsonBootstrapper(context, head, 0, head.length).detectEncoding().getJavaName();
      return new TextDecoder(Charset.forName(name), 0);
    } catch (JacksonException e) {
      return decoder; // The zero bytes fit no charset, and the JSON parser reports them.
    }
  }

  /** Decodes a whole text, or throws {@link UnreadableText}. */
  public static String decode(byte[] text, @Nullable Charset declared) throws IOException {
    TextDecoder decoder = of(text, declared);
    byte[] utf8 = decoder.utf8(new ByteArrayInputStream(text)).readAllBytes();
    decoder.requireValid(utf8, 1);
    return new String(utf8, UTF_8);
  }

  public static boolean hasMark(byte[] head) throws IOException {
    return mark(head) != null;
  }

  /** Returns the charset for a name such as {@code utf8}, {@code latin1}, {@code cp1252} or {@code macroman}. */
  public static Optional<Charset> named(String name) {
    return Stream.of(name, "x-" + name, "x-mac" + name.replaceFirst("(?i)^mac[ _-]?", ""))
        .map(candidate -> Charset.forName(candidate, null)).filter(Objects::nonNull).findFirst();
  }

  public boolean isPlain() {
    return markLength == 0 && charset.equals(UTF_8);
  }

  /**
   * Returns the text as UTF-8 without a byte order mark. Invalid input yields invalid UTF-8, so the caller must pass
   * the result to {@link #requireValid}, as a whole or line by line.
   */
  public InputStream utf8(InputStream text) throws IOException {
    text.skipNBytes(markLength);
    return charset.equals(UTF_8) ? text : new Utf8Stream(text, charset);
  }

  /**
   * Throws {@link UnreadableText} if a result of {@link #utf8} comes from invalid input.
   *
   * @param firstLine the number of the line with which {@code utf8} starts
   */
  public void requireValid(byte[] utf8, long firstLine) throws UnreadableText {
    int invalid = Utf8.invalidAt(utf8, 0, utf8.length);
    if (invalid >= 0) {
      long lines = new String(utf8, 0, invalid + 1, ISO_8859_1).lines().count();
      throw new UnreadableText(firstLine + lines - 1, "is not valid " + charset.name());
    }
  }

  private static TextDecoder markedOrDeclared(byte[] head, @Nullable Charset declared) throws IOException {
    ByteOrderMark mark = mark(head);
    if (mark != null)
      return new TextDecoder(Charset.forName(mark.getCharsetName()), mark.length());
    // Without a mark, these two names leave the byte order open.
    return declared == null || declared.equals(UTF_16) || declared.equals(UTF_32) ? PLAIN
        : new TextDecoder(declared, 0);
  }

  private static @Nullable ByteOrderMark mark(byte[] head) throws IOException {
    if (head.length == 0 || head[0] > 0)
      return null; // Most requests start with ASCII, which starts no mark.
    return BOMInputStream.builder().setByteArray(head).setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE,
        ByteOrderMark.UTF_16BE, ByteOrderMark.UTF_32LE, ByteOrderMark.UTF_32BE).get().getBOM();
  }

  /** Returns whether the text starts as valid UTF-8 with few control bytes, as a log with a stray NUL does. */
  private static boolean isPlausibleUtf8(byte[] head) {
    int length = Math.min(head.length, HEAD_BYTES);
    int invalid = Utf8.invalidAt(head, 0, length);
    boolean endsInCharacter = invalid > HEAD_BYTES - 4;
    return (invalid < 0 || endsInCharacter)
        && 4 * IntStream.range(0, length).filter(i -> head[i] >= 0 && head[i] <= 6).count() < length;
  }

  private static boolean hasZerosOfUtf16(byte[] head) {
    int length = Math.min(head.length, HEAD_BYTES);
    return ByteScan.zero(head, 0, length) < length
        && UTF_16_ZEROS.matcher(new String(head, 0, length, ISO_8859_1)).find();
  }
}
