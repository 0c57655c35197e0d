package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of fetched records that avoids one object per record. Keys and values are stored consecutively in a
 * few arrays, from which responses are written directly. {@link #get} returns a copy.
 */
public final class PackedRecords extends AbstractList<Record> implements RandomAccess {
  private static final int OFFSET = 0;
  private static final int TIMESTAMP = 1;
  /** The chunk index in the high 32 bits, and the key's position in that chunk in the low 32 bits. */
  private static final int LOCATION = 2;
  /** The key size in the high 32 bits, and the value size in the low 32 bits. */
  private static final int SIZES = 3;
  private static final int FIELDS = 4;
  private static final int MAX_CHUNK_BYTES = 64 * 1024;

  private final long[] fields;
  private final byte[][] chunks;
  /** The headers of each record, up to the last record that has headers. */
  private final List<List<Header>> headers;
  /** The records that are not known to continue the batch of the previous offset, or null for all records. */
  private final @Nullable BitSet batchStarts;
  private final int first;
  private final int count;

  private PackedRecords(long[] fields, byte[][] chunks, List<List<Header>> headers, @Nullable BitSet batchStarts,
      int first, int count) {
    this.batchStarts = batchStarts;
    this.fields = fields;
    this.chunks = chunks;
    this.headers = headers;
    this.first = first;
    this.count = count;
  }

  /** Returns the list itself if it is already packed, and otherwise a packed copy. */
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

  public long offset(int index) {
    return field(index, OFFSET);
  }

  /** Returns the record's timestamp in milliseconds since the epoch, or -1 if it has none. */
  public long timestamp(int index) {
    return field(index, TIMESTAMP);
  }

  /** Returns the array that contains the record's key and value. The caller must not modify it. */
  public byte[] bytes(int index) {
    return chunks[(int) (field(index, LOCATION) >> 32)];
  }

  /** Returns the position of the key in {@link #bytes}. */
  public int keyAt(int index) {
    return (int) field(index, LOCATION);
  }

  /** Returns the size of the key, or -1 for a null key. */
  public int keySize(int index) {
    return (int) (field(index, SIZES) >> 32);
  }

  /** Returns the position of the value in {@link #bytes}. */
  public int valueAt(int index) {
    return keyAt(index) + Math.max(0, keySize(index));
  }

  /** Returns the size of the value, or -1 for a null value. */
  public int valueSize(int index) {
    return (int) field(index, SIZES);
  }

  public List<Header> headers(int index) {
    return first + index < headers.size() ? headers.get(first + index) : List.of();
  }

  /** Returns false only if the record's stored batch starts at a lower offset. */
  public boolean startsBatch(int index) {
    return batchStarts == null || batchStarts.get(first + index);
  }

  /** Returns the total size of all keys and values. */
  public long payloadBytes() {
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += Math.max(0, keySize(i)) + (long) Math.max(0, valueSize(i));
    }
    return bytes;
  }

  /** Returns the total size of all keys, values and headers. */
  public long contentBytes() {
    long bytes = payloadBytes();
    for (int i = 0; i < count; i++) {
      for (Header header : headers(i)) {
        byte[] value = header.value();
        bytes += header.key().length() + (value == null ? 0 : value.length);
      }
    }
    return bytes;
  }

  /** Returns the records at these indexes, without copying their keys and values. */
  public PackedRecords select(int[] indexes) {
    long[] selected = new long[indexes.length * FIELDS];
    List<List<Header>> selectedHeaders = new ArrayList<>(indexes.length);
    for (int i = 0; i < indexes.length; i++) {
      System.arraycopy(fields, (first + Objects.checkIndex(indexes[i], count)) * FIELDS, selected, i * FIELDS, FIELDS);
      selectedHeaders.add(headers(indexes[i]));
    }
    return new PackedRecords(selected, chunks, selectedHeaders, null, 0, indexes.length);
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
    return new PackedRecords(fields, chunks, headers, batchStarts, first + from, to - from);
  }

  /** Builds a {@link PackedRecords}. This class is not thread-safe. */
  public static final class Builder {
    private final List<byte[]> chunks = new ArrayList<>();
    private final List<List<Header>> headers = new ArrayList<>();
    private final BitSet batchStarts = new BitSet();
    private long[] fields = new long[4 * FIELDS];
    private int count;
    /** The chunk that small records currently share, with its index and the number of bytes used. */
    private byte[] shared = {};
    private int sharedIndex = -1;
    private int used;

    /** Adds the cursor's current record, with the headers that the caller has read from the cursor. */
    public void add(RecordCursor cursor, List<Header> recordHeaders) {
      if (cursor.offsetDelta() == 0) {
        batchStarts.set(count);
      }
      long place = addFields(cursor.offset(), cursor.timestamp(), cursor.keySize(), cursor.valueSize(), recordHeaders);
      cursor.copyPayload(chunks.get((int) (place >> 32)), (int) place);
    }

    private void add(Record record) {
      batchStarts.set(count);
      byte[] key = record.key();
      byte[] value = record.value();
      long place = addFields(record.offset(), record.timestamp(), key == null ? -1 : key.length,
          value == null ? -1 : value.length, record.headers());
      ByteBuffer target = ByteBuffer.wrap(chunks.get((int) (place >> 32))).position((int) place);
      if (key != null) {
        target.put(key);
      }
      if (value != null) {
        target.put(value);
      }
    }

    /** Stores all fields except the key and value, and returns the location allocated for the key and value. */
    private long addFields(long offset, long timestamp, int keySize, int valueSize, List<Header> recordHeaders) {
      int at = count * FIELDS;
      if (at == fields.length) {
        fields = Arrays.copyOf(fields, 2 * at);
      }
      fields[at + OFFSET] = offset;
      fields[at + TIMESTAMP] = timestamp;
      fields[at + LOCATION] = place(Math.max(0, keySize) + Math.max(0, valueSize));
      fields[at + SIZES] = pair(keySize, valueSize);
      if (!recordHeaders.isEmpty()) {
        while (headers.size() < count) {
          headers.add(List.of());
        }
        headers.add(recordHeaders);
      }
      count++;
      return fields[at + LOCATION];
    }

    /**
     * Allocates space for a key and value. A large record gets its own array, so that little space is wasted at the end
     * of a shared chunk.
     */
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

    /** Returns the number of bytes that are allocated but not yet used. */
    public int spareBytes() {
      return shared.length - used;
    }

    public int count() {
      return count;
    }

    public PackedRecords build() {
      return new PackedRecords(fields, chunks.toArray(byte[][]::new), List.copyOf(headers), batchStarts, 0, count);
    }
  }
}
