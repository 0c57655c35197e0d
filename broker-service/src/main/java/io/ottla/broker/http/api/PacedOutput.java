package io.ottla.broker.http.api;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The way to a client, for an answer that may be long: other requests get their turns, and a client that reads too
 * slowly is given up. One thread.
 */
public final class PacedOutput extends FilterOutputStream {
  /** Virtual threads leave the processor only where they wait, which they do not for a quick client. */
  private static final int TURN_BYTES = 256 * 1024;
  /** The JDK copies all that a socket is offered, also what it does not take. */
  private static final int PIECE_BYTES = 64 * 1024;

  private final Pace pace = Pace.begin();
  private long sent;

  /** The time counts from now. */
  public PacedOutput(OutputStream client) {
    super(client);
  }

  /** Fails also when the client takes it so slowly that it holds memory others need. */
  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int at = 0; at < length; at += PIECE_BYTES) {
      writePiece(bytes, from + at, Math.min(PIECE_BYTES, length - at));
    }
  }

  private void writePiece(byte[] bytes, int from, int length) throws IOException {
    out.write(bytes, from, length);
    sent += length;
    if (sent % TURN_BYTES < length) {
      if (pace.isTooSlow(sent)) {
        throw new IOException("the client took " + sent + " bytes in " + pace.seconds() + " s");
      }
      Thread.yield();
    }
  }
}
