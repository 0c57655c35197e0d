package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The operating system process of one node. It is started detached from this command and found again through its
 * {@link PidFile}.
 */
public final class NodeProcess {
  private static final long LOG_TAIL_BYTES = 64 << 10;
  private static final Path PROC = Path.of("/proc");
  private final DataDirectory directory;
  private final NodeSpec node;

  public NodeProcess(DataDirectory directory, NodeSpec node) {
    this.directory = directory;
    this.node = node;
  }

  public NodeSpec node() {
    return node;
  }

  /** Returns the JVM argument that identifies a process as this node of this cluster. */
  public String marker() {
    return "-Dottla.node=" + directory.nodeData(node);
  }

  /** Returns the running process, or empty if there is no PID file, the process has exited, or its PID was reused. */
  public Optional<ProcessHandle> running() {
    return pidFile().running();
  }

  private PidFile pidFile() {
    return new PidFile(directory.pidFile(node), marker());
  }

  /** Returns the settings on the process's command line, or empty if the node is stopped or they cannot be read. */
  Optional<Map<String, String>> settings() {
    return running().flatMap(NodeProcess::arguments).map(arguments -> {
      Map<String, String> settings = new HashMap<>();
      // The JVM's own options, some of which also start with two dashes, come before the first setting.
      int first = arguments.size();
      while (first > 0 && arguments.get(first - 1).matches("(?s)--[^=]+=.*")) {
        first--;
      }
      for (String argument : arguments.subList(first, arguments.size())) {
        int equals = argument.indexOf('=');
        settings.put(argument.substring(2, equals), argument.substring(equals + 1));
      }
      return settings;
    });
  }

  /** Returns a process's arguments. Prefers {@code /proc}, because the JDK truncates long command lines on Linux. */
  private static Optional<List<String>> arguments(ProcessHandle process) {
    List<String> arguments = PidFile.commandLine(process);
    return arguments.isEmpty() ? process.info().arguments().map(List::of) : Optional.of(arguments);
  }

  /** Returns the prefix with which a command runs in a new session. It is empty if the system has no such program. */
  public static List<String> newSession() {
    return Files.isExecutable(Path.of("/usr/bin/setsid")) ? List.of("/usr/bin/setsid") : List.of();
  }

  /** Starts the node's process in a new session, so that Ctrl-C in this terminal does not reach it. */
  public ProcessHandle start(List<String> command) {
    return startAttached(Stream.concat(newSession().stream(), command.stream()).toList());
  }

  /** Starts the node's process in this command's session, whose signals and CPU priority it shares. */
  ProcessHandle startAttached(List<String> command) {
    try {
      Files.createDirectories(directory.temporaryFiles(node));
      Files.createDirectories(directory.logFile(node).getParent());
      Files.createDirectories(directory.pidFile(node).getParent());
      ProcessBuilder builder = new ProcessBuilder(command).directory(directory.root().toFile());
      // Nodes read OTTLA_* variables as settings, so do not pass on this command's variables, such as OTTLA_SERVER.
      builder.environment().keySet().removeIf(name -> name.startsWith("OTTLA_"));
      // Fix the locale, because nodes classify operating system errors by their message text.
      builder.environment().put("LC_ALL", "C.UTF-8");
      Process process = builder.redirectInput(new File("/dev/null")).redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.logFile(node).toFile())).start();
      pidFile().write(process.pid());
      return process.toHandle();
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot start " + node.title() + ": " + e.getMessage());
    }
  }

  /** Sends SIGTERM to the process, and resumes it if it is suspended, so that it can handle the signal. */
  public static void terminate(ProcessHandle process) {
    process.destroy();
    if (isSuspended(process))
      signal(process, "CONT");
  }

  /** Waits for the process to exit. Returns false if it is still running after {@code limit}. */
  public static boolean awaitExit(ProcessHandle process, Duration limit) throws InterruptedException {
    try {
      process.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (java.util.concurrent.TimeoutException e) {
      return !process.isAlive();
    } catch (java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  public void clearPid() {
    pidFile().delete();
  }

  /** Returns whether the process is suspended by SIGSTOP. */
  public static boolean isSuspended(ProcessHandle process) {
    try {
      String stat = Files.readString(PROC.resolve(process.pid() + "/stat"));
      // The state letter follows the command name, which is in parentheses and may contain any character.
      return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
    } catch (IOException | IndexOutOfBoundsException e) {
      return false;
    }
  }

  /** Sends the named signal, such as {@code STOP} or {@code CONT}, for which Java has no API. */
  public static void signal(ProcessHandle process, String name) {
    try {
      // Use the shell's built-in kill, which is usually available even where the kill program is not installed.
      new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public List<String> logTail(int lines) {
    try (FileChannel channel = FileChannel.open(directory.logFile(node), StandardOpenOption.READ)) {
      long start = Math.max(0, channel.size() - LOG_TAIL_BYTES);
      ByteBuffer bytes = ByteBuffer.allocate((int) (channel.size() - start));
      while (bytes.hasRemaining() && channel.read(bytes, start + bytes.position()) > 0) {
        // Read up to the size that the file had when the buffer was allocated, or to the end of the file.
      }
      List<String> all = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).lines().toList();
      return all.subList(Math.max(0, all.size() - lines), all.size());
    } catch (IOException e) {
      return List.of();
    }
  }
}
