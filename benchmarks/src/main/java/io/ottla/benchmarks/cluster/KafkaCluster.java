package io.ottla.benchmarks.cluster;

import io.ottla.cli.local.NodeProcess;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** An Apache Kafka cluster with three controllers and three brokers. */
public final class KafkaCluster extends Cluster {
  private static final List<Integer> CONTROLLERS = List.of(1, 2, 3);
  private static final List<Integer> BROKERS = List.of(101, 102, 103);
  /** The flags of Kafka's start script, without those for JMX. */
  private static final List<String> FLAGS = List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
      "-XX:InitiatingHeapOccupancyPercent=35", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
  private static final String SETTINGS = """
      controller.listener.names=CONTROLLER
      default.replication.factor=3
      min.insync.replicas=2
      # Kafka deletes the files of a deleted topic promptly, instead of during a later measurement.
      log.segment.delete.delay.ms=500
      group.initial.rebalance.delay.ms=0
      # A share group may shorten its heartbeat interval, so that its members get their assignments sooner.
      group.share.min.heartbeat.interval.ms=200
      """;

  private final String classPath;
  private final Path directory;
  private final int basePort;
  private final List<String> heap;

  /**
   * Prepares a cluster without starting it.
   *
   * @param basePort the port before the six ports of the nodes
   * @param formatted a directory that keeps the formatted storage for later clusters, because formatting is slow
   */
  public KafkaCluster(Path jars, Path directory, Path formatted, int basePort, List<String> heap) throws Exception {
    super("Kafka", BROKERS.stream().map(id -> port(basePort, id)).toList(), CONTROLLERS, BROKERS);
    this.classPath = jars + "/*";
    this.directory = directory;
    this.basePort = basePort;
    this.heap = heap;
    for (int id : Stream.concat(CONTROLLERS.stream(), BROKERS.stream()).toList()) {
      if (!Ports.isFree(port(basePort, id))) {
        throw new BenchmarkFailure("Port " + port(basePort, id) + " is in use. Choose others with --base-port.");
      }
      configure(id);
      Path copy = formatted.resolve(nodeData(id).getFileName());
      if (Files.exists(copy)) {
        FileSystemUtils.copyRecursively(copy, nodeData(id));
      } else {
        Processes.run(Processes.JAVA, "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath,
            "kafka.tools.StorageTool", "format", "--cluster-id", "4L6g3nShT-eMCtK--X86sw", "--config",
            settingsFile(id).toString());
        FileSystemUtils.copyRecursively(nodeData(id), copy);
      }
    }
  }

  /** Returns the directory with the jars of Kafka's server. Maven downloads each version once. */
  public static Path jars(Path root, String version) throws Exception {
    Path jars = root.resolve(".ottla/kafka-" + version);
    if (!Files.exists(jars)) {
      System.err.println("Downloading Apache Kafka " + version);
      Path draft = root.resolve(".ottla/kafka-" + version + ".new");
      FileSystemUtils.deleteRecursively(draft);
      Path pom = Files.createDirectories(draft).resolve("pom.xml");
      try (InputStream in = KafkaCluster.class.getResourceAsStream("kafka-server.xml")) {
        Files.copy(Objects.requireNonNull(in), pom);
      }
      Processes.run("mvn", "-q", "-B", "-f", pom.toString(), "dependency:copy-dependencies",
          "-Dkafka.version=" + version, "-DincludeScope=runtime", "-DoutputDirectory=" + draft);
      Files.move(draft, jars);
    }
    return jars;
  }

  private static int port(int basePort, int id) {
    return basePort + (CONTROLLERS.contains(id) ? id : CONTROLLERS.size() + 1 + BROKERS.indexOf(id));
  }

  private String address(int id) {
    return NodeSpec.HOST + ":" + port(basePort, id);
  }

  private Path settingsFile(int id) {
    return directory.resolve(id + ".properties");
  }

  private void configure(int id) throws IOException {
    boolean controller = CONTROLLERS.contains(id);
    Files.write(settingsFile(id), List.of("node.id=" + id, "process.roles=" + (controller ? "controller" : "broker"),
        "listeners=" + (controller ? "CONTROLLER" : "PLAINTEXT") + "://" + address(id), "log.dirs=" + nodeData(id),
        "controller.quorum.voters="
            + CONTROLLERS.stream().map(voter -> voter + "@" + address(voter)).collect(Collectors.joining(",")),
        SETTINGS));
  }

  @Override
  Path nodeData(int nodeId) {
    return directory.resolve("node-" + nodeId);
  }

  @Override
  void configureTls(Tls tls) throws IOException {
    for (int id : BROKERS) {
      Files.write(settingsFile(id), tls.kafkaSettings(), StandardOpenOption.APPEND);
    }
  }

  @Override
  ProcessHandle spawn(int nodeId, List<String> launcher) throws IOException {
    // Linux can share CPU time by process session, and each of Ottla's nodes has its own too.
    List<String> command = Stream.of(NodeProcess.newSession(), launcher, List.of(Processes.JAVA), heap, FLAGS,
        List.of("-cp", classPath, "kafka.Kafka", settingsFile(nodeId).toString())).flatMap(List::stream).toList();
    return new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(directory.resolve(nodeId + ".log").toFile())).start().toHandle();
  }

  @Override
  public int internalPort(int brokerId) {
    return port(basePort, brokerId);
  }
}
