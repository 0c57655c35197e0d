package io.ottla.cli.work;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Starts the user's command for a record, without a shell.
 *
 * <p>A terminal sends Ctrl-C to every process of the foreground process group. To let the command finish, {@code
 * setsid} starts it in a new session, if that utility is installed.
 */
final class Program {
  /** Linux limits one environment variable to 128 KiB, and other systems limit the whole environment. */
  static final int MAX_KEY_BYTES = 32 << 10;
  private static final int SHEBANG_BYTES = 256;
  private static final Pattern SHEBANG = Pattern.compile("#![ \t]*([ -~&&[^ ]]+\r?)[ \t\n]");
  /** The encoding in which the JVM passes environment variables. */
  private static final Charset NATIVE = Charset.forName(System.getProperty("sun.jnu.encoding"), StandardCharsets.UTF_8);
  private final String queue;
  private final List<String> command;
  private final List<String> prefix;

  Program(String queue, List<String> command) {
    this.queue = queue;
    this.command = command;
    this.prefix = find("setsid").map(setsid -> List.of(setsid.toString(), "--")).orElse(List.of());
  }

  /**
   * Fails if the command cannot be started. {@code setsid} reports that failure only with an exit code, which the
   * command itself could also return.
   */
  void check() {
    String name = command.getFirst();
    Path file = find(name).orElseThrow(() -> new CommandFailure(ExitCode.USAGE,
        "cannot start " + name + ": " + (name.contains("/") ? "it is not an executable file" : "it is not on the PATH"),
        "the command runs without a shell; for shell syntax, use -- sh -c 'SCRIPT'"));
    Optional<String> interpreter = interpreter(file).filter(path -> !isExecutable(new File(path)));
    if (interpreter.isPresent()) {
      throw new CommandFailure(ExitCode.USAGE,
          "cannot start " + name + ": its interpreter " + interpreter.get().replace("\r", "\\r")
              + " is not an executable file",
          interpreter.get().endsWith("\r") ? "save the script with Unix line endings" : "");
    }
  }

  private static Optional<Path> find(String name) {
    Stream<File> candidates = name.contains("/") ? Stream.of(new File(name))
        : Stream.of(System.getenv().getOrDefault("PATH", "/bin:/usr/bin").split(File.pathSeparator, -1))
            .map(directory -> new File(directory.isEmpty() ? "." : directory, name));
    return candidates.filter(Program::isExecutable).findFirst().map(File::toPath);
  }

  private static boolean isExecutable(File file) {
    return file.isFile() && file.canExecute();
  }

  private static Optional<String> interpreter(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      Matcher line = SHEBANG.matcher(new String(in.readNBytes(SHEBANG_BYTES), StandardCharsets.ISO_8859_1));
      return line.lookingAt() ? Optional.of(line.group(1)) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // A binary can be executable without being readable.
    }
  }

  /** Starts the command, which inherits standard output and standard error. Fails if it cannot be started. */
  Process start(Delivery delivery) {
    check();
    ProcessBuilder builder = new ProcessBuilder(Stream.concat(prefix.stream(), command.stream()).toList())
        .redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT);
    restoreLocale(builder.environment());
    describe(delivery, builder.environment());
    try (InputFile input = InputFile.of(delivery.value())) {
      return builder.redirectInput(input.path().toFile()).start();
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot start " + command.getFirst() + ": " + e.getMessage());
    }
  }

  /** Restores the user's {@code LC_ALL} if the launcher script has replaced it. */
  private static void restoreLocale(Map<String, String> environment) {
    String original = System.getProperty("ottla.lc_all");
    if (original != null)
      environment.compute("LC_ALL", (_, _) -> original.isEmpty() ? null : original);
  }

  private void describe(Delivery delivery, Map<String, String> environment) {
    environment.put("OTTLA_QUEUE", queue);
    environment.put("OTTLA_TOPIC", delivery.topic());
    environment.put("OTTLA_PARTITION", Integer.toString(delivery.partition()));
    environment.put("OTTLA_OFFSET", Long.toString(delivery.offset()));
    environment.put("OTTLA_DELIVERY_COUNT", Integer.toString(delivery.count()));
    environment.compute("OTTLA_KEY_SCHEMA_ID", (_, _) -> delivery.schemaId("key"));
    environment.compute("OTTLA_VALUE_SCHEMA_ID", (_, _) -> delivery.schemaId("value"));
    environment.compute("OTTLA_KEY_MESSAGE", (_, _) -> delivery.message("key"));
    environment.compute("OTTLA_VALUE_MESSAGE", (_, _) -> delivery.message("value"));
    environment.remove("OTTLA_KEY");
    environment.remove("OTTLA_KEY_BASE64");
    byte[] key = delivery.key();
    if (key == null || key.length > MAX_KEY_BYTES)
      return;
    environment.put("OTTLA_KEY_BASE64", Base64.getEncoder().encodeToString(key));
    String text = new String(key, NATIVE);
    // An altered key could be mistaken for another key, so the variable is either exact or absent.
    if (text.indexOf('\0') < 0 && Arrays.equals(text.getBytes(NATIVE), key))
      environment.put("OTTLA_KEY", text);
  }

  /** Sends SIGTERM to a command and its descendants. */
  static void terminate(Process process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.toHandle().destroy();
    descendants.forEach(ProcessHandle::destroy);
  }
}
