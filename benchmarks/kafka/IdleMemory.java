import io.ottla.cli.bench.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartitionInfo;

/** Measures the memory of all brokers of a cluster with and without idle consumers, and the CPU time they cause. */
final class IdleMemory {
  private static final double MIB = 1 << 20;

  private IdleMemory() {
  }

  static void measure(Plan plan, int count) throws Exception {
    Results results = new Results("Sum of all brokers", plan.withDefaultSettings());
    for (Plan.Target target : plan.withDefaultSettings()) {
      Cluster cluster = target.cluster();
      String topic = cluster.createTopic(plan.partitions(), Map.of());
      // The first consumer creates the offsets topic, whose memory is not a cost of each consumer.
      stop(start(cluster, topic, 1));
      cluster.awaitInSync("__consumer_offsets");
      plan.settle();
      List<Long> brokers = cluster.brokerPids();
      results.add("Resident memory without consumers, MiB", target, residentBytes(brokers) / MIB);
      long heapBefore = liveHeapBytes(brokers);
      results.add("Live heap without consumers, MiB", target, heapBefore / MIB);

      List<IdleConsumer> consumers = start(cluster, topic, count);
      Duration period = Duration.ofMillis(Math.round(2_000 * plan.seconds()));
      Thread.sleep(period);
      Duration cpu = cluster.cpuTime();
      Thread.sleep(period);
      double cpuPercent = 100.0 * cluster.cpuTime().minus(cpu).toNanos() / period.toNanos();
      String with = " with " + count + " idle consumers, ";
      results.add("Resident memory" + with + "MiB", target, residentBytes(brokers) / MIB);
      long heap = liveHeapBytes(brokers);
      results.add("Live heap" + with + "MiB", target, heap / MIB);
      results.add("Live heap per consumer, KiB", target, (heap - heapBefore) / 1024.0 / count);
      results.add("CPU time of the cluster" + with + "% of one core", target, cpuPercent);
      stop(consumers);
      cluster.deleteTopic(topic);
    }
    results.print();
  }

  /** Starts groups that have one consumer per partition, and waits until every consumer has joined and fetched. */
  private static List<IdleConsumer> start(Cluster cluster, String topic, int count) throws Exception {
    List<TopicPartitionInfo> partitions = cluster.describe(topic);
    List<IdleConsumer> consumers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      consumers.add(new IdleConsumer(topic + "-" + i / partitions.size(), topic,
          partitions.get(i % partitions.size())));
      Thread.sleep(2); // A burst of connections would overflow the listen backlog.
    }
    Cluster.await("all consumers have joined", () -> consumers.stream().allMatch(IdleConsumer::isReady));
    return consumers;
  }

  private static void stop(List<IdleConsumer> consumers) throws Exception {
    consumers.forEach(IdleConsumer::stop);
    for (IdleConsumer consumer : consumers) {
      consumer.awaitStop();
    }
  }

  private static long residentBytes(List<Long> pids) {
    return pids.stream().mapToLong(Machine::residentBytes).sum();
  }

  /** A class histogram runs a full garbage collection first, and its last line has the total size. */
  static long liveHeapBytes(List<Long> pids) throws Exception {
    long bytes = 0;
    for (long pid : pids) {
      String histogram = Cluster.run(Cluster.JDK_BIN.resolve("jcmd").toString(), Long.toString(pid),
          "GC.class_histogram").strip();
      bytes += Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
    return bytes;
  }
}
