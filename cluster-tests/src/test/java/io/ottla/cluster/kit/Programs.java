package io.ottla.cluster.kit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The third-party programs that some tests run. A test whose program is missing is skipped. If the environment variable
 * {@code REQUIRE_TOOLS} is set, as in CI, the test fails instead.
 */
public final class Programs {
  /** The variable has no prefix {@code OTTLA_}, because a node would reject it as an unknown setting. */
  static final boolean REQUIRED = !System.getenv().getOrDefault("REQUIRE_TOOLS", "").isEmpty();

  private Programs() {
  }

  /** Returns the absolute path of a program on the {@code PATH}, or skips or fails the test. */
  public static Path require(String name) {
    Optional<Path> program = find(name);
    require(program.isPresent(), notOnPath(name));
    return program.orElseThrow();
  }

  /** Skips or fails the test with the message, unless its tool is installed. */
  public static void require(boolean installed, String message) {
    assumeTrue(isAvailable(installed, message), message);
  }

  /** Like {@link #require(String)}, but returns false instead of skipping the test. */
  public static boolean isAvailable(String name) {
    return isAvailable(find(name).isPresent(), notOnPath(name));
  }

  /** Like {@link #require(boolean, String)}, but returns false instead of skipping the test. */
  public static boolean isAvailable(boolean installed, String message) {
    if (REQUIRED && !installed) {
      throw new AssertionError(message + " (to skip this test, unset REQUIRE_TOOLS)");
    }
    return installed;
  }

  static Optional<Path> find(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file)).findFirst();
  }

  private static String notOnPath(String name) {
    return name + " is not on the PATH; install it";
  }
}
