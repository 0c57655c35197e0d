package io.ottla.common.tomcat;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.function.IntConsumer;

/**
 * Writes a long body of known length directly to the socket. Tomcat would write it in pieces of 8 KiB, each with a
 * system call and a wake-up of the client. Tomcat still handles blocking and failures. Not thread-safe.
 */
final class BulkOutput extends FilterOutputStream {
  /** When the socket is full, this many bytes are written through Tomcat, which blocks until they are sent. */
  private static final int WAITING_BYTES = 1024;

  private final WritableByteChannel socket;
  private final IntConsumer bypassed;

  /**
   * @param tomcat the response's own stream
   * @param socket the non-blocking socket
   * @param bypassed receives the number of bytes written directly to the socket
   */
  BulkOutput(OutputStream tomcat, WritableByteChannel socket, IntConsumer bypassed) {
    super(tomcat);
    this.socket = socket;
    this.bypassed = bypassed;
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    ByteBuffer rest = ByteBuffer.wrap(bytes, from, length);
    while (rest.hasRemaining()) {
      out.flush(); // the headers and any bytes that Tomcat has buffered go first
      bypassed.accept(offer(rest));
      int waiting = Math.min(rest.remaining(), WAITING_BYTES);
      out.write(bytes, rest.position(), waiting);
      rest.position(rest.position() + waiting);
    }
  }

  private int offer(ByteBuffer bytes) {
    try {
      return socket.write(bytes);
    } catch (IOException e) {
      return 0; // Tomcat's next write fails in the same way and closes the connection.
    }
  }
}
