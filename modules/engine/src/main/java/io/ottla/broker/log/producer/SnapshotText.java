package io.ottla.broker.log.producer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ottla.broker.log.port.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Streams the checkpoint format of {@link io.ottla.common.text.ChecksummedText}. One log can hold all producers of a
 * broker, and several copies of their text would not fit into the heap.
 */
final class SnapshotText {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final String CHECKSUM = "crc32c ";

  private SnapshotText() {
  }

  static String firstLine(String kind) {
    return "ottla " + kind + " 1";
  }

  private static String lastLine(CRC32C crc) {
    return CHECKSUM + String.format("%08x", crc.getValue());
  }

  /** Appends lines to an empty file. Not thread-safe. */
  static final class Writer {
    private final SegmentFile file;
    private final StringBuilder text = new StringBuilder();
    private final CRC32C crc = new CRC32C();

    Writer(SegmentFile file) {
      this.file = file;
    }

    void line(CharSequence line) throws IOException {
      text.append(line).append('\n');
      if (text.length() >= CHUNK_BYTES) {
        byte[] bytes = text.toString().getBytes(US_ASCII);
        crc.update(bytes);
        file.append(ByteBuffer.wrap(bytes));
        text.setLength(0);
      }
    }

    void finish() throws IOException {
      crc.update(text.toString().getBytes(US_ASCII));
      file.append(ByteBuffer.wrap(text.append(lastLine(crc)).append('\n').toString().getBytes(US_ASCII)));
    }
  }

  /** Reads the lines of a file, which are unverified until {@link #isIntact} returns true. Not thread-safe. */
  static final class Reader {
    private final SegmentFile file;
    private final long size;
    private final ByteBuffer chunk;
    private final CRC32C crc = new CRC32C();
    private long position;
    private boolean intact;

    Reader(SegmentFile file) throws IOException {
      this.file = file;
      this.size = file.size();
      this.chunk = ByteBuffer.allocate((int) Math.min(size, CHUNK_BYTES)).limit(0);
    }

    /** Returns the next line, or null at the checksum or if no complete line follows. */
    @Nullable
    String next() throws IOException {
      int end = endOfLine();
      if (end < 0 && position < size) {
        position += Math.max(0, file.read(chunk.compact(), position));
        chunk.flip();
        end = endOfLine();
      }
      if (end < 0) {
        return null;
      }
      byte[] bytes = new byte[end + 1 - chunk.position()];
      chunk.get(bytes);
      String line = new String(bytes, 0, bytes.length - 1, US_ASCII);
      if (line.startsWith(CHECKSUM)) {
        intact = line.equals(lastLine(crc)) && position == size && !chunk.hasRemaining();
        return null;
      }
      crc.update(bytes);
      return line;
    }

    /** Returns whether all lines have been read and match the checksum. */
    boolean isIntact() {
      return intact;
    }

    private int endOfLine() {
      for (int at = chunk.position(); at < chunk.limit(); at++) {
        if (chunk.get(at) == '\n') {
          return at;
        }
      }
      return -1;
    }
  }
}
