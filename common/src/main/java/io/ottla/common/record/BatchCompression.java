package io.ottla.common.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Changes the compression of batches and nothing else. It never moves a buffer's position. */
public final class BatchCompression {
  private BatchCompression() {
  }

  /**
   * Recompresses the batches between the buffer's position and limit. Returns a new buffer, or the same buffer if
   * nothing changes. A batch that would become larger is left unchanged, and so is an invalid batch, which the append
   * rejects later. The uncompressed size of a client's batch must have been validated.
   *
   * @param type the target codec; must not be {@link Compression#UNKNOWN}
   */
  public static ByteBuffer recompress(ByteBuffer batches, Compression type) {
    return BatchRewrite.each(batches, batch -> recompressOne(batch, type));
  }

  /** Returns the recompressed batch, or null to leave the batch unchanged. */
  private static @Nullable ByteBuffer recompressOne(ByteBuffer batch, Compression type) {
    Compression before = Compression.ofAttributes(BatchFormat.attributes(batch, 0));
    if (before == type || before == Compression.UNKNOWN) {
      return null;
    }
    try {
      ByteBuffer stored = batch.slice(BatchFormat.RECORDS, batch.limit() - BatchFormat.RECORDS);
      boolean usableInPlace = before == Compression.NONE && stored.hasArray();
      return withRecords(batch, type,
          usableInPlace ? stored : RecordCodec.decompress(before, stored, Expansion.VALIDATED));
    } catch (MalformedBatchException e) {
      return null;
    }
  }

  /**
   * Returns a batch with the given records in the given codec, and with the header's length, codec and checksum
   * updated. Returns null if compression would not shrink an uncompressed batch.
   */
  private static @Nullable ByteBuffer withRecords(ByteBuffer batch, Compression type, ByteBuffer records) {
    if (type == Compression.NONE) {
      return assemble(batch, type, records);
    }
    byte[] compressed =
        RecordCodec.compress(type, records.array(), records.arrayOffset() + records.position(), records.remaining());
    boolean wasPlain = Compression.ofAttributes(BatchFormat.attributes(batch, 0)) == Compression.NONE;
    return wasPlain && compressed.length >= records.remaining() ? null
        : assemble(batch, type, ByteBuffer.wrap(compressed));
  }

  private static ByteBuffer assemble(ByteBuffer header, Compression type, ByteBuffer body) {
    ByteBuffer batch = ByteBuffer.allocate(BatchFormat.RECORDS + body.remaining());
    batch.put(0, header, 0, BatchFormat.RECORDS).put(BatchFormat.RECORDS, body, body.position(), body.remaining());
    batch.putInt(BatchFormat.LENGTH, batch.capacity() - BatchFormat.LENGTH_PREFIX);
    int attributes = (BatchFormat.attributes(header, 0) & ~BatchFormat.COMPRESSION_MASK) | type.code();
    batch.putShort(BatchFormat.ATTRIBUTES, (short) attributes);
    batch.putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
    return batch;
  }
}
