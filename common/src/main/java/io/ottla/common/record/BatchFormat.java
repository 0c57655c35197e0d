package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a record batch, with methods that read and write its fields in place without allocating objects.
 * Positions are absolute, and the buffer's position and limit are never changed. All fields are big-endian, so buffers
 * must keep their default byte order.
 *
 * <p>{@code baseOffset} and {@code partitionLeaderEpoch} precede the checksummed part, so the leader can set them
 * without invalidating the producer's checksum. Because the checksum does not cover them, {@link BatchValidator} and
 * the log check them in other ways.
 */
public final class BatchFormat {
  /** Offset of the first record; i64. */
  public static final int BASE_OFFSET = 0;
  /** Bytes after this field; i32. */
  public static final int LENGTH = 8;
  /** Epoch of the leader that appended the batch; i32. */
  public static final int PARTITION_LEADER_EPOCH = 12;
  /** Always 2; i8. */
  public static final int MAGIC = 16;
  /** CRC32C of everything after this field; u32. */
  public static final int CRC = 17;
  /** Compression in bits 0-2, timestamp type 3, transactional 4, control 5; i16. The checksum starts here. */
  public static final int ATTRIBUTES = 21;
  /** Last offset minus base offset; i32. */
  public static final int LAST_OFFSET_DELTA = 23;
  /** Timestamp to which the records' deltas are relative; i64. */
  public static final int BASE_TIMESTAMP = 27;
  /** Largest timestamp in the batch; i64. */
  public static final int MAX_TIMESTAMP = 35;
  /** Id of an idempotent producer or -1; i64. */
  public static final int PRODUCER_ID = 43;
  /** Epoch of an idempotent producer or -1; i16. */
  public static final int PRODUCER_EPOCH = 51;
  /** Sequence of the first record or -1; i32. */
  public static final int BASE_SEQUENCE = 53;
  /** Number of records; i32. */
  public static final int COUNT = 57;
  /** The position of the first record, which equals the size of the header. */
  public static final int RECORDS = 61;

  /** The size of the base offset and length fields, which the length does not include. */
  public static final int LENGTH_PREFIX = 12;
  /** The only version this system writes or reads. */
  public static final byte MAGIC_V2 = 2;
  /** The mask of the compression code in the attributes. */
  public static final int COMPRESSION_MASK = 0x07;
  /** Set if the broker assigned the timestamps instead of the producer. */
  public static final int LOG_APPEND_TIME_BIT = 0x08;
  /** Set on batches of a transaction. */
  public static final int TRANSACTIONAL_BIT = 0x10;
  /** Set on transaction markers. */
  public static final int CONTROL_BIT = 0x20;

  /** Set by the log cleaner. The base timestamp is then the time after which the batch's tombstones may be removed. */
  public static final int DELETE_HORIZON_BIT = 0x40;
  /** Set on a batch that stores a {@link WriteGuard}; see {@link GuardFormat}. Kafka does not define this bit. */
  public static final int GUARDED_BIT = 0x4000;
  /** The bits that clients must not set: the delete horizon bit and all bits that Kafka does not define. */
  public static final int UNUSED_BITS = 0xFFC0;

  private BatchFormat() {
  }

  public static long baseOffset(ByteBuffer buffer, int at) {
    return buffer.getLong(at + BASE_OFFSET);
  }

  /**
   * Returns the size of the whole batch, including the length prefix. The value is meaningless if the bytes are
   * corrupt; see {@link #hasPlausibleSize}.
   */
  public static int sizeInBytes(ByteBuffer buffer, int at) {
    return LENGTH_PREFIX + buffer.getInt(at + LENGTH);
  }

  /** Returns whether the length field covers at least a header and does not overflow. */
  public static boolean hasPlausibleSize(ByteBuffer buffer, int at) {
    int length = buffer.getInt(at + LENGTH);
    return length >= RECORDS - LENGTH_PREFIX && length <= Integer.MAX_VALUE - LENGTH_PREFIX;
  }

  public static int partitionLeaderEpoch(ByteBuffer buffer, int at) {
    return buffer.getInt(at + PARTITION_LEADER_EPOCH);
  }

  /** Returns the format version. */
  public static byte magic(ByteBuffer buffer, int at) {
    return buffer.get(at + MAGIC);
  }

  public static int lastOffsetDelta(ByteBuffer buffer, int at) {
    return buffer.getInt(at + LAST_OFFSET_DELTA);
  }

  /** Returns the offset of the batch's last record. */
  public static long lastOffset(ByteBuffer buffer, int at) {
    return baseOffset(buffer, at) + lastOffsetDelta(buffer, at);
  }

  public static int count(ByteBuffer buffer, int at) {
    return buffer.getInt(at + COUNT);
  }

  public static long maxTimestamp(ByteBuffer buffer, int at) {
    return buffer.getLong(at + MAX_TIMESTAMP);
  }

  /** Returns the id of the idempotent producer, or -1. */
  public static long producerId(ByteBuffer buffer, int at) {
    return buffer.getLong(at + PRODUCER_ID);
  }

  /** Returns the epoch of the idempotent producer, or -1. */
  public static short producerEpoch(ByteBuffer buffer, int at) {
    return buffer.getShort(at + PRODUCER_EPOCH);
  }

  /** Returns the sequence number of the first record, or -1. */
  public static int baseSequence(ByteBuffer buffer, int at) {
    return buffer.getInt(at + BASE_SEQUENCE);
  }

  /** Returns whether a complete header starts at {@code at}, before {@code limit}, and names an idempotent producer. */
  public static boolean isIdempotent(ByteBuffer buffer, int at, int limit) {
    return limit - at >= RECORDS && producerId(buffer, at) >= 0;
  }

  /** Returns the codec of the buffer's first batch, or {@link Compression#NONE} if its header is incomplete. */
  public static Compression compression(ByteBuffer batch) {
    return batch.remaining() < RECORDS ? Compression.NONE
        : Compression.ofAttributes(attributes(batch, batch.position()));
  }

  /** Returns the attribute bits as an unsigned value. */
  public static int attributes(ByteBuffer buffer, int at) {
    return buffer.getShort(at + ATTRIBUTES) & 0xFFFF;
  }

  /** Returns whether the batch uses LogAppendTime, in which case all records have the leader's append time. */
  public static boolean hasAppendTime(ByteBuffer buffer, int at) {
    return (attributes(buffer, at) & LOG_APPEND_TIME_BIT) != 0;
  }

  /** Returns whether the batch has records for consumers: it is neither empty nor a control batch. */
  public static boolean hasData(ByteBuffer buffer, int at) {
    return count(buffer, at) > 0 && (attributes(buffer, at) & CONTROL_BIT) == 0;
  }

  /** Returns whether the batch belongs to a transaction: it holds either records or the marker that ends it. */
  public static boolean isTransactional(ByteBuffer buffer, int at) {
    return (attributes(buffer, at) & TRANSACTIONAL_BIT) != 0;
  }

  /** Returns whether the batch holds a control record: a {@link TransactionMarker}, or only a {@link WriteGuard}. */
  public static boolean isControl(ByteBuffer buffer, int at) {
    return (attributes(buffer, at) & CONTROL_BIT) != 0;
  }

  /** Returns whether the batch holds a {@link TransactionMarker}. */
  public static boolean isTransactionMarker(ByteBuffer buffer, int at) {
    return isControl(buffer, at) && isTransactional(buffer, at);
  }

  /** Returns whether the batch stores a {@link WriteGuard}. */
  public static boolean isGuarded(ByteBuffer buffer, int at) {
    return (attributes(buffer, at) & GUARDED_BIT) != 0;
  }

  /** Sets the base offset and the leader epoch, as the leader does on append. The checksum covers neither. */
  public static void stamp(ByteBuffer buffer, int at, long baseOffset, int leaderEpoch) {
    buffer.putLong(at + BASE_OFFSET, baseOffset);
    buffer.putInt(at + PARTITION_LEADER_EPOCH, leaderEpoch);
  }

  /** Sets the id, epoch and sequence of an idempotent producer, and recomputes the checksum, which covers them. */
  public static void stampProducer(ByteBuffer buffer, int at, long producerId, short producerEpoch, int baseSequence) {
    buffer.putLong(at + PRODUCER_ID, producerId);
    buffer.putShort(at + PRODUCER_EPOCH, producerEpoch);
    buffer.putInt(at + BASE_SEQUENCE, baseSequence);
    buffer.putInt(at + CRC, computeCrc(buffer, at));
  }

  /** Computes the checksum of the batch's current bytes. The whole batch must be within the buffer. */
  public static int computeCrc(ByteBuffer buffer, int at) {
    CRC32C crc = new CRC32C();
    int length = sizeInBytes(buffer, at) - ATTRIBUTES;
    if (buffer.hasArray()) {
      crc.update(buffer.array(), buffer.arrayOffset() + at + ATTRIBUTES, length);
    } else {
      crc.update(buffer.slice(at + ATTRIBUTES, length));
    }
    return (int) crc.getValue();
  }

  public static boolean isCrcValid(ByteBuffer buffer, int at) {
    return buffer.getInt(at + CRC) == computeCrc(buffer, at);
  }
}
