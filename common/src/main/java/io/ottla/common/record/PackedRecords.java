package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * Records that were read, without an object for each: keys and values lie one behind the other in a few arrays. An
 * answer is written from there; {@link #get} makes a copy. Immutable.
 */
public final class PackedRecords extends AbstractList<Record> implements RandomAccess {
  private static final int OFFSET = 0;
  private static final int TIMESTAMP = 1;
  /** The array, and the key's place in it. */
  private static final int PLACE = 2;
  /** Of key and value. */
  private static final int SIZES = 3;
  private static final int FIELDS = 4;
  private static final int MAX_CHUNK_BYTES = 64 * 1024;

  private final long[] fields;
  private final byte[][] chunks;
  /** Up to the last record that has any. */
  private final List<List<Header>> headers;
  private final int first;
  private final int count;

  private PackedRecords(long[] fields, byte[][] chunks, List<List<Header>> headers, int first, int count) {
    this.fields = fields;
    this.chunks = chunks;
    this.headers = headers;
    this.first = first;
    this.count = count;
  }

  /** The list itself if it is packed, else a copy. */
  public static PackedRecords of(List<Record> records) {
    if (records instanceof PackedRecords packed) {
      return packed;
    }
    Builder builder = new Builder();
    records.forEach(builder::add);
    return builder.build();
  }

  @Override
  public int size() {
    return count;
  }

  private long field(int index, int field) {
    return fields[(first + Objects.checkIndex(index, count)) * FIELDS + field];
  }

  /** Offset in the partition. */
  public long offset(int index) {
    return field(index, OFFSET);
  }

  /** Milliseconds since 1970, -1 for none. */
  public long timestamp(int index) {
    return field(index, TIMESTAMP);
  }

  /** The array that holds key and value; not to be changed. */
  public byte[] bytes(int index) {
    return chunks[(int) (field(index, PLACE) >> 32)];
  }

  /** Where the key begins in {@link #bytes}. */
  public int keyAt(int index) {
    return (int) field(index, PLACE);
  }

  /** Bytes of the key, -1 for null. */
  public int keySize(int index) {
    return (int) (field(index, SIZES) >> 32);
  }

  /** Where the value begins in {@link #bytes}. */
  public int valueAt(int index) {
    return keyAt(index) + Math.max(0, keySize(index));
  }

  /** Bytes of the value, -1 for null. */
  public int valueSize(int index) {
    return (int) field(index, SIZES);
  }

  /** The headers, in order. */
  public List<Header> headers(int index) {
    return first + index < headers.size() ? headers.get(first + index) : List.of();
  }

  /** Bytes of all keys and values. */
  public long payloadBytes() {
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += Math.max(0, keySize(i)) + (long) Math.max(0, valueSize(i));
    }
    return bytes;
  }

  @Override
  public Record get(int index) {
    return new Record(offset(index), timestamp(index), copy(bytes(index), keyAt(index), keySize(index)),
        copy(bytes(index), valueAt(index), valueSize(index)), headers(index));
  }

  private static byte @Nullable [] copy(byte[] bytes, int at, int size) {
    return size < 0 ? null : Arrays.copyOfRange(bytes, at, at + size);
  }

  @Override
  public PackedRecords subList(int from, int to) {
    Objects.checkFromToIndex(from, to, count);
    return new PackedRecords(fields, chunks, headers, first + from, to - from);
  }

  /** Collects records. One thread. */
  public static final class Builder {
    private final List<byte[]> chunks = new ArrayList<>();
    private final List<List<Header>> headers = new ArrayList<>();
    private long[] fields = new long[4 * FIELDS];
    private int count;
    /** The array that small records share, and how much of it they have used. */
    private byte[] shared = {};
    private int sharedIndex = -1;
    private int used;

    /** Adds the record at which the cursor stands, with the headers that the cursor gave. */
    public void add(RecordCursor cursor, List<Header> itsHeaders) {
      long place = note(cursor.offset(), cursor.timestamp(), cursor.keySize(), cursor.valueSize(), itsHeaders);
      cursor.copyPayload(chunks.get((int) (place >> 32)), (int) place);
    }

    private void add(Record record) {
      byte[] key = record.key();
      byte[] value = record.value();
      long place = note(record.offset(), record.timestamp(), key == null ? -1 : key.length,
          value == null ? -1 : value.length, record.headers());
      ByteBuffer target = ByteBuffer.wrap(chunks.get((int) (place >> 32))).position((int) place);
      if (key != null) {
        target.put(key);
      }
      if (value != null) {
        target.put(value);
      }
    }

    /** Notes all but key and value, and returns the place for these. */
    private long note(long offset, long timestamp, int keySize, int valueSize, List<Header> itsHeaders) {
      int at = count * FIELDS;
      if (at == fields.length) {
        fields = Arrays.copyOf(fields, 2 * at);
      }
      fields[at + OFFSET] = offset;
      fields[at + TIMESTAMP] = timestamp;
      fields[at + PLACE] = place(Math.max(0, keySize) + Math.max(0, valueSize));
      fields[at + SIZES] = pair(keySize, valueSize);
      if (!itsHeaders.isEmpty()) {
        while (headers.size() < count) {
          headers.add(List.of());
        }
        headers.add(itsHeaders);
      }
      count++;
      return fields[at + PLACE];
    }

    /** A large record gets an array of its own, so that little is left unused at the end of a shared one. */
    private long place(int size) {
      if (size > MAX_CHUNK_BYTES / 64) {
        chunks.add(new byte[size]);
        return pair(chunks.size() - 1, 0);
      }
      if (sharedIndex < 0 || size > shared.length - used) {
        shared = new byte[Math.clamp(2L * shared.length, size, MAX_CHUNK_BYTES)];
        sharedIndex = chunks.size();
        chunks.add(shared);
        used = 0;
      }
      used += size;
      return pair(sharedIndex, used - size);
    }

    private static long pair(int high, int low) {
      return (long) high << 32 | (low & 0xffffffffL);
    }

    /** Bytes that are allocated for records still to come. */
    public int spareBytes() {
      return shared.length - used;
    }

    /** Number of records so far. */
    public int count() {
      return count;
    }

    /** The records so far. */
    public PackedRecords build() {
      return new PackedRecords(fields, chunks.toArray(byte[][]::new), List.copyOf(headers), 0, count);
    }
  }
}
