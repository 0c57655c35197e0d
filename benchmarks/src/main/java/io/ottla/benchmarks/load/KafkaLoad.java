package io.ottla.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.cli.bench.SampleRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/** Produces sample records to a topic with Kafka's Java producer. Closing it also deletes the topic. */
public final class KafkaLoad implements AutoCloseable {
  /** The settings for throughput with large records. */
  public static final Map<String, Object> LARGE_BATCHES = Map.of("batch.size", 256 * 1024, "linger.ms", 10);
  private static final int SAMPLES = 10_000;
  private static final int RECORDS_PER_CHECK = 100;

  private final Topic topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final List<ProducerRecord<byte[], byte[]>> samples;

  public KafkaLoad(Topic topic, Map<String, ?> settings, List<ProducerRecord<byte[], byte[]>> samples) {
    this.topic = topic;
    this.producer = topic.producer(settings);
    this.samples = samples;
  }

  /** Returns a load with the values of {@code ottla bench}: JSON objects that consist mostly of random letters. */
  public static KafkaLoad unkeyed(Topic topic, Map<String, ?> settings, int valueBytes) {
    SampleRecords source = new SampleRecords(valueBytes, 1);
    return new KafkaLoad(topic, settings, Stream.generate(
        () -> new ProducerRecord<byte[], byte[]>(topic.name(), source.value().getBytes(UTF_8))).limit(SAMPLES)
        .toList());
  }

  /** Returns a load with the keys and values of {@code ottla bench}. */
  public static KafkaLoad keyed(Topic topic, Map<String, ?> settings, int valueBytes) {
    SampleRecords source = new SampleRecords(valueBytes, 1);
    return new KafkaLoad(topic, settings, Stream.generate(() -> new ProducerRecord<>(topic.name(),
        source.key().getBytes(UTF_8), source.value().getBytes(UTF_8))).limit(SAMPLES).toList());
  }

  public Topic topic() {
    return topic;
  }

  /** Sends as fast as the producer accepts records. The time includes the wait for the last acknowledgement. */
  public Rate stream(double seconds) throws Exception {
    long deadline = Wait.deadline(seconds);
    return topic.measure(() -> send(_ -> System.nanoTime() < deadline));
  }

  /** Produces at least the given number of records, and returns their exact number. */
  public long fill(long records) {
    return send(sent -> sent < records);
  }

  private long send(LongPredicate more) {
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    long sent = 0;
    do {
      for (int i = 0; i < RECORDS_PER_CHECK; i++) {
        var _ = producer.send(sample(sent++), (_, error) -> failure.compareAndSet(null, error));
      }
    } while (failure.get() == null && more.test(sent));
    producer.flush();
    Exception error = failure.get();
    if (error != null) {
      throw new BenchmarkFailure("A produce request to " + topic.cluster().name() + " failed", error);
    }
    return sent;
  }

  /** Runs a closed loop: each client sends the given number of records, and waits for their acknowledgements. */
  public Rate closedLoop(int clients, int records, double seconds) throws Exception {
    long deadline = Wait.deadline(seconds);
    return topic.measure(() -> Clients.sum(clients, number -> {
      List<Future<RecordMetadata>> acks = new ArrayList<>(records);
      long first = (long) number * samples.size() / clients;
      long sent = 0;
      do {
        for (int i = 0; i < records; i++) {
          acks.add(producer.send(sample(first + sent++)));
        }
        acks.forEach(Wait::result);
        acks.clear();
      } while (System.nanoTime() < deadline);
      return sent;
    }));
  }

  private ProducerRecord<byte[], byte[]> sample(long number) {
    return samples.get((int) (number % samples.size()));
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    topic.close();
  }
}
