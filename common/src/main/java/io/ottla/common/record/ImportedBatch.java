package io.ottla.common.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A batch with records from another cluster, whose records have been parsed once. A log trusts the batches that it
 * appends at their own offsets, so this class rejects everything that a later reader could not decode.
 *
 * <p>Kafka stores two kinds of mistakes of a producer, which this class corrects: attributes that Kafka does not
 * define, and wrong offsets in an uncompressed batch. Such records get the offsets that their producer was told.
 */
public final class ImportedBatch {
  private static final int UNKNOWN_BITS =
      BatchFormat.UNUSED_BITS & ~BatchFormat.DELETE_HORIZON_BIT & ~BatchFormat.GUARDED_BIT;

  private final RecordBatch batch;
  private final ByteBuffer bytes;
  private final Expansion expansion;
  private final int uncompressedBytes;
  private @Nullable WriteGuard guard;
  private long maxTimestamp = Long.MIN_VALUE;
  private long lastRecordOffset = -1;
  private boolean lacksTimestamp;
  private boolean isMisnumbered;

  /**
   * @param batch a batch with records and a valid checksum, which this class never changes
   * @throws MalformedBatchException if the records are invalid or too large
   */
  public static ImportedBatch of(ByteBuffer batch, Expansion expansion) {
    ByteBuffer known = withoutBits(batch.slice(), UNKNOWN_BITS);
    try {
      return new ImportedBatch(known, expansion);
    } catch (MalformedBatchException e) {
      if (e instanceof RecordsTooLargeException || !BatchFormat.isGuarded(known, 0)) {
        throw e;
      }
      return new ImportedBatch(withoutBits(known, BatchFormat.GUARDED_BIT), expansion);
    }
  }

  /** Leaves the checksum to {@link CopyBatches}. */
  private static ByteBuffer withoutBits(ByteBuffer batch, int bits) {
    int attributes = BatchFormat.attributes(batch, 0);
    return (attributes & bits) == 0 ? batch
        : ByteBuffer.allocate(batch.remaining()).put(0, batch, 0, batch.remaining()).putShort(BatchFormat.ATTRIBUTES,
            (short) (attributes & ~bits));
  }

  private ImportedBatch(ByteBuffer batch, Expansion expansion) {
    this.bytes = batch;
    this.batch = new RecordBatch(bytes, 0);
    this.expansion = expansion;
    require(this.batch.compression() != Compression.UNKNOWN, "the batch has an unknown compression");
    RecordCursor cursor = this.batch.cursor(expansion);
    this.uncompressedBytes = cursor.remainingBytes();
    for (int index = 0; cursor.next(); index++) {
      isMisnumbered |= cursor.offsetDelta() < 0 || cursor.offset() <= lastRecordOffset
          || cursor.offset() > this.batch.lastOffset();
      // Dead letters and the records of older releases can have more headers than a client may send.
      if (cursor.headerCount() > expansion.maxBytes() / ObjectSize.HEADER) {
        throw new RecordsTooLargeException("the " + cursor.headerCount() + " headers of a record take more than "
            + expansion.maxBytes() + " bytes of memory");
      }
      if (index == 0 && BatchFormat.isGuarded(bytes, 0)) {
        guard = cursor.guard();
        require(guard != null, "the request marker is invalid");
      }
      lastRecordOffset = offsetOf(cursor, index);
      maxTimestamp = Math.max(maxTimestamp, cursor.timestamp());
      lacksTimestamp |= cursor.timestamp() == TimestampRules.NONE;
    }
  }

  private long offsetOf(RecordCursor cursor, int index) {
    return isMisnumbered ? batch.baseOffset() + index : cursor.offset();
  }

  /** Returns whether a control batch with a valid checksum aborts its producer's transaction. */
  public static boolean isAbortMarker(ByteBuffer batches, int at) {
    if (!BatchFormat.isTransactionMarker(batches, at)) {
      return false;
    }
    RecordCursor cursor = new RecordCursor(batches, at, Expansion.USUAL);
    ByteBuffer key = cursor.next() ? cursor.keyView() : null;
    return key != null && key.remaining() >= 2 * Short.BYTES && key.getShort(key.position() + Short.BYTES) == 0;
  }

  /**
   * Decompresses the value of a message in format 0 or 1.
   *
   * @param codec the number of the compression in the message's attributes
   * @throws MalformedBatchException if the value is invalid or too large
   */
  public static ByteBuffer decompress(int codec, ByteBuffer value) {
    return RecordCodec.decompress(Compression.ofAttributes(codec), value, Expansion.USUAL);
  }

  public int uncompressedBytes() {
    return uncompressedBytes;
  }

  /**
   * Adds the records from the end of {@code out} on. Their bytes change only if the batch starts before that offset,
   * or if a record has no timestamp or a wrong offset.
   *
   * @param nowMs the timestamp for records without one, or {@link TimestampRules#NONE} to leave them so
   */
  public void addTo(CopyBatches out, long nowMs) {
    if (lastRecordOffset < out.end()) {
      out.skipTo(batch.nextOffset(), 0);
    } else if (batch.baseOffset() < out.end() || isMisnumbered || (lacksTimestamp && nowMs != TimestampRules.NONE)) {
      ByteBuffer rewritten = rewritten(out.end(), nowMs);
      out.addRecords(rewritten, BatchFormat.maxTimestamp(rewritten, 0));
    } else {
      out.addRecords(bytes, maxTimestamp);
    }
  }

  private ByteBuffer rewritten(long baseOffset, long nowMs) {
    RecordCursor cursor = batch.cursor(expansion);
    long baseTimestamp = batch.deleteHorizonMs().orElse(lacksTimestamp ? nowMs : batch.baseTimestamp());
    byte[] out = new byte[BatchFormat.RECORDS + uncompressedBytes];
    int length = BatchFormat.RECORDS;
    int count = 0;
    long max = Long.MIN_VALUE;
    for (int index = 0; cursor.next(); index++) {
      long offset = offsetOf(cursor, index);
      if (offset >= baseOffset) {
        long timestamp = cursor.timestamp() == TimestampRules.NONE ? nowMs : cursor.timestamp();
        int offsetDelta = (int) (offset - baseOffset);
        byte[] guardHeader = GuardFormat.header(count++ == 0 ? guard : null);
        int body = 1 + Varint.sizeOfLong(timestamp - baseTimestamp) + Varint.sizeOfInt(offsetDelta)
            + cursor.restSize(guardHeader);
        out = BatchCleaning.withCapacity(out, length, Varint.MAX_INT_BYTES + body);
        int at = Varint.putInt(out, length, body);
        out[at++] = 0;
        at = Varint.putInt(out, Varint.putLong(out, at, timestamp - baseTimestamp), offsetDelta);
        cursor.copyRest(out, at, guardHeader);
        length = at + cursor.restSize(guardHeader);
        max = Math.max(max, timestamp);
      }
    }
    ByteBuffer plain = ByteBuffer.wrap(out, 0, length).slice();
    int bits = BatchFormat.attributes(bytes, 0) & (BatchFormat.DELETE_HORIZON_BIT | BatchFormat.GUARDED_BIT);
    BatchCleaning.withHeader(batch, plain, count, baseTimestamp, max, bits);
    BatchCleaning.beginAt(plain, 0, baseOffset);
    return BatchCompression.recompress(plain, batch.compression());
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new MalformedBatchException(problem);
    }
  }
}
