package io.ottla.benchmarks.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** A topic of messages, and a ledger that checks that each message is acknowledged exactly once. Thread-safe. */
final class Backlog {
  private static final int VALUE_BYTES = 100;

  private final Topic topic;
  private final byte[] value;
  private final int keys;
  private final List<BitSet> acknowledgedOffsets;
  private final int[] endOffsets;
  private int produced;
  private int acknowledged;

  /** @param keys the number of keys that the messages use in rotation, or 0 for messages without keys */
  Backlog(Cluster cluster, int keys) {
    this.keys = keys;
    this.topic = cluster.createTopic();
    this.value = new byte[VALUE_BYTES];
    Arrays.fill(value, (byte) 'x');
    this.acknowledgedOffsets = Stream.generate(BitSet::new).limit(Topic.PARTITIONS).toList();
    this.endOffsets = new int[Topic.PARTITIONS];
  }

  Cluster cluster() {
    return topic.cluster();
  }

  String topic() {
    return topic.name();
  }

  synchronized int acknowledged() {
    return acknowledged;
  }

  /** Produces messages in full batches of the default size, equally to all partitions. */
  void add(int count) {
    List<Future<RecordMetadata>> acks;
    try (KafkaProducer<byte[], byte[]> producer = topic.producer(Map.of("linger.ms", 1_000))) {
      acks = Stream.generate(this::nextRecord).limit(count).map(producer::send).toList();
    }
    acks.forEach(Wait::result);
  }

  private synchronized ProducerRecord<byte[], byte[]> nextRecord() {
    int number = keys == 0 ? produced++ : produced++ % keys;
    int partition = number % endOffsets.length;
    endOffsets[partition]++;
    return new ProducerRecord<>(topic(), partition, keys == 0 ? null : ("key-" + number).getBytes(UTF_8), value);
  }

  void checkValue(byte[] received) {
    if (!Arrays.equals(received, value)) {
      throw new BenchmarkFailure("A message of " + topic() + " has a value that was not produced");
    }
  }

  synchronized void acknowledge(int partition, long offset) {
    BitSet offsets = acknowledgedOffsets.get(partition);
    if (offset >= endOffsets[partition] || offsets.get((int) offset)) {
      throw new BenchmarkFailure(
          "Offset " + offset + " of " + topic() + "-" + partition + " was acknowledged twice or was never produced");
    }
    offsets.set((int) offset);
    acknowledged++;
  }
}
