package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A streaming parser for uncompressed record batches in format v2. It does the same work as Kafka's consumer: it
 * verifies each checksum and copies each key and value. Not thread-safe.
 */
final class BatchReader {
  private static final int LENGTH_AT = 8;
  private static final int LENGTH_END = 12;
  private static final int CRC_AT = 17;
  private static final int ATTRIBUTES_AT = 21;
  private static final int COUNT_AT = 57;
  private static final int RECORDS_AT = 61;
  private static final int COMPRESSION_BITS = 7;

  private final BiConsumer<byte @Nullable [], byte @Nullable []> records;
  private final CRC32C crc = new CRC32C();
  /**
   * The batch that is being received. The buffer's limit is the end of the length field until that field is read, and
   * then the end of the batch.
   */
  private ByteBuffer batch = ByteBuffer.allocate(RECORDS_AT).limit(LENGTH_END);

  /**
   * @param records receives the key and value of each record
   */
  BatchReader(BiConsumer<byte @Nullable [], byte @Nullable []> records) {
    this.records = records;
  }

  /** Consumes all remaining bytes of the buffer. The bytes may start and end anywhere within a batch. */
  void accept(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      int part = Math.min(bytes.remaining(), batch.remaining());
      bytes.get(batch.array(), batch.position(), part);
      batch.position(batch.position() + part);
      if (batch.hasRemaining())
        return;
      if (batch.limit() == LENGTH_END) {
        expect(LENGTH_END + batch.getInt(LENGTH_AT));
      } else {
        parseBatch();
        batch.clear().limit(LENGTH_END);
      }
    }
  }

  private void expect(int size) {
    require(size >= RECORDS_AT, "is shorter than its header");
    if (size > batch.capacity())
      batch = ByteBuffer.allocate(size).put(batch.flip());
    batch.limit(size);
  }

  private void parseBatch() {
    crc.reset();
    crc.update(batch.array(), ATTRIBUTES_AT, batch.limit() - ATTRIBUTES_AT);
    require((int) crc.getValue() == batch.getInt(CRC_AT), "has a wrong checksum");
    require((batch.getShort(ATTRIBUTES_AT) & COMPRESSION_BITS) == 0, "is compressed");
    batch.position(RECORDS_AT);
    for (int left = batch.getInt(COUNT_AT); left > 0; left--) {
      int size = (int) varint();
      int end = batch.position() + size;
      batch.get(); // attributes
      varint(); // timestamp
      varint(); // offset
      records.accept(field(), field());
      batch.position(end);
    }
  }

  private byte @Nullable [] field() {
    int size = (int) varint();
    if (size < 0)
      return null;
    byte[] bytes = new byte[size];
    batch.get(bytes);
    return bytes;
  }

  private long varint() {
    long zigzag = 0;
    for (int shift = 0;; shift += 7) {
      byte next = batch.get();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0)
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
  }

  private void require(boolean holds, String problem) {
    if (!holds)
      throw new CommandFailure(ExitCode.FAILED, "the batch at offset " + batch.getLong(0) + " " + problem);
  }
}
