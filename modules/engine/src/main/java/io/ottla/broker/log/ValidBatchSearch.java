package io.ottla.broker.log;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/**
 * Searches the bytes that recovery would truncate for a valid batch. A process that is killed during a write leaves a
 * prefix of its batches, so only corruption or a loss of cached pages can leave a valid batch there. The search tries
 * every position, because the length of the invalid batch may be wrong. An instance is used once, by one thread.
 */
final class ValidBatchSearch {
  private static final int CHUNK_BYTES = 64 * 1024;

  private final SegmentFile file;
  private final int from;
  private final int end;
  private final long nextOffset;
  private final ByteBuffer window = ByteBuffer.allocate(CHUNK_BYTES + BatchFormat.RECORDS - 1);
  private final ByteBuffer checksumInput = ByteBuffer.allocate(CHUNK_BYTES);

  /** Creates a search from the invalid batch at position {@code from}, which should start at {@code nextOffset}. */
  ValidBatchSearch(SegmentFile file, int from, int end, long nextOffset) {
    this.file = file;
    this.from = from;
    this.end = end;
    this.nextOffset = nextOffset;
  }

  /**
   * Returns the position of the first valid batch. That can be the first position, because a batch's checksum does not
   * cover its offset and leader epoch.
   */
  OptionalInt run() throws IOException {
    read(window, from, end);
    // The records of a partly written batch can contain batches. If the file seems to end inside the first batch, its
    // checksum must therefore confirm that the batch ends where the next one starts.
    boolean incomplete = hasHeaderAt(0) && BatchFormat.sizeInBytes(window, 0) > end - from;
    int firstCrc = incomplete ? window.getInt(BatchFormat.CRC) : 0;
    RunningChecksum first = new RunningChecksum(from);
    for (long start = from; start < end; start += CHUNK_BYTES) {
      read(window, start, end);
      for (int i = 0; i + BatchFormat.RECORDS <= window.limit(); i++) {
        int position = (int) start + i;
        if (!hasHeaderAt(i) || BatchFormat.sizeInBytes(window, i) > end - position
            || (incomplete && first.upTo(position) != firstCrc)) {
          continue;
        }
        int crc = new RunningChecksum(position).upTo(position + BatchFormat.sizeInBytes(window, i));
        if (crc == window.getInt(i + BatchFormat.CRC)) {
          return OptionalInt.of(position);
        }
      }
    }
    return OptionalInt.empty();
  }

  /** Returns whether the window has the header of a batch whose offsets the log does not have yet. */
  private boolean hasHeaderAt(int at) {
    return at + BatchFormat.RECORDS <= window.limit() && BatchFormat.magic(window, at) == BatchFormat.MAGIC_V2
        && BatchFormat.baseOffset(window, at) >= nextOffset
        && BatchValidator.headerProblem(window, at, window.limit()) == null;
  }

  private void read(ByteBuffer buffer, long position, int limit) throws IOException {
    file.read(buffer.clear().limit((int) Math.min(buffer.capacity(), limit - position)), position);
    buffer.flip();
  }

  /** Computes the checksum of one batch for increasing end positions. */
  private final class RunningChecksum {
    private final CRC32C crc = new CRC32C();
    private int covered;

    RunningChecksum(int batchPosition) {
      covered = batchPosition + BatchFormat.ATTRIBUTES;
    }

    int upTo(int position) throws IOException {
      while (covered < position) {
        read(checksumInput, covered, position);
        crc.update(checksumInput);
        covered += Math.min(CHUNK_BYTES, position - covered);
      }
      return (int) crc.getValue();
    }
  }
}
