import io.ottla.cli.bench.Machine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load generator of kafka-protocol.sh, which describes the options. It runs from source, like KafkaBench. */
@Command(name = "kafka-protocol.sh")
public final class ProtocolBench implements Callable<Integer> {
  /** The parts in the order in which they run. Memory is first, because heaps do not shrink after a load. */
  enum Part {
    MEMORY,
    THROUGHPUT,
    LATENCY,
    FAILOVER
  }

  @Option(names = "--bootstrap", required = true)
  private String kafkaBootstrap;
  @Option(names = "--version-of-kafka", required = true)
  private String version;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--launcher", required = true)
  private Path launcher;
  @Option(names = "--parts", split = ",")
  private List<Part> parts = List.of(Part.values());
  @Option(names = "--quick")
  private boolean quick;
  @Option(names = "--seconds")
  private Double seconds;
  @Option(names = "--rounds")
  private Integer rounds;
  @Option(names = "--warmup")
  private Integer warmup;
  @Option(names = "--kills")
  private Integer kills;
  @Option(names = "--sizes", split = ",")
  private List<Integer> sizes = List.of(100, 1024);
  @Option(names = "--partitions")
  private int partitions = 6;
  @Option(names = "--rate")
  private int rate = 500;
  @Option(names = "--idle-consumers")
  private int idleConsumers = 2_000;
  @Option(names = "--producer")
  private List<String> producerSettings = new ArrayList<>();

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ProtocolBench()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  private <T> T orDefault(T given, T usual, T ifQuick) {
    return given != null ? given : quick ? ifQuick : usual;
  }

  @Override
  public Integer call() throws Exception {
    Cluster ottla = Cluster.ottla(launcher, data.resolve("ottla"));
    Cluster kafka = Cluster.kafka(kafkaBootstrap, data);
    List<Cluster> clusters = List.of(ottla, kafka);
    Plan plan = new Plan(List.of(new Plan.Target("Ottla", ottla, Map.of()), new Plan.Target("Kafka", kafka, Map.of()),
        new Plan.Target("Kafka, flush.messages=1", kafka, Map.of("flush.messages", "1"))), partitions,
        orDefault(seconds, 5.0, 3.0), orDefault(rounds, 7, 3));
    Map<String, String> machine = Machine.described();
    machine.put("fsync", Machine.flushMicros(data) + " µs (4 KiB, median)");
    machine.put("Apache Kafka", version);
    machine.put("topics", partitions + " partitions, replication factor 3, min.insync.replicas=2");
    machine.put("runs", plan.rounds() + " rounds of " + plan.seconds() + " s");
    machine.forEach((name, value) -> System.out.println("* " + name + ": " + value));
    for (Cluster cluster : clusters) {
      cluster.awaitBrokers();
    }
    if (parts.contains(Part.MEMORY)) {
      IdleMemory.measure(plan, idleConsumers);
    }
    Throughput throughput = new Throughput(plan, sizes, producerSettings);
    if (parts.contains(Part.THROUGHPUT) || parts.contains(Part.LATENCY)) {
      throughput.warmUp(orDefault(warmup, 60, 15));
    }
    if (parts.contains(Part.THROUGHPUT)) {
      throughput.measure();
    }
    if (parts.contains(Part.LATENCY)) {
      Latency.measure(plan, rate);
    }
    if (parts.contains(Part.FAILOVER)) {
      WriteGap.measure(plan, orDefault(kills, 3, 1));
    }
    return 0;
  }
}
