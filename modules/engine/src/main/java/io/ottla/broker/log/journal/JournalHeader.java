package io.ottla.broker.log.journal;

import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * The first bytes of a journal file. They hold the salt: a random number that distinguishes current entries from stale
 * entries written before the file was last reused. The header lies within one disk sector, so a power failure leaves
 * either the old header or the new one, and an invalid header is always corruption.
 */
public final class JournalHeader {
  public static final int BYTES = 20;
  /** "OTTLAJ02" in ASCII. Older versions, whose journal has no header, treat these bytes as an invalid entry. */
  private static final long MAGIC = 0x4F54544C414A3032L;
  private static final int CRC_POSITION = 16;

  private JournalHeader() {
  }

  static ByteBuffer encode(long salt) {
    ByteBuffer header = ByteBuffer.allocate(BYTES).putLong(MAGIC).putLong(salt);
    CRC32C crc = new CRC32C();
    crc.update(header.array(), 0, CRC_POSITION);
    return header.putInt((int) crc.getValue()).flip();
  }

  /** Returns the random number that all current entries carry, or empty if the file has no valid header. */
  public static OptionalLong readSalt(JournalFile file) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BYTES);
    file.read(header, 0);
    long salt = header.getLong(Long.BYTES);
    return header.flip().equals(encode(salt)) ? OptionalLong.of(salt) : OptionalLong.empty();
  }
}
