package io.ottla.broker.kafka;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A gathering write on a stream. Small buffers are combined into one system call, and large ones are written from where
 * they are. It keeps no buffer between writes. Not thread-safe.
 */
final class FrameWriter {
  /** The size of the buffer in which small parts are combined. */
  static final int STAGING_BYTES = 64 * 1024;
  private static final int LARGE_BYTES = 32 * 1024;
  /** The most that the JDK passes to one system call. */
  private static final int CHUNK_BYTES = 128 * 1024;

  private final OutputStream out;
  private final Transfer transfer;

  FrameWriter(OutputStream out, Transfer transfer) {
    this.out = out;
    this.transfer = transfer;
  }

  /** Writes the buffers in order, and consumes them. */
  void write(List<ByteBuffer> parts) throws IOException {
    transfer.start();
    if (parts.size() == 1 && parts.getFirst().hasArray()) {
      writeArray(parts.getFirst());
    } else {
      gather(parts);
    }
    transfer.finish();
  }

  private void gather(List<ByteBuffer> parts) throws IOException {
    long smallBytes = 0;
    for (ByteBuffer part : parts) {
      smallBytes += isLarge(part) ? 0 : part.remaining();
    }
    ByteBuffer staging = ByteBuffer.allocate((int) Math.min(STAGING_BYTES, smallBytes));
    for (ByteBuffer part : parts) {
      if (isLarge(part)) {
        flush(staging);
        writeArray(part);
      }
      while (part.hasRemaining()) {
        if (!staging.hasRemaining()) {
          flush(staging);
        }
        int length = Math.min(part.remaining(), staging.remaining());
        part.get(staging.array(), staging.position(), length);
        staging.position(staging.position() + length);
      }
    }
    flush(staging);
  }

  private static boolean isLarge(ByteBuffer part) {
    return part.hasArray() && part.remaining() >= LARGE_BYTES;
  }

  private void flush(ByteBuffer staging) throws IOException {
    writeArray(staging.flip());
    staging.clear();
  }

  private void writeArray(ByteBuffer part) throws IOException {
    while (part.hasRemaining()) {
      int length = Math.min(part.remaining(), CHUNK_BYTES);
      out.write(part.array(), part.arrayOffset() + part.position(), length);
      part.position(part.position() + length);
      transfer.advance(length);
    }
  }
}
