package io.ottla.controller.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment file. The fields are, in big-endian order: magic, base index i64, the previous entry's term
 * i64, the previous frame's crc i32, and a crc i32 of these fields. Because the header describes the previous entry,
 * the checksum chain can be verified even after earlier segments have been deleted.
 *
 * @param baseIndex the index of the first frame
 * @param termBefore the term of the previous entry, or 0 before the log's very first entry
 * @param crcBefore the crc of the previous frame, or 0 if there was none, as in a log that was reset to a snapshot
 */
record SegmentHeader(long baseIndex, long termBefore, int crcBefore) {
  static final int BYTES = 32;
  private static final byte[] MAGIC = "OTTLAML2".getBytes(StandardCharsets.US_ASCII);

  /**
   * The magic of a version 1 header, which consists of the magic, the base index, a crc i32 and four unused bytes. That
   * version does not describe the previous entry.
   */
  private static final byte[] MAGIC_1 = "OTTLAML1".getBytes(StandardCharsets.US_ASCII);
  private static final int BYTES_1 = 24;

  ByteBuffer encode() {
    ByteBuffer header = ByteBuffer.allocate(BYTES).put(MAGIC).putLong(baseIndex).putLong(termBefore).putInt(crcBefore);
    return header.putInt(crc(header.array(), BYTES - 4)).flip();
  }

  /** Decodes the header at the start of a file's content, or returns null if there is no valid header. */
  static @Nullable SegmentHeader decode(byte[] content) {
    if (content.length < BYTES || !Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(content);
    return bytes.getInt(BYTES - 4) == crc(content, BYTES - 4)
        ? new SegmentHeader(bytes.getLong(8), bytes.getLong(16), bytes.getInt(24))
        : null;
  }

  /**
   * Converts the content of a version 1 segment to the current format by giving it the new header. Returns null if the
   * content is not a valid version 1 segment with the same base index.
   */
  static byte @Nullable [] upgrade(byte[] content, SegmentHeader header) {
    if (content.length < BYTES_1 || !Arrays.equals(content, 0, MAGIC_1.length, MAGIC_1, 0, MAGIC_1.length)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(content);
    if (bytes.getLong(8) != header.baseIndex() || bytes.getInt(16) != crc(content, 16)) {
      return null;
    }
    return ByteBuffer.allocate(content.length + BYTES - BYTES_1).put(header.encode())
        .put(content, BYTES_1, content.length - BYTES_1).array();
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
