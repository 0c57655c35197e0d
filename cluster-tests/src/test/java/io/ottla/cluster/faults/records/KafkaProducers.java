package io.ottla.cluster.faults.records;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka producers that one thread runs, one after another. The history contains every record with its outcome. The
 * thread has one key per partition, so the check of the order per key covers all records that it sends.
 */
final class KafkaProducers {
  private static final int MAX_PENDING = 200;
  private static final int DELIVERY_TIMEOUT_MS = 120_000;
  private static final List<String> CODECS = List.of("none", "none", "gzip", "snappy", "lz4", "zstd");

  private final String name;
  private final WorkloadContext context;
  private final ClientThreads threads;
  private final HistoryWriter history;
  private final AtomicLong acknowledged;
  private final Semaphore pending = new Semaphore(MAX_PENDING);
  private long records;
  private volatile boolean retries = true;

  KafkaProducers(String name, WorkloadContext context, AtomicLong acknowledged) {
    this.name = name;
    this.context = context;
    this.threads = context.threads();
    this.history = context.run().history();
    this.acknowledged = acknowledged;
  }

  /**
   * Runs an idempotent producer until the workload stops producing.
   *
   * @param invalidRecords whether it sometimes sends a record that the broker must reject, which makes the producer
   *     continue with a new epoch
   */
  void runLongLived(Random random, boolean invalidRecords) {
    try (Producer<String, String> producer = idempotent(random)) {
      while (threads.isProducing()) {
        burst(producer, random);
        if (invalidRecords && random.nextInt(50) == 0) {
          sendInvalid(producer, random);
        }
        threads.pace(random, 600);
      }
    }
  }

  /**
   * Runs an idempotent producer for one burst. The leader has no sequence number of a new producer yet, so it cannot
   * see from the second batch alone that it has rejected the first one.
   */
  void runShortLived(Random random) {
    try (Producer<String, String> producer = idempotent(random)) {
      burst(producer, random);
    }
    threads.pace(random, 3_000);
  }

  /** Runs a producer that never retries, so that the history contains the errors that other producers hide. */
  void runWithoutRetries(Random random) {
    retries = false;
    try (Producer<String, String> producer = producer(Map.of("enable.idempotence", false, "retries", 0))) {
      while (threads.isProducing()) {
        send(producer, random.nextInt(KafkaWorkload.PARTITIONS), null);
        producer.flush();
        threads.pace(random, 300);
      }
    }
  }

  /** The small batch size spreads each burst over several requests, which are then in flight together. */
  private Producer<String, String> idempotent(Random random) {
    return producer(Map.of("enable.idempotence", true, "max.in.flight.requests.per.connection", 5, "batch.size", 128,
        "compression.type", CheckedRun.any(CODECS, random)));
  }

  /** The request timeout is shorter than a pause of a broker, so the producer retries batches that were appended. */
  private Producer<String, String> producer(Map<String, Object> overrides) {
    Map<String, Object> settings = context.kafkaSettings(
        Map.of("client.id", name, "acks", "all", "linger.ms", 0, "request.timeout.ms", 5_000,
            "delivery.timeout.ms", DELIVERY_TIMEOUT_MS));
    settings.putAll(overrides);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private void burst(Producer<String, String> producer, Random random) {
    int partition = random.nextInt(KafkaWorkload.PARTITIONS);
    for (int left = 2 + random.nextInt(12); left > 0; left--) {
      send(producer, partition, null);
    }
  }

  /**
   * Sends the record while no other record is in flight. After a rejection, the client renumbers its pending batches,
   * and no broker could detect a duplicate among them.
   */
  private void sendInvalid(Producer<String, String> producer, Random random) {
    producer.flush();
    send(producer, random.nextInt(KafkaWorkload.PARTITIONS),
        System.currentTimeMillis() + Duration.ofDays(1).toMillis());
    producer.flush();
  }

  /** Keys and values are JSON strings, because the HTTP clients read the same records. */
  private void send(Producer<String, String> producer, int partition, @Nullable Long timestamp) {
    String key = name + "." + partition;
    String value = "\"" + name + "#" + ++records + "\"";
    pending.acquireUninterruptibly();
    long start = System.nanoTime();
    var _ = producer.send(new ProducerRecord<>(KafkaWorkload.TOPIC, partition, timestamp, "\"" + key + "\"", value),
        (stored, error) -> {
          Event.Produce produce = new Event.Produce(name, Event.NOWHERE, KafkaWorkload.TOPIC, key, value, start,
              System.nanoTime(), outcome(error), error == null ? partition : Event.NOWHERE,
              error == null ? stored.offset() : Event.NOWHERE, error == null ? "" : error.toString());
          history.add(produce);
          context.run().topics().produced(produce);
          acknowledged.addAndGet(error == null ? 1 : 0);
          if (produce.outcome() == Outcome.INFO && !(error instanceof RetriableException)
              && !expiredBehindAGap(produce)) {
            history.add(new Event.Observation("a Kafka producer receives only expected errors", false,
                produce.toString()));
          }
          pending.release();
        });
  }

  /** A batch cannot be written if its predecessor has expired. The batch may be slightly older than the record. */
  private static boolean expiredBehindAGap(Event.Produce produce) {
    return produce.why().contains("but the expected sequence is")
        && Duration.ofNanos(produce.end() - produce.start()).toMillis() > DELIVERY_TIMEOUT_MS * 0.9;
  }

  /** At its delivery timeout, a producer can report the last attempt's error, although an earlier one was written. */
  private Outcome outcome(@Nullable Exception error) {
    if (error == null) {
      return Outcome.OK;
    }
    boolean attemptRejected = error instanceof NotLeaderOrFollowerException
        || error instanceof NotEnoughReplicasException || error instanceof UnknownTopicOrPartitionException;
    return error instanceof InvalidTimestampException || (attemptRejected && !retries) ? Outcome.FAIL : Outcome.INFO;
  }
}
