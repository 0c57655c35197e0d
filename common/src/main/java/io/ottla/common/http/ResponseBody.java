package io.ottla.common.http;

import io.ottla.common.memory.HeldMemory;
import java.util.Arrays;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;

/**
 * A body that is put together on the heap while it comes in, so that the network's own buffers are free again at once.
 * One thread at a time.
 */
final class ResponseBody {
  private static final int MIN_BYTES = 256;

  private final HeldMemory memory;
  private byte[] bytes;
  private int length;

  /** @param announced the length, or 0 when it is unknown */
  ResponseBody(long announced, HeldMemory memory) {
    this.memory = memory;
    memory.add(announced);
    this.bytes = new byte[Math.toIntExact(announced)];
  }

  void add(DataBuffer piece) {
    try {
      int more = piece.readableByteCount();
      if (bytes.length - length < more) {
        int larger = Math.max(Math.addExact(length, more), Math.max(MIN_BYTES, 2 * bytes.length));
        memory.add((long) larger - bytes.length);
        bytes = Arrays.copyOf(bytes, larger);
      }
      piece.read(bytes, length, more);
      length += more;
    } finally {
      DataBufferUtils.release(piece);
    }
  }

  byte[] whole() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }
}
