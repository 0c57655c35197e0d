package io.ottla.cluster.examples;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary local Maven repository that links to the user's, except for the group {@code io.ottla}. A build shares
 * the user's downloads, but neither sees nor replaces an installed Ottla.
 */
final class MavenRepository implements AutoCloseable {
  /** Failsafe sets the property {@code localRepository}. */
  private static final Path USER_REPOSITORY =
      Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

  private final Path root;

  MavenRepository() throws IOException {
    root = Files.createTempDirectory("ottla-maven");
    linkEntries(USER_REPOSITORY, root, "io");
    linkEntries(USER_REPOSITORY.resolve("io"), Files.createDirectory(root.resolve("io")), "ottla");
  }

  private static void linkEntries(Path source, Path target, String except) throws IOException {
    try (Stream<Path> entries = Files.list(source)) {
      for (Path entry : entries.filter(one -> !one.endsWith(except)).toList()) {
        Files.createSymbolicLink(target.resolve(entry.getFileName()), entry);
      }
    }
  }

  /** Adds this checkout's build of {@code ottla-test}, with its dependency and its parent. */
  void installOttlaTest() throws IOException {
    install("ottla", "pom", "pom.xml");
    for (String module : List.of("ottla-test", "modules/ottla-server")) {
      String artifact = Path.of(module).getFileName().toString();
      install(artifact, "pom", module + "/pom.xml");
      install(artifact, "jar", module + "/target/" + artifact + "-" + Release.VERSION + ".jar");
    }
  }

  private void install(String artifact, String extension, String file) throws IOException {
    Path directory = Files.createDirectories(root.resolve("io/ottla", artifact, Release.VERSION));
    // Maven rejects a link to a file whose path does not match the coordinates.
    Files.copy(ClusterHarness.projectRoot().resolve(file),
        directory.resolve(artifact + "-" + Release.VERSION + "." + extension));
  }

  /** Makes a Maven command use this repository. */
  Command applyTo(Command maven) {
    return maven.replacing("mvn ", "mvn -B '-Dmaven.repo.local=" + root + "' ");
  }

  /** Deletes the links without following them. */
  @Override
  public void close() throws IOException {
    ClusterHarness.deleteTree(root);
  }
}
