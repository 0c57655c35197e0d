package io.ottla.benchmarks.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic and the Kafka clients that write and verify it. Closing it deletes the topic. Not thread-safe. */
public final class Topic implements AutoCloseable {
  public static final int PARTITIONS = 6;

  private final Cluster cluster;
  private final String name;
  private final List<TopicPartition> partitions;
  private Map<TopicPartition, Long> readUpTo = Map.of();

  Topic(Cluster cluster, String name, int partitions) {
    this.cluster = cluster;
    this.name = name;
    this.partitions = IntStream.range(0, partitions).mapToObj(number -> new TopicPartition(name, number)).toList();
  }

  public Cluster cluster() {
    return cluster;
  }

  public String name() {
    return name;
  }

  public List<TopicPartition> partitions() {
    return partitions;
  }

  /** Returns the node ID of the first partition's leader. */
  public int leader() {
    return describe().getFirst().leader().id();
  }

  /** Moves each leadership to the preferred replica, so that the brokers have equal shares. */
  public void restoreLeaders() {
    Wait.until("the preferred replicas lead " + name, () -> {
      Set<TopicPartition> moved = describe().stream()
          .filter(info -> info.leader() == null || info.leader().id() != info.replicas().getFirst().id())
          .map(info -> partitions.get(info.partition())).collect(Collectors.toSet());
      if (!moved.isEmpty()) {
        cluster.admin().electLeaders(ElectionType.PREFERRED, moved).partitions().get();
        Wait.seconds(1);
      }
      return moved.isEmpty();
    });
    cluster.awaitInSync(List.of(name));
  }

  public List<TopicPartitionInfo> describe() {
    return Wait.result(cluster.admin().describeTopics(List.of(name)).allTopicNames()).values().iterator().next()
        .partitions();
  }

  /** Returns a producer that has the topic's metadata. Its defaults include {@code acks=all} and idempotence. */
  public KafkaProducer<byte[], byte[]> producer(Map<String, ?> settings) {
    KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(cluster.clientSettings(settings), new ByteArraySerializer(), new ByteArraySerializer());
    producer.partitionsFor(name);
    return producer;
  }

  /** Returns a consumer without a group, to which all partitions are assigned. */
  public KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> settings) {
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(cluster.clientSettings(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.assign(partitions);
    partitions.forEach(partition -> consumer.seek(partition, 0));
    return consumer;
  }

  /** Times a load that returns the number of its acknowledged records, and then verifies that number. */
  public Rate measure(Callable<Long> produce) throws Exception {
    return verify(Rate.of(cluster, produce));
  }

  /** Fails unless a consumer receives as many new records as were acknowledged. */
  public Rate verify(Rate produced) throws Exception {
    read(readUpTo, _ -> {}).expect(produced.count());
    return produced;
  }

  /** Consumes the whole topic with a new consumer. The time excludes the consumer's start. */
  public Rate readAll(Consumer<ConsumerRecord<byte[], byte[]>> action) throws Exception {
    return read(Map.of(), action);
  }

  private Rate read(Map<TopicPartition, Long> from, Consumer<ConsumerRecord<byte[], byte[]>> action) throws Exception {
    KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of());
    try {
      from.forEach(consumer::seek);
      readUpTo = consumer.endOffsets(partitions);
      long expected = sum(readUpTo) - sum(from);
      return Rate.of(cluster, () -> {
        long received = 0;
        while (received < expected) {
          ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMinutes(1));
          if (records.isEmpty()) {
            throw new BenchmarkFailure("The consumer received only " + received + " of " + expected + " records of "
                + name + " from " + cluster.name() + ".");
          }
          records.forEach(action);
          received += records.count();
        }
        return received;
      });
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO)); // Otherwise it waits for its last, empty fetch.
    }
  }

  private static long sum(Map<TopicPartition, Long> offsets) {
    return offsets.values().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public void close() {
    Wait.result(cluster.admin().deleteTopics(List.of(name)).all());
  }
}
