package io.ottla.broker.coordinator.core;

import io.ottla.common.id.TopicIdPartition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields of a {@link StateRecord}. Numbers are varints with 7 bits per byte, least significant bits first.
 * Strings and lists are prefixed with their length.
 */
public final class RecordWriter {
  /** A ByteArrayOutputStream would take a lock for each byte. */
  private byte[] out = new byte[64];
  private int size;

  public RecordWriter(int type) {
    write(type);
  }

  /** Writes {@code value + 1} as a varint, so that -1 is short. Values below -1 take the maximum length. */
  public RecordWriter number(long value) {
    long rest = value + 1;
    while ((rest & ~0x7FL) != 0) {
      write((int) (rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    write((int) rest);
    return this;
  }

  public RecordWriter text(String value) {
    return opaque(new Opaque(value.getBytes(StandardCharsets.UTF_8)));
  }

  public RecordWriter optionalText(@Nullable String value) {
    return value == null ? flag(false) : flag(true).text(value);
  }

  public RecordWriter opaque(Opaque value) {
    number(value.size());
    reserve(value.size());
    System.arraycopy(value.bytes(), 0, out, size, value.size());
    size += value.size();
    return this;
  }

  /** Writes each topic id, followed by the number of partitions that are skipped before each of the given ones. */
  public RecordWriter partitions(SortedSet<TopicIdPartition> partitions) {
    SortedMap<UUID, List<Integer>> byTopic = new TreeMap<>();
    partitions.forEach(one -> byTopic.computeIfAbsent(one.topicId(), _ -> new ArrayList<>()).add(one.partition()));
    return list(byTopic.entrySet(), topic -> {
      int[] before = {-1};
      id(topic.getKey()).list(topic.getValue(), partition -> {
        number(partition - before[0] - 1);
        before[0] = partition;
      });
    });
  }

  public RecordWriter id(UUID value) {
    for (int shift = 56; shift >= 0; shift -= 8) {
      write((int) (value.getMostSignificantBits() >>> shift));
    }
    for (int shift = 56; shift >= 0; shift -= 8) {
      write((int) (value.getLeastSignificantBits() >>> shift));
    }
    return this;
  }

  public RecordWriter flag(boolean value) {
    write(value ? 1 : 0);
    return this;
  }

  public <T> RecordWriter list(Collection<T> items, Consumer<T> writeItem) {
    number(items.size());
    items.forEach(writeItem);
    return this;
  }

  public byte[] bytes() {
    return Arrays.copyOf(out, size);
  }

  private void write(int value) {
    reserve(1);
    out[size++] = (byte) value;
  }

  private void reserve(int more) {
    if (more > out.length - size) {
      out = Arrays.copyOf(out, Math.max(Math.addExact(size, more), 2 * out.length));
    }
  }
}
