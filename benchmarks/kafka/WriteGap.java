import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures the longest time between two acknowledgements after a partition's leader has received SIGKILL. The producer
 * sends one record at a time, and its default retry backoff is part of the result.
 */
final class WriteGap {
  private static final Duration OBSERVATION = Duration.ofSeconds(2);

  private WriteGap() {
  }

  static void measure(Plan plan, int kills) throws Exception {
    Results results = new Results("Leader killed", plan.withDefaultSettings());
    for (int kill = 0; kill < kills; kill++) {
      for (Plan.Target target : plan.withDefaultSettings()) {
        results.add("Write gap, ms", target, run(plan, target.cluster()) / 1e6);
      }
    }
    results.print();
  }

  private static long run(Plan plan, Cluster cluster) throws Exception {
    String topic = cluster.createTopic(1, Map.of());
    int leader = cluster.describe(topic).getFirst().leader().id();
    plan.settle();
    long gap;
    try (KafkaProducer<byte[], byte[]> producer = Latency.producer(cluster)) {
      longestGap(producer, topic);
      cluster.kill(leader);
      gap = longestGap(producer, topic);
    }
    cluster.restart(leader);
    cluster.awaitInSync(topic);
    cluster.deleteTopic(topic);
    return gap;
  }

  /** Produces until the observation period has passed since the end of the longest gap. */
  private static long longestGap(KafkaProducer<byte[], byte[]> producer, String topic) throws Exception {
    long longest = 0;
    long last = System.nanoTime();
    long longestEndedAt = last;
    while (last - longestEndedAt < OBSERVATION.toNanos()) {
      producer.send(new ProducerRecord<>(topic, new byte[100])).get();
      long now = System.nanoTime();
      if (now - last > longest) {
        longest = now - last;
        longestEndedAt = now;
      }
      last = now;
    }
    return longest;
  }
}
