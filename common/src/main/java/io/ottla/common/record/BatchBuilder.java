package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Builds one record batch, to which a leader later assigns the offsets and the leader epoch. Adding a record allocates
 * no temporary objects except the encoded header keys. A builder can be reused after {@link #reset}. This class is not
 * thread-safe.
 */
public final class BatchBuilder {
  /** The most bytes that {@link #guard} adds to a batch, before compression. */
  public static final int MAX_GUARD_BYTES = 64;

  private static final long NO_TIMESTAMP = TimestampRules.NONE;

  private byte[] buffer;
  private int position = BatchFormat.RECORDS;
  private int count;
  private long baseTimestamp = NO_TIMESTAMP;
  private boolean leaderGivesTimes;
  private long maxTimestamp = NO_TIMESTAMP;
  private long producerId = -1;
  private short producerEpoch = -1;
  private int baseSequence = -1;
  private boolean transactional;
  private byte[] guardHeader = GuardFormat.NO_HEADER;

  /** Creates a builder whose buffer starts with the given capacity and grows as needed. */
  public BatchBuilder(int initialCapacity) {
    buffer = new byte[Math.max(initialCapacity, 2 * BatchFormat.RECORDS)];
  }

  /** Discards the records added so far. Buffers returned by {@link #build} are copies and are not affected. */
  public void reset() {
    position = BatchFormat.RECORDS;
    count = 0;
    baseTimestamp = NO_TIMESTAMP;
    leaderGivesTimes = false;
    maxTimestamp = NO_TIMESTAMP;
    producerId = -1;
    producerEpoch = -1;
    baseSequence = -1;
    transactional = false;
    guardHeader = GuardFormat.NO_HEADER;
  }

  /** Stores a deduplication marker with the batch. Must be called before any record is added. */
  public void guard(WriteGuard guard) {
    if (count > 0) {
      throw new IllegalStateException("the marker must be set before the first record is added");
    }
    guardHeader = GuardFormat.header(guard);
  }

  /** Sets the id, epoch and base sequence of an idempotent producer. */
  public void producer(long id, short epoch, int sequence) {
    producerId = id;
    producerEpoch = epoch;
    baseSequence = sequence;
  }

  /** Marks the batch as part of a transaction. A leader accepts such a batch only if it has a producer id. */
  public void transactional() {
    transactional = true;
  }

  /**
   * Allows records without a timestamp, to which the leader later assigns its own time ({@link LeaderTime}). Must be
   * called before any record is added.
   */
  public void leaderGivesTimes() {
    leaderGivesTimes = true;
  }

  public int count() {
    return count;
  }

  public int sizeInBytes() {
    return position;
  }

  /** Returns an upper bound for the bytes that a record adds to a batch, so the caller can check whether it fits. */
  public static long maxRecordSize(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    return maxRecordSize((long) length(key) + length(value), headers);
  }

  /** Returns an upper bound for the encoded size of a record whose key and value total {@code payloadBytes}. */
  public static long maxRecordSize(long payloadBytes, List<Header> headers) {
    long size = 5L * Varint.MAX_INT_BYTES + Varint.MAX_LONG_BYTES + 1 + payloadBytes;
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      size += 2L * Varint.MAX_INT_BYTES + 3L * header.key().length() + length(header.value());
    }
    return size;
  }

  /**
   * Appends a record.
   *
   * @param timestamp non-negative milliseconds since the epoch; {@link TimestampRules#NONE} is allowed only after
   *     {@link #leaderGivesTimes}
   */
  public void add(long timestamp, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    add(timestamp, key == null ? NOTHING : key, 0, key == null ? -1 : key.length, value == null ? NOTHING : value, 0,
        value == null ? -1 : value.length, headers);
  }

  /** Appends a record whose key and value are ranges of arrays. A size of -1 means null. */
  public void add(long timestamp, byte[] key, int keyAt, int keySize, byte[] value, int valueAt, int valueSize,
      List<Header> headers) {
    if (timestamp < 0 && !(leaderGivesTimes && timestamp == NO_TIMESTAMP)) {
      throw new IllegalArgumentException("timestamp " + timestamp + " is negative");
    }
    if (count == 0 && !leaderGivesTimes) {
      baseTimestamp = timestamp;
    }
    long timestampDelta = timestamp - baseTimestamp;
    byte[][] headerKeys = headerKeys(headers);
    int bodySize = bodySize(timestampDelta, count, keySize, valueSize, headers, headerKeys);
    boolean marked = count == 0 && guardHeader.length > 0;
    if (marked) {
      bodySize += guardHeader.length + Varint.sizeOfInt(headers.size() + 1) - Varint.sizeOfInt(headers.size());
    }
    ensureCapacity(Varint.MAX_INT_BYTES + bodySize);
    int at = Varint.putInt(buffer, position, bodySize);
    buffer[at++] = 0;
    at = Varint.putLong(buffer, at, timestampDelta);
    at = Varint.putInt(buffer, at, count);
    at = putBytes(at, key, keyAt, keySize);
    at = putBytes(at, value, valueAt, valueSize);
    at = Varint.putInt(buffer, at, headers.size() + (marked ? 1 : 0));
    for (int i = 0; i < headerKeys.length; i++) {
      at = putBytes(at, headerKeys[i]);
      at = putBytes(at, headers.get(i).value());
    }
    if (marked) {
      System.arraycopy(guardHeader, 0, buffer, at, guardHeader.length);
      at += guardHeader.length;
    }
    position = at;
    count++;
    maxTimestamp = Math.max(maxTimestamp, timestamp);
  }

  /**
   * Returns the batch like {@link #build()}, but hands over the builder's own buffer to avoid a copy, and resets the
   * builder.
   *
   * @param compression the codec for the records; they stay uncompressed if compression would make the batch larger,
   *     or if the batch is larger than {@link Expansion#USUAL_BYTES}
   */
  public ByteBuffer finish(Compression compression) {
    ByteBuffer plain = batch(buffer);
    buffer = NOTHING;
    reset();
    return compression == Compression.NONE || plain.remaining() > Expansion.USUAL_BYTES ? plain
        : BatchCompression.recompress(plain, compression);
  }

  /** Like {@link #build()}, but compresses the records unless that would make the batch larger. */
  public ByteBuffer build(Compression compression) {
    ByteBuffer plain = build();
    return compression == Compression.NONE ? plain : BatchCompression.recompress(plain, compression);
  }

  /** Returns the batch, which must not be empty, in a new buffer, with base offset 0 and no leader epoch. */
  public ByteBuffer build() {
    return batch(Arrays.copyOf(buffer, position));
  }

  private ByteBuffer batch(byte[] bytes) {
    if (count == 0) {
      throw new IllegalStateException("a batch must contain at least one record");
    }
    ByteBuffer batch = ByteBuffer.wrap(bytes, 0, position);
    batch.putLong(BatchFormat.BASE_OFFSET, 0);
    batch.putInt(BatchFormat.LENGTH, position - BatchFormat.LENGTH_PREFIX);
    batch.putInt(BatchFormat.PARTITION_LEADER_EPOCH, -1);
    batch.put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2);
    batch.putShort(BatchFormat.ATTRIBUTES, (short) ((guardHeader.length > 0 ? BatchFormat.GUARDED_BIT : 0)
        | (transactional ? BatchFormat.TRANSACTIONAL_BIT : 0)));
    batch.putInt(BatchFormat.LAST_OFFSET_DELTA, count - 1);
    batch.putLong(BatchFormat.BASE_TIMESTAMP, baseTimestamp);
    batch.putLong(BatchFormat.MAX_TIMESTAMP, maxTimestamp);
    batch.putLong(BatchFormat.PRODUCER_ID, producerId);
    batch.putShort(BatchFormat.PRODUCER_EPOCH, producerEpoch);
    batch.putInt(BatchFormat.BASE_SEQUENCE, baseSequence);
    batch.putInt(BatchFormat.COUNT, count);
    CRC32C crc = new CRC32C();
    crc.update(bytes, BatchFormat.ATTRIBUTES, position - BatchFormat.ATTRIBUTES);
    batch.putInt(BatchFormat.CRC, (int) crc.getValue());
    return batch;
  }

  private static byte[][] headerKeys(List<Header> headers) {
    byte[][] keys = headers.isEmpty() ? NO_KEYS : new byte[headers.size()][];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = headers.get(i).key().getBytes(StandardCharsets.UTF_8);
    }
    return keys;
  }

  private static int bodySize(long timestampDelta, int offsetDelta, int keySize, int valueSize,
      List<Header> headers, byte[][] headerKeys) {
    long size = 1L + Varint.sizeOfLong(timestampDelta) + Varint.sizeOfInt(offsetDelta) + sizeOf(keySize)
        + sizeOf(valueSize)
        + Varint.sizeOfInt(headers.size());
    for (int i = 0; i < headerKeys.length; i++) {
      size += sizeOf(headerKeys[i]) + sizeOf(headers.get(i).value());
    }
    return Math.toIntExact(size);
  }

  private void ensureCapacity(int more) {
    int needed = Math.addExact(position, more);
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed, 2L * buffer.length)));
    }
  }

  private int putBytes(int at, byte @Nullable [] bytes) {
    return bytes == null ? putBytes(at, NOTHING, 0, -1) : putBytes(at, bytes, 0, bytes.length);
  }

  private int putBytes(int at, byte[] bytes, int from, int size) {
    int to = Varint.putInt(buffer, at, size);
    System.arraycopy(bytes, from, buffer, to, Math.max(0, size));
    return to + Math.max(0, size);
  }

  private static long sizeOf(byte @Nullable [] bytes) {
    return sizeOf(bytes == null ? -1 : bytes.length);
  }

  private static long sizeOf(int size) {
    return (long) Varint.sizeOfInt(size) + Math.max(0, size);
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  private static final byte[][] NO_KEYS = {};
  private static final byte[] NOTHING = {};
}
