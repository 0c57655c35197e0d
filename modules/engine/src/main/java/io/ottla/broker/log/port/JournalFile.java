package io.ottla.broker.log.port;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A journal file, which is repeatedly overwritten in place. One thread at a time may modify it, while another thread
 * flushes it. After a power failure, any subset of the pages written since the last flush may be on disk.
 */
public interface JournalFile extends AutoCloseable {
  /** Reads from {@code position} until the buffer is full or the file ends, and returns the number of bytes read. */
  int read(ByteBuffer target, long position) throws IOException;

  /**
   * Writes all remaining bytes of {@code source} at {@code position}, which must not be beyond the end of the file.
   *
   * @throws StorageFullException if the disk is full; some whole disk sectors may have been written
   */
  void write(ByteBuffer source, long position) throws IOException;

  /** See {@link SegmentFile#truncate}. */
  void truncate(long size) throws IOException;

  /** See {@link SegmentFile#flush}. */
  void flush() throws IOException;

  @Override
  void close() throws IOException;
}
