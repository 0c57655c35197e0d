package io.ottla.common.wire.replica;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/** A single-use writer for the big-endian fields of a binary header. */
final class FieldWriter {
  private byte[] bytes = new byte[256];
  private int at;

  FieldWriter int8(int value) {
    ensureCapacity(1);
    bytes[at++] = (byte) value;
    return this;
  }

  FieldWriter flag(boolean value) {
    return int8(value ? 1 : 0);
  }

  FieldWriter int32(int value) {
    ensureCapacity(Integer.BYTES);
    bytes[at] = (byte) (value >> 24);
    bytes[at + 1] = (byte) (value >> 16);
    bytes[at + 2] = (byte) (value >> 8);
    bytes[at + 3] = (byte) value;
    at += Integer.BYTES;
    return this;
  }

  FieldWriter int64(long value) {
    return int32((int) (value >> 32)).int32((int) value);
  }

  FieldWriter uuid(UUID value) {
    return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
  }

  /** Writes a string as its length and its UTF-16 code units, which preserves even strings that UTF-8 cannot encode. */
  FieldWriter string(String value) {
    int32(value.length()).ensureCapacity(2 * value.length());
    for (int i = 0; i < value.length(); i++) {
      bytes[at++] = (byte) (value.charAt(i) >> 8);
      bytes[at++] = (byte) value.charAt(i);
    }
    return this;
  }

  private void ensureCapacity(int more) {
    if (at + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (at + more));
    }
  }

  ByteBuffer finish() {
    return ByteBuffer.wrap(bytes, 0, at);
  }
}
