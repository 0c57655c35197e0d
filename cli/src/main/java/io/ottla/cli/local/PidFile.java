package io.ottla.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The PID file of a process that outlives the command that started it.
 *
 * @param marker an argument on the process's command line, which distinguishes it from an unrelated process that has
 *     reused the PID
 */
record PidFile(Path file, String marker) {
  private static final int EXEC_ATTEMPTS = 20;
  private static final long EXEC_PAUSE_NS = 1_000_000;

  /** Returns the running process, or empty if there is no PID file, the process has exited, or its PID was reused. */
  Optional<ProcessHandle> running() {
    return pid().flatMap(ProcessHandle::of).filter(ProcessHandle::isAlive).filter(this::hasMarker);
  }

  private Optional<Long> pid() {
    try {
      return Optional.of(Long.parseLong(Files.readString(file).strip()));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private boolean hasMarker(ProcessHandle process) {
    if (Files.exists(commandLineFile(process))) {
      // Retry, because the command line is briefly empty between fork and exec.
      for (int attempt = 0; attempt < EXEC_ATTEMPTS && process.isAlive(); attempt++) {
        List<String> arguments = commandLine(process);
        if (!arguments.isEmpty())
          return arguments.contains(marker);
        LockSupport.parkNanos(EXEC_PAUSE_NS);
      }
      return false;
    }
    return process.info().commandLine().map(line -> line.contains(marker)).orElse(false);
  }

  /** Returns a process's command line from {@code /proc}, or an empty list if it cannot be read there. */
  static List<String> commandLine(ProcessHandle process) {
    try {
      String text = new String(Files.readAllBytes(commandLineFile(process)), StandardCharsets.UTF_8);
      return text.isEmpty() ? List.of() : List.of(text.split("\0"));
    } catch (IOException e) {
      return List.of();
    }
  }

  private static Path commandLineFile(ProcessHandle process) {
    return Path.of("/proc", Long.toString(process.pid()), "cmdline");
  }

  void write(long pid) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(draft, pid + "\n");
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
