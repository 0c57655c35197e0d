package io.ottla.broker.coordinator.core;

import io.ottla.common.id.TopicIdPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes the fields that {@link RecordWriter} encodes; throws {@link MalformedStateException} if invalid. */
public final class RecordReader {
  private final ByteBuffer bytes;

  public RecordReader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  public int type() {
    return need(1).get();
  }

  public long number() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      byte next = need(1).get();
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        return value - 1;
      }
    }
    throw new MalformedStateException("a varint exceeds 64 bits");
  }

  public int integer() {
    long value = number();
    if (value != (int) value) {
      throw new MalformedStateException(value + " does not fit in an int");
    }
    return (int) value;
  }

  /** Reads a non-negative integer, such as a partition number. */
  public int natural() {
    int value = integer();
    if (value < 0) {
      throw new MalformedStateException(value + " is negative");
    }
    return value;
  }

  public String text() {
    return new String(opaque().bytes(), StandardCharsets.UTF_8);
  }

  @Nullable
  public String optionalText() {
    return flag() ? text() : null;
  }

  public Opaque opaque() {
    byte[] value = new byte[length()];
    bytes.get(value);
    return new Opaque(value);
  }

  public SortedSet<TopicIdPartition> partitions() {
    SortedSet<TopicIdPartition> partitions = new TreeSet<>();
    list(() -> {
      UUID topic = id();
      int[] partition = {-1};
      return list(() -> partitions.add(new TopicIdPartition(topic, partition[0] += 1 + natural())));
    });
    return partitions;
  }

  public UUID id() {
    need(16);
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  public boolean flag() {
    return need(1).get() != 0;
  }

  public <T> List<T> list(Supplier<T> readItem) {
    int count = length();
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(readItem.get());
    }
    return items;
  }

  /** Returns whether bytes are left, which may be optional fields at the end of a record. */
  public boolean hasMore() {
    return bytes.hasRemaining();
  }

  public void end() {
    if (bytes.hasRemaining()) {
      throw new MalformedStateException(bytes.remaining() + " bytes are left over");
    }
  }

  /** Reads a length and checks it against the remaining bytes, given that every item takes at least one byte. */
  private int length() {
    long length = number();
    if (length < 0 || length > bytes.remaining()) {
      throw new MalformedStateException(
          "invalid length " + length + " with " + bytes.remaining() + " bytes left");
    }
    return (int) length;
  }

  private ByteBuffer need(int count) {
    if (bytes.remaining() < count) {
      throw new MalformedStateException("the record is truncated");
    }
    return bytes;
  }

  /** Thrown for a record that this version cannot parse. A coordinator must not skip it, because that loses state. */
  public static final class MalformedStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedStateException(String message) {
      super(message);
    }
  }
}
