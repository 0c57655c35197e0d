package io.ottla.controller.storage;

import java.nio.ByteBuffer;

/**
 * An open file with positional I/O. Any thread may read, but only one thread may call the other methods. Failures throw
 * {@link java.io.UncheckedIOException}.
 */
interface DiskFile extends AutoCloseable {
  long size();

  /** Writes all remaining bytes at a position, extending the file as needed. */
  void write(ByteBuffer bytes, long position);

  /** Fills the buffer from the given position, unless the file ends first, and returns the number of bytes read. */
  int read(ByteBuffer into, long position);

  void truncate(long size);

  /** Makes the file's content and size durable (fsync). */
  void flush();

  @Override
  void close();

  /** Copies the whole content of this file to an empty file. */
  default void copyTo(DiskFile empty) {
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(1 << 20, size()));
    long at = 0;
    while (read(piece.clear(), at) > 0) {
      piece.flip();
      int count = piece.limit();
      empty.write(piece, at);
      at += count;
    }
  }

  default byte[] readAll() {
    ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(size()));
    int count = read(all, 0);
    return java.util.Arrays.copyOf(all.array(), count);
  }
}
