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
 * Room on the device that appends cannot take: a file that is deleted when a required checkpoint finds no space.
 * Retention, truncation and a clean shutdown then still work after another process has filled the disk. It is made
 * again when there is room for much more. The file is kept open, so that there is a file descriptor for the same things
 * when all others are in use. Safe for concurrent use.
 */
final class Reserve {
  static final String FILE = ".reserve";
  static final int BYTES = 1024 * 1024;
  private static final long WANTED_ROOM_BYTES = 16L * BYTES;
  private static final long RETRY_NANOS = 1_000_000;

  private final Path directory;
  private final Path file;
  private @Nullable FileChannel descriptor; // guarded by this

  Reserve(Path directory) {
    this.directory = directory;
    this.file = directory.resolve(FILE);
  }

  /** Something that has no effect when it fails for want of a file descriptor or memory. */
  @FunctionalInterface
  interface Attempt<T> {
    T run() throws IOException;
  }

  /**
   * Does what cannot be put off as soon as there is a file descriptor and memory for it, if need be the descriptor that
   * is kept here.
   */
  <T> T insist(Attempt<T> attempt) throws IOException {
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

  /** Makes the file if it is not there and there is room enough, and opens it if there is a descriptor. */
  synchronized void fill() throws IOException {
    if (!Files.exists(file) && directory.toFile().getUsableSpace() >= WANTED_ROOM_BYTES) {
      write();
    }
    if (descriptor == null && Files.exists(file)) {
      try {
        descriptor = FileChannel.open(file, StandardOpenOption.READ);
      } catch (IOException e) {
        requirePassing(e);
      }
    }
  }

  private void write() throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Zeros would take no room where the file system compresses.
      byte[] content = new byte[BYTES];
      ThreadLocalRandom.current().nextBytes(content);
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      requirePassing(e);
    }
  }

  private void requirePassing(IOException e) throws IOException {
    if (DiskTrouble.of(e, directory) == DiskTrouble.BROKEN) {
      throw e;
    }
  }

  /** Gives the room up; says whether there was any, so that it is worth while to try again what failed. */
  synchronized void release(IOException cause) throws StorageFullException {
    try {
      releaseDescriptor(); // an open file keeps its room
      if (Files.deleteIfExists(file)) {
        return;
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
    throw new StorageFullException("no room, and no reserve left", cause);
  }

  /** Lets go of the descriptor. */
  void close() throws IOException {
    releaseDescriptor();
  }
}
