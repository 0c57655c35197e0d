package io.ottla.broker.log.port;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that is written over and over. One thread at a time changes it; another may force it meanwhile. Of what was
 * written since the last force, a power cut leaves any pages.
 */
public interface JournalFile extends AutoCloseable {
  /** Fills the buffer from {@code position} as far as the file goes, and returns how many bytes that were. */
  int read(ByteBuffer target, long position) throws IOException;

  /**
   * Writes all remaining bytes at a position that is not beyond the end.
   *
   * @throws StorageFullException if there is no room; some whole disk sectors may have been written
   */
  void write(ByteBuffer source, long position) throws IOException;

  /** As {@link SegmentFile#truncate}. */
  void truncate(long size) throws IOException;

  /** As {@link SegmentFile#force}. */
  void force() throws IOException;

  @Override
  void close() throws IOException;
}
