package io.ottla.broker.records.produce;

import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Header;
import io.ottla.formats.Murmur2;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A compact list of records to be produced, without an object per record. Keys and values are referenced in place,
 * usually in the request body, until they are copied into a batch. {@link #get} returns a copy. The list must not be
 * modified after it is submitted.
 */
public final class ProducerRecords extends AbstractList<ProducerRecord> implements RandomAccess {
  /** The value for a record that specifies no partition or no timestamp. */
  public static final long NONE = Long.MIN_VALUE;
  private static final int PARTITION = 0;
  private static final int TIMESTAMP = 1;
  /** The key and value fields each pack the start index in the backing array and the length into one long. */
  private static final int KEY = 2;
  private static final int VALUE = 3;
  private static final int FIELDS = 4;
  private static final byte[] NO_BYTES = {};

  private long[] fields;
  /** The backing arrays of the key and the value, two entries per record. */
  private byte[][] arrays;
  private final List<List<Header>> headers;
  private int count;

  /** A mutable array slice that holds a key or a value. One instance is reused for successive records. */
  public static final class Bytes {
    private byte[] array = NO_BYTES;
    private int at;
    private int size = -1;

    /** Sets this slice to a whole array, or to an absent key or value if {@code whole} is null. */
    public Bytes set(byte @Nullable [] whole) {
      return whole == null ? set(NO_BYTES, 0, -1) : set(whole, 0, whole.length);
    }

    /** Sets this slice to the range from {@code from}, inclusive, to {@code to}, exclusive. */
    public Bytes set(byte[] in, int from, int to) {
      array = in;
      at = from;
      size = to - from;
      return this;
    }

    private long packedRange() {
      return (long) at << 32 | (size & 0xffffffffL);
    }
  }

  public ProducerRecords(int expected) {
    fields = new long[expected * FIELDS];
    arrays = new byte[expected * 2][];
    headers = new ArrayList<>(expected);
  }

  /** Returns the list itself if it is a {@code ProducerRecords}, and otherwise a new list that shares its arrays. */
  public static ProducerRecords of(List<ProducerRecord> records) {
    if (records instanceof ProducerRecords same) {
      return same;
    }
    ProducerRecords all = new ProducerRecords(records.size());
    for (ProducerRecord one : records) {
      Integer partition = one.partition();
      Long timestamp = one.timestamp();
      all.add(partition == null ? NONE : partition, timestamp == null ? NONE : Math.max(timestamp, NONE + 1),
          new Bytes().set(one.key()), new Bytes().set(one.value()), one.headers());
    }
    return all;
  }

  /** Adds a record. The caller must not modify the referenced array ranges afterwards. */
  public void add(long partition, long timestamp, Bytes key, Bytes value, List<Header> itsHeaders) {
    ensureCapacity();
    int at = count * FIELDS;
    fields[at + PARTITION] = partition;
    fields[at + TIMESTAMP] = timestamp;
    fields[at + KEY] = key.packedRange();
    fields[at + VALUE] = value.packedRange();
    arrays[2 * count] = key.array;
    arrays[2 * count + 1] = value.array;
    headers.add(itsHeaders);
    count++;
  }

  /** Adds a record of another list with these headers, and with a new key and value unless they are null. */
  void addReplacing(ProducerRecords source, int index, byte @Nullable [] key, byte @Nullable [] value,
      List<Header> itsHeaders) {
    ensureCapacity();
    int at = count * FIELDS;
    fields[at + PARTITION] = source.partition(index);
    fields[at + TIMESTAMP] = source.timestamp(index);
    fields[at + KEY] = key == null ? source.field(index, KEY) : key.length;
    fields[at + VALUE] = value == null ? source.field(index, VALUE) : value.length;
    arrays[2 * count] = key == null ? source.arrays[2 * index] : key;
    arrays[2 * count + 1] = value == null ? source.arrays[2 * index + 1] : value;
    headers.add(itsHeaders);
    count++;
  }

  private void ensureCapacity() {
    if (2 * count == arrays.length) {
      int capacity = Math.max(1, 2 * count);
      fields = Arrays.copyOf(fields, capacity * FIELDS);
      arrays = Arrays.copyOf(arrays, capacity * 2);
    }
  }

  @Override
  public int size() {
    return count;
  }

  private long field(int index, int field) {
    return fields[Objects.checkIndex(index, count) * FIELDS + field];
  }

  private int at(int index, int field) {
    return (int) (field(index, field) >> 32);
  }

  private int length(int index, int field) {
    return (int) field(index, field);
  }

  /** Returns the partition that the record specifies, or {@link #NONE}. */
  public long partition(int index) {
    return field(index, PARTITION);
  }

  /** Returns the record's timestamp in milliseconds since the epoch, or {@link #NONE}. */
  public long timestamp(int index) {
    return field(index, TIMESTAMP);
  }

  boolean hasKey(int index) {
    return length(index, KEY) >= 0;
  }

  /** Returns a view of the record's value, or null for a tombstone. */
  @Nullable
  ByteBuffer value(int index) {
    int length = length(index, VALUE);
    return length < 0 ? null : ByteBuffer.wrap(arrays[2 * index + 1], at(index, VALUE), length);
  }

  /** Returns whether the record's key or value is not null. */
  public boolean has(int index, RecordPart part) {
    return length(index, part == RecordPart.KEY ? KEY : VALUE) >= 0;
  }

  /** Returns a view of the record's key or value, or null if it has none. */
  @Nullable
  ByteBuffer part(int index, RecordPart part) {
    if (part == RecordPart.VALUE) {
      return value(index);
    }
    return hasKey(index) ? ByteBuffer.wrap(arrays[2 * index], at(index, KEY), length(index, KEY)) : null;
  }

  public List<Header> headers(int index) {
    return headers.get(index);
  }

  int partitionOfKey(int index, int partitions) {
    return Murmur2.partition(arrays[2 * index], at(index, KEY), length(index, KEY), partitions);
  }

  /** Returns an upper bound on the bytes that the record adds to a batch. */
  public long maxSizeInBatch(int index) {
    return BatchBuilder.maxRecordSize((long) Math.max(0, length(index, KEY)) + Math.max(0, length(index, VALUE)),
        headers.get(index));
  }

  void addTo(BatchBuilder batch, int index, long timestamp) {
    batch.add(timestamp, arrays[2 * index], at(index, KEY), length(index, KEY), arrays[2 * index + 1], at(index, VALUE),
        length(index, VALUE), headers.get(index));
  }

  @Override
  public ProducerRecord get(int index) {
    return new ProducerRecord(partition(index) == NONE ? null : (int) partition(index),
        timestamp(index) == NONE ? null : timestamp(index), copyOf(arrays[2 * index], index, KEY),
        copyOf(arrays[2 * index + 1], index, VALUE), headers.get(index));
  }

  private byte @Nullable [] copyOf(byte[] array, int index, int field) {
    int at = at(index, field);
    return length(index, field) < 0 ? null : Arrays.copyOfRange(array, at, at + length(index, field));
  }
}
