package io.ottla.cluster.kit;

import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeProcess;
import io.ottla.cli.local.NodeSpec;
import io.ottla.common.config.Dialect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of a test cluster, and its current process. Only one thread may modify it, but any thread may query it. */
public final class Node {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(3);
  private static final Duration KILL_LIMIT = Duration.ofMinutes(1);

  private final NodeSpec spec;
  private final DataDirectory place;
  private final OrphanGuard guard;
  private final List<String> flags = new ArrayList<>();
  private final LocalCluster.Starter starter;
  private final Map<String, String> settings = new TreeMap<>();
  private volatile @Nullable ProcessHandle process;
  private volatile boolean mustRun;
  private volatile boolean exitedUnexpectedly;
  private volatile long pausedUntil = Long.MIN_VALUE;
  private int starts;

  /** @param starter builds the command line that starts the node */
  public Node(NodeSpec spec, DataDirectory place, OrphanGuard guard, LocalCluster.Starter starter) {
    this.spec = spec;
    this.place = place;
    this.guard = guard;
    this.starter = starter;
  }

  NodeSpec spec() {
    return spec;
  }

  public int id() {
    return spec.id();
  }

  public boolean isBroker() {
    return spec.app().isBroker();
  }

  public boolean isController() {
    return spec.app().isController();
  }

  /** Returns the base URL of the REST API. The node must be a broker. */
  public String clientUrl() {
    if (!isBroker()) {
      throw new IllegalStateException(this + " serves no clients");
    }
    boolean tls = settings.containsKey("ssl.bundle.client")
        && !settings.getOrDefault("listener.security.protocol.map", "").contains("CLIENT:PLAINTEXT");
    return tls ? spec.clientUrl().replace("http:", "https:") : spec.clientUrl();
  }

  /** Returns the base URL of the dialect's listener, or of the default listener if the dialect has none. */
  public String clientUrl(Dialect dialect) {
    return Stream.of(settings.getOrDefault("listeners", "").split(",")).filter(one -> one.startsWith(dialect + "://"))
        .map(one -> one.replaceFirst("\\w+", "http")).findFirst().orElseGet(this::clientUrl);
  }

  public String internalUrl() {
    return spec.internalUrl();
  }

  public String internalAddress() {
    return NodeSpec.HOST + ":" + spec.internalPort();
  }

  public String managementUrl() {
    return spec.managementUrl();
  }

  /** Returns the node's data directory, which is its log directory unless {@code log.dirs} is set. */
  public Path data() {
    return place.nodeData(spec);
  }

  /** Returns the mutable settings of this node. Changes take effect at its next start. */
  public Map<String, String> settings() {
    return settings;
  }

  /** Returns the mutable JVM flags of this node. Changes take effect at its next start. */
  public List<String> flags() {
    return flags;
  }

  /** Starts the node unless it is already running. */
  public void start() {
    if (!isRunning()) {
      mayEnd();
      NodeProcess files = new NodeProcess(place, spec);
      ProcessHandle started = files.start(starter.command(spec, files.marker()));
      guard.started(started.pid());
      process = started;
      starts++;
    }
    mustRun = true;
  }

  public boolean isRunning() {
    ProcessHandle current = process;
    return current != null && current.isAlive();
  }

  /** Returns whether any process of this node has exited unexpectedly, even if the node was restarted since. */
  public boolean endedByItself() {
    return exitedUnexpectedly || (mustRun && !isRunning());
  }

  /** Allows the process to exit without counting as an unexpected exit, until the node is started again. */
  public void mayEnd() {
    exitedUnexpectedly = endedByItself();
    mustRun = false;
  }

  public long pid() {
    return running().pid();
  }

  private ProcessHandle running() {
    ProcessHandle current = process;
    if (current == null || !current.isAlive()) {
      throw new IllegalStateException(this + " is not running");
    }
    return current;
  }

  /** Sends SIGKILL, and does not wait for the process to exit. */
  public void signalKill() {
    mayEnd();
    ProcessHandle current = process;
    if (current != null) {
      current.destroyForcibly();
    }
  }

  /** Sends SIGKILL, and waits for the process to exit. */
  public void kill() {
    signalKill();
    awaitDeath();
  }

  /** Waits for the process to exit after SIGKILL. */
  public void awaitDeath() {
    if (!ends(KILL_LIMIT)) {
      throw new IllegalStateException(this + " did not end within " + KILL_LIMIT);
    }
  }

  /** Pauses the process with SIGSTOP. Its connections stay open. */
  public void pause() {
    NodeProcess.signal(running(), "STOP");
    pausedUntil = Long.MAX_VALUE;
  }

  /** Returns whether the process was paused at any time after the given {@link System#nanoTime}. */
  public boolean wasPausedAfter(long nanos) {
    return pausedUntil > nanos;
  }

  /** Resumes the process with SIGCONT. */
  public void resume() {
    if (isRunning()) {
      NodeProcess.signal(running(), "CONT");
    }
    pausedUntil = Math.min(pausedUntil, System.nanoTime());
  }

  /** Sends SIGTERM, and does not wait for the process to exit. */
  public void signalTerm() {
    mayEnd();
    running().destroy();
  }

  /** Waits for the process to exit after SIGTERM. Returns false if the wait times out. */
  public boolean awaitStop() {
    return ends(STOP_LIMIT);
  }

  /** Sends SIGTERM, and waits for the process to shut down gracefully. */
  public void terminate() {
    signalTerm();
    awaitTermination();
  }

  /** Waits for the exit after SIGTERM. If the process hangs, this method saves a thread dump and fails. */
  public void awaitTermination() {
    if (!awaitStop()) {
      dumpThreads();
      throw new IllegalStateException(this + " did not end within " + STOP_LIMIT);
    }
  }

  private boolean ends(Duration limit) {
    ProcessHandle ending = process;
    try {
      if (ending == null) {
        return true;
      }
      boolean ended = NodeProcess.awaitExit(ending, limit);
      if (ended) {
        guard.ended(ending.pid());
      }
      return ended;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + this + " ends", e);
    }
  }

  /** Deletes all data, as if the disk had been replaced. The node must be stopped. */
  public void wipe() {
    Path top = data();
    try (Stream<Path> all = Files.walk(top)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).filter(path -> !path.equals(top)).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Appends a thread dump to a file in the same directory as the node's log. */
  public void dumpThreads() {
    try {
      new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid()),
          "Thread.print").redirectErrorStream(true)
          .redirectOutput(Redirect.appendTo(new java.io.File(logFile() + ".threads"))).start()
          .waitFor(KILL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the file with the output of all of this node's processes, oldest first. */
  public Path logFile() {
    return place.logFile(spec);
  }

  /** Returns the last lines of the node's output. */
  public String logTail(int lines) {
    return String.join("\n", new NodeProcess(place, spec).logTail(lines));
  }

  @Override
  public String toString() {
    return spec.title() + " (start " + starts + ")";
  }
}
