import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures throughput with Kafka's ProducerPerformance and ConsumerPerformance. Each run fills a new topic and then
 * consumes it. The tools run in this JVM, so that the warm-up applies to the client's code too. They take a number of
 * records instead of a duration, so each run derives its number from the rate of the previous run.
 */
final class Throughput {
  private static final long FIRST_RUN_BYTES = 2 << 20;
  private static final long MAX_RUN_BYTES = 1 << 30;
  private static final Pattern PRODUCED = Pattern.compile("(\\d+) records sent, ([\\d.]+) records/sec .* 99th");
  private static final Pattern CONSUMED = Pattern.compile("\\d{4}-[\\d: -]+, .*");
  private static final int CONSUMED_COLUMN = 4;
  /** The column fetch.nMsg.sec, which excludes the time to join the group. */
  private static final int FETCH_RATE_COLUMN = 9;

  private record Workload(Plan.Target target, int size) {}

  /** The rates are records per second. The CPU times are those of the producer's run. */
  private record Run(double produceRate, double consumeRate, double cpuMicrosPerRecord, double otherClusterPercent) {}

  private final Plan plan;
  private final List<Integer> sizes;
  private final List<String> producerSettings;
  private final Map<Workload, Double> rates = new HashMap<>();

  Throughput(Plan plan, List<Integer> sizes, List<String> producerSettings) {
    this.plan = plan;
    this.sizes = sizes;
    this.producerSettings = producerSettings;
    Locale.setDefault(Locale.ROOT); // The tools format their numbers for the default locale.
  }

  /** Runs all workloads of each cluster in turn for about the given time, and at least once. */
  void warmUp(int seconds) throws Exception {
    for (Plan.Target server : plan.withDefaultSettings()) {
      System.err.println(server.name() + ": warming up");
      List<Plan.Target> targets = plan.targets().stream().filter(one -> one.cluster() == server.cluster()).toList();
      double runSeconds = Math.min(plan.seconds(), seconds / (4.0 * targets.size() * sizes.size()));
      long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      do {
        for (Plan.Target target : targets) {
          for (int size : sizes) {
            run(new Workload(target, size), runSeconds, false);
          }
        }
      } while (System.nanoTime() < deadline);
    }
  }

  void measure() throws Exception {
    Results throughput = new Results("Records per second", plan.targets());
    Results cpu = new Results("CPU time while producing", plan.targets());
    for (int round = 0; round < plan.rounds(); round++) {
      for (int size : sizes) {
        for (Plan.Target target : plan.inRound(round)) {
          Run run = run(new Workload(target, size), plan.seconds(), true);
          throughput.add("Produce, " + size + " bytes", target, run.produceRate());
          throughput.add("Consume, " + size + " bytes", target, run.consumeRate());
          cpu.add("Cluster, µs per record of " + size + " bytes", target, run.cpuMicrosPerRecord());
          cpu.add("The idle cluster, % of one core", target, run.otherClusterPercent());
        }
      }
    }
    throughput.print();
    cpu.print();
  }

  private Run run(Workload workload, double seconds, boolean measured) throws Exception {
    Cluster cluster = workload.target().cluster();
    Cluster other = plan.targets().stream().map(Plan.Target::cluster).filter(one -> one != cluster).findFirst()
        .orElseThrow();
    long bytes = rates.containsKey(workload) ? (long) (rates.get(workload) * seconds * workload.size()) : 0;
    long records = Math.clamp(bytes, FIRST_RUN_BYTES, MAX_RUN_BYTES) / workload.size();
    String topic = cluster.createTopic(plan.partitions(), workload.target().topicSettings());
    if (measured) {
      plan.settle();
    }
    Duration cpu = cluster.cpuTime();
    Duration otherCpu = other.cpuTime();
    long start = System.nanoTime();
    double produceRate = produce(cluster, topic, records, workload.size());
    double otherPercent = 100.0 * other.cpuTime().minus(otherCpu).toNanos() / (System.nanoTime() - start);
    double cpuMicros = cluster.cpuTime().minus(cpu).toNanos() / 1e3 / records;
    rates.put(workload, produceRate);
    if (measured) {
      plan.settle();
    }
    double consumeRate = consume(cluster, topic, records);
    cluster.deleteTopic(topic);
    return new Run(produceRate, consumeRate, cpuMicros, otherPercent);
  }

  private double produce(Cluster cluster, String topic, long records, int size) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--bootstrap-server", cluster.bootstrapServers(), "--topic", topic,
        "--num-records", Long.toString(records), "--record-size", Integer.toString(size), "--throughput", "-1",
        "--command-property", "acks=all"));
    arguments.addAll(producerSettings);
    String output = runTool("ProducerPerformance", arguments);
    Matcher total = PRODUCED.matcher(output);
    if (!total.find() || Long.parseLong(total.group(1)) != records) {
      throw new IllegalStateException("Not all of " + records + " records were acknowledged:\n" + output);
    }
    return Double.parseDouble(total.group(2));
  }

  private static double consume(Cluster cluster, String topic, long records) throws Exception {
    String output = runTool("ConsumerPerformance", List.of("--bootstrap-server", cluster.bootstrapServers(), "--topic",
        topic, "--group", topic, "--num-records", Long.toString(records), "--timeout", "60000", "--hide-header"));
    String[] columns = output.lines().filter(CONSUMED.asMatchPredicate()).findFirst().orElse("").split(", ");
    if (columns.length <= FETCH_RATE_COLUMN || Long.parseLong(columns[CONSUMED_COLUMN]) != records) {
      throw new IllegalStateException("The consumer did not receive exactly " + records + " records:\n" + output);
    }
    return Double.parseDouble(columns[FETCH_RATE_COLUMN]);
  }

  /** Calls the tool by reflection, because the build compiles this file without Kafka's tools. */
  private static String runTool(String name, List<String> arguments) throws ReflectiveOperationException {
    PrintStream console = System.out;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      Class.forName("org.apache.kafka.tools." + name).getMethod("main", String[].class).invoke(null,
          (Object) arguments.toArray(String[]::new));
    } finally {
      System.setOut(console);
    }
    return output.toString(StandardCharsets.UTF_8);
  }
}
