package io.ottla.cluster.mirror;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.OrphanGuard;
import io.ottla.cluster.kit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One broker of Apache Kafka 2.1 and its ZooKeeper server, on loopback. */
final class OldKafka implements BeforeAllCallback, AfterAllCallback {
  private final List<Process> processes = new ArrayList<>();
  private String address;
  private Path home;
  private Path jars;
  private OrphanGuard guard;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    jars = ClusterHarness.projectRoot().resolve(".ottla/kafka-clients/kafka-2.1");
    Programs.require(Files.exists(jars.resolve("installed")),
        "Apache Kafka 2.1 is not installed. Run cluster-tests/kafka-clients/install.sh kafka-2.1");
    home = ClusterHarness.place(context.getRequiredTestClass().getSimpleName() + "-kafka");
    ClusterHarness.deleteTree(home);
    Files.createDirectories(home);
    Files.writeString(home.resolve("log4j.properties"), """
        log4j.rootLogger=WARN,out
        log4j.appender.out=org.apache.log4j.ConsoleAppender
        log4j.appender.out.layout=org.apache.log4j.SimpleLayout
        """);
    FreePorts ports = new FreePorts();
    int zookeeperPort = ports.next();
    address = "127.0.0.1:" + ports.next();
    guard = new OrphanGuard();
    launch("zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", """
        clientPortAddress=127.0.0.1
        clientPort=%d
        dataDir=%s
        admin.enableServer=false
        """.formatted(zookeeperPort, home.resolve("zookeeper")));
    launch("broker", "kafka.Kafka", """
        broker.id=1
        listeners=PLAINTEXT://%s
        zookeeper.connect=127.0.0.1:%d
        zookeeper.connection.timeout.ms=60000
        zookeeper.session.timeout.ms=30000
        log.dirs=%s
        auto.create.topics.enable=false
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.min.isr=1
        log.cleaner.enable=false
        """.formatted(address, zookeeperPort, home.resolve("logs")));
  }

  private void launch(String name, String mainClass, String settings) throws IOException {
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-Xmx256m",
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow", "-Dzookeeper.sasl.client=false", "-cp", home + ":" + jars + "/*",
        mainClass, Files.writeString(home.resolve(name + ".properties"), settings).toString())
        .redirectErrorStream(true).redirectOutput(home.resolve(name + ".log").toFile()).start();
    guard.started(process.pid());
    processes.add(process);
  }

  /** The broker may still be starting, and clients retry until it has started. */
  String bootstrapServers() {
    return address;
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (guard != null) {
      for (Process process : processes) {
        process.destroyForcibly().onExit().join();
        guard.ended(process.pid());
      }
      guard.close();
      ClusterHarness.deleteTree(home.resolve("logs"));
      ClusterHarness.deleteTree(home.resolve("zookeeper"));
    }
  }
}
