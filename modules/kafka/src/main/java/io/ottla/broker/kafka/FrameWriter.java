package io.ottla.broker.kafka;

import io.ottla.common.memory.HeldMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A gathering write on a stream. Small buffers are combined into one system call, and large ones are written from where
 * they are. It keeps no buffer between writes. Not thread-safe.
 */
final class FrameWriter {
  /** The size of the buffer in which small parts are combined. */
  static final int STAGING_BYTES = 64 * 1024;
  private static final int LARGE_BYTES = HeldMemory.MIN_POOLED_BYTES;
  /** The JDK copies an array through a direct buffer of the size of the write, and caches that buffer per thread. */
  private static final int CHUNK_BYTES = 128 * 1024;

  private final OutputStream out;
  private final @Nullable WritableByteChannel channel;
  private final Transfer transfer;

  /** @param channel the same destination as a blocking channel, or null if the stream encrypts */
  FrameWriter(OutputStream out, @Nullable WritableByteChannel channel, Transfer transfer) {
    this.out = out;
    this.channel = channel;
    this.transfer = transfer;
  }

  /** Writes the buffers in order, and consumes them. */
  void write(List<ByteBuffer> parts) throws IOException {
    transfer.start();
    if (parts.size() == 1 && parts.getFirst().hasArray()) {
      writeInPlace(parts.getFirst());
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
        writeInPlace(part);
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

  private boolean isLarge(ByteBuffer part) {
    return (part.hasArray() || channel != null) && part.remaining() >= LARGE_BYTES;
  }

  private void flush(ByteBuffer staging) throws IOException {
    writeInPlace(staging.flip());
    staging.clear();
  }

  private void writeInPlace(ByteBuffer part) throws IOException {
    while (part.hasRemaining()) {
      int length = Math.min(part.remaining(), CHUNK_BYTES);
      if (part.hasArray()) {
        out.write(part.array(), part.arrayOffset() + part.position(), length);
      } else {
        length = Objects.requireNonNull(channel).write(part.slice(part.position(), length));
      }
      part.position(part.position() + length);
      transfer.advance(length);
    }
  }
}
