package io.ottla.broker.log.journal;

import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A redo record of the journal: a copy of one or more batches, and their position in a segment. An entry without
 * batches is a <i>cancellation</i>: replay ignores all earlier entries of its log.
 *
 * @param round a counter that increases at each switch between the two journal files, and so orders their entries
 * @param incarnation the random id of the replica's log
 * @param segment the base offset of the segment
 * @param position the byte position of the first batch in the segment
 * @param nextOffset the offset after the last batch
 * @param salt a random number that distinguishes the entry from stale entries written before the file was last reused;
 *     0 in the legacy format 1
 * @param flushedBytes the number of bytes of the file that were flushed before this entry was written; 0 in format 1
 */
public record JournalEntry(long round, UUID incarnation, long segment, int position, long nextOffset, long salt,
    int flushedBytes, ByteBuffer batches) {
  public static final int HEADER_BYTES = 64;
  /** The header size in the legacy format 1, which lacks {@code salt} and {@code flushedBytes}. */
  static final int FORMAT_1_HEADER_BYTES = 52;
  static final int SALT_POSITION = FORMAT_1_HEADER_BYTES;
  /** The maximum size of an entry's batches. Larger writes are limited by the disk's throughput, not by flushes. */
  public static final int MAX_BATCH_BYTES = 256 * 1024;
  private static final int CRC_BYTES = Integer.BYTES;

  public int sizeInBytes() {
    return HEADER_BYTES + batches.remaining();
  }

  public void writeTo(ByteBuffer out) {
    out.put(out.position() + HEADER_BYTES, batches, batches.position(), batches.remaining());
    writeHeaderTo(out);
  }

  /** Like {@link #writeTo}, if the batches are already in their place in {@code out}. */
  public void writeHeaderTo(ByteBuffer out) {
    int start = out.position();
    out.putInt(0).putInt(batches.remaining()).putLong(round).putLong(incarnation.getMostSignificantBits())
        .putLong(incarnation.getLeastSignificantBits()).putLong(segment).putInt(position).putLong(nextOffset)
        .putLong(salt).putInt(flushedBytes).position(start + sizeInBytes());
    out.putInt(start, crc(out.slice(start, sizeInBytes())));
  }

  /**
   * Returns the entry at this position, or null if no complete entry with a valid checksum starts there.
   *
   * @param headerBytes {@link #HEADER_BYTES} or {@link #FORMAT_1_HEADER_BYTES}
   */
  static @Nullable JournalEntry read(JournalFile file, long at, int headerBytes) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(headerBytes);
    int length = file.read(header, at) < headerBytes ? -1 : header.getInt(CRC_BYTES);
    if (length < 0 || length > MAX_BATCH_BYTES) {
      return null;
    }
    ByteBuffer whole = ByteBuffer.allocate(headerBytes + length);
    if (file.read(whole, at) < whole.capacity() || whole.getInt(0) != crc(whole.flip())) {
      return null;
    }
    whole.position(CRC_BYTES + Integer.BYTES);
    boolean salted = headerBytes == HEADER_BYTES;
    return new JournalEntry(whole.getLong(), new UUID(whole.getLong(), whole.getLong()), whole.getLong(),
        whole.getInt(), whole.getLong(), salted ? whole.getLong() : 0, salted ? whole.getInt() : 0, whole.slice());
  }

  private static int crc(ByteBuffer entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry.duplicate().position(CRC_BYTES));
    return (int) crc.getValue();
  }
}
