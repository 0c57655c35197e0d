package io.ottla.common.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * What web servers and libraries unpack, in a directory of the node's own: the start script sets {@code java.io.tmpdir}
 * to one called {@value #NAME}. After a SIGKILL files are left there, which the next start removes.
 */
public final class TemporaryFiles {
  /** Only a directory of this name is ever emptied. */
  public static final String NAME = "ottla-tmp";

  private TemporaryFiles() {
  }

  /** Makes the directory, empty. Leaves any other temporary directory alone. */
  public static void begin() {
    begin(Path.of(System.getProperty("java.io.tmpdir")));
  }

  static void begin(Path directory) {
    if (!directory.endsWith(NAME)) {
      return;
    }
    try {
      Files.createDirectories(directory);
      try (Stream<Path> tree = Files.walk(directory)) {
        for (Path path : tree.skip(1).toList().reversed()) { // children before their directory
          Files.delete(path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the temporary directory " + directory + " cannot be used", e);
    }
  }
}
