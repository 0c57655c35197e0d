package io.ottla.broker.storage;

import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.disk.DiskTrouble;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A ballast file that reserves disk space which appends cannot use. The file is deleted when a required checkpoint
 * finds the disk full, so that retention, truncation and a clean shutdown still work after another process has filled
 * the disk. It is re-created when much more space than its size is free. The file is also kept open, to reserve a file
 * descriptor for the same operations. This class is thread-safe.
 */
final class Reserve {
  static final String FILE = ".reserve";
  static final int BYTES = 1024 * 1024;
  private static final long MIN_FREE_BYTES = 16L * BYTES;
  private static final long RETRY_NANOS = 1_000_000;

  private final Path directory;
  private final Path file;
  private @Nullable FileChannel descriptor; // guarded by this

  Reserve(Path directory) {
    this.directory = directory;
    this.file = directory.resolve(FILE);
  }

  /** An operation that has no effect if it fails for lack of a file descriptor or memory. */
  @FunctionalInterface
  interface Attempt<T> {
    T run() throws IOException;
  }

  /**
   * Runs an operation that cannot be deferred, and retries it until a file descriptor and memory are available.
   * Releases the reserved descriptor if necessary.
   */
  <T> T runWithRetry(Attempt<T> attempt) throws IOException {
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (DiskTrouble.of(e, file) != DiskTrouble.NO_RESOURCES) {
          throw e;
        }
        if (!releaseDescriptor()) {
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }
  }

  private synchronized boolean releaseDescriptor() throws IOException {
    FileChannel kept = descriptor;
    descriptor = null;
    if (kept != null) {
      kept.close();
    }
    return kept != null;
  }

  /** Creates the file if it is missing and enough space is free, and opens it if a file descriptor is available. */
  synchronized void fill() throws IOException {
    if (!Files.exists(file) && directory.toFile().getUsableSpace() >= MIN_FREE_BYTES) {
      write();
    }
    if (descriptor == null && Files.exists(file)) {
      try {
        descriptor = FileChannel.open(file, StandardOpenOption.READ);
      } catch (IOException e) {
        requireTransient(e);
      }
    }
  }

  private void write() throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Write random bytes, because zeros would take no space on a compressing file system.
      byte[] content = new byte[BYTES];
      ThreadLocalRandom.current().nextBytes(content);
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      requireTransient(e);
    }
  }

  private void requireTransient(IOException e) throws IOException {
    if (DiskTrouble.of(e, directory) == DiskTrouble.BROKEN) {
      throw e;
    }
  }

  /**
   * Deletes the reserve file to free disk space, so that the caller can retry the write that failed. The retry can also
   * succeed if the file is already gone, because a concurrent write may just have released it.
   */
  synchronized void release(IOException cause) throws StorageFullException {
    try {
      releaseDescriptor(); // a deleted file keeps its space while it is open
      Files.deleteIfExists(file);
    } catch (IOException e) {
      cause.addSuppressed(e);
      throw new StorageFullException("the disk is full, and the reserved space cannot be released", cause);
    }
  }

  void close() throws IOException {
    releaseDescriptor();
  }
}
