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
  enum Part {
    HTTP,
    SHARE,
    ORDERED
  }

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
  @Option(names = "--parts", split = ",")
  private List<Part> parts = List.of(Part.values());
  @Option(names = "--keys")
  private int keys = 1_000;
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
    System.exit(new CommandLine(new QueueBench()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (rounds < 1 || workers < 1 || waiting < 1 || keys < 1 || !(seconds > 0)) {
      throw new IllegalArgumentException("--rounds, --workers, --waiting, --keys and --seconds must be positive");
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
      if (parts.contains(Part.HTTP) || parts.contains(Part.SHARE)) {
        compare(ottla);
      }
      if (parts.contains(Part.ORDERED)) {
        compareOrderings(ottla);
      }
    }
    return 0;
  }

  private void compare(Cluster ottla) throws Exception {
    Cluster kafka = Cluster.kafka(kafkaBootstrap, data);
    kafka.awaitBrokers();
    if (parts.contains(Part.HTTP)) {
      SequencedMap<Plan.Target, WorkQueue> queues = new LinkedHashMap<>();
      queues.put(target("Ottla", ottla), new HttpQueue(urls, new Backlog(ottla, partitions, size)));
      queues.put(target("Kafka, commitSync", kafka), shareGroup(kafka, ShareGroup.Mode.SYNC, true));
      queues.put(target("Kafka, next poll", kafka), shareGroup(kafka, ShareGroup.Mode.NEXT_POLL, true));
      measure("HTTP workers", queues, warmup);
    }
    if (parts.contains(Part.SHARE)) {
      for (ShareGroup.Mode mode : ShareGroup.Mode.values()) {
        SequencedMap<Plan.Target, WorkQueue> queues = new LinkedHashMap<>();
        queues.put(target("Ottla", ottla), shareGroup(ottla, mode, false));
        queues.put(target("Kafka", kafka), shareGroup(kafka, mode, true));
        // The first comparison also warms the clusters up for the others.
        measure("Share consumers, " + mode.title, queues, mode == ShareGroup.Mode.DEFAULT ? warmup : 0);
      }
    }
  }

  private void compareOrderings(Cluster ottla) throws Exception {
    SequencedMap<Plan.Target, WorkQueue> queues = new LinkedHashMap<>();
    queues.put(target("Ordered", ottla), new HttpQueue(urls, new Backlog(ottla, partitions, size, keys), "key"));
    queues.put(target("Unordered", ottla), new HttpQueue(urls, new Backlog(ottla, partitions, size, keys), "none"));
    measure("HTTP workers with " + keys + " keys", queues, warmup);
  }

  private static Plan.Target target(String name, Cluster cluster) {
    return new Plan.Target(name, cluster, Map.of());
  }

  private ShareGroup shareGroup(Cluster cluster, ShareGroup.Mode mode, boolean rebalances) throws Exception {
    return new ShareGroup(cluster, new Backlog(cluster, partitions, size), mode, rebalances);
  }

  private void measure(String title, SequencedMap<Plan.Target, WorkQueue> queues, int warmupSeconds) throws Exception {
    Plan plan = new Plan(List.copyOf(queues.keySet()), partitions, seconds, rounds);
    QueueThroughput throughput = new QueueThroughput(plan, queues, batches, workers);
    throughput.warmUp(warmupSeconds);
    throughput.measure(title);
  }
}
