package io.ottla.common.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An incremental decoder that reassembles messages from the bytes of one connection, which may arrive in arbitrary
 * pieces. A frame consists of a header and one part of a message. The header is big-endian: int32 part length, int32
 * message length, int64 id and int8 kind. Frames of different messages may be interleaved. Only one thread may use a
 * reader at a time.
 */
public final class FrameReader {
  static final int HEADER_BYTES = 17;
  /** A message up to this size is sent in one frame. */
  static final int MAX_PART_BYTES = 16 * 1024;

  private final Receiver receiver;
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
  private final Map<Long, Incoming> incomplete = new HashMap<>();
  private @Nullable Incoming current;
  private int left;

  public interface Receiver {
    /**
     * Called when the first frame of a message arrives.
     *
     * @return an array of exactly {@code length} bytes for the message, or null to discard the message
     * @throws IOException if the message violates the protocol, in which case the connection must be closed
     */
    byte @Nullable [] begin(int kind, long id, int length) throws IOException;

    /** Called when bytes of a message have arrived that do not complete it. */
    default void progress(long id) {
    }

    /** Called when a message that was not discarded is complete. */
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

  /** The receiver is called on the reading thread. */
  public FrameReader(Receiver receiver) {
    this.receiver = receiver;
  }

  /** Consumes the whole buffer. An {@link IOException} means invalid frames, and the connection must be closed. */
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
      if (part > 0 && message.filled < message.length) {
        receiver.progress(message.id);
      }
      if (left > 0) {
        return;
      }
      current = null;
      if (message.filled == message.length) {
        incomplete.remove(message.id);
        if (message.body != null) {
          receiver.whole(message.kind, message.id, message.body);
        }
      }
    }
  }

  private Incoming part(int part, int length, long id, int kind) throws IOException {
    Incoming message = incomplete.get(id);
    int filled = message == null ? 0 : message.filled;
    boolean fits = part >= 0 && part <= MAX_PART_BYTES && length >= 0 && part <= length - filled
        && (part > 0 || length == 0) && (message == null || (message.length == length && message.kind == kind));
    if (!fits) {
      throw new IOException("invalid frame of " + part + " bytes at position " + filled + " of message " + id
          + ", whose length is " + length);
    }
    if (message == null) {
      message = new Incoming(kind, id, length, receiver.begin(kind, id, length));
      if (part < length) {
        incomplete.put(id, message);
      }
    }
    left = part;
    return message;
  }
}
