package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.faults.records.CleanedLog.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes to a compacted topic and to a topic with a short retention. The writer regularly pauses and reads both topics
 * from the start, so that {@link CleanedLog} sees each record before it may be removed, unless an outage intervenes.
 */
@Workload.Requires(kafka = true, soak = true)
final class CleanupWorkload implements Workload {
  private static final String COMPACTED = "balances";
  private static final String EXPIRING = "ticks";
  private static final int PARTITIONS = 2;
  private static final int KEYS = 300;
  private static final int BURST = 5;
  private static final long RETENTION_MS = 60_000;
  private static final long AUDIT_INTERVAL_MS = 20_000;

  private final WorkloadContext context;
  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;
  private final Map<TopicPartition, CleanedLog> logs = new HashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private volatile int compacted;
  private volatile int expired;
  private long auditedAtMs;
  private int audits;

  CleanupWorkload(WorkloadContext context) {
    this.context = context;
    for (String topic : List.of(COMPACTED, EXPIRING)) {
      context.createTopic(topic, PARTITIONS);
      IntStream.range(0, PARTITIONS).forEach(number -> logs.put(new TopicPartition(topic, number), new CleanedLog()));
    }
    context.run().configureTopic(COMPACTED, Map.of("cleanup.policy", "compact", "segment.ms", "10000",
        "min.cleanable.dirty.ratio", "0.1", "delete.retention.ms", "" + RETENTION_MS));
    context.run().configureTopic(EXPIRING, Map.of("retention.ms", "" + RETENTION_MS, "segment.ms", "10000"));
    producer = new KafkaProducer<>(context.patientProducerSettings(), new StringSerializer(), new StringSerializer());
    consumer = new KafkaConsumer<>(
        context.kafkaSettings(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 50,
            "default.api.timeout.ms", (int) CheckedRun.RETRY_DEADLINE.toMillis())),
        new StringDeserializer(),
        new StringDeserializer());
  }

  @Override
  public void start() {
    context.threads().startProducer("cleanup", random -> {
      write(random);
      if (System.currentTimeMillis() - auditedAtMs > AUDIT_INTERVAL_MS) {
        audit();
      }
      context.threads().pace(random, 1_000);
    });
  }

  private void write(Random random) throws ExecutionException, InterruptedException {
    Map<ProducerRecord<String, String>, Future<RecordMetadata>> sent = new HashMap<>();
    for (String topic : List.of(COMPACTED, EXPIRING)) {
      random.ints(0, KEYS).distinct().limit(BURST).forEach(key -> {
        var record = new ProducerRecord<>(topic, key % PARTITIONS, "k" + key,
            random.nextInt(4) == 0 ? null : "v" + acknowledged.get());
        sent.put(record, producer.send(record));
      });
    }
    for (var one : sent.entrySet()) {
      RecordMetadata stored = one.getValue().get();
      TopicPartition partition = new TopicPartition(stored.topic(), stored.partition());
      Objects.requireNonNull(logs.get(partition))
          .acknowledged(new Entry(stored.offset(), stored.timestamp(), one.getKey().key(), one.getKey().value()));
      ends.merge(partition, stored.offset() + 1, Math::max);
      acknowledged.incrementAndGet();
    }
  }

  private void audit() {
    Map<TopicPartition, List<Entry>> stored = read();
    auditedAtMs = System.currentTimeMillis();
    long limitMs = auditedAtMs - RETENTION_MS;
    compacted = partitions(COMPACTED)
        .mapToInt(one -> one.getValue().checkCompaction(stored.getOrDefault(one.getKey(), List.of()), limitMs)).sum();
    expired = partitions(EXPIRING)
        .mapToInt(one -> one.getValue().checkRetention(stored.getOrDefault(one.getKey(), List.of()), limitMs)).sum();
    audits++;
  }

  private Stream<Map.Entry<TopicPartition, CleanedLog>> partitions(String topic) {
    return logs.entrySet().stream().filter(one -> one.getKey().topic().equals(topic));
  }

  private Map<TopicPartition, List<Entry>> read() {
    Map<TopicPartition, List<Entry>> stored = new HashMap<>();
    consumer.assign(logs.keySet());
    consumer.seekToBeginning(logs.keySet());
    long deadline = System.nanoTime() + CheckedRun.RETRY_DEADLINE.toNanos();
    while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
      assertThat(deadline - System.nanoTime()).as("the time left to read up to %s", ends).isPositive();
      consumer.poll(Duration.ofMillis(200)).forEach(
          one -> stored.computeIfAbsent(new TopicPartition(one.topic(), one.partition()), _ -> new ArrayList<>())
              .add(new Entry(one.offset(), one.timestamp(), one.key(), one.value())));
    }
    consumer.assign(List.of());
    return stored;
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(acknowledged::get, 2 * BURST);
  }

  @Override
  public void awaitRecovery() {
    context.run().await(() -> "compaction and retention remove records: " + compacted + " and " + expired,
        () -> compacted > 0 && expired > 0);
  }

  @Override
  public String check() {
    audit();
    audit();
    return acknowledged + " records, " + audits + " audits; " + compacted + " compacted, " + expired + " expired";
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    consumer.wakeup();
  }
}
