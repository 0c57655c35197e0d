import io.ottla.cli.bench.Machine;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load generator of transactions.sh, which describes the options. It runs from source, like KafkaBench. */
@Command(name = "transactions.sh")
public final class TransactionBench implements Callable<Integer> {
  @Option(names = "--bootstrap", required = true)
  private String kafkaBootstrap;
  @Option(names = "--version-of-kafka", required = true)
  private String version;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--launcher", required = true)
  private Path launcher;
  @Option(names = "--url", required = true, split = ",")
  private List<URI> urls;
  @Option(names = "--producers", split = ",")
  private List<Integer> producers = List.of(1, 16);
  @Option(names = "--records")
  private int records = 2;
  @Option(names = "--size")
  private int size = 100;
  @Option(names = "--partitions")
  private int partitions = 6;
  @Option(names = "--seconds")
  private double seconds = 5;
  @Option(names = "--rounds")
  private int rounds = 5;
  @Option(names = "--warmup")
  private int warmup = 45;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new TransactionBench()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (rounds < 1 || records < 1 || Collections.min(producers) < 1 || !(seconds > 0)) {
      throw new IllegalArgumentException("--rounds, --records, --producers and --seconds must be positive");
    }
    Map<String, String> setting = Machine.described();
    setting.put("fsync", Machine.flushMicros(data) + " µs (4 KiB, median)");
    setting.put("Apache Kafka", version);
    setting.put("topics", partitions + " partitions, replication factor 3");
    setting.put("transactions", records + " records of " + size + " bytes");
    setting.put("runs", rounds + " rounds of " + seconds + " s");
    setting.forEach((name, value) -> System.out.println("* " + name + ": " + value));

    Plan.Target ottla = new Plan.Target("Ottla", Cluster.ottla(launcher, data.resolve("ottla")), Map.of());
    Plan.Target kafka = new Plan.Target("Kafka", Cluster.kafka(kafkaBootstrap, data), Map.of());
    Plan.Target http = new Plan.Target("Ottla, HTTP", ottla.cluster(), Map.of());
    Plan plan = new Plan(List.of(ottla, kafka, http), partitions, seconds, rounds);
    Map<Plan.Target, TransactionLoad> loads =
        Map.of(ottla, load(ottla, (topic, number) -> new TransactionClient.Java(ottla.cluster(), topic, number)),
            kafka, load(kafka, (topic, number) -> new TransactionClient.Java(kafka.cluster(), topic, number)),
            http, load(http, (topic, number) -> new TransactionClient.Http(urls.get(number % urls.size()), topic)));
    for (Plan.Target target : plan.targets()) {
      for (int count : producers) {
        System.err.printf("%s: warming up with %s: %,.0f%n", target.name(), label(count),
            loads.get(target).run(count, (double) warmup / producers.size()).rate());
      }
    }
    measure(plan, loads, List.of(ottla, kafka), List.of(http, kafka));
    System.out.println();
    for (Plan.Target target : plan.targets()) {
      System.out.printf("* %s: each of %,d transactions was read once%n", target.name(), loads.get(target).verify());
    }
    return 0;
  }

  private TransactionLoad load(Plan.Target target, TransactionClient.Factory clients) throws Exception {
    target.cluster().awaitBrokers();
    return new TransactionLoad(target.cluster(), partitions, records, size, clients);
  }

  /** Prints one table for each pair of targets. An atomic write is a single request, so it has no separate commit. */
  private void measure(Plan plan, Map<Plan.Target, TransactionLoad> loads, List<Plan.Target> javaPair,
      List<Plan.Target> httpPair) throws Exception {
    Results java = new Results("Java producer", javaPair);
    Results http = new Results("Atomic write", httpPair);
    for (int round = 0; round < plan.rounds(); round++) {
      for (int count : producers) {
        for (Plan.Target target : plan.inRound(round)) {
          plan.settle();
          TransactionLoad.Run run = loads.get(target).run(count, plan.seconds());
          List<Results> tables = new ArrayList<>();
          if (javaPair.contains(target)) {
            tables.add(java);
          }
          if (httpPair.contains(target)) {
            tables.add(http);
          }
          for (Results table : tables) {
            table.add(label(count) + ", transactions/s", target, run.rate());
            addLatency(table, label(count) + ", whole transaction", target, run.transactionNanos());
            if (table == java) {
              addLatency(table, label(count) + ", commit", target, run.commitNanos());
            }
            table.add(label(count) + ", cluster CPU per transaction (ms)", target, run.cpuMs());
          }
        }
      }
    }
    java.print();
    http.print();
  }

  private static void addLatency(Results table, String row, Plan.Target target, Histogram nanos) {
    table.add(row + ", p50 (ms)", target, nanos.getValueAtPercentile(50) / 1e6);
    table.add(row + ", p99 (ms)", target, nanos.getValueAtPercentile(99) / 1e6);
  }

  private static String label(int producers) {
    return producers + (producers == 1 ? " producer" : " producers");
  }
}
