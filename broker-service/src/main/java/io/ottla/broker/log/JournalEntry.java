package io.ottla.broker.log;

import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A copy of batches in the {@link Journal}, and where they belong.
 *
 * @param round tells it from what is left in the file from earlier rounds
 * @param incarnation of the replica
 * @param segment base offset of the segment
 * @param position of the first batch in the segment
 * @param nextOffset after the last batch
 */
record JournalEntry(long round, UUID incarnation, long segment, int position, long nextOffset, ByteBuffer batches) {
  static final int HEADER_BYTES = 52;
  /** To force more than this takes about as long as to write it, so a copy would save nothing. */
  static final int MAX_BATCH_BYTES = 64 * 1024;
  private static final int CRC_BYTES = Integer.BYTES;

  int sizeInBytes() {
    return HEADER_BYTES + batches.remaining();
  }

  /** Writes it at the buffer's position. */
  void writeTo(ByteBuffer out) {
    int start = out.position();
    out.putInt(0).putInt(batches.remaining()).putLong(round).putLong(incarnation.getMostSignificantBits())
        .putLong(incarnation.getLeastSignificantBits()).putLong(segment).putInt(position).putLong(nextOffset)
        .put(batches.duplicate());
    out.putInt(start, crc(out.slice(start, sizeInBytes())));
  }

  /** The entry that begins there; null if there is none, or only a part of one. */
  static @Nullable JournalEntry read(JournalFile file, long at) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    int length = file.read(header, at) < HEADER_BYTES ? 0 : header.getInt(CRC_BYTES);
    if (length <= 0 || length > MAX_BATCH_BYTES) {
      return null;
    }
    ByteBuffer whole = ByteBuffer.allocate(HEADER_BYTES + length);
    if (file.read(whole, at) < whole.capacity() || whole.getInt(0) != crc(whole.flip())) {
      return null;
    }
    whole.position(CRC_BYTES + Integer.BYTES);
    return new JournalEntry(whole.getLong(), new UUID(whole.getLong(), whole.getLong()), whole.getLong(),
        whole.getInt(), whole.getLong(), whole.slice());
  }

  private static int crc(ByteBuffer entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry.duplicate().position(CRC_BYTES));
    return (int) crc.getValue();
  }
}
