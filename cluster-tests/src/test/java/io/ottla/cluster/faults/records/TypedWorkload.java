package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import tools.jackson.databind.JsonNode;

/**
 * Writes Avro to a typed topic whose schema keeps changing: as JSON over HTTP, and as bytes with a Kafka producer.
 * Every broker must accept a version once it is registered, and must reject invalid values. In the end, the topic must
 * decode to exactly the acknowledged records.
 */
@Workload.Requires(kafka = true, soak = true)
final class TypedWorkload implements Workload {
  private static final String TOPIC = "invoices";
  private static final int PARTITIONS = 2;
  private static final int WRITES_PER_VERSION = 100;
  /** A value below 64 takes one byte in Avro. */
  private static final int MAX_AMOUNT = 64;
  private static final Set<Integer> RETRIABLE = Set.of(409, 429, 503);

  private final WorkloadContext context;
  private final KafkaProducer<byte[], byte[]> producer;
  /** The schema id and the decoded value, by partition and offset. */
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger httpWrites = new AtomicInteger();
  private final AtomicInteger kafkaWrites = new AtomicInteger();
  private final AtomicInteger rejected = new AtomicInteger();
  private volatile Version latest;

  /** Each version has one field of its own, so no other version fits its values. */
  private record Version(int number, int id) {
    String value(int amount) {
      return "{\"amount" + number + "\":" + amount + "}";
    }
  }

  TypedWorkload(WorkloadContext context) {
    this.context = context;
    context.createTopic(TOPIC, PARTITIONS);
    context.allow("SUBJECT", TOPIC, "WRITE", "DESCRIBE");
    latest = register(1, new Random(0));
    context.run().configureTopic(TOPIC, "value.schema.validation", "full");
    producer =
        new KafkaProducer<>(context.patientProducerSettings(), new ByteArraySerializer(), new ByteArraySerializer());
  }

  @Override
  public void start() {
    context.threads().startProducer("typed-http", this::writeJson);
    context.threads().startProducer("typed-kafka", this::writeAvro);
  }

  private Version register(int number, Random random) {
    String schema = """
        {"type":"record","name":"Invoice","fields":[{"name":"amount%d","type":"int","default":0}]}""".formatted(number);
    return new Version(number,
        post("/subjects/" + TOPIC + "-value/versions", Map.of("schema", schema), Map.of(), 200, random).path("id")
            .asInt());
  }

  private void writeJson(Random random) {
    int number = httpWrites.get();
    if (number % WRITES_PER_VERSION == WRITES_PER_VERSION - 1) {
      latest = register(latest.number() + 1, random);
    }
    Version version = latest;
    int partition = random.nextInt(PARTITIONS);
    String path = "/topics/" + TOPIC + "/partitions/" + partition + "/records";
    String field = "amount" + version.number();
    if (random.nextInt(10) == 0) {
      assertThat(post(path, Map.of(field, "text"), Map.of(), 422, random).path("error_code").asInt()).isEqualTo(42211);
      rejected.incrementAndGet();
    }
    JsonNode offset = Waiting.until("invoice " + number + " has an offset", CheckedRun.RETRY_DEADLINE, () -> {
      JsonNode found = post(path, Map.of(field, number), Map.of("Idempotency-Key", "i" + number), 200, random)
          .at("/offsets/0/offset");
      return found.isIntegralNumber() ? found : null;
    }, () -> "");
    acknowledged(partition, offset.asLong(), version, number);
    httpWrites.incrementAndGet();
    context.threads().pace(random, 1_000);
  }

  /** Retries a request at random brokers until it has a final status, which must be the expected one. */
  private JsonNode post(String path, Object body, Map<String, String> headers, int status, Random random) {
    Reply reply = Waiting.until("POST " + path, CheckedRun.RETRY_DEADLINE, () -> {
      Result result = context.http().send("POST", context.api(random).base() + path, body, headers,
          context.run().options().requestTimeout());
      if (result instanceof Result.Responded(Reply response) && !RETRIABLE.contains(response.status())) {
        return response;
      }
      Waiting.pause(random.nextInt(600));
      return null;
    }, () -> "");
    assertThat(reply.status()).as("POST %s %s: %s", path, body, reply.text()).isEqualTo(status);
    return reply.json();
  }

  private void writeAvro(Random random) throws ExecutionException, InterruptedException {
    Version version = latest;
    int partition = random.nextInt(PARTITIONS);
    int amount = random.nextInt(MAX_AMOUNT);
    ByteBuffer value = ByteBuffer.allocate(6).put((byte) 0).putInt(version.id());
    if (random.nextInt(10) == 0) {
      byte[] truncated = Utils.toArray(value.duplicate().flip());
      assertThatThrownBy(producer.send(new ProducerRecord<>(TOPIC, partition, null, truncated))::get)
          .hasCauseInstanceOf(InvalidRecordException.class);
      rejected.incrementAndGet();
    }
    value.put((byte) (2 * amount));
    acknowledged(partition, producer.send(new ProducerRecord<>(TOPIC, partition, null, value.array())).get().offset(),
        version, amount);
    kafkaWrites.incrementAndGet();
    context.threads().pace(random, 1_000);
  }

  private void acknowledged(int partition, long offset, Version version, int amount) {
    assertThat(acknowledged.put(partition + "@" + offset, version.id() + " " + version.value(amount)))
        .as("an earlier record at %d@%d", partition, offset).isNull();
  }

  @Override
  public BooleanSupplier progress() {
    BooleanSupplier http = Workload.growth(httpWrites::get, 2);
    BooleanSupplier kafka = Workload.growth(kafkaWrites::get, 2);
    return () -> http.getAsBoolean() && kafka.getAsBoolean();
  }

  @Override
  public String check() {
    Map<String, String> stored = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int number = partition;
      long end = Waiting.until("the end of " + TOPIC, CheckedRun.DEADLINE,
          () -> context.api().endOffset(TOPIC, number), () -> "");
      for (long offset = 0; offset < end;) {
        String url = context.api().base() + "/topics/" + TOPIC + "/partitions/" + partition
            + "/records?decode=true&offset=" + offset;
        Reply page = Waiting.until("GET " + url, CheckedRun.DEADLINE,
            () -> Http.answered(url, context.http().get(url, "application/json", CheckedRun.DEADLINE)), () -> "");
        page.json().forEach(record -> stored.put(number + "@" + record.path("offset"),
            record.path("value_schema_id") + " " + record.path("value")));
        offset = page.headers().firstValueAsLong("Next-Offset").orElseThrow();
      }
    }
    assertThat(stored).isEqualTo(acknowledged);
    return stored.size() + " records in " + latest.number() + " versions, " + rejected + " invalid values rejected";
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
