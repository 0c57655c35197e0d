package io.ottla.common.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Manages the node's private temporary directory, into which web servers and libraries unpack files. The start script
 * sets {@code java.io.tmpdir} to a directory named {@value #NAME}. Files that are left behind after a SIGKILL are
 * deleted at the next start.
 */
public final class TemporaryFiles {
  /** Only a directory with this name is ever emptied. */
  public static final String NAME = "ottla-tmp";

  private TemporaryFiles() {
  }

  /** Creates or empties the temporary directory. Does nothing if the directory has a different name. */
  public static void prepare() {
    prepare(Path.of(System.getProperty("java.io.tmpdir")));
  }

  static void prepare(Path directory) {
    if (!directory.endsWith(NAME)) {
      return;
    }
    try {
      Files.createDirectories(directory);
      try (Stream<Path> tree = Files.walk(directory)) {
        for (Path path : tree.skip(1).toList().reversed()) { // Delete children before their directory.
          Files.delete(path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the temporary directory " + directory + " cannot be used", e);
    }
  }
}
