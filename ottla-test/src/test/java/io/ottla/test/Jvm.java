package io.ottla.test;

import java.io.IOException;
import java.nio.file.Path;

/** Starts a JVM with the tests' class path, for tests that kill the owner of a cluster. */
final class Jvm {
  private Jvm() {
  }

  static Process start(Class<?> main, String argument) throws IOException {
    return new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName(), argument)
        .redirectErrorStream(true).start();
  }
}
