package io.ottla.cluster.kafka.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.cluster.kit.OrphanGuard;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A running third-party program. Its output goes to files, and every failure quotes the end of those files. */
final class ClientProcess implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String DONE = "done";
  private static final int QUOTED_CHARACTERS = 3_000;
  private static final int QUOTED_FATAL_LINES = 10;

  private final String name;
  private final Path output;
  private final Path log;
  private final Process process;
  private final OrphanGuard guard = new OrphanGuard();

  ClientProcess(String name, ProcessBuilder command) throws IOException {
    this.name = name;
    output = Files.createDirectories(ClientPackage.OUTPUT).resolve(name + ".out");
    log = ClientPackage.OUTPUT.resolve(name + ".log");
    process = command.redirectOutput(output.toFile()).redirectError(log.toFile()).start();
    guard.started(process.pid());
  }

  /** Sends a command, and returns the lines that the program prints before the line {@code done}. */
  List<String> execute(Object... words) throws IOException {
    int start = lines().size();
    String command = String.join(" ", List.of(words).stream().map(String::valueOf).toList());
    process.getOutputStream().write((command + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    await("complete '" + command + "'", () -> lines().lastIndexOf(DONE) >= start);
    List<String> lines = lines();
    return lines.subList(start, lines.size() - 1);
  }

  /** Returns the lines of standard output so far. */
  List<String> lines() {
    return read(output).lines().toList();
  }

  /** Waits for a condition, and fails early if the program exits. */
  void await(String expectation, BooleanSupplier condition) {
    Waiting.holdsWithin(LIMIT, () -> !process.isAlive() || condition.getAsBoolean());
    if (!condition.getAsBoolean()) {
      throw failure(expectation);
    }
  }

  void assertRunning() {
    if (!process.isAlive()) {
      throw failure("keep running");
    }
  }

  /** Closes standard input, and checks that the program then exits normally. */
  void finish() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(LIMIT) || process.exitValue() != 0) {
      throw failure("exit with status 0");
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    guard.ended(process.pid());
    guard.close();
  }

  private AssertionError failure(String expectation) {
    return new AssertionError("%s did not %s (%s).%n%sEnd of %s:%n%s%nEnd of %s:%n%s".formatted(name, expectation,
        process.isAlive() ? "still running" : "exit status " + process.exitValue(), fatalLines(), log, tail(log),
        output, tail(output)));
  }

  /** Returns the lines that name an uncaught exception, whose stack trace can be longer than the quoted end. */
  private String fatalLines() {
    return read(log).lines().filter(line -> line.startsWith("FATAL ") || line.startsWith("Exception in thread "))
        .limit(QUOTED_FATAL_LINES).map(line -> line + "\n").collect(Collectors.joining());
  }

  private static String tail(Path file) {
    String text = read(file);
    return text.substring(Math.max(0, text.length() - QUOTED_CHARACTERS));
  }

  /** Decodes as Latin-1, which cannot fail in the middle of a character that the program is still writing. */
  private static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
