package io.ottla.common.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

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
      Files.walkFileTree(directory, new SimpleFileVisitor<>() {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
          Files.delete(file);
          return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path emptied, @Nullable IOException failure) throws IOException {
          if (failure != null) {
            throw failure;
          }
          if (!emptied.equals(directory)) {
            Files.delete(emptied);
          }
          return FileVisitResult.CONTINUE;
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException("the temporary directory " + directory + " cannot be used", e);
    }
  }
}
