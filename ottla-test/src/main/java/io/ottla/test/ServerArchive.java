package io.ottla.test;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The server in the artifact {@code ottla-server}. Each cluster unpacks its own copy, which takes much less time than
 * the start of a node and leaves no cache to maintain.
 */
final class ServerArchive {
  static final String RESOURCE = "io/ottla/server/server.zip";

  private ServerArchive() {
  }

  /** Creates the subdirectory {@code apps}, with the launcher's jar and the applications, in an absolute path. */
  static void unpack(ClassLoader resources, Path directory) {
    InputStream archive = resources.getResourceAsStream(RESOURCE);
    if (archive == null) {
      throw new IllegalStateException("The resource " + RESOURCE + " is not on the class path. Add the artifact "
          + "io.ottla:ottla-server, in the same version as ottla-test, to the test dependencies.");
    }
    try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(archive, 1 << 16))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName()).normalize();
        if (!file.startsWith(directory.normalize())) {
          throw new IOException("the entry " + entry.getName() + " is outside the archive's directory");
        }
        if (!entry.isDirectory()) {
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot unpack the artifact io.ottla:ottla-server into " + directory + ": " + e
          + ". The system property java.io.tmpdir selects the parent directory.", e);
    }
  }
}
