package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The batch transformations for log compaction. Offsets never change: a batch that has lost records still covers its
 * original offset range, and whole batches that were removed are replaced by an empty placeholder batch (a vacancy).
 * The batches of a log therefore stay contiguous. Every result has a newly computed checksum.
 */
public final class BatchCleaning {
  /** The key of the control record that holds a marker: version 0 and the type "OT", which Kafka does not define. */
  private static final byte[] GUARD_CONTROL_KEY = {0, 0, 'O', 'T'};
  /** The size of a transaction marker's value, which a client may decode regardless of the control record's type. */
  private static final int MARKER_VALUE_BYTES = 6;
  /** The attributes that describe the records of a batch, and that a rewrite sets again. */
  private static final int REWRITTEN_BITS =
      BatchFormat.COMPRESSION_MASK | BatchFormat.DELETE_HORIZON_BIT | BatchFormat.GUARDED_BIT;

  private BatchCleaning() {
  }

  /** Returns an empty placeholder batch, without a producer, for a range of offsets that compaction has removed. */
  public static ByteBuffer vacancy(long baseOffset, long lastOffset, int leaderEpoch) {
    return placeholder(baseOffset, lastOffset, leaderEpoch, -1);
  }

  /**
   * Returns the placeholder that a read returns for transaction markers and aborted records. Only a mirror and a
   * restore store it. It differs from a {@link #vacancy} only in its base timestamp.
   */
  public static ByteBuffer hidden(long baseOffset, long lastOffset, int leaderEpoch) {
    return placeholder(baseOffset, lastOffset, leaderEpoch, 0);
  }

  /** Returns whether the batch at a position is the result of {@link #hidden}. */
  public static boolean isHidden(ByteBuffer batches, int at) {
    return isVacancy(batches, at) && batches.getLong(at + BatchFormat.BASE_TIMESTAMP) == 0;
  }

  /** Returns the equivalent of {@link #hidden} for Kafka clients: a control batch with a record at the last offset. */
  public static ByteBuffer hiddenAsControl(long baseOffset, long lastOffset, int leaderEpoch) {
    int delta = Math.toIntExact(lastOffset - baseOffset);
    // The attributes, the timestamp delta, two lengths and the header count take one byte each.
    int size = 5 + Varint.sizeOfInt(delta) + GUARD_CONTROL_KEY.length + MARKER_VALUE_BYTES;
    ByteBuffer control = ByteBuffer.allocate(BatchFormat.RECORDS + Varint.sizeOfInt(size) + size)
        .put(0, vacancy(baseOffset, lastOffset, leaderEpoch), 0, BatchFormat.RECORDS);
    byte[] bytes = control.array();
    int at = Varint.putInt(bytes, Varint.putInt(bytes, BatchFormat.RECORDS, size) + 2, delta);
    at = Varint.putInt(bytes, at, GUARD_CONTROL_KEY.length);
    control.put(at, GUARD_CONTROL_KEY);
    Varint.putInt(bytes, at + GUARD_CONTROL_KEY.length, MARKER_VALUE_BYTES);
    control.putInt(BatchFormat.LENGTH, control.capacity() - BatchFormat.LENGTH_PREFIX);
    control.putShort(BatchFormat.ATTRIBUTES, (short) BatchFormat.CONTROL_BIT);
    control.putInt(BatchFormat.COUNT, 1);
    return withChecksum(control);
  }

  /** Returns whether compaction has removed all records of the stored batch at a position. */
  public static boolean isCompacted(ByteBuffer batches, int at) {
    return BatchFormat.isControl(batches, at) ? BatchFormat.isGuarded(batches, at)
        : BatchFormat.count(batches, at) == 0 && !isHidden(batches, at);
  }

  private static ByteBuffer placeholder(long baseOffset, long lastOffset, int leaderEpoch, long baseTimestamp) {
    ByteBuffer batch = ByteBuffer.allocate(BatchFormat.RECORDS);
    batch.putLong(BatchFormat.BASE_OFFSET, baseOffset);
    batch.putInt(BatchFormat.LENGTH, BatchFormat.RECORDS - BatchFormat.LENGTH_PREFIX);
    batch.putInt(BatchFormat.PARTITION_LEADER_EPOCH, leaderEpoch);
    batch.put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2);
    batch.putInt(BatchFormat.LAST_OFFSET_DELTA, Math.toIntExact(lastOffset - baseOffset));
    batch.putLong(BatchFormat.BASE_TIMESTAMP, baseTimestamp);
    batch.putLong(BatchFormat.MAX_TIMESTAMP, -1);
    batch.putLong(BatchFormat.PRODUCER_ID, -1);
    batch.putShort(BatchFormat.PRODUCER_EPOCH, (short) -1);
    batch.putInt(BatchFormat.BASE_SEQUENCE, -1);
    return withChecksum(batch);
  }

  /** Returns whether the valid batch at {@code at} is an empty placeholder for offsets that compaction has removed. */
  public static boolean isVacancy(ByteBuffer buffer, int at) {
    return isVacancy(new RecordBatch(buffer, at));
  }

  /** Returns whether the batch is an empty placeholder for offsets that compaction has removed. */
  public static boolean isVacancy(RecordBatch batch) {
    return batch.count() == 0 && batch.producerId() < 0 && !batch.isControl();
  }

  /**
   * Advances the base offset of an empty placeholder batch ({@link #vacancy}) in place, so that a log that ends inside
   * its offset range can append the remainder. A batch with records never needs this, because a log always ends at the
   * boundary of an originally produced batch.
   */
  public static void beginAt(ByteBuffer buffer, int at, long baseOffset) {
    long last = BatchFormat.lastOffset(buffer, at);
    buffer.putLong(at + BatchFormat.BASE_OFFSET, baseOffset);
    buffer.putInt(at + BatchFormat.LAST_OFFSET_DELTA, Math.toIntExact(last - baseOffset));
    buffer.putInt(at + BatchFormat.CRC, BatchFormat.computeCrc(buffer, at));
  }

  /** Returns a copy of the batch without its records. The producer, sequence, epoch and offset range are preserved. */
  public static ByteBuffer emptied(RecordBatch batch) {
    ByteBuffer empty = ByteBuffer.allocate(BatchFormat.RECORDS);
    empty.put(0, batch.bytes(), 0, BatchFormat.RECORDS);
    empty.putInt(BatchFormat.LENGTH, BatchFormat.RECORDS - BatchFormat.LENGTH_PREFIX);
    int attributes = BatchFormat.attributes(empty, 0) & ~REWRITTEN_BITS;
    empty.putShort(BatchFormat.ATTRIBUTES, (short) attributes);
    empty.putLong(BatchFormat.BASE_TIMESTAMP, batch.maxTimestamp());
    empty.putInt(BatchFormat.COUNT, 0);
    return withChecksum(empty);
  }

  /** Returns a copy of a whole batch without the transactional flag, so that it no longer depends on a marker. */
  public static ByteBuffer decided(ByteBuffer batch) {
    ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(0, batch, batch.position(), batch.remaining());
    copy.putShort(BatchFormat.ATTRIBUTES, (short) (BatchFormat.attributes(copy, 0) & ~BatchFormat.TRANSACTIONAL_BIT));
    return withChecksum(copy);
  }

  /**
   * Returns a control batch that preserves the marker of a batch without retained records. Consumers skip control
   * batches. The offset range, the epoch and the largest timestamp, on which retention depends, are preserved.
   */
  public static ByteBuffer guardOnly(RecordBatch batch, WriteGuard guard) {
    byte[] guardHeader = GuardFormat.header(guard);
    byte[] body = new byte[2 * BatchBuilder.MAX_GUARD_BYTES];
    // The record has the batch's last offset, so that a consumer's position moves past the whole batch.
    int at = Varint.putInt(body, Varint.putLong(body, 1, 0), (int) (batch.lastOffset() - batch.baseOffset()));
    at = Varint.putInt(body, at, GUARD_CONTROL_KEY.length);
    System.arraycopy(GUARD_CONTROL_KEY, 0, body, at, GUARD_CONTROL_KEY.length);
    at = Varint.putInt(body, Varint.putInt(body, at + GUARD_CONTROL_KEY.length, 0), 1); // an empty value, one header
    int size = at + guardHeader.length;
    ByteBuffer control = ByteBuffer.allocate(BatchFormat.RECORDS + Varint.sizeOfInt(size) + size);
    int from = Varint.putInt(control.array(), BatchFormat.RECORDS, size);
    control.put(0, batch.bytes(), 0, BatchFormat.RECORDS).put(from, body, 0, at).put(from + at, guardHeader);
    control.putInt(BatchFormat.LENGTH, control.capacity() - BatchFormat.LENGTH_PREFIX);
    control.putShort(BatchFormat.ATTRIBUTES, (short) (BatchFormat.CONTROL_BIT | BatchFormat.GUARDED_BIT));
    control.putLong(BatchFormat.BASE_TIMESTAMP, batch.maxTimestamp());
    control.putInt(BatchFormat.COUNT, 1);
    return withChecksum(control);
  }

  /** Like {@link #retained(RecordBatch, BitSet, long, WriteGuard)}, and preserves the batch's marker. */
  public static ByteBuffer retained(RecordBatch batch, BitSet kept, long deleteHorizonMs) {
    return retained(batch, kept, deleteHorizonMs, batch.guard());
  }

  /**
   * Returns a copy of the batch with a subset of its records. Their offsets, timestamps and compression are preserved.
   *
   * @param kept the indexes of the records to keep; must not be empty
   * @param deleteHorizonMs the delete horizon of the result, or -1 for none
   * @param guard the marker to store in the first retained record, or null for none
   */
  public static ByteBuffer retained(RecordBatch batch, BitSet kept, long deleteHorizonMs, @Nullable WriteGuard guard) {
    return retained(batch, kept, deleteHorizonMs, guard, RecordMemory.UNLIMITED);
  }

  /** Like {@link #retained(RecordBatch, BitSet, long, WriteGuard)}, and reserves the memory for large records. */
  public static ByteBuffer retained(RecordBatch batch, BitSet kept, long deleteHorizonMs, @Nullable WriteGuard guard,
      RecordMemory memory) {
    int stored = batch.sizeInBytes();
    return batch.read(bytes -> memory.reserve(rewriteBytes(bytes - stored, stored)), cursor -> BatchCompression
        .recompress(uncompressed(batch, cursor, kept, deleteHorizonMs, guard), batch.compression()));
  }

  /**
   * Returns the estimated peak memory for rewriting a compressed batch: the records and their copy, the stored batch,
   * and an output buffer that grows by doubling.
   */
  public static long rewriteBytes(long uncompressedBytes, long storedBytes) {
    return 2 * uncompressedBytes + 4 * storedBytes;
  }

  private static ByteBuffer uncompressed(RecordBatch batch, RecordCursor cursor, BitSet kept, long deleteHorizonMs,
      @Nullable WriteGuard guard) {
    long base = deleteHorizonMs >= 0 ? deleteHorizonMs : batch.baseTimestamp();
    // A delete horizon lengthens the timestamp deltas.
    long growth = deleteHorizonMs >= 0 ? (long) Long.BYTES * kept.cardinality() : 0;
    byte[] out = new byte[BatchFormat.RECORDS + Varint.MAX_INT_BYTES
        + (int) Math.min(Expansion.MAX_BYTES, cursor.remainingBytes() + growth)];
    int length = BatchFormat.RECORDS;
    long max = Long.MIN_VALUE;
    for (int i = 0; cursor.next(); i++) {
      if (kept.get(i)) {
        byte[] guardHeader = GuardFormat.header(length == BatchFormat.RECORDS ? guard : null);
        long delta = cursor.timestamp() - base;
        int body = 1 + Varint.sizeOfLong(delta) + Varint.sizeOfInt(cursor.offsetDelta()) + cursor.restSize(guardHeader);
        out = withCapacity(out, length, Varint.MAX_INT_BYTES + body);
        int at = Varint.putInt(out, length, body);
        out[at++] = 0;
        at = Varint.putInt(out, Varint.putLong(out, at, delta), cursor.offsetDelta());
        cursor.copyRest(out, at, guardHeader);
        length = at + cursor.restSize(guardHeader);
        max = Math.max(max, cursor.timestamp());
      }
    }
    int bits =
        (deleteHorizonMs >= 0 ? BatchFormat.DELETE_HORIZON_BIT : 0) | (guard != null ? BatchFormat.GUARDED_BIT : 0);
    return withHeader(batch, ByteBuffer.wrap(out, 0, length).slice(), kept.cardinality(), base, max, bits);
  }

  static byte[] withCapacity(byte[] out, int length, int more) {
    return length + more <= out.length ? out : Arrays.copyOf(out, Math.max(length + more, out.length + out.length / 8));
  }

  static ByteBuffer withHeader(RecordBatch batch, ByteBuffer plain, int count, long baseTimestamp,
      long maxTimestamp, int bits) {
    plain.put(0, batch.bytes(), 0, BatchFormat.RECORDS);
    plain.putInt(BatchFormat.LENGTH, plain.capacity() - BatchFormat.LENGTH_PREFIX);
    int kept = BatchFormat.attributes(plain, 0) & ~REWRITTEN_BITS;
    plain.putShort(BatchFormat.ATTRIBUTES, (short) (kept | bits));
    plain.putLong(BatchFormat.BASE_TIMESTAMP, baseTimestamp);
    plain.putLong(BatchFormat.MAX_TIMESTAMP, maxTimestamp);
    plain.putInt(BatchFormat.COUNT, count);
    return withChecksum(plain);
  }

  private static ByteBuffer withChecksum(ByteBuffer batch) {
    batch.putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
    return batch;
  }
}
