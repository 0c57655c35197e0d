package io.ottla.controller.storage;

import java.nio.ByteBuffer;

/**
 * A reference-counted open file, which its owner may release while other threads are reading it. The last release
 * closes the file. This class is thread-safe and does no I/O under its lock.
 */
final class SharedFile {
  private final DiskFile file;
  private int users = 1;

  /** Creates the first reference. The caller is the owner and must {@link #release} it. */
  SharedFile(DiskFile file) {
    this.file = file;
  }

  /** Returns the underlying file. Only the owner may use it. */
  DiskFile disk() {
    return file;
  }

  /** Keeps the file open until {@link #release} is called. Returns false if the file is already closed. */
  synchronized boolean acquire() {
    if (users == 0) {
      return false;
    }
    users++;
    return true;
  }

  void release() {
    if (countDown()) {
      file.close();
    }
  }

  private synchronized boolean countDown() {
    if (users == 0) {
      throw new IllegalStateException("released more often than acquired");
    }
    users--;
    return users == 0;
  }

  /** Reads like {@link DiskFile#read}. The caller must have called {@link #acquire}. */
  int read(ByteBuffer into, long position) {
    return file.read(into, position);
  }
}
