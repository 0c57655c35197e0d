import io.ottla.cli.bench.Machine;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load generator of queues.sh, which describes the options. It runs from source, like KafkaBench. */
@Command(name = "queues.sh")
public final class QueueBench implements Callable<Integer> {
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
  @Option(names = "--size")
  private int size = 100;
  @Option(names = "--partitions")
  private int partitions = 6;
  @Option(names = "--batches", split = ",")
  private List<Integer> batches = List.of(1, 100);
  @Option(names = "--workers")
  private int workers = 24;
  @Option(names = "--seconds")
  private double seconds = 3;
  @Option(names = "--rounds")
  private int rounds = 5;
  @Option(names = "--warmup")
  private int warmup = 45;
  @Option(names = "--memory")
  private boolean memory;
  @Option(names = "--backlog")
  private int backlog = 10_000_000;
  @Option(names = "--waiting")
  private int waiting = 2_000;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new QueueBench()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (rounds < 1 || workers < 1 || waiting < 1 || !(seconds > 0)) {
      throw new IllegalArgumentException("--rounds, --workers, --waiting and --seconds must be positive");
    }
    Map<String, String> setting = Machine.described();
    setting.put("fsync", Machine.flushMicros(data) + " µs (4 KiB, median)");
    setting.put("topics", partitions + " partitions, replication factor 3, messages of " + size + " bytes");
    if (!memory) {
      setting.put("Apache Kafka", version);
      setting.put("runs", rounds + " rounds of about " + seconds + " s with " + workers + " workers");
    }
    setting.forEach((name, value) -> System.out.println("* " + name + ": " + value));
    Cluster ottla = Cluster.ottla(launcher, data.resolve("ottla"));
    ottla.awaitBrokers();
    if (memory) {
      new QueueMemory(ottla, urls, new Backlog(ottla, partitions, size)).measure(backlog, waiting);
    } else {
      compare(ottla);
    }
    return 0;
  }

  private void compare(Cluster ottla) throws Exception {
    Cluster kafka = Cluster.kafka(kafkaBootstrap, data);
    kafka.awaitBrokers();
    SequencedMap<Plan.Target, WorkQueue> queues = new LinkedHashMap<>();
    queues.put(new Plan.Target("Ottla", ottla, Map.of()), new HttpQueue(urls, new Backlog(ottla, partitions, size)));
    queues.put(new Plan.Target("Kafka, commitSync", kafka, Map.of()),
        new ShareGroup(kafka, new Backlog(kafka, partitions, size), ShareGroup.Commit.SYNC));
    queues.put(new Plan.Target("Kafka, next poll", kafka, Map.of()),
        new ShareGroup(kafka, new Backlog(kafka, partitions, size), ShareGroup.Commit.NEXT_POLL));
    Plan plan = new Plan(List.copyOf(queues.keySet()), partitions, seconds, rounds);
    QueueThroughput throughput = new QueueThroughput(plan, queues, batches, workers);
    throughput.warmUp(warmup);
    throughput.measure();
  }
}
