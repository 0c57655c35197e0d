package io.ottla.broker.log.port;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An append-only file. One thread at a time may append or truncate, while any number of threads read and flush. Readers
 * request only bytes whose append has completed.
 *
 * <p>Interrupting one thread must not make the file unusable for other threads.
 */
public interface SegmentFile extends AutoCloseable {
  /** Returns the file's name within its directory. */
  String name();

  long size() throws IOException;

  /** Returns the wall-clock time of the last write, or {@link Long#MAX_VALUE} if it is unknown. */
  default long modifiedMs() throws IOException {
    return Long.MAX_VALUE;
  }

  /**
   * Appends all remaining bytes of {@code source}.
   *
   * @throws StorageFullException if the disk is full; the caller must truncate any bytes that were written
   */
  void append(ByteBuffer source) throws IOException;

  /**
   * Writes all remaining bytes of {@code source} at {@code position}, which must not be beyond the end of the file.
   * Only the journal's replay overwrites a file, before the file has readers.
   *
   * @throws StorageFullException if the disk is full; some bytes may have been written
   */
  void write(ByteBuffer source, long position) throws IOException;

  /** Reads from {@code position} until the buffer is full or the file ends, and returns the number of bytes read. */
  int read(ByteBuffer target, long position) throws IOException;

  /** Truncates the file to {@code size}, at most its current size. The change is durable after {@link #flush}. */
  void truncate(long size) throws IOException;

  /**
   * Flushes all earlier writes and truncations to disk (fsync). If the flush fails, their durability is unknown, even
   * if a later flush succeeds.
   */
  void flush() throws IOException;

  /**
   * Renames the file within its directory, replacing any file with the new name. Open handles remain valid. After a
   * power failure the file has either the old or the new name; the new name is guaranteed only after the directory has
   * been flushed.
   */
  void renameTo(String newName) throws IOException;

  /** Closes the file. Concurrent readers get a {@link java.nio.channels.ClosedChannelException}. */
  @Override
  void close() throws IOException;
}
