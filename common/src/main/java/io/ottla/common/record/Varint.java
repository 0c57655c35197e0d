package io.ottla.common.record;

import java.nio.ByteBuffer;

/** Zigzag variable-length integers, as records inside a batch use them. Stateless. */
final class Varint {
  /** The most bytes an int takes. */
  static final int MAX_INT_BYTES = 5;
  /** The most bytes a long takes. */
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

  /** Reads from an array: a buffer's checks for each byte would be most of the work on a record. One thread. */
  static final class Reader {
    final byte[] bytes;
    private final int limit;
    int position;

    /** Of the bytes between the buffer's position and limit, which stay. */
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

    /** Throws {@link MalformedBatchException} on more bytes than an int has. */
    int readInt() {
      int zigzag = (int) read(MAX_INT_BYTES);
      return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /** Throws {@link MalformedBatchException} on more bytes than a long has. */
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
