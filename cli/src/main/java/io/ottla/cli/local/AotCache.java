package io.ottla.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * The files of one application's ahead-of-time (AOT) cache. A training run writes a recording, from which another JVM
 * creates a draft. Only a complete and flushed draft is renamed to the cache, so a node never reads a partial file.
 */
record AotCache(Path file) {
  /** Training can fail because the machine is busy, so it is attempted this many times for each build. */
  static final int MAX_ATTEMPTS = 3;

  Path recording() {
    return sibling(".recording");
  }

  Path draft() {
    return sibling(".new");
  }

  /** Returns whether the cache is missing and training has not failed too often. */
  boolean needsTraining() throws IOException {
    return !Files.exists(file) && failures() < MAX_ATTEMPTS;
  }

  boolean isLastAttempt() throws IOException {
    return failures() == MAX_ATTEMPTS - 1;
  }

  /** Deletes the recording and the draft, which may be left from a training run that was killed. */
  void deleteIntermediates() throws IOException {
    Files.deleteIfExists(recording());
    Files.deleteIfExists(draft());
  }

  /** Makes the draft the cache. The JVM that wrote the draft must have exited successfully. */
  void publish() throws IOException {
    try (FileChannel channel = FileChannel.open(draft(), StandardOpenOption.READ)) {
      channel.force(true);
    }
    Files.move(draft(), file, StandardCopyOption.ATOMIC_MOVE);
  }

  void recordFailure(String reason) throws IOException {
    Files.writeString(sibling(".failed"), reason.replaceAll("\\R", " ") + "\n", StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private int failures() throws IOException {
    return Files.exists(sibling(".failed")) ? Files.readAllLines(sibling(".failed")).size() : 0;
  }

  private Path sibling(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
