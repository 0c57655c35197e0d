package io.ottla.cluster.mirror;

import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One cluster, Apache Kafka or Ottla, as ordinary Kafka clients see it. */
public final class KafkaSide implements AutoCloseable {
  private final Map<String, Object> connection;
  private final Admin admin;

  public KafkaSide(String servers) {
    this(Map.of("bootstrap.servers", servers));
  }

  /** @param connection the settings that all clients need */
  public KafkaSide(Map<String, Object> connection) {
    this.connection = connection;
    this.admin = Admin.create(connection);
  }

  public Admin admin() {
    return admin;
  }

  public static <T> T get(Future<T> result) {
    try {
      return result.get(MirrorApi.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw new IllegalStateException(e.getCause() == null ? e : e.getCause());
    }
  }

  /** Creates a topic, and waits until its leaders serve it. */
  public void create(NewTopic topic) {
    get(admin.createTopics(List.of(topic)).all());
    Waiting.until(topic.name() + " has leaders", MirrorApi.LIMIT, () -> isServed(topic.name()));
  }

  private boolean isServed(String topic) {
    try {
      return !ends(topic).isEmpty();
    } catch (IllegalStateException e) {
      if (e.getCause() instanceof RetriableException) {
        return false;
      }
      throw e;
    }
  }

  public void create(String topic, int partitions, Map<String, String> configs) {
    create(new NewTopic(topic, partitions, (short) 1).configs(configs));
  }

  public void set(String topic, String name, String value) {
    get(admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic),
        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)))).all());
  }

  public String setting(String topic, String name) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return get(admin.describeConfigs(List.of(resource)).all()).get(resource).get(name).value();
  }

  /** @param settings alternating names and values */
  public KafkaProducer<String, String> producer(String... settings) {
    return new KafkaProducer<>(settings(settings), new StringSerializer(), new StringSerializer());
  }

  /** Returns a consumer of committed transactions, which commits no offsets by itself. */
  public KafkaConsumer<String, String> consumer(String... settings) {
    Map<String, Object> all = settings(settings);
    all.putAll(Map.of("isolation.level", "read_committed", "enable.auto.commit", "false", "fetch.max.wait.ms", "50"));
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  private Map<String, Object> settings(String... pairs) {
    Map<String, Object> settings = new HashMap<>(connection);
    for (int at = 0; at < pairs.length; at += 2) {
      settings.put(pairs[at], pairs[at + 1]);
    }
    return settings;
  }

  /** Writes records with the keys {@code k0}, {@code k1} and so on, in one batch if they fit. */
  public void produce(String topic, int partition, int count, String value) {
    try (KafkaProducer<String, String> producer = producer()) {
      IntStream.range(0, count).mapToObj(i -> producer.send(new ProducerRecord<>(topic, partition, "k" + i, value)))
          .toList().forEach(KafkaSide::get);
    }
  }

  public List<TopicPartition> partitions(String topic) {
    return IntStream.range(0, get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions().size())
        .mapToObj(number -> new TopicPartition(topic, number)).toList();
  }

  public List<Long> ends(String topic) {
    return offsets(topic, OffsetSpec.latest());
  }

  public List<Long> starts(String topic) {
    return offsets(topic, OffsetSpec.earliest());
  }

  private List<Long> offsets(String topic, OffsetSpec spec) {
    List<TopicPartition> partitions = partitions(topic);
    var found = get(admin.listOffsets(partitions.stream().collect(Collectors.toMap(one -> one, _ -> spec))).all());
    return partitions.stream().map(one -> found.get(one).offset()).toList();
  }

  /** Returns every committed record with its partition, offset, timestamp, key, value and headers. */
  public List<String> records(String topic) {
    List<String> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer()) {
      List<TopicPartition> partitions = partitions(topic);
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Waiting.until("the consumer reaches the end of " + topic, MirrorApi.LIMIT, () -> {
        for (var polled = consumer.poll(Duration.ofMillis(100)); !polled.isEmpty();
            polled = consumer.poll(Duration.ZERO)) {
          polled.forEach(one -> records.add("%d@%012d %s %d %s=%s %s".formatted(one.partition(), one.offset(),
              one.timestampType(), one.timestamp(), one.key(), one.value(), List.of(one.headers().toArray()))));
        }
        return partitions.stream().allMatch(one -> consumer.position(one) >= ends.get(one));
      });
    }
    return records.stream().sorted().toList();
  }

  public void commit(String group, String topic, OffsetAndMetadata offset) {
    get(admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset)).all());
  }

  /** Returns a group's offset in partition 0, or null. */
  public OffsetAndMetadata committed(String group, String topic) {
    return get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()).get(new TopicPartition(topic, 0));
  }

  public void awaitCommitted(String group, String topic, long offset) {
    Waiting.until("group " + group + " is at " + offset, MirrorApi.LIMIT, () -> {
      Waiting.pause(200);
      OffsetAndMetadata found = committed(group, topic);
      return found != null && found.offset() == offset;
    }, () -> String.valueOf(committed(group, topic)));
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
