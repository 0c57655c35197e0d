import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic of messages, and a ledger that checks that each message is acknowledged exactly once. Thread-safe. */
final class Backlog {
  /** The default of Kafka's producer. A broker reads whole batches, so their size affects both systems. */
  static final int DEFAULT_BATCH_BYTES = 16 * 1024;

  private final Cluster cluster;
  private final String topic;
  private final byte[] value;
  private final int keys;
  private final List<BitSet> acknowledgedOffsets;
  private final int[] endOffsets;
  private int produced;
  private volatile int acknowledged;

  Backlog(Cluster cluster, int partitions, int size) throws Exception {
    this(cluster, partitions, size, 0);
  }

  /** @param keys the number of keys that the messages use in rotation, or 0 for messages without keys */
  Backlog(Cluster cluster, int partitions, int size, int keys) throws Exception {
    this.keys = keys;
    this.cluster = cluster;
    this.topic = cluster.createTopic(partitions, Map.of());
    this.value = new byte[size];
    Arrays.fill(value, (byte) 'x');
    this.acknowledgedOffsets = Stream.generate(BitSet::new).limit(partitions).toList();
    this.endOffsets = new int[partitions];
  }

  String topic() {
    return topic;
  }

  int partitions() {
    return endOffsets.length;
  }

  int acknowledged() {
    return acknowledged;
  }

  /** Produces messages with Kafka's producer, equally to all partitions. */
  void add(int count, int batchBytes) throws Exception {
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (Producer<byte[], byte[]> producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "batch.size", batchBytes, "linger.ms", 1_000),
        new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < count; i++) {
        producer.send(nextRecord(), (_, error) -> failure.compareAndSet(null, error));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  private synchronized ProducerRecord<byte[], byte[]> nextRecord() {
    int number = keys == 0 ? produced++ : produced++ % keys;
    int partition = number % endOffsets.length;
    endOffsets[partition]++;
    return new ProducerRecord<>(topic, partition, keys == 0 ? null : ("key-" + number).getBytes(UTF_8), value);
  }

  void checkValue(byte[] received) {
    if (!Arrays.equals(received, value)) {
      throw new IllegalStateException("A message of " + topic + " has a value that was not produced");
    }
  }

  synchronized void acknowledge(int partition, long offset) {
    BitSet offsets = acknowledgedOffsets.get(partition);
    if (offset >= endOffsets[partition] || offsets.get((int) offset)) {
      throw new IllegalStateException(
          "Offset " + offset + " of " + topic + "-" + partition + " was acknowledged twice or was never produced");
    }
    offsets.set((int) offset);
    acknowledged++;
  }
}
