package io.ottla.test;

import io.ottla.test.LauncherOutput.Broker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A running Ottla cluster for tests. Its nodes are separate processes that listen on free loopback ports.
 *
 * <pre>{@code
 * try (OttlaCluster ottla = OttlaCluster.singleNode().withSetting("num.partitions", "3").start()) {
 *   properties.put("bootstrap.servers", ottla.bootstrapServers());
 * }
 * }</pre>
 *
 * <p>
 * The nodes and their data are removed by {@link #close}, or else just after this JVM has exited, even if the JVM was
 * killed. This class is thread-safe.
 *
 * @see OttlaExtension
 */
public final class OttlaCluster implements AutoCloseable {
  /** Keeps unclosed clusters reachable, because the garbage collector would release their ports. */
  private static final Set<OttlaCluster> RUNNING = ConcurrentHashMap.newKeySet();

  private final LauncherSession launcher;
  private final PortBlock ports;
  private final List<Broker> brokers;
  private final long startTimeoutSeconds;

  private OttlaCluster(LauncherSession launcher, PortBlock ports, List<Broker> brokers, long startTimeoutSeconds) {
    this.launcher = launcher;
    this.ports = ports;
    this.brokers = brokers;
    this.startTimeoutSeconds = startTimeoutSeconds;
  }

  /** Returns a builder for one process that is both the controller and the broker. Its id is 1. */
  public static Builder singleNode() {
    return new Builder(List.of("dev"));
  }

  /**
   * Returns a builder for three brokers, with the ids 101 to 103, and one separate controller. Topics have three
   * replicas by default, and remain writable while one broker is down.
   */
  public static Builder threeBrokers() {
    return new Builder(List.of("up", "--controllers=1", "--brokers=3"));
  }

  /** Returns the value for a Kafka client's {@code bootstrap.servers}. It lists all brokers. */
  public String bootstrapServers() {
    return brokers.stream().map(Broker::kafkaAddress).collect(Collectors.joining(","));
  }

  /** Returns the base URL of the first broker's REST API, without a trailing slash. */
  public String httpUrl() {
    return brokers.get(0).httpUrl();
  }

  /** Returns the base URL of a broker's REST API. Any broker serves any request. */
  public String httpUrl(int brokerId) {
    return broker(brokerId).httpUrl();
  }

  /** Returns the base URLs of all brokers, in the order of {@link #brokerIds}. */
  public List<String> httpUrls() {
    return brokers.stream().map(Broker::httpUrl).toList();
  }

  /**
   * Returns the value for a serializer's {@code schema.registry.url}. It is the first broker's URL, because some
   * clients accept only one. Every URL of {@link #httpUrls} serves the same registry.
   */
  public String schemaRegistryUrl() {
    return httpUrl();
  }

  /** Returns the ids of all brokers, including stopped brokers. Kafka clients see the same ids. */
  public List<Integer> brokerIds() {
    return brokers.stream().map(Broker::id).toList();
  }

  /** Returns the directory with the log file of each node. It is deleted together with the cluster. */
  public Path logDirectory() {
    return launcher.dataDirectory().resolve("logs");
  }

  /** Kills a broker with SIGKILL, as in a crash. Does nothing if the broker is not running. */
  public synchronized void killBroker(int brokerId) {
    // The grace period limits the wait for a zombie process in a container whose PID 1 does not reap orphans.
    launcher.run("node stop " + broker(brokerId).id() + " --kill --grace 2", "Cannot kill broker " + brokerId);
  }

  /** Stops a broker with a controlled shutdown, which transfers its leaderships. Does nothing if it is not running. */
  public synchronized void stopBroker(int brokerId) {
    launcher.run("node stop " + broker(brokerId).id(), "Cannot stop broker " + brokerId);
  }

  /**
   * Restarts a killed or stopped broker with its data and its ports, and waits until it serves clients. Its replicas
   * may still be catching up. Does nothing if the broker is running.
   */
  public synchronized void startBroker(int brokerId) {
    launcher.run("node start " + broker(brokerId).id() + " --wait " + startTimeoutSeconds,
        "Cannot start broker " + brokerId);
  }

  /** Stops all nodes and deletes their data. Further calls do nothing. */
  @Override
  public synchronized void close() {
    try (ports) {
      launcher.close();
    } finally {
      RUNNING.remove(this);
    }
  }

  private Broker broker(int id) {
    return brokers.stream().filter(broker -> broker.id() == id).findFirst().orElseThrow(
        () -> new IllegalArgumentException("There is no broker " + id + ". The broker ids are " + brokerIds() + "."));
  }

  /** Configures a cluster. Each call of {@link #start} creates a new, empty cluster. */
  public static final class Builder {
    private final List<String> layout;
    private final NodeSettings settings = new NodeSettings();
    private long startTimeoutSeconds = 120;
    private Supplier<Path> java = () -> JavaLocator.ofThisMachine().find();
    private Consumer<Path> unpack = directory -> ServerArchive.unpack(ServerArchive.class.getClassLoader(), directory);

    private Builder(List<String> layout) {
      this.layout = layout;
    }

    /** Sets a node setting, such as {@code num.partitions}, on every node. */
    public Builder withSetting(String name, String value) {
      settings.put(name, value);
      return this;
    }

    /** Sets how long to wait for the cluster, or a restarted broker, to become ready. The default is two minutes. */
    public Builder withStartTimeout(Duration timeout) {
      if (timeout.toSeconds() < 1 || timeout.toSeconds() > Integer.MAX_VALUE) {
        throw new IllegalArgumentException(
            "The start timeout must be between 1 and " + Integer.MAX_VALUE + " seconds, but is " + timeout + ".");
      }
      startTimeoutSeconds = timeout.toSeconds();
      return this;
    }

    /** Replaces the launcher, for this module's tests. */
    Builder withLauncher(Path executable, Consumer<Path> unpacker) {
      java = () -> executable;
      unpack = unpacker;
      return this;
    }

    /**
     * Starts the nodes and waits until they accept requests.
     *
     * @throws IllegalStateException if there is no Java 25, or if a node does not become ready. In the second case, the
     *           message contains the end of the node's log.
     */
    public OttlaCluster start() {
      if (System.getProperty("os.name", "").startsWith("Windows")) {
        throw new IllegalStateException("Ottla's nodes run only on Linux and macOS. On Windows, use OttlaContainer or "
            + "run the tests in WSL.");
      }
      Path executable = java.get();
      PortBlock ports = PortBlock.reserve();
      try {
        return start(executable, ports);
      } catch (RuntimeException e) {
        ports.close();
        throw e;
      }
    }

    private OttlaCluster start(Path executable, PortBlock ports) {
      List<String> command = new ArrayList<>(layout);
      command.addAll(List.of("--json", "--base-port=" + ports.basePort(), "--wait=" + startTimeoutSeconds));
      command.addAll(settings.arguments("--set="));
      LauncherSession launcher = LauncherSession.open(executable, command);
      try {
        unpack.accept(launcher.directory());
        List<Broker> brokers = LauncherOutput.brokers(launcher.run(LauncherSession.START, "Ottla did not start"));
        OttlaCluster cluster = new OttlaCluster(launcher, ports, brokers, startTimeoutSeconds);
        RUNNING.add(cluster);
        return cluster;
      } catch (RuntimeException e) {
        try (launcher) {
          throw e;
        }
      }
    }
  }
}
