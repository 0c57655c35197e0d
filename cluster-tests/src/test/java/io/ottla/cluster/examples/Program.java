package io.ottla.cluster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.OrphanGuard;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** A running {@link Command}. A failed wait reports the command's output. */
final class Program implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final OrphanGuard guard = new OrphanGuard();
  private final Command command;
  private final Path log;
  private final Process process;

  Program(Command command, Path directory, Map<String, String> environment) throws IOException {
    this.command = command;
    log = Files.createTempFile(directory, "output", ".log");
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command.line()).directory(directory.toFile())
        .redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    process = builder.start();
    guard.started(process.pid());
  }

  String output() {
    try {
      // Unlike Files.readString, this constructor accepts a partly written character.
      return new String(Files.readAllBytes(log), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the rest of each line of the output that starts with the prefix. */
  List<String> linesAfter(String prefix) {
    return output().lines().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length()))
        .toList();
  }

  void awaitExpectedOutput() {
    awaitLine(command.output());
  }

  /** Waits for a line of output. An ellipsis matches any text. */
  void awaitLine(String line) {
    Pattern pattern = Pattern.compile(Pattern.quote(line).replace("…", "\\E.*\\Q"));
    await("the line " + line, () -> output().lines().anyMatch(pattern.asMatchPredicate()));
  }

  /** Waits for the condition, but no longer than the program runs. */
  void await(String description, BooleanSupplier condition) {
    var _ = Waiting.holdsWithin(LIMIT, () -> !process.isAlive() || condition.getAsBoolean());
    assertThat(condition.getAsBoolean()).as("%s; `%s` printed:%n%s", description, command.line(), output()).isTrue();
  }

  void awaitSuccess() {
    await("exit status 0", () -> !process.isAlive() && process.exitValue() == 0);
    awaitExpectedOutput();
  }

  /** Sends SIGTERM, and expects a clean exit. */
  void stop() {
    process.destroy();
    awaitSuccess();
  }

  @Override
  public void close() {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    descendants.forEach(ProcessHandle::destroyForcibly);
    guard.ended(process.pid());
    guard.close();
  }
}
