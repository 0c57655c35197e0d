package io.ottla.cluster.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/**
 * A watchdog shell process that kills the registered processes when this JVM exits for any reason. The shell reads
 * process ids from a pipe that only this JVM writes to. Tests normally stop their own nodes; the watchdog is for a test
 * JVM that is killed.
 */
public final class OrphanGuard implements AutoCloseable {
  private static final String SCRIPT = """
      all=" "
      while read -r sign pid; do
        case "$sign" in
          +) all="$all$pid " ;;
          -) all=$(printf '%s' "$all" | sed "s/ $pid / /") ;;
        esac
      done
      for pid in $all; do kill -9 "$pid" 2>/dev/null; done
      """;

  private final Process shell;
  private final Writer pipe;

  public OrphanGuard() {
    try {
      shell = new ProcessBuilder("sh", "-c", SCRIPT).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pipe = shell.outputWriter(StandardCharsets.UTF_8);
  }

  public synchronized void started(long pid) {
    tell("+ " + pid);
  }

  /** Unregisters a process. A signal to the process group may have ended the watchdog, which then kills nothing. */
  public synchronized void ended(long pid) {
    try {
      tell("- " + pid);
    } catch (UncheckedIOException e) {
      shell.destroyForcibly(); // a watchdog that still ran would later kill the next process with this id
    }
  }

  private void tell(String line) {
    try {
      pipe.write(line + "\n");
      pipe.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("the guard of the node processes is gone", e);
    }
  }

  /** Stops the watchdog, which kills all processes that are still registered. */
  @Override
  public void close() {
    try {
      pipe.close();
    } catch (IOException e) {
      shell.destroyForcibly();
    }
  }
}
