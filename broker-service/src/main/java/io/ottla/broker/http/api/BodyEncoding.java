package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.text.ByteScan;
import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import io.ottla.formats.text.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Converts request bodies to UTF-8, according to their byte order mark or the charset in their Content-Type. */
public final class BodyEncoding {
  private BodyEncoding() {
  }

  @FunctionalInterface
  interface Copying {
    byte[] readAll(InputStream text) throws IOException;
  }

  /**
   * Returns a JSON body in UTF-8: the same array if the body is already UTF-8, and otherwise a converted copy.
   *
   * @throws OttlaException 415 for an unknown charset, or 400 if the body is not valid text
   */
  static byte[] utf8(byte[] body, @Nullable String contentType, Copying copying) throws IOException {
    return utf8(body, contentType, true, copying, (message, _) -> ErrorCode.MALFORMED_BODY.exception(message));
  }

  /**
   * Like {@link #utf8(byte[], String, Copying)}, but {@code unreadable} creates the error for an invalid line.
   *
   * @param json false for plain text, in which UTF-16 and UTF-32 are not detected
   */
  static byte[] utf8(byte[] body, @Nullable String contentType, boolean json, Copying copying,
      BodyReader.Unreadable unreadable) throws IOException {
    Charset declared = declared(contentType);
    try {
      TextDecoder decoder = json ? TextDecoder.ofJson(body, declared) : TextDecoder.of(body, declared);
      if (!isUnicode(decoder) && Utf8.isValid(body) && ByteScan.nonAscii(body, 0, body.length) < body.length) {
        throw unreadable.error("The body could be UTF-8 as well as " + declared
            + ", which Content-Type declares; send it in UTF-8, and declare no other charset.", 0);
      }
      byte[] text = decoder.isPlain() ? body : copying.readAll(decoder.utf8(new ByteArrayInputStream(body)));
      decoder.requireValid(text, 1);
      return text;
    } catch (UnreadableText e) {
      String message = "The body cannot be read as text: " + e.getMessage() + ". Send it in UTF-8, or name its charset "
          + "in Content-Type, such as ;charset=windows-1252 or ;charset=utf-16le.";
      throw e.line() == 0 ? ErrorCode.MALFORMED_BODY.exception(message) : unreadable.error(message, e.line());
    }
  }

  /** Returns whether plain text has a byte order mark or is in UTF-16 or UTF-32, so that its bytes cannot be split. */
  public static boolean needsConversion(byte[] body, @Nullable String contentType) throws IOException {
    String name = MediaTypes.charset(contentType);
    Charset declared = name == null ? null : TextDecoder.named(name).filter(BodyEncoding::isCredible).orElse(null);
    try {
      TextDecoder decoder = TextDecoder.of(body, declared);
      return !decoder.isPlain() && isUnicode(decoder);
    } catch (UnreadableText e) {
      return true; // The conversion reports the error.
    }
  }

  private static @Nullable Charset declared(@Nullable String contentType) {
    String name = MediaTypes.charset(contentType);
    if (name == null) {
      return null;
    }
    Charset declared = TextDecoder.named(name).orElseThrow(() -> ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception(
        "The charset '" + name + "' in Content-Type is not supported; send the body in UTF-8."));
    return isCredible(declared) ? declared : null;
  }

  /** Clients declare US-ASCII for bodies in UTF-8, which is its superset. */
  private static boolean isCredible(Charset declared) {
    return !declared.equals(StandardCharsets.US_ASCII);
  }

  private static boolean isUnicode(TextDecoder decoder) {
    return decoder.charset().name().startsWith("UTF-");
  }
}
