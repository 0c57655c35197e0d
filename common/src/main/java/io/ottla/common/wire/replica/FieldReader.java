package io.ottla.common.wire.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** A single-use reader for the output of {@link FieldWriter}. It checks every length against the remaining bytes. */
final class FieldReader {
  private final byte[] bytes;
  private int at;

  FieldReader(byte[] bytes, int from) {
    this.bytes = bytes;
    this.at = from;
  }

  boolean flag() throws IOException {
    return bytes[take(1)] != 0;
  }

  int int32() throws IOException {
    int from = take(Integer.BYTES);
    return bytes[from] << 24 | (bytes[from + 1] & 0xff) << 16 | (bytes[from + 2] & 0xff) << 8
        | (bytes[from + 3] & 0xff);
  }

  long int64() throws IOException {
    return (long) int32() << 32 | (int32() & 0xffffffffL);
  }

  UUID uuid() throws IOException {
    return new UUID(int64(), int64());
  }

  /** Reads an element count and checks that it is plausible, given that every element takes at least two bytes. */
  int count() throws IOException {
    int count = int32();
    if (count < 0 || count > (bytes.length - at) / 2) {
      throw new IOException("invalid count of " + count + " elements in " + (bytes.length - at) + " bytes");
    }
    return count;
  }

  String string() throws IOException {
    char[] text = new char[count()];
    int from = take(2 * text.length);
    for (int i = 0; i < text.length; i++) {
      text[i] = (char) (bytes[from + 2 * i] << 8 | (bytes[from + 2 * i + 1] & 0xff));
    }
    return new String(text);
  }

  /** Reads a partition number. */
  int index() throws IOException {
    int index = int32();
    if (index < 0) {
      throw new IOException("partition " + index + " is negative");
    }
    return index;
  }

  /** Returns the next bytes without copying them. */
  ByteBuffer bytes(int length) throws IOException {
    return ByteBuffer.wrap(bytes, take(length), length).slice();
  }

  /** Returns a second reader that starts this many bytes further on. */
  FieldReader skipping(long length) throws IOException {
    FieldReader ahead = new FieldReader(bytes, at);
    ahead.take(Math.clamp(length, 0, Integer.MAX_VALUE));
    return ahead;
  }

  boolean hasMore() {
    return at < bytes.length;
  }

  /** Returns the unread bytes. After the last header field has been read, these are the record batches. */
  ByteBuffer rest() {
    return ByteBuffer.wrap(bytes, at, bytes.length - at).slice();
  }

  private int take(int length) throws IOException {
    if (length < 0 || length > bytes.length - at) {
      throw new IOException("the header is truncated after " + bytes.length + " bytes");
    }
    at += length;
    return at - length;
  }
}
