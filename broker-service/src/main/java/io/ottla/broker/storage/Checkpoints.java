package io.ottla.broker.storage;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Small files in one directory, each replaced by: write aside, force, rename, force the directory. Safe for concurrent
 * use.
 */
class Checkpoints implements CheckpointDirectory {
  private static final String TEMPORARY_SUFFIX = ".tmp";

  private final Path directory;
  private final @Nullable Reserve reserve;

  Checkpoints(Path directory) {
    this(directory, null);
  }

  /** With room kept free for the day on which there is none. */
  Checkpoints(Path directory, @Nullable Reserve reserve) {
    this.directory = directory;
    this.reserve = reserve;
  }

  @Override
  public byte @Nullable [] readCheckpoint(String name) throws IOException {
    try {
      return opened(() -> Files.readAllBytes(directory.resolve(name)));
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
  public synchronized void writeCheckpoint(String name, byte[] content) throws IOException {
    try {
      replaceIfSpace(name, content);
    } catch (StorageFullException e) {
      if (reserve == null) {
        throw e;
      }
      reserve.release(e);
      replaceIfSpace(name, content);
    }
    force();
  }

  @Override
  public synchronized void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    replaceIfSpace(name, content);
    force();
  }

  /**
   * Excludes the flush of the directory: callers rely on the old content being in place after a
   * {@link StorageFullException}.
   */
  private void replaceIfSpace(String name, byte[] content) throws IOException {
    try {
      replace(name, content);
    } catch (IOException e) {
      throw Refusal.or(e, "writing " + name, directory);
    }
  }

  /** Writes a temporary file, flushes it and renames it. */
  void replace(String name, byte[] content) throws IOException {
    Path temporary = directory.resolve(name + TEMPORARY_SUFFIX);
    try (FileChannel channel = opened(() -> emptied(temporary))) {
      writeDurably(channel, content);
    }
    Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Writes a file in place; its name is not yet durable. */
  static void writeDurably(Path file, byte[] content) throws IOException {
    try (FileChannel channel = emptied(file)) {
      writeDurably(channel, content);
    }
  }

  private static FileChannel emptied(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
        StandardOpenOption.TRUNCATE_EXISTING);
  }

  private static void writeDurably(FileChannel channel, byte[] content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
    channel.force(true);
  }

  @Override
  public synchronized void deleteCheckpoint(String name) throws IOException {
    if (Files.deleteIfExists(directory.resolve(name))) {
      force();
    }
  }

  /** Makes the names in the directory durable. */
  void force() throws IOException {
    try (FileChannel channel = opened(() -> FileChannel.open(directory, StandardOpenOption.READ))) {
      channel.force(true);
    }
  }

  /** What belongs to a replica or a log directory in use cannot be put off for want of a file descriptor. */
  private <T> T opened(Reserve.Attempt<T> attempt) throws IOException {
    return reserve == null ? attempt.run() : reserve.insist(attempt);
  }
}
