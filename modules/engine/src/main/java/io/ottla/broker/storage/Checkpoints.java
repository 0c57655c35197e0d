package io.ottla.broker.storage;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.disk.DirectoryIo;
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
 * The checkpoint files of one directory. Each file is replaced atomically by writing a temporary file, flushing it,
 * renaming it, and flushing the directory. This class is thread-safe.
 */
class Checkpoints implements CheckpointDirectory {
  private static final String TEMPORARY_SUFFIX = ".tmp";

  private final Path directory;
  private final @Nullable Reserve reserve;

  Checkpoints(Path directory) {
    this(directory, null);
  }

  /**
   * @param reserve the reserved disk space to release if a required checkpoint finds the disk full
   */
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
    flush();
  }

  @Override
  public synchronized void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    replaceIfSpace(name, content);
    flush();
  }

  /**
   * Replaces the file, and throws {@link StorageFullException} if the disk is full. The directory flush is not part of
   * this step, because callers rely on the old content still being in place after that exception.
   */
  private void replaceIfSpace(String name, byte[] content) throws IOException {
    try {
      replace(name, content);
    } catch (IOException e) {
      throw StorageErrors.classify(e, "writing " + name, directory);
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

  /** Writes a file in place and flushes it. Its directory entry is not durable yet. */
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
    DirectoryIo.reportProgress();
  }

  @Override
  public synchronized void deleteCheckpoint(String name) throws IOException {
    if (Files.deleteIfExists(directory.resolve(name))) {
      flush();
    }
  }

  /** Flushes the directory, which makes its entries durable. */
  void flush() throws IOException {
    try (FileChannel channel = opened(() -> FileChannel.open(directory, StandardOpenOption.READ))) {
      channel.force(true);
    }
    DirectoryIo.reportProgress();
  }

  /**
   * Runs an operation that opens a file. With a {@link Reserve}, as in a directory that is in use, waits for a free
   * file descriptor if necessary, because the operation cannot be deferred.
   */
  private <T> T opened(Reserve.Attempt<T> attempt) throws IOException {
    return reserve == null ? attempt.run() : reserve.runWithRetry(attempt);
  }
}
