package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Content;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Content that is generated during its upload, so that only an upper bound of its size is known in advance. Zeros fill
 * the rest. It can be opened once, and reading fails if the parts exceed the length.
 */
record PaddedContent(Iterator<ByteBuffer> parts, long length) implements Content {
  @Override
  public InputStream open() {
    return new InputStream() {
      private ByteBuffer current = ByteBuffer.allocate(0);
      private long remaining = length;

      @Override
      public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] target, int offset, int wanted) {
        advance();
        int count = (int) Math.min(wanted, current.hasRemaining() ? current.remaining() : remaining);
        if (current.hasRemaining()) {
          current.get(target, offset, count);
        } else {
          Arrays.fill(target, offset, offset + count, (byte) 0);
        }
        remaining -= count;
        advance(); // a reader that stops at the declared length must not store truncated content
        return count == 0 && wanted > 0 ? -1 : count;
      }

      private void advance() {
        while (!current.hasRemaining() && parts.hasNext()) {
          current = parts.next().duplicate();
        }
        if (current.remaining() > remaining) {
          throw new IllegalStateException("An object has grown beyond " + length + " bytes during its upload.");
        }
      }
    };
  }
}
