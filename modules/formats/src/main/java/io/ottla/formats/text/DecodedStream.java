package io.ottla.formats.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Transcodes a stream from another charset to UTF-8. If the input contains an invalid byte sequence, all text before it
 * is delivered before the error is thrown.
 */
final class DecodedStream extends InputStream {
  private static final int BYTES = 1 << 13;
  private final InputStream in;
  private final Charset charset;
  private final CharsetDecoder decoder;
  private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder()
      .onMalformedInput(CodingErrorAction.REPLACE);
  private final ByteBuffer encoded = ByteBuffer.allocate(BYTES).flip();
  private final CharBuffer characters = CharBuffer.allocate(BYTES + 1).flip();
  private final ByteBuffer ready = ByteBuffer.allocate(3 * BYTES + 3).flip();
  private @Nullable UnreadableText failure;
  private long line = 1;
  private boolean ended;

  DecodedStream(InputStream in, Charset charset) {
    this.in = in;
    this.charset = charset;
    this.decoder = charset.newDecoder().onMalformedInput(CodingErrorAction.REPORT)
        .onUnmappableCharacter(CodingErrorAction.REPORT);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0)
      return 0;
    while (!ready.hasRemaining()) {
      if (failure != null)
        throw failure;
      if (ended)
        return -1;
      decode();
    }
    int count = Math.min(length, ready.remaining());
    ready.get(target, offset, count);
    return count;
  }

  @Override
  public int available() throws IOException {
    return ready.remaining() > 0 ? ready.remaining() : Math.min(1, in.available());
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  private void decode() throws IOException {
    encoded.compact();
    int count = in.read(encoded.array(), encoded.position(), encoded.remaining());
    ended = count < 0;
    encoded.position(encoded.position() + Math.max(0, count)).flip();
    characters.compact();
    CoderResult result = decoder.decode(encoded, characters, ended);
    characters.flip();
    for (int i = 0; i < characters.length(); i++) {
      if (characters.charAt(i) == '\n')
        line++;
    }
    ready.clear();
    encoder.encode(characters, ready, ended);
    ready.flip();
    if (result.isError()) {
      failure = new UnreadableText(line,
          "is not " + charset.name() + ": it has no character " + hex(encoded, result.length()), null);
    }
  }

  private static String hex(ByteBuffer bytes, int length) {
    StringBuilder text = new StringBuilder("0x");
    for (int i = 0; i < Math.min(length, bytes.remaining()); i++) {
      text.append("%02X".formatted(bytes.get(bytes.position() + i)));
    }
    return text.toString();
  }
}
