package io.ottla.broker.storage;

import io.ottla.broker.log.port.NewPartition;
import io.ottla.common.disk.DirectoryIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Creates the directories of new replicas in a batch. Concurrent flushes share the file system's journal commits, so a
 * batch costs far less than its directories one by one. Checkpoints with equal content are hard links to one file,
 * which is written and flushed once. That is safe because a checkpoint is always replaced, never modified in place.
 */
final class NewDirectories {
  private final Map<Content, Path> originals = new HashMap<>();
  private final Runnable progress = DirectoryIo.progress();

  private record Content(String name, ByteBuffer bytes) {}

  private NewDirectories(Map<Path, NewPartition> wanted) {
    wanted.forEach((path, content) -> content.checkpoints()
        .forEach((name, bytes) -> originals.putIfAbsent(new Content(name, ByteBuffer.wrap(bytes)), path)));
  }

  /**
   * Creates the directories. On return their content is durable, but their entries in the parent directory are not.
   *
   * @param wanted the content of each directory, by path; only the files in {@link NewPartition#checkpoints} have data
   *     written to them
   */
  static void create(Map<Path, NewPartition> wanted) throws IOException {
    NewDirectories all = new NewDirectories(wanted);
    // Create all files first: one flush then also commits the changes in the other directories.
    ConcurrentFiles.each(wanted, all::createFiles);
    ConcurrentFiles.each(wanted, all::linkFiles);
    ConcurrentFiles.each(wanted, all::flush);
  }

  private void createFiles(Path path, NewPartition content) throws IOException {
    Files.createDirectory(path);
    for (String name : content.files()) {
      Files.createFile(path.resolve(name));
    }
    for (Map.Entry<String, byte[]> file : content.checkpoints().entrySet()) {
      if (path.equals(original(file))) {
        // Writing in place is safe, because nothing reads the directory until it has its final name.
        Files.write(path.resolve(file.getKey()), file.getValue());
      }
    }
  }

  private Path original(Map.Entry<String, byte[]> file) {
    return originals.getOrDefault(new Content(file.getKey(), ByteBuffer.wrap(file.getValue())), Path.of(""));
  }

  private void linkFiles(Path path, NewPartition content) throws IOException {
    for (Map.Entry<String, byte[]> file : content.checkpoints().entrySet()) {
      Path original = original(file);
      if (!path.equals(original)) {
        link(path.resolve(file.getKey()), original.resolve(file.getKey()), file.getValue());
      }
    }
  }

  /** Creates a hard link, or writes a copy if the file system does not support hard links or limits their number. */
  private static void link(Path file, Path original, byte[] content) throws IOException {
    try {
      Files.createLink(file, original);
    } catch (IOException | UnsupportedOperationException e) {
      Checkpoints.writeDurably(file, content);
    }
  }

  private void flush(Path path, NewPartition content) throws IOException {
    for (Map.Entry<String, byte[]> file : content.checkpoints().entrySet()) {
      if (path.equals(original(file))) {
        flush(path.resolve(file.getKey()), StandardOpenOption.WRITE);
        progress.run();
      }
    }
    flush(path, StandardOpenOption.READ);
  }

  private static void flush(Path path, StandardOpenOption how) throws IOException {
    try (FileChannel channel = FileChannel.open(path, how)) {
      channel.force(true);
    }
  }
}
