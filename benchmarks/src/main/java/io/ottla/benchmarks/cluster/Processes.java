package io.ottla.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** Starts, measures and kills the child processes of this JVM. Thread-safe. */
public final class Processes {
  private static final Path JDK_BIN = Path.of(System.getProperty("java.home"), "bin");
  static final String JAVA = JDK_BIN.resolve("java").toString();

  private static boolean exiting;

  private Processes() {
  }

  /** Runs an action that starts processes. It fails after {@link #killAll}, so that no process outlives this JVM. */
  static synchronized <T> T spawn(Callable<T> action) throws Exception {
    if (exiting) {
      throw new BenchmarkFailure("The program is exiting.");
    }
    return action.call();
  }

  public static Process start(ProcessBuilder builder) throws Exception {
    return spawn(builder::start);
  }

  /** Kills all processes that this JVM has started, and prevents it from starting more. */
  public static synchronized void killAll() {
    exiting = true;
    kill(ProcessHandle.current().descendants().toList());
  }

  /** Sends SIGKILL to the processes, and waits until they have exited. */
  public static void kill(List<ProcessHandle> processes) {
    processes.forEach(ProcessHandle::destroyForcibly);
    Wait.until("the killed processes have exited", () -> processes.stream().noneMatch(ProcessHandle::isAlive));
  }

  /** Runs a command, which must succeed, and returns its output. */
  public static String run(String... command) throws Exception {
    Process process = start(new ProcessBuilder(command).redirectErrorStream(true));
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new BenchmarkFailure(String.join(" ", command) + " exited with " + process.exitValue() + ": " + output);
    }
    return output;
  }

  static long cpuNanos(List<ProcessHandle> processes) {
    return processes.stream().flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toNanos).sum();
  }

  /** A class histogram runs a full garbage collection first, and its last line has the total size. */
  public static double liveHeapMib(ProcessHandle process) throws Exception {
    String histogram = run(JDK_BIN.resolve("jcmd").toString(), Long.toString(process.pid()), "GC.class_histogram");
    return Double.parseDouble(histogram.substring(histogram.lastIndexOf(' ') + 1)) / (1 << 20);
  }
}
