package io.ottla.benchmarks.kafka;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.load.Percentiles;
import io.ottla.benchmarks.report.Table;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** The end-to-end latency from a producer to a consumer, with one record in flight at a time. */
public final class Latency {
  private static final int RECORD_BYTES = 100;

  private Latency() {
  }

  public static Table measure(Lab lab) throws Exception {
    try (Topic ottla = lab.ottla().createTopic();
        Topic kafka = lab.rival().createTopic()) {
      Rounds<Percentiles> rounds =
          lab.alternate("Latency", 0.2, List.of(seconds -> run(ottla, seconds), seconds -> run(kafka, seconds)));
      return Table.besideKafka().compare("End-to-end latency, p50 (ms)", rounds.lowerIsBetter(Percentiles::p50))
          .compare("End-to-end latency, p99 (ms)", rounds.lowerIsBetter(Percentiles::p99));
    }
  }

  private static Percentiles run(Topic topic, double seconds) {
    try (KafkaProducer<byte[], byte[]> producer = topic.producer(Map.of("linger.ms", 0));
        KafkaConsumer<byte[], byte[]> consumer = topic.consumer(Map.of())) {
      consumer.endOffsets(topic.partitions()).forEach(consumer::seek);
      int number = 0;
      while (number < Topic.PARTITIONS) { // These records open the connections.
        roundTrip(topic, producer, consumer, number++);
      }
      Histogram nanos = new Histogram(3);
      long deadline = Wait.deadline(seconds);
      do {
        nanos.recordValue(roundTrip(topic, producer, consumer, number++));
      } while (System.nanoTime() < deadline);
      return Percentiles.of(nanos);
    }
  }

  private static long roundTrip(Topic topic, KafkaProducer<byte[], byte[]> producer,
      KafkaConsumer<byte[], byte[]> consumer, int number) {
    byte[] value = ByteBuffer.allocate(RECORD_BYTES).putInt(number).array();
    long start = System.nanoTime();
    Future<RecordMetadata> ack =
        producer.send(new ProducerRecord<>(topic.name(), number % Topic.PARTITIONS, null, value));
    ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMinutes(1));
    long nanos = System.nanoTime() - start;
    Wait.result(ack);
    if (records.count() != 1 || !Arrays.equals(records.iterator().next().value(), value)) {
      throw new BenchmarkFailure("The consumer received " + records.count() + " records instead of record " + number);
    }
    return nanos;
  }
}
