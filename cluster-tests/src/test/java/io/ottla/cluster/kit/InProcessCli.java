package io.ottla.cluster.kit;

import io.ottla.cli.command.Context;
import io.ottla.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Runs a command of the CLI in the test's JVM, which is much faster than {@link Ottla}. */
public record InProcessCli(int exitCode, String out, String err) {
  /** Runs the command with an empty standard input. */
  public static InProcessCli run(Path home, Map<String, String> environment, String... arguments) {
    return run(new byte[0], home, environment, arguments);
  }

  public static InProcessCli run(byte[] input, Path home, Map<String, String> environment, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console = new Console(new ByteArrayInputStream(input),
        new PrintStream(out, false, StandardCharsets.UTF_8), new PrintStream(err, false, StandardCharsets.UTF_8),
        Console.Terminals.NONE, false);
    int exitCode = io.ottla.cli.Ottla.run(new Context(console, home, "java", environment), arguments);
    console.flush();
    return new InProcessCli(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
