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

/** One node of a test cluster and its process while it has one. Changed by one thread; any may ask. */
public final class Node {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(15);

  private final NodeSpec spec;
  private final DataDirectory place;
  private final OrphanGuard guard;
  private final List<String> flags = new ArrayList<>();
  private final LocalCluster.Starter starter;
  private final Map<String, String> settings = new TreeMap<>();
  private volatile @Nullable ProcessHandle process;
  private volatile boolean mustRun;
  private volatile boolean exitedUnexpectedly;
  private int starts;

  /** @param starter makes the command that starts it */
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

  /** Base of the client API; brokers only. */
  public String clientUrl() {
    if (!isBroker()) {
      throw new IllegalStateException(this + " serves no clients");
    }
    return spec.clientUrl();
  }

  /** Base of the client API for clients of one dialect, on a listener of its own if it has one. */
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

  /** Its first, or only, log directory. */
  public Path data() {
    return place.nodeData(spec);
  }

  /** Settings of this node alone, in force from its next start on. */
  public Map<String, String> settings() {
    return settings;
  }

  /** JVM flags of this node, in force from its next start on. */
  public List<String> flags() {
    return flags;
  }

  /** Starts it unless it runs. */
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

  /** From now on, until it is started again, it may end by itself. */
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

  /** SIGKILL, without waiting for the end. */
  public void signalKill() {
    mayEnd();
    ProcessHandle current = process;
    if (current != null) {
      current.destroyForcibly();
    }
  }

  /** SIGKILL; returns when the process is gone. */
  public void kill() {
    signalKill();
    awaitDeath();
  }

  /** Waits for the end after SIGKILL. */
  public void awaitDeath() {
    if (!ends(KILL_LIMIT)) {
      throw new IllegalStateException(this + " did not end within " + KILL_LIMIT);
    }
  }

  /** SIGSTOP: the process stands still with its connections open. */
  public void pause() {
    NodeProcess.signal(running(), "STOP");
  }

  /** SIGCONT. */
  public void resume() {
    if (isRunning()) {
      NodeProcess.signal(running(), "CONT");
    }
  }

  /** SIGTERM, without waiting for the end. */
  public void signalTerm() {
    mayEnd();
    running().destroy();
  }

  /** Waits for the end after SIGTERM; false when it does not come. */
  public boolean awaitStop() {
    return ends(STOP_LIMIT);
  }

  /** SIGTERM; returns when the process has ended by itself. */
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

  /** Removes all data, as if its disk had been replaced; it does not run. */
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

  /** Writes what all its threads do to a file beside its log. */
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

  /** Output of all this node's processes, oldest first. */
  public Path logFile() {
    return place.logFile(spec);
  }

  /** The last lines of the output. */
  public String logTail(int lines) {
    return String.join("\n", new NodeProcess(place, spec).logTail(lines));
  }

  @Override
  public String toString() {
    return spec.title() + " (start " + starts + ")";
  }
}
