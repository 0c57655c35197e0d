package io.ottla.cluster.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the CLI in a separate process, as operators do. */
public final class Ottla {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private Ottla() {
  }

  /** Returns a builder for a CLI command, without starting the command. */
  public static ProcessBuilder command(List<String> arguments) {
    Path jar = Release.executableJar("cli");
    List<String> command = new ArrayList<>(
        List.of(ProcessHandle.current().info().command().orElseThrow(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-jar", jar.toString()));
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }

  /** Runs a command, which must succeed, and returns its output. */
  public static String run(List<String> arguments) {
    return run(arguments, Map.of());
  }

  /** Like {@link #run(List)}, but with environment variables such as {@link ClusterHarness#environment()}. */
  public static String run(List<String> arguments, Map<String, String> environment) {
    try {
      ProcessBuilder command = command(arguments).redirectErrorStream(true);
      command.environment().putAll(environment);
      Process process = command.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError("ottla " + arguments + " did not end within " + LIMIT);
      }
      if (process.exitValue() != 0) {
        throw new AssertionError("ottla " + arguments + " ended with " + process.exitValue() + ": " + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
