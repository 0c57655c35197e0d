package io.ottla.cluster.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Http;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Kafka's Java producer and a consumer with assigned partitions. */
@Timeout(180)
@Tag(Fixture.TAG)
@Tag("clients")
class RecordsIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SINGLE);
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Creates a topic with one partition, and waits until it has a leader. */
  private static TopicPartition create(Map<String, String> settings) throws Exception {
    TopicPartition partition = new TopicPartition(KafkaTarget.uniqueName("records"), 0);
    try (Admin admin = TARGET.admin()) {
      admin.createTopics(List.of(new NewTopic(partition.topic(), 1, (short) 1).configs(settings))).all().get();
      await().atMost(LIMIT).ignoreExceptions()
          .until(() -> admin.listOffsets(Map.of(partition, OffsetSpec.latest())).all().get().size() == 1);
    }
    return partition;
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = TARGET.settings();
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(TopicPartition partition, Map<String, Object> more) {
    Map<String, Object> settings = TARGET.settings();
    settings.putAll(Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 50));
    settings.putAll(more);
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    return consumer;
  }

  /** Returns all records of the partition. */
  private static List<ConsumerRecord<String, String>> read(TopicPartition partition, Map<String, Object> settings) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(partition, settings)) {
      long end = consumer.endOffsets(List.of(partition)).values().iterator().next();
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void anIdempotentProducersRecordsArriveInOrder(String codec) throws Exception {
    int count = 2_000;
    TopicPartition partition = create(Map.of());
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", codec, "batch.size", 1_000))) {
      for (int i = 0; i < count; i++) {
        sent.add(producer.send(new ProducerRecord<>(partition.topic(), null, "key", Integer.toString(i),
            List.of(new RecordHeader("trace", ("t" + i).getBytes(UTF_8)), new RecordHeader("empty", null)))));
      }
    }
    assertThat(sent).extracting(one -> one.get().offset()).isEqualTo(LongStream.range(0, count).boxed().toList());
    List<ConsumerRecord<String, String>> records = read(partition, Map.of("isolation.level", "read_committed"));
    assertThat(records).extracting(ConsumerRecord::value)
        .isEqualTo(IntStream.range(0, count).mapToObj(Integer::toString).toList());
    assertThat(records.get(7).headers()).containsExactly(new RecordHeader("trace", "t7".getBytes(UTF_8)),
        new RecordHeader("empty", null));
    try (Admin admin = TARGET.admin()) {
      assertThat(admin.describeProducers(List.of(partition)).partitionResult(partition).get().activeProducers())
          .extracting(ProducerState::lastSequence).containsExactly(count - 1);
    }
  }

  @Test
  void aProducerContinuesAfterItsTopicWasRecreated() throws Exception {
    TopicPartition partition = create(Map.of());
    try (Admin admin = TARGET.admin(); KafkaProducer<String, String> producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>(partition.topic(), "old")).get();
      admin.deleteTopics(List.of(partition.topic())).all().get();
      admin.createTopics(List.of(new NewTopic(partition.topic(), 1, (short) 1))).all().get();
      await().atMost(LIMIT).ignoreExceptions().until(
          () -> admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition).get().offset()
              == 0);
      producer.send(new ProducerRecord<>(partition.topic(), "new")).get();
    }
    assertThat(read(partition, Map.of())).extracting(ConsumerRecord::value).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void weakerAcksWorkWithLogAppendTime(String acks) throws Exception {
    TopicPartition partition = create(Map.of("message.timestamp.type", "LogAppendTime"));
    try (KafkaProducer<String, String> producer = producer(Map.of("acks", acks))) {
      IntStream.range(0, 3).forEach(i -> producer.send(new ProducerRecord<>(partition.topic(), 0, 5L, null, "v" + i)));
    }
    await().atMost(LIMIT).untilAsserted(() -> assertThat(read(partition, Map.of()))
        .allMatch(one -> one.timestampType() == TimestampType.LOG_APPEND_TIME && one.timestamp() > 5)
        .extracting(ConsumerRecord::value).containsExactly("v0", "v1", "v2"));
  }

  @Test
  void aCompactedTopicRequiresKeysAndIsReadAcrossItsGaps() throws Exception {
    TopicPartition partition = create(Map.of("cleanup.policy", "compact", "segment.bytes", "1048576",
        "min.cleanable.dirty.ratio", "0.01"));
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      assertThatThrownBy(producer.send(new ProducerRecord<>(partition.topic(), "no key"))::get)
          .hasCauseInstanceOf(InvalidRecordException.class);
      // Each segment has room for only one of the large records.
      for (String key : List.of("a", "a", "a", "b")) {
        producer.send(new ProducerRecord<>(partition.topic(), key, "x".repeat(600_000))).get();
      }
    }
    await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> assertThat(read(partition, Map.of()))
        .extracting(ConsumerRecord::key, ConsumerRecord::offset).containsExactly(tuple("a", 2L), tuple("b", 3L)));
  }

  @Test
  void aConsumerSkipsTheControlBatchesThatCompactionLeavesForIdempotencyKeys() throws Exception {
    String rest = TARGET.restUrl();
    TopicPartition partition = create(Map.of("cleanup.policy", "compact", "segment.bytes", "1048576",
        "min.cleanable.dirty.ratio", "0.01"));
    String url = rest + "/topics/" + partition.topic() + "/partitions/0/records";
    // Each request has one record for each letter. Only the last record of each letter remains.
    List<String> requests = List.of("aa", "ab", "a", "a", "c", "aaa", "a", "d");
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (int i = 0; i < requests.size(); i++) {
        // The second large record starts a new segment, so that the records before it can be compacted.
        postWithKey(http, url, "k" + i, requests.get(i), i < 6 ? 1 : 600_000);
      }
      await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> read(partition, Map.of()).size() == 4);
      for (Map<String, Object> settings : List.<Map<String, Object>>of(Map.of(),
          Map.of("isolation.level", "read_committed"), Map.of("max.partition.fetch.bytes", 1))) {
        assertThat(read(partition, settings)).extracting(ConsumerRecord::key, ConsumerRecord::offset)
            .containsExactly(tuple("b", 3L), tuple("c", 6L), tuple("a", 10L), tuple("d", 11L));
      }
      assertThat(postWithKey(http, url, "k0", "aa", 1).headers().firstValue("Idempotency-Replayed")).hasValue("true");
    }
    try (KafkaConsumer<String, String> consumer = consumer(partition, Map.of())) {
      assertThat(consumer.offsetsForTimes(Map.of(partition, 0L)).values()).extracting(OffsetAndTimestamp::offset)
          .containsExactly(3L);
      consumer.seek(partition, 8);
      assertThat(consumer.poll(LIMIT)).first().extracting(ConsumerRecord::offset).isEqualTo(10L);
    }
  }

  private static HttpResponse<String> postWithKey(HttpClient http, String url, String idempotencyKey, String letters,
      int padding) throws Exception {
    String body = letters.chars().mapToObj(key -> "{\"id\":\"%c\",\"pad\":\"%s\"}".formatted(key, "x".repeat(padding)))
        .collect(Collectors.joining());
    HttpResponse<String> response = http.send(HttpRequest.newBuilder(URI.create(url + "?key_field=id&text_keys=true"))
        .header("Content-Type", "application/json").header("Idempotency-Key", idempotencyKey)
        .POST(HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response;
  }

  @Test
  void offsetsAreFoundByTimeAndRecordsCanBeDeleted() throws Exception {
    TopicPartition partition = create(Map.of());
    long now = System.currentTimeMillis();
    try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", "lz4", "linger.ms", 1_000))) {
      LongStream.of(10, 30, 50, 20)
          .forEach(ms -> producer.send(new ProducerRecord<>(partition.topic(), 0, now + ms, null, "v")));
    }
    try (Admin admin = TARGET.admin(); KafkaConsumer<String, String> consumer = consumer(partition, Map.of())) {
      assertThat(consumer.offsetsForTimes(Map.of(partition, now + 15)).values())
          .extracting(OffsetAndTimestamp::offset, OffsetAndTimestamp::timestamp).containsExactly(tuple(1L, now + 30));
      assertThat(consumer.offsetsForTimes(Map.of(partition, now + 51)).get(partition)).isNull();
      assertThat(
          admin.listOffsets(Map.of(partition, OffsetSpec.maxTimestamp())).partitionResult(partition).get().offset())
          .isEqualTo(2);
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();
      assertThat(consumer.beginningOffsets(List.of(partition))).containsEntry(partition, 3L);
      assertThatThrownBy(() -> consumer.poll(LIMIT)).isInstanceOf(OffsetOutOfRangeException.class);
    }
  }

  @Test
  void aProducerContinuesAfterAnOversizedRecordAndAConsumerReadsBeyondItsLimits() throws Exception {
    TopicPartition partition = create(Map.of("max.message.bytes", "50000"));
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      Future<RecordMetadata> oversized = producer.send(new ProducerRecord<>(partition.topic(), "x".repeat(50_000)));
      producer.send(new ProducerRecord<>(partition.topic(), "y".repeat(49_900)));
      producer.send(new ProducerRecord<>(partition.topic(), "z".repeat(20_000)));
      assertThatThrownBy(oversized::get).hasCauseInstanceOf(RecordTooLargeException.class);
    }
    assertThat(read(partition, Map.of("fetch.max.bytes", 1_000, "max.partition.fetch.bytes", 1_000)))
        .extracting(one -> one.value().length()).containsExactly(49_900, 20_000);
  }

  @Test
  void bothProtocolsReadEachOthersRecords() throws Exception {
    String rest = TARGET.restUrl();
    TopicPartition partition = create(Map.of());
    String url = rest + "/topics/" + partition.topic();
    Http http = new Http();
    http.post(url, "application/json", """
        {"records":[{"value":{"from":"rest"},"headers":{"trace":"r"}}]}""", LIMIT);
    try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", "zstd"))) {
      producer.send(new ProducerRecord<>(partition.topic(), "user-9", "{\"from\":\"kafka\"}")).get();
    }
    ConsumerRecord<String, String> fromRest = read(partition, Map.of()).getFirst();
    assertThat(fromRest.value()).isEqualTo("{\"from\":\"rest\"}");
    assertThat(fromRest.headers()).containsExactly(new RecordHeader("trace", "r".getBytes(UTF_8)));
    JsonNode fromKafka = Http
        .answered(url, http.get(url + "/partitions/0/records?offset=1", "application/vnd.ottla.auto.v2+json", LIMIT))
        .json().get(0);
    assertThat(fromKafka.get("key").asString()).isEqualTo("user-9");
    assertThat(fromKafka.at("/value/from").asString()).isEqualTo("kafka");
  }
}
