package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.text.TextEncoding;
import io.ottla.formats.text.UnreadableText;
import io.ottla.formats.text.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts request bodies to UTF-8. A body may have a byte order mark, be in UTF-16, or be in the charset that its
 * Content-Type declares, as files saved by common tools do.
 */
final class BodyEncoding {
  /** Charsets that clients often declare regardless of the actual encoding. Their declaration is ignored. */
  private static final Set<Charset> UNICODE = Set.of(StandardCharsets.US_ASCII, StandardCharsets.UTF_8,
      StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, StandardCharsets.UTF_32);

  private BodyEncoding() {
  }

  @FunctionalInterface
  interface Copying {
    byte[] readAll(InputStream text) throws IOException;
  }

  /**
   * Returns the body in UTF-8: the same array if the body is already UTF-8, and otherwise a converted copy.
   *
   * @throws OttlaException 415 for an unknown charset, or 400 if the body's encoding cannot be determined
   */
  static byte[] utf8(byte[] body, @Nullable String contentType, Copying copying) throws IOException {
    return utf8(body, contentType, copying, (message, _) -> ErrorCode.MALFORMED_BODY.exception(message));
  }

  /** Like {@link #utf8(byte[], String, Copying)}, but {@code unreadable} creates the error for invalid text. */
  static byte[] utf8(byte[] body, @Nullable String contentType, Copying copying, BodyReader.Unreadable unreadable)
      throws IOException {
    Charset declared = declared(contentType);
    try {
      TextEncoding encoding = TextEncoding.of(body, Math.min(body.length, TextEncoding.HEAD_BYTES), declared);
      if (encoding.charset().equals(declared) && Utf8.isValid(body) && !isAscii(body)) {
        throw unreadable.error("The body could be UTF-8 as well as " + declared
            + ", which Content-Type declares; send it in UTF-8, and declare no other charset.", 0);
      }
      boolean isPlain = encoding.mark() == 0 && encoding.charset().equals(StandardCharsets.UTF_8);
      byte[] text = isPlain ? body : copying.readAll(encoding.utf8(new ByteArrayInputStream(body)));
      return TextEncoding.utf8(text, StandardCharsets.UTF_8);
    } catch (UnreadableText e) {
      String likely = e.likelyEncoding();
      throw unreadable.error("The body cannot be read as text: " + e.text() + "."
          + (likely == null ? "" : " Send it in UTF-8, or add ;charset=" + likely + " to Content-Type."), e.line());
    }
  }

  /** Returns the charset in Content-Type. Returns null if it is absent or Unicode, which is detected from the bytes. */
  private static @Nullable Charset declared(@Nullable String contentType) {
    String name = MediaTypes.charset(contentType);
    if (name == null) {
      return null;
    }
    Charset declared = TextEncoding.named(name).orElseThrow(() -> ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception(
        "The charset '" + name + "' in Content-Type is not supported; send the body in UTF-8."));
    return UNICODE.contains(declared) ? null : declared;
  }

  private static boolean isAscii(byte[] bytes) {
    for (byte b : bytes) {
      if (b < 0) {
        return false;
      }
    }
    return true;
  }
}
