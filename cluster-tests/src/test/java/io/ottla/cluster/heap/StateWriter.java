package io.ottla.cluster.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapShare;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.KafkaSocket;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/** Adds state of each kind to a broker, in steps of up to a few percent of a small share. */
final class StateWriter {
  static final String WIDE = "wide";
  private static final int PARTITIONS = 200;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final ClusterHarness cluster;
  private final Node broker;

  StateWriter(ClusterHarness cluster) {
    this.cluster = cluster;
    this.broker = cluster.brokers().getFirst();
  }

  void prepare() throws IOException {
    create(WIDE, PARTITIONS, Map.of());
    create("segments", 20, Map.of("segment.bytes", "1024"));
    create("jobs", 1, Map.of());
    create("typed", 1, Map.of());
    create("encoded", 1, Map.of("value.schema.validation", "full"));
    assertThat(send("PUT", "/config/encoded-value", Map.of("compatibility", "NONE"))).isEqualTo(200);
    assertThat(register(-1)).isEqualTo(200);
    assertThat(send("PUT", "/queues/delayed", Map.of("topic", "jobs"))).isEqualTo(201);
    try (KafkaSocket kafka = connect()) {
      kafka.exchange(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
          .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id()).setKey("any")).build((short) 3));
    }
  }

  void create(String topic, int partitions, Map<String, String> settings) {
    TopicOutcome created = cluster.api(broker).createTopic(topic, partitions, 1, settings, LIMIT);
    assertThat(created.kind()).as(created.detail()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    cluster.awaitHealthy(broker, topic, partitions, 1, LIMIT);
  }

  /** Tries to add state to a share. The broker may reject it. */
  void add(HeapShare share, int step) throws IOException {
    switch (share) {
      case SEGMENTS -> produce("segments", 20, i -> Map.of("partition", i, "value", "x".repeat(1_024)), Map.of());
      case PRODUCERS -> addProducer();
      case IDEMPOTENCY_KEYS ->
          produce(WIDE, PARTITIONS, i -> Map.of("partition", i, "value", 1), Map.of("Idempotency-Key", "key-" + step));
      case GROUP_OFFSETS -> send("PUT", "/consumers/stored-" + step + "/offsets", Map.of("offsets", many(PARTITIONS,
          i -> Map.of("topic", WIDE, "partition", i, "offset", 0, "metadata", "m".repeat(200)))));
      case GROUP_CONSUMERS -> addConsumer("/consumers/readers-" + step);
      case OPEN_TRANSACTIONS -> openTransaction("open-" + step);
      case IDLE_TRANSACTIONS -> addIdleIds(step);
      case QUEUES -> {
        produce("jobs", 1_000, _ -> Map.of("value", 1, "delay_ms", 3_600_000), Map.of());
        send("POST", "/queues/delayed/receive", Map.of());
      }
      case SCHEMAS -> {
        send("PUT", "/topics/typed/schema", Map.of("enum", many(2_000, i -> step * 2_000 + i)));
        produce("typed", 1, _ -> Map.of("value", step * 2_000), Map.of());
      }
      case REGISTRY -> {
        register(step);
        produce("encoded", 1, _ -> Map.of("value", "s0"), Map.of());
      }
      case COMPACTION -> throw new IllegalArgumentException("the cleaner holds its share only during a pass");
    }
  }

  private int register(int step) {
    return send("POST", "/subjects/encoded-value/versions", Map.of("schema", "{\"type\":\"enum\",\"name\":\"E"
        + (step + 1) + "\",\"symbols\":" + many(500, i -> "\"s" + i + "\"") + "}"));
  }

  private void addProducer() throws IOException {
    try (KafkaSocket kafka = connect()) {
      InitProducerIdResponseData producer = init(kafka, null);
      ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(200);
      request.topicData().add(new TopicProduceData().setName(WIDE).setPartitionData(many(PARTITIONS,
          i -> new PartitionProduceData().setIndex(i).setRecords(MemoryRecords.withIdempotentRecords(Compression.NONE,
              producer.producerId(), producer.producerEpoch(), 0,
              new SimpleRecord(System.currentTimeMillis(), new byte[] {'1'}))))));
      kafka.exchange(new ProduceRequest(request, (short) 9));
    }
  }

  private void addConsumer(String group) {
    send("POST", group, Map.of("name", "reader"));
    send("POST", group + "/instances/reader/subscription",
        Map.of("topics", many(200, i -> i + "t".repeat(240))));
  }

  private void openTransaction(String id) throws IOException {
    try (KafkaSocket kafka = connect()) {
      InitProducerIdResponseData producer = init(kafka, id);
      kafka.exchange(AddPartitionsToTxnRequest.Builder.forClient(id, producer.producerId(), producer.producerEpoch(),
          many(PARTITIONS, i -> new TopicPartition(WIDE, i))).build((short) 3));
    }
  }

  private void addIdleIds(int step) throws IOException {
    try (KafkaSocket kafka = connect()) {
      for (int i = 0; i < 20; i++) {
        init(kafka, step + "-" + i + "語".repeat(980));
      }
    }
  }

  private static InitProducerIdResponseData init(KafkaSocket kafka, @Nullable String id) throws IOException {
    InitProducerIdRequestData request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(900_000);
    return ((InitProducerIdResponse) kafka.exchange(new InitProducerIdRequest.Builder(request).build((short) 4)))
        .data();
  }

  private KafkaSocket connect() throws IOException {
    return new KafkaSocket(cluster.kafkaAddress(broker), "state-writer", LIMIT);
  }

  int produce(String topic, int records, IntFunction<Object> record, Map<String, String> headers) {
    return send("POST", "/topics/" + topic, Map.of("records", many(records, record)), headers);
  }

  int send(String method, String path, Object body) {
    return send(method, path, body, Map.of());
  }

  /** Returns the status, or 0 if the connection failed, as it may when the broker rejects a body without reading it. */
  private int send(String method, String path, Object body, Map<String, String> headers) {
    Result result = cluster.clientHttp().send(method, broker.clientUrl() + path, body, headers, LIMIT);
    int status = result instanceof Result.Responded(Reply reply) ? reply.status() : 0;
    assertThat(status).as(() -> method + " " + path + ": " + Http.text(result)).isNotIn(400, 422, 500);
    return status;
  }

  private static <T> List<T> many(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }
}
