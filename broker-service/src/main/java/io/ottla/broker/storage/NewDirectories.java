package io.ottla.broker.storage;

import io.ottla.broker.log.port.NewPartition;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Makes the directories of new replicas, many at once: a disk that is asked for many forces at a time does them
 * together, and takes little longer than for one. Small files that begin alike are one file with many names, which is
 * written and forced once; it stays as it is, since checkpoints are replaced and never changed. One use.
 */
final class NewDirectories {
  private static final int MAX_THREADS = 32;
  /** Platform threads, because file I/O would block the carriers of virtual threads. */
  private static final Executor THREADS = Executors.newCachedThreadPool(NodeThreads.daemons("ottla-io-create"));

  private final Map<Path, NewPartition> wanted;
  private final Map<Content, Path> originals = new HashMap<>();

  /** A small file and what is in it. */
  private record Content(String name, ByteBuffer bytes) {}

  /** Something done with one directory. */
  @FunctionalInterface
  private interface Step {
    void at(Path path, NewPartition content) throws IOException;
  }

  private NewDirectories(Map<Path, NewPartition> wanted) {
    this.wanted = wanted;
    wanted.forEach((path, content) -> content.checkpoints()
        .forEach((name, bytes) -> originals.putIfAbsent(new Content(name, ByteBuffer.wrap(bytes)), path)));
  }

  /**
   * Makes them with their content, durable on return but for their own names.
   *
   * @param wanted by path; the small files named in {@link NewPartition#checkpoints} are all that is written
   */
  static void make(Map<Path, NewPartition> wanted) throws IOException {
    NewDirectories all = new NewDirectories(wanted);
    // All names first: a force takes along what was done in other directories before it.
    all.each(all::nameFiles);
    all.each(all::linkFiles);
    all.each(all::force);
  }

  private void nameFiles(Path path, NewPartition content) throws IOException {
    Files.createDirectory(path);
    for (String name : content.files()) {
      Files.createFile(path.resolve(name));
    }
    for (Map.Entry<String, byte[]> file : content.checkpoints().entrySet()) {
      if (path.equals(original(file))) {
        // In place: until the directory has its final name, nothing is read from it.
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

  /** Not every file system gives a file as many names. */
  private static void link(Path file, Path original, byte[] content) throws IOException {
    try {
      Files.createLink(file, original);
    } catch (IOException | UnsupportedOperationException e) {
      Checkpoints.writeDurably(file, content);
    }
  }

  private void force(Path path, NewPartition content) throws IOException {
    for (Map.Entry<String, byte[]> file : content.checkpoints().entrySet()) {
      if (path.equals(original(file))) {
        force(path.resolve(file.getKey()), StandardOpenOption.WRITE);
      }
    }
    force(path, StandardOpenOption.READ);
  }

  private static void force(Path path, StandardOpenOption how) throws IOException {
    try (FileChannel channel = FileChannel.open(path, how)) {
      channel.force(true);
    }
  }

  /** Does this step with all; on return no thread is at it any more. */
  private void each(Step step) throws IOException {
    Queue<Map.Entry<Path, NewPartition>> left = new ConcurrentLinkedQueue<>(wanted.entrySet());
    try {
      CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(() -> run(step, left),
          THREADS)).limit(Math.min(wanted.size(), MAX_THREADS)).toArray(CompletableFuture[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failed) {
        throw failed.getCause();
      }
      throw e;
    }
  }

  private static void run(Step step, Queue<Map.Entry<Path, NewPartition>> left) {
    try {
      for (var one = left.poll(); one != null; one = left.poll()) {
        step.at(one.getKey(), one.getValue());
      }
    } catch (IOException e) {
      left.clear(); // the others need not go on
      throw new UncheckedIOException(e);
    }
  }
}
