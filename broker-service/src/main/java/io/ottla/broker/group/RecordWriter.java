package io.ottla.broker.group;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Encodes the fields of a group record. Numbers are varints with 7 bits per byte, least significant bits first. Strings
 * and lists are prefixed with their length.
 */
final class RecordWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

  RecordWriter(int type) {
    out.write(type);
  }

  /** Writes {@code value + 1} as a varint, so that -1 is short. Values below -1 take the maximum length. */
  RecordWriter number(long value) {
    long rest = value + 1;
    while ((rest & ~0x7FL) != 0) {
      out.write((int) (rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest);
    return this;
  }

  RecordWriter text(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    number(bytes.length);
    out.writeBytes(bytes);
    return this;
  }

  RecordWriter id(UUID value) {
    for (int shift = 56; shift >= 0; shift -= 8) {
      out.write((int) (value.getMostSignificantBits() >>> shift));
    }
    for (int shift = 56; shift >= 0; shift -= 8) {
      out.write((int) (value.getLeastSignificantBits() >>> shift));
    }
    return this;
  }

  RecordWriter flag(boolean value) {
    out.write(value ? 1 : 0);
    return this;
  }

  <T> RecordWriter list(Collection<T> items, Consumer<T> writeItem) {
    number(items.size());
    items.forEach(writeItem);
    return this;
  }

  byte[] bytes() {
    return out.toByteArray();
  }
}
