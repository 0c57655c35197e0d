package io.ottla.broker.kafka;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Reads length-prefixed frames in two steps, so that the caller can check a frame's size and type before any memory is
 * allocated for it. The buffer is small because every idle connection has one. Not thread-safe.
 */
final class FrameReader {
  /** The JDK reads a channel through a direct buffer of the requested size, and caches that buffer per thread. */
  private static final int MAX_READ_BYTES = 128 * 1024;
  private static final int BUFFER_BYTES = 256;
  /** The API key, the API version and the correlation ID. */
  private static final int PREFIX_BYTES = 8;
  private static final int TLS_HANDSHAKE = 0x1603;
  private static final Set<String> HTTP_METHODS =
      Set.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "PRI ");

  /** The start of a request, which is the same in all header versions. */
  record Prefix(short apiKey, short version, int correlationId) {}

  private final InputStream in;
  private final Transfer transfer;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);

  FrameReader(InputStream in, Transfer transfer) {
    this.in = in;
    this.transfer = transfer;
  }

  /** Waits for the next frame and returns its size. Throws {@link EOFException} if the client has disconnected. */
  int readSize() throws IOException {
    fill(Integer.BYTES);
    int size = buffer.getInt();
    if (size >>> Short.SIZE == TLS_HANDSHAKE) {
      throw CloseReason.WRONG_PROTOCOL.because("the client started a TLS handshake, but this listener has no TLS");
    }
    if (size >>> 24 >= 'A' && HTTP_METHODS
        .contains(new String(buffer.array(), buffer.position() - 4, 4, StandardCharsets.ISO_8859_1))) {
      throw CloseReason.WRONG_PROTOCOL.because("the client sent HTTP, but this listener serves the Kafka protocol");
    }
    if (size < 0) {
      throw CloseReason.MALFORMED_REQUEST.because("the request has the size " + size);
    }
    return size;
  }

  /** Returns the start of the current frame without consuming it. */
  Prefix peek(int size) throws IOException {
    if (size < PREFIX_BYTES) {
      throw CloseReason.MALFORMED_REQUEST.because("the request has only " + size + " bytes");
    }
    transfer.start();
    fill(PREFIX_BYTES);
    transfer.finish();
    int at = buffer.position();
    return new Prefix(buffer.getShort(at), buffer.getShort(at + 2), buffer.getInt(at + 4));
  }

  /** Reads the current frame into a new array. */
  byte[] readFrame(int size) throws IOException {
    byte[] frame = new byte[size];
    int length = Math.min(size, buffer.remaining());
    buffer.get(frame, 0, length);
    transfer.start();
    while (length < size) {
      int read = read(frame, length);
      transfer.advance(read);
      length += read;
    }
    transfer.finish();
    return frame;
  }

  private void fill(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      buffer.compact();
      while (buffer.position() < bytes) {
        buffer.position(buffer.position() + read(buffer.array(), buffer.position()));
      }
      buffer.flip();
    }
  }

  private int read(byte[] into, int offset) throws IOException {
    int read = in.read(into, offset, Math.min(into.length - offset, MAX_READ_BYTES));
    if (read < 0) {
      throw new EOFException();
    }
    return read;
  }
}
