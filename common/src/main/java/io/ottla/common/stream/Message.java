package io.ottla.common.stream;

import java.nio.ByteBuffer;

/** An outgoing message. It is guarded by the {@link SendQueue} that contains it. */
final class Message {
  private final int kind;
  private final long id;
  private final int length;
  private final ByteBuffer[] body;
  private final Runnable release;
  private int buffer;
  private int taken;
  private boolean started;

  /** {@code release} is called when the body is no longer needed, whether or not it was sent. */
  Message(int kind, long id, Runnable release, ByteBuffer... body) {
    this.kind = kind;
    this.id = id;
    this.release = release;
    this.body = new ByteBuffer[body.length];
    long bytes = 0;
    for (int i = 0; i < body.length; i++) {
      this.body[i] = body[i].duplicate();
      bytes += body[i].remaining();
    }
    this.length = Math.toIntExact(bytes);
  }

  /** Returns whether a message with this id neither has a response nor is one. */
  static boolean isOneWay(long id) {
    return id < 0;
  }

  int length() {
    return length;
  }

  boolean isWhole() {
    return started && taken == length;
  }

  boolean isStarted() {
    return started;
  }

  void release() {
    release.run();
  }

  /** Writes the next frame, as large as the space in {@code out} allows. */
  void writeFrame(ByteBuffer out) {
    int part = Math.min(length - taken,
        Math.min(FrameReader.MAX_PART_BYTES, out.remaining() - FrameReader.HEADER_BYTES));
    out.putInt(part).putInt(length).putLong(id).put((byte) kind);
    started = true;
    taken += part;
    while (part > 0) {
      ByteBuffer from = body[buffer];
      int bytes = Math.min(part, from.remaining());
      out.put(out.position(), from, from.position(), bytes);
      out.position(out.position() + bytes);
      from.position(from.position() + bytes);
      part -= bytes;
      if (!from.hasRemaining()) {
        buffer++;
      }
    }
  }
}
