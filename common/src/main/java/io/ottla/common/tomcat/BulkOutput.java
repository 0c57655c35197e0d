package io.ottla.common.tomcat;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.function.IntConsumer;

/**
 * A long body of an announced length. Tomcat would write it in pieces of 8 KiB, each with a system call and a wake-up
 * of the client, so what the socket takes at once goes there directly. Waiting for the client, and failing, stay with
 * Tomcat. One thread.
 */
final class BulkOutput extends FilterOutputStream {
  /** What Tomcat gets when the socket is full; it returns when there is room again. */
  private static final int WAITING_BYTES = 1024;

  private final WritableByteChannel socket;
  private final IntConsumer bypassed;

  /**
   * @param tomcat the response's own stream
   * @param socket never blocks
   * @param bypassed counts the bytes that Tomcat has not seen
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
      out.flush(); // the head, and whatever else Tomcat holds, comes first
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
      return 0; // Tomcat meets the same failure next, and ends the connection
    }
  }
}
