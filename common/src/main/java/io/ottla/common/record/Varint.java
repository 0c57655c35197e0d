package io.ottla.common.record;

import java.nio.ByteBuffer;

/** The zigzag-encoded variable-length integers that the records in a batch use. */
final class Varint {
  static final int MAX_INT_BYTES = 5;
  static final int MAX_LONG_BYTES = 10;

  private Varint() {
  }

  static int sizeOfInt(int value) {
    int zigzag = (value << 1) ^ (value >> 31);
    return (38 - Integer.numberOfLeadingZeros(zigzag | 1)) / 7;
  }

  static int sizeOfLong(long value) {
    long zigzag = (value << 1) ^ (value >> 63);
    return (70 - Long.numberOfLeadingZeros(zigzag | 1)) / 7;
  }

  /** Writes at {@code at} and returns the position after the value. */
  static int putInt(byte[] target, int at, int value) {
    int zigzag = (value << 1) ^ (value >> 31);
    int position = at;
    while ((zigzag & ~0x7F) != 0) {
      target[position++] = (byte) ((zigzag & 0x7F) | 0x80);
      zigzag >>>= 7;
    }
    target[position++] = (byte) zigzag;
    return position;
  }

  /** Writes at {@code at} and returns the position after the value. */
  static int putLong(byte[] target, int at, long value) {
    long zigzag = (value << 1) ^ (value >> 63);
    int position = at;
    while ((zigzag & ~0x7FL) != 0) {
      target[position++] = (byte) ((zigzag & 0x7F) | 0x80);
      zigzag >>>= 7;
    }
    target[position++] = (byte) zigzag;
    return position;
  }

  /**
   * Reads varints directly from an array, because a ByteBuffer's per-byte checks would dominate the cost of decoding a
   * record. This class is not thread-safe.
   */
  static final class Reader {
    final byte[] bytes;
    private final int limit;
    int position;

    /** Creates a reader for the bytes between the buffer's position and limit, without moving either. */
    Reader(ByteBuffer source) {
      boolean shared = source.hasArray();
      bytes = shared ? source.array() : new byte[source.remaining()];
      position = shared ? source.arrayOffset() + source.position() : 0;
      limit = position + source.remaining();
      if (!shared) {
        source.get(source.position(), bytes);
      }
    }

    int remaining() {
      return limit - position;
    }

    /** Reads an int. Throws {@link MalformedBatchException} if the encoding is too long for an int. */
    int readInt() {
      int zigzag = (int) read(MAX_INT_BYTES);
      return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /** Reads a long. Throws {@link MalformedBatchException} if the encoding is too long for a long. */
    long readLong() {
      long zigzag = read(MAX_LONG_BYTES);
      return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long read(int maxBytes) {
      return position < limit && bytes[position] >= 0 ? bytes[position++] : readSeveral(maxBytes);
    }

    private long readSeveral(int maxBytes) {
      long zigzag = 0;
      for (int shift = 0; shift < 7 * maxBytes; shift += 7) {
        if (position >= limit) {
          throw new MalformedBatchException("a varint runs past the end of its batch");
        }
        byte b = bytes[position++];
        zigzag |= (long) (b & 0x7F) << shift;
        if (b >= 0) {
          return zigzag;
        }
      }
      throw new MalformedBatchException("a varint is longer than " + maxBytes + " bytes");
    }
  }
}
