package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.RunOptions;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Long-lived idempotent Java producers, each of which writes to every partition of one topic. No send may fail, and
 * every record must be stored once, in its producer's order and at the acknowledged offset. One thread drives all
 * producers, so the options can scale this workload to tens of thousands of producer-partition pairs.
 */
@Workload.Requires(kafka = true)
final class WideWorkload implements Workload {
  private static final String TOPIC_PREFIX = RecordedTopics.WIDE;
  private static final int BURST_PARTITIONS = 5;
  /** The longest time for which the thread pauses while it gives every producer one burst. */
  private static final int MAX_CYCLE_MS = 20_000;
  private static final int MAX_PAUSE_MS = 1_000;

  private final WorkloadContext context;
  private final RunOptions options;
  private final List<Writer> writers = new ArrayList<>();
  private final WideHistory history = new WideHistory();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private int bursts;

  WideWorkload(WorkloadContext context) {
    this.context = context;
    options = context.run().options();
    IntStream.range(0, options.wideTopics)
        .forEach(topic -> context.createTopic(TOPIC_PREFIX + topic, options.widePartitions));
  }

  @Override
  public void start() {
    IntStream.range(0, options.wideProducers).forEach(id -> writers.add(new Writer(id)));
    context.threads().startProducer("wide", random -> {
      writers.get(bursts++ % writers.size()).burst(random);
      Waiting.pause(5); // also during a surge, in which most producers are still waiting for responses
      context.threads().pace(random, Math.min(MAX_PAUSE_MS, MAX_CYCLE_MS / writers.size()));
    });
  }

  /** Every producer must complete a burst, so the first progress requires all producer-partition pairs. */
  @Override
  public BooleanSupplier progress() {
    List<BooleanSupplier> conditions =
        writers.stream().map(writer -> Workload.growth(writer.completedBursts::get, 1)).toList();
    return () -> {
      assertThat(failures).as("failed sends").isEmpty();
      return conditions.stream().allMatch(BooleanSupplier::getAsBoolean);
    };
  }

  @Override
  public void drain() {
    context.run().await("every send has an outcome", () -> writers.stream().allMatch(Writer::isIdle));
  }

  @Override
  public String check() {
    assertThat(failures).as("failed sends").isEmpty();
    List<TopicPartition> partitions = IntStream.range(0, options.wideTopics * options.widePartitions)
        .mapToObj(one -> new TopicPartition(TOPIC_PREFIX + one / options.widePartitions, one % options.widePartitions))
        .toList();
    List<ConsumerRecord<Integer, Integer>> stored = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(
        context.kafkaSettings(Map.of("auto.offset.reset", "earliest", "max.poll.records", 100_000)),
        new IntegerDeserializer(), new IntegerDeserializer())) {
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      // After a long run, the downloads from the bucket take longer than one deadline.
      while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        int before = stored.size();
        context.run().await("more than " + before + " records are read", () -> {
          consumer.poll(Duration.ofMillis(200)).forEach(stored::add);
          return stored.size() > before
              || ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
      }
    }
    history.check(stored);
    assertThat(history.pairs()).as("producer-partition pairs").isEqualTo(writers.size() * options.widePartitions);
    return stored.size() + " records, " + partitions.size() + " partitions, " + history.pairs() + " pairs";
  }

  @Override
  public void close() {
    writers.forEach(writer -> writer.producer.close(Duration.ZERO));
  }

  /** One producer. The key of its records is its id, and the value counts its records in the partition. */
  private final class Writer {
    private final int id;
    private final String topic;
    private final KafkaProducer<Integer, Integer> producer;
    private final int[] sent = new int[options.widePartitions];
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicInteger completedBursts = new AtomicInteger();

    /**
     * Each record is a batch, so a partition has several batches in flight. The request timeout is shorter than a pause
     * of a broker, so the producer retries batches that were appended. The long back-offs save CPU time during faults.
     */
    Writer(int id) {
      this.id = id;
      topic = TOPIC_PREFIX + id % options.wideTopics;
      int retryMs = (int) CheckedRun.RETRY_DEADLINE.toMillis();
      Map<String, Object> settings = new HashMap<>(Map.of("client.id", "wide-" + id, "batch.size", 0, "linger.ms", 0,
          "request.timeout.ms", 5_000, "delivery.timeout.ms", retryMs, "max.block.ms", retryMs));
      settings.putAll(Map.of("retry.backoff.ms", 1_000, "retry.backoff.max.ms", 4_000, "reconnect.backoff.ms", 1_000,
          "reconnect.backoff.max.ms", 4_000, "enable.metrics.push", false));
      producer = new KafkaProducer<>(context.kafkaSettings(settings), new IntegerSerializer(), new IntegerSerializer());
    }

    boolean isIdle() {
      return pending.get() == 0;
    }

    /** The first burst writes to every partition. A producer that still has records in flight skips its burst. */
    void burst(Random random) {
      if (isIdle()) {
        int[] partitions = sent[0] == 0 ? IntStream.range(0, sent.length).toArray()
            : random.ints(BURST_PARTITIONS, 0, sent.length).flatMap(one -> IntStream.of(one, one)).toArray();
        pending.set(partitions.length);
        IntStream.of(partitions).forEach(this::send);
      }
    }

    private void send(int partition) {
      var record = new ProducerRecord<>(topic, partition, id, sent[partition]++);
      var _ = producer.send(record, (stored, failure) -> {
        if (failure == null) {
          history.acknowledged(record, stored.offset());
        } else {
          failures.add(record + ": " + failure);
        }
        if (pending.decrementAndGet() == 0) {
          completedBursts.incrementAndGet();
        }
      });
    }
  }
}
