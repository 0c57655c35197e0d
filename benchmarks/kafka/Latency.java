import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the end-to-end latency from a producer to a consumer under an open-loop load. Each record carries the time
 * at which it was due, so a stall counts for every record that it delays (no coordinated omission).
 */
final class Latency {
  private static final int RECORD_BYTES = 100;
  /** The first second of each run opens the connections and is not counted. */
  private static final int SKIPPED_SECONDS = 1;

  private Latency() {
  }

  static void measure(Plan plan, int rate) throws Exception {
    Results results = new Results("End-to-end latency at " + rate + " records/s, ms", plan.targets());
    for (Plan.Target target : plan.targets()) {
      run(plan, target, rate); // The throughput runs do not warm up the code for small batches.
    }
    for (int round = 0; round < plan.rounds(); round++) {
      for (Plan.Target target : plan.inRound(round)) {
        Histogram nanos = run(plan, target, rate);
        results.add("p50", target, nanos.getValueAtPercentile(50) / 1e6);
        results.add("p99", target, nanos.getValueAtPercentile(99) / 1e6);
      }
    }
    results.print();
  }

  static KafkaProducer<byte[], byte[]> producer(Cluster cluster) {
    return new KafkaProducer<>(Map.of("bootstrap.servers", cluster.bootstrapServers(), "acks", "all", "linger.ms", 0),
        new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static Histogram run(Plan plan, Plan.Target target, int rate) throws Exception {
    String topic = target.cluster().createTopic(plan.partitions(), target.topicSettings());
    List<TopicPartition> partitions = IntStream.range(0, plan.partitions())
        .mapToObj(partition -> new TopicPartition(topic, partition)).toList();
    long records = (long) ((SKIPPED_SECONDS + plan.seconds()) * rate);
    Histogram nanos = new Histogram(3);
    plan.settle();
    try (KafkaProducer<byte[], byte[]> producer = producer(target.cluster());
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
            Map.of("bootstrap.servers", target.cluster().bootstrapServers()), new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      consumer.partitionsFor(topic);
      producer.partitionsFor(topic);
      long start = System.nanoTime();
      Future<?> sending = thread.submit(() -> send(producer, partitions, records, rate, start));
      for (long received = 0; received < records;) {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMinutes(1));
        long now = System.nanoTime();
        if (polled.isEmpty()) {
          sending.get();
          throw new IllegalStateException("The consumer received only " + received + " of " + records + " records.");
        }
        received += polled.count();
        for (ConsumerRecord<byte[], byte[]> record : polled) {
          long due = ByteBuffer.wrap(record.value()).getLong();
          if (due - start >= Duration.ofSeconds(SKIPPED_SECONDS).toNanos()) {
            nanos.recordValue(now - due);
          }
        }
      }
    }
    target.cluster().deleteTopic(topic);
    return nanos;
  }

  private static void send(KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions, long records,
      int rate, long start) {
    for (long number = 0; number < records; number++) {
      long due = start + number * 1_000_000_000L / rate;
      for (long early; (early = due - System.nanoTime()) > 0;) {
        LockSupport.parkNanos(early);
      }
      TopicPartition partition = partitions.get((int) (number % partitions.size()));
      producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null,
          ByteBuffer.allocate(RECORD_BYTES).putLong(due).array()));
    }
  }
}
