import io.ottla.cli.bench.Machine;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load generator of consumers.sh, which describes the options. It runs from source, like KafkaBench. */
@Command(name = "consumers.sh")
public final class ConsumerBench implements Callable<Integer> {
  /** The JVM options that kafka-console-consumer.sh uses by default, without those for JMX. */
  private static final List<String> KAFKA_FLAGS = List.of("-Xmx512M", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
      "-XX:InitiatingHeapOccupancyPercent=35", "-XX:MaxInlineLevel=15",
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");

  @Option(names = "--bootstrap", required = true)
  private String kafkaBootstrap;
  @Option(names = "--version-of-kafka", required = true)
  private String version;
  @Option(names = "--kafka-libs", required = true)
  private Path kafkaLibs;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--launcher", required = true)
  private Path launcher;
  @Option(names = "--url", required = true)
  private URI url;
  @Option(names = "--records")
  private int records = 500_000;
  @Option(names = "--batch")
  private int batch = 500;
  @Option(names = "--partitions")
  private int partitions = 6;
  @Option(names = "--warmup")
  private int warmupSeconds = 30;
  @Option(names = "--rounds")
  private int rounds = 5;

  /** One run of a consumer, which returns its records per second. */
  private record Run(Results table, String row, Plan.Target column, Callable<Double> rate) {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ConsumerBench()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Plan.Target ottla = new Plan.Target("Ottla", Cluster.ottla(launcher, data.resolve("ottla")), Map.of());
    Plan.Target kafka = new Plan.Target("Kafka", Cluster.kafka(kafkaBootstrap, data), Map.of());
    Plan plan = new Plan(List.of(ottla, kafka), partitions, 0, rounds);
    Map<String, String> machine = Machine.described();
    machine.put("Apache Kafka", version);
    machine.put("topic", records + " records of " + Orders.VALUE_BYTES + " bytes in " + partitions + " partitions");
    machine.forEach((name, value) -> System.out.println("* " + name + ": " + value));
    String ottlaTopic = fill(ottla.cluster());
    String kafkaTopic = fill(kafka.cluster());
    HttpReads reads = new HttpReads(url, ottlaTopic, partitions, records);
    reads.warmUp(Duration.ofSeconds(warmupSeconds));
    reads.byOffset();
    ottlaConsume(ottlaTopic, "--group", newGroup());
    long deadline = System.nanoTime() + Duration.ofSeconds(warmupSeconds).toNanos();
    do {
      kafkaPoll(kafkaTopic);
    } while (System.nanoTime() < deadline);

    Plan.Target polls = new Plan.Target("Group poll", ottla.cluster(), Map.of());
    Plan.Target offsets = new Plan.Target("By offset", ottla.cluster(), Map.of());
    Results http = new Results("One HTTP client", List.of(polls, offsets));
    Results printed = new Results("Printed records per second", plan.targets());
    List<Run> runs = new ArrayList<>(List.of(new Run(http, "Records per second", polls, reads::inGroup),
        new Run(http, "Records per second", offsets, reads::byOffset),
        new Run(printed, "Without --group", ottla, () -> ottlaConsume(ottlaTopic)),
        new Run(printed, "Without --group", kafka, () -> kafkaConsume(kafkaTopic)),
        new Run(printed, "With --group", ottla, () -> ottlaConsume(ottlaTopic, "--group", newGroup())),
        new Run(printed, "With --group", kafka, () -> kafkaConsume(kafkaTopic, "--group", newGroup()))));
    for (int round = 0; round < rounds; round++) {
      for (Run run : runs) {
        plan.settle();
        run.table().add(run.row(), run.column(), run.rate().call());
      }
      Collections.reverse(runs);
    }
    http.print();
    printed.print();
    return 0;
  }

  private String fill(Cluster cluster) throws Exception {
    cluster.awaitBrokers();
    String topic = cluster.createTopic(partitions, Map.of());
    Orders.produce(cluster.bootstrapServers(), topic, records, batch);
    return topic;
  }

  /** Consumes the topic in this JVM, which warms up Kafka's brokers faster than console consumers would. */
  private void kafkaPoll(String topic) {
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", kafkaBootstrap,
        "group.id", newGroup(), "auto.offset.reset", "earliest"), new ByteArrayDeserializer(),
        new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
      int count = 0;
      while (count < records && System.nanoTime() < deadline) {
        count += consumer.poll(Duration.ofSeconds(1)).count();
      }
    }
  }

  private static String newGroup() {
    return "bench-" + UUID.randomUUID();
  }

  private double ottlaConsume(String topic, String... options) throws Exception {
    return time("ottla consume", Stream.of(List.of(launcher.toString(), "consume", topic, "--from-beginning",
        "--server", url.toString()), List.of(options)));
  }

  private double kafkaConsume(String topic, String... options) throws Exception {
    return time("Kafka's console consumer", Stream.of(List.of(Cluster.JDK_BIN.resolve("java").toString()), KAFKA_FLAGS,
        List.of("-cp", kafkaLibs + "/*", "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server",
            kafkaBootstrap, "--topic", topic, "--from-beginning", "--max-messages", Integer.toString(records),
            "--timeout-ms", "60000"),
        List.of(options)));
  }

  /** Runs a command that prints to a file, and returns the records per second from its start to its exit. */
  private double time(String name, Stream<List<String>> command) throws IOException, InterruptedException {
    Path output = data.resolve("printed.txt");
    ProcessBuilder builder = new ProcessBuilder(command.flatMap(List::stream).toList()).redirectOutput(output.toFile())
        .redirectError(Redirect.INHERIT);
    long start = System.nanoTime();
    int exitCode = builder.start().waitFor();
    double rate = records * 1e9 / (System.nanoTime() - start);
    if (exitCode != 0) {
      throw new IllegalStateException(name + " exited with " + exitCode);
    }
    Orders.Tally tally = new Orders.Tally(records);
    try (Stream<String> lines = Files.lines(output, StandardCharsets.ISO_8859_1)) {
      lines.forEach(tally::add);
    }
    tally.verify(name);
    Files.delete(output);
    return rate;
  }
}
