package io.ottla.cluster.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The version and the packaged files of this checkout. Files of other versions may be in the same directories. */
public final class Release {
  public static final String VERSION = readVersion();

  private Release() {
  }

  public static Path executableJar(String module) {
    return ClusterHarness.projectRoot().resolve(module + "/target/" + module + "-" + VERSION + "-exec.jar");
  }

  public static Path archive() {
    return ClusterHarness.projectRoot().resolve("distribution/target/ottla-" + VERSION + ".tar.gz");
  }

  /** Finds the project's version by its indentation, as the launcher does. */
  private static String readVersion() {
    try {
      return Pattern.compile("^  <version>(.*)</version>$", Pattern.MULTILINE)
          .matcher(Files.readString(ClusterHarness.projectRoot().resolve("pom.xml"))).results().findFirst()
          .orElseThrow().group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
