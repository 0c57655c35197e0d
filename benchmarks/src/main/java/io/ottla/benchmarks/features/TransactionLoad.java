package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.load.Clients;
import io.ottla.benchmarks.load.Percentiles;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** A closed-loop load of transactions on one topic. Every record carries a unique number, for {@link #verify}. */
final class TransactionLoad {
  private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(2);
  private static final int RECORDS = 2;
  private static final int RECORD_BYTES = 100;

  record Run(Rate rate, Percentiles latency) {}

  private final Topic topic;
  private final TransactionClient.Factory factory;
  private final AtomicInteger started = new AtomicInteger();

  TransactionLoad(Cluster cluster, TransactionClient.Factory factory) {
    this.topic = cluster.createTopic();
    this.factory = factory;
  }

  /** Each producer runs at least one timed transaction. Any failed transaction fails the run. */
  Run run(int producers, double seconds) throws Exception {
    List<TransactionClient> clients = new CopyOnWriteArrayList<>();
    Histogram nanos = new ConcurrentHistogram(3);
    try {
      Clients.sum(producers, number -> {
        clients.add(open(number));
        return 1;
      });
      long deadline = Wait.deadline(seconds);
      Rate rate = Rate.of(topic.cluster(), () -> Clients.sum(producers, number -> {
        long committed = 0;
        do {
          List<TransactionClient.Entry> entries = entries(started.getAndIncrement());
          long start = System.nanoTime();
          clients.get(number).commit(entries);
          nanos.recordValue(System.nanoTime() - start);
          committed++;
        } while (System.nanoTime() < deadline);
        return committed;
      }));
      return new Run(rate, Percentiles.of(nanos));
    } finally {
      for (TransactionClient client : clients) {
        client.close();
      }
    }
  }

  /** Opens a client and writes to every partition, so that its connections exist before the timed transactions. */
  private TransactionClient open(int number) throws Exception {
    TransactionClient client = factory.open(topic, number);
    int count = Math.ceilDiv(Topic.PARTITIONS, RECORDS);
    int first = started.getAndAdd(count);
    for (int transaction = first; transaction < first + count; transaction++) {
      client.commit(entries(transaction));
    }
    return client;
  }

  private List<TransactionClient.Entry> entries(int transaction) {
    int first = Math.multiplyExact(transaction, RECORDS);
    return IntStream.range(first, first + RECORDS)
        .mapToObj(
            n -> new TransactionClient.Entry(n % Topic.PARTITIONS, ByteBuffer.allocate(RECORD_BYTES).putInt(n).array()))
        .toList();
  }

  /** Checks that a read_committed consumer receives every record once. */
  void verify() {
    int expected = started.get() * RECORDS;
    BitSet seen = new BitSet(expected);
    List<TopicPartition> all = topic.partitions();
    long deadline = System.nanoTime() + VERIFY_TIMEOUT.toNanos();
    try (KafkaConsumer<byte[], byte[]> consumer = topic.consumer(Map.of("isolation.level", "read_committed"))) {
      while (seen.cardinality() < expected
          || consumer.endOffsets(all).entrySet().stream()
              .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        if (System.nanoTime() > deadline) {
          throw new BenchmarkFailure("The consumer received " + seen.cardinality() + " of " + expected
              + " records of " + topic.name() + " and did not reach its end.");
        }
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
          int number = ByteBuffer.wrap(record.value()).getInt();
          if (seen.get(number)) {
            throw new BenchmarkFailure("The consumer received record " + number + " of " + topic.name() + " twice.");
          }
          seen.set(number);
        }
      }
    }
  }
}
