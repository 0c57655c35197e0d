import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A closed-loop load of transactions on one topic. Every record carries a unique number, for {@link #verify}. */
final class TransactionLoad {
  private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(2);

  /** @param cpuMs the CPU time of the controllers and brokers for one transaction */
  record Run(double rate, Histogram transactionNanos, Histogram commitNanos, double cpuMs) {}

  private final Cluster cluster;
  private final String topic;
  private final int partitions;
  private final int records;
  private final int size;
  private final TransactionClient.Factory factory;
  private final AtomicInteger started = new AtomicInteger();

  TransactionLoad(Cluster cluster, int partitions, int records, int size, TransactionClient.Factory factory)
      throws Exception {
    if (size < Integer.BYTES) {
      throw new IllegalArgumentException("--size must be at least " + Integer.BYTES);
    }
    this.cluster = cluster;
    this.topic = cluster.createTopic(partitions, Map.of());
    this.partitions = partitions;
    this.records = records;
    this.size = size;
    this.factory = factory;
  }

  /** Each producer runs at least one timed transaction. Any failed transaction fails the run. */
  Run run(int producers, double seconds) throws Exception {
    List<TransactionClient> clients = new ArrayList<>();
    Histogram transactionNanos = new ConcurrentHistogram(3);
    Histogram commitNanos = new ConcurrentHistogram(3);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<TransactionClient>> opened =
          IntStream.range(0, producers).mapToObj(number -> threads.submit(() -> open(number))).toList();
      for (Future<TransactionClient> client : opened) {
        clients.add(client.get());
      }
      Duration cpuBefore = cluster.cpuTime();
      long start = System.nanoTime();
      long deadline = start + (long) (seconds * 1e9);
      List<Future<Object>> running = clients.stream().map(client -> threads.submit(() -> {
        do {
          List<TransactionClient.Entry> entries = entries(started.getAndIncrement());
          long begin = System.nanoTime();
          commitNanos.recordValue(client.commit(entries));
          transactionNanos.recordValue(System.nanoTime() - begin);
        } while (System.nanoTime() < deadline);
        return null;
      })).toList();
      for (Future<Object> producer : running) {
        producer.get();
      }
      double committed = transactionNanos.getTotalCount();
      return new Run(committed / (System.nanoTime() - start) * 1e9, transactionNanos, commitNanos,
          cluster.cpuTime().minus(cpuBefore).toMillis() / committed);
    } finally {
      for (TransactionClient client : clients) {
        client.close();
      }
    }
  }

  /** Opens a client and writes to every partition, so that its connections exist before the timed transactions. */
  private TransactionClient open(int number) throws Exception {
    TransactionClient client = factory.open(topic, number);
    int count = Math.ceilDiv(partitions, records);
    int first = started.getAndAdd(count);
    for (int transaction = first; transaction < first + count; transaction++) {
      client.commit(entries(transaction));
    }
    return client;
  }

  private List<TransactionClient.Entry> entries(int transaction) {
    int first = Math.multiplyExact(transaction, records);
    return IntStream.range(first, first + records)
        .mapToObj(n -> new TransactionClient.Entry(n % partitions, ByteBuffer.allocate(size).putInt(n).array()))
        .toList();
  }

  /** Checks that a read_committed consumer receives every record once, and returns the number of transactions. */
  int verify() {
    int expected = started.get() * records;
    BitSet seen = new BitSet(expected);
    List<TopicPartition> all = IntStream.range(0, partitions).mapToObj(n -> new TopicPartition(topic, n)).toList();
    long deadline = System.nanoTime() + VERIFY_TIMEOUT.toNanos();
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "isolation.level", "read_committed"),
        new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      while (seen.cardinality() < expected
          || consumer.endOffsets(all).entrySet().stream()
              .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        if (System.nanoTime() > deadline) {
          throw new IllegalStateException("The consumer received " + seen.cardinality() + " of " + expected
              + " records of " + topic + " and did not reach its end.");
        }
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          int number = ByteBuffer.wrap(record.value()).getInt();
          if (seen.get(number)) {
            throw new IllegalStateException("The consumer received record " + number + " of " + topic + " twice.");
          }
          seen.set(number);
        }
      }
    }
    return started.get();
  }
}
