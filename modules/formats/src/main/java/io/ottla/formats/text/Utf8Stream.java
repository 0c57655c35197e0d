package io.ottla.formats.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * The characters of an {@link InputStreamReader} as UTF-8, with the invalid byte 0xFF in place of invalid input. Unlike
 * Commons IO's {@code ReaderInputStream}, it returns what a pipe has delivered without waiting for a full buffer.
 */
final class Utf8Stream extends InputStream {
  private static final int CHARACTERS = 1 << 13;
  private static final String UNPAIRED_SURROGATE = "\uDC00";

  private final Reader reader;
  private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder();
  private final CharBuffer characters = CharBuffer.allocate(CHARACTERS);
  private final ByteBuffer ready = ByteBuffer.allocate(3 * CHARACTERS).flip();

  Utf8Stream(InputStream text, Charset charset) {
    // A reader that throws would discard the valid text before the error, and with it the line number.
    reader = new InputStreamReader(text, charset.newDecoder().replaceWith(UNPAIRED_SURROGATE)
        .onMalformedInput(CodingErrorAction.REPLACE).onUnmappableCharacter(CodingErrorAction.REPLACE));
  }

  @Override
  public int read() throws IOException {
    return fill() ? ready.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length > 0 && !fill())
      return -1;
    int count = Math.min(length, ready.remaining());
    ready.get(target, offset, count);
    return count;
  }

  private boolean fill() throws IOException {
    if (!ready.hasRemaining() && reader.read(characters.clear()) > 0) {
      characters.flip();
      ready.clear();
      while (encoder.encode(characters, ready, true).isError()) {
        characters.get();
        ready.put((byte) 0xFF);
      }
      ready.flip();
    }
    return ready.hasRemaining();
  }
}
