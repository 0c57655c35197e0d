package io.ottla.broker.group;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Reads what {@link RecordWriter} wrote. Whatever does not fit is a {@link MalformedGroupRecordException}. */
final class RecordReader {
  private final ByteBuffer bytes;

  RecordReader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  int type() {
    return need(1).get();
  }

  long number() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      byte next = need(1).get();
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        return value - 1;
      }
    }
    throw new MalformedGroupRecordException("a number is longer than a long");
  }

  int integer() {
    long value = number();
    if (value != (int) value) {
      throw new MalformedGroupRecordException(value + " is no int");
    }
    return (int) value;
  }

  /** A number that is not negative, such as a partition's. */
  int natural() {
    int value = integer();
    if (value < 0) {
      throw new MalformedGroupRecordException(value + " is negative");
    }
    return value;
  }

  String text() {
    byte[] text = new byte[length()];
    bytes.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  UUID id() {
    need(16);
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  boolean flag() {
    return need(1).get() != 0;
  }

  <T> List<T> list(Supplier<T> readItem) {
    int count = length();
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(readItem.get());
    }
    return items;
  }

  void end() {
    if (bytes.hasRemaining()) {
      throw new MalformedGroupRecordException(bytes.remaining() + " bytes are left over");
    }
  }

  /** A length that can be true: every item takes at least a byte. */
  private int length() {
    long length = number();
    if (length < 0 || length > bytes.remaining()) {
      throw new MalformedGroupRecordException("a length of " + length + " with " + bytes.remaining() + " bytes left");
    }
    return (int) length;
  }

  private ByteBuffer need(int count) {
    if (bytes.remaining() < count) {
      throw new MalformedGroupRecordException("the record ends too early");
    }
    return bytes;
  }

  /**
   * A record of the offsets topic that this version cannot read. Going on without it could lose offsets, so the
   * coordinator does not open.
   */
  public static final class MalformedGroupRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedGroupRecordException(String message) {
      super(message);
    }
  }
}
