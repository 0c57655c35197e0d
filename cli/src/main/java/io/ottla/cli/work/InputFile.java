package io.ottla.cli.work;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary file with a record's value, which becomes a command's standard input and is then unlinked. With a pipe, a
 * command that outlives a killed worker would read part of the value and a normal end of file.
 */
record InputFile(Path path) implements AutoCloseable {
  /** Shared memory keeps values off the disk, and is writable in a container with a read-only root file system. */
  private static final List<String> DIRECTORIES =
      Stream.of(System.getenv().getOrDefault("TMPDIR", ""), "/dev/shm", System.getProperty("java.io.tmpdir"))
          .filter(directory -> !directory.isEmpty()).distinct().toList();

  /** Writes the value to the first directory that accepts it. Only the owner can read the file. */
  static InputFile of(byte[] value) {
    String reason = "";
    for (String directory : DIRECTORIES) {
      try {
        return write(Path.of(directory), value);
      } catch (IOException e) {
        reason = e.toString();
      }
    }
    throw new CommandFailure(ExitCode.FAILED, "cannot write the command's input to a temporary file: " + reason,
        "set TMPDIR to a writable directory");
  }

  private static InputFile write(Path directory, byte[] value) throws IOException {
    InputFile file = new InputFile(Files.createTempFile(directory, "ottla-work-", ""));
    try {
      Files.write(file.path(), value);
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public void close() {
    // The command may already be running, so a failure must not look like a failure to start it.
    if (!path.toFile().delete())
      path.toFile().deleteOnExit();
  }
}
