package io.ottla.common.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Puts messages together from the bytes of one connection, however they are cut. A frame is a header (int32 length of
 * this part, int32 length of the message, int64 id, int8 kind, all big-endian) and a part of a message; between the
 * parts of one message come frames of others. One thread at a time.
 */
public final class FrameReader {
  static final int HEADER_BYTES = 17;
  /** A message up to this size travels in one frame. */
  static final int MAX_PART_BYTES = 16 * 1024;

  private final Receiver receiver;
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
  private final Map<Long, Incoming> begun = new HashMap<>();
  private @Nullable Incoming current;
  private int left;

  public interface Receiver {
    /**
     * A message begins.
     *
     * @return where to put it, exactly so long; null to let it pass
     * @throws IOException when it makes no sense: the connection is to be ended
     */
    byte @Nullable [] begin(int kind, long id, int length) throws IOException;

    /** A message that was not let pass is whole. */
    void whole(int kind, long id, byte[] body);
  }

  private static final class Incoming {
    private final int kind;
    private final long id;
    private final int length;
    private final byte @Nullable [] body;
    private int filled;

    Incoming(int kind, long id, int length, byte @Nullable [] body) {
      this.kind = kind;
      this.id = id;
      this.length = length;
      this.body = body;
    }
  }

  /** @param receiver called by the reading thread */
  public FrameReader(Receiver receiver) {
    this.receiver = receiver;
  }

  /**
   * Takes all bytes.
   *
   * @throws IOException when they are no frames; the connection is to be ended
   */
  public void read(ByteBuffer bytes) throws IOException {
    while (true) {
      Incoming message = current;
      if (message == null) {
        while (header.hasRemaining() && bytes.hasRemaining()) {
          header.put(bytes.get());
        }
        if (header.hasRemaining()) {
          return;
        }
        header.flip();
        message = part(header.getInt(), header.getInt(), header.getLong(), header.get());
        header.clear();
        current = message;
      }
      int part = Math.min(left, bytes.remaining());
      if (message.body == null) {
        bytes.position(bytes.position() + part);
      } else {
        bytes.get(message.body, message.filled, part);
      }
      message.filled += part;
      left -= part;
      if (left > 0) {
        return;
      }
      current = null;
      if (message.filled == message.length) {
        begun.remove(message.id);
        if (message.body != null) {
          receiver.whole(message.kind, message.id, message.body);
        }
      }
    }
  }

  private Incoming part(int part, int length, long id, int kind) throws IOException {
    Incoming message = begun.get(id);
    int filled = message == null ? 0 : message.filled;
    boolean fits = part >= 0 && part <= MAX_PART_BYTES && length >= 0 && part <= length - filled
        && (part > 0 || length == 0) && (message == null || (message.length == length && message.kind == kind));
    if (!fits) {
      throw new IOException("frame of " + part + " bytes after " + filled + " of message " + id + " with " + length);
    }
    if (message == null) {
      message = new Incoming(kind, id, length, receiver.begin(kind, id, length));
      if (part < length) {
        begun.put(id, message);
      }
    }
    left = part;
    return message;
  }
}
