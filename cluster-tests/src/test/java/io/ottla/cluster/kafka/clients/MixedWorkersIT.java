package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.ShareMember.deliveries;
import static io.ottla.cluster.kafka.clients.TestShareGroup.EXPLICIT;
import static io.ottla.cluster.kafka.clients.TestShareGroup.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Http;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** HTTP workers and share consumers work on one queue, with its order, filter, delays and dead letters. */
@Tag(Fixture.TAG)
@Tag("queues")
class MixedWorkersIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SECURED);

  private static final Http HTTP = new Http();

  @AutoClose
  private final Observer cluster = new Observer(TARGET.bootstrapServers());
  @AutoClose
  private final TestShareGroup group = new TestShareGroup(cluster, "mixed");

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aLeaseOfEitherKindOfWorkerHoldsBackItsKey() throws Exception {
    createQueue(Map.of("ordering", "key"));
    group.produce(Map.of(), Stream.of("a1", "a2", "b1", "b2")
        .map(value -> new ProducerRecord<>(group.topic, value.substring(0, 1), value)).toList());
    JsonNode first = receive("a1#1");
    ShareMember member = group.join(EXPLICIT);
    var records = member.next();
    assertThat(deliveries(records)).containsExactly("b1#1");
    assertThat(post("/receive", Map.of())).isEmpty();
    assertThatThrownBy(
        () -> cluster.admin().createPartitions(Map.of(group.topic, NewPartitions.increaseTo(2))).all().get())
        .hasCauseInstanceOf(PolicyViolationException.class).hasMessageContaining("--force");

    member.settle(records, RELEASE);
    JsonNode retried = receive("b1#2");
    settle("/ack", first);
    records = member.next();
    assertThat(deliveries(records)).containsExactly("a2#1");
    member.settle(records, ACCEPT);
    settle("/reject", retried);
    assertThat(deliveries(member.next())).containsExactly("b2#1");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aShareConsumerSkipsTheFilteredAndDelayedRecordsOfABatch() throws Exception {
    createQueue(Map.of("filter", "not key = \"skip\""));
    var delayed = new ProducerRecord<>(group.topic, "k", "delayed");
    delayed.headers().add("ottla-deliver-at", ("" + (System.currentTimeMillis() + 3_600_000)).getBytes(UTF_8));
    group.produce(Map.of(), List.of(new ProducerRecord<>(group.topic, "k", "first"),
        new ProducerRecord<>(group.topic, "skip", "filtered"), delayed,
        new ProducerRecord<>(group.topic, "k", "last")));
    ShareMember member = group.join(Map.of());

    assertThat(deliveries(member.receive(2))).containsExactly("first#1", "last#1");
    assertThat(member.commit()).isEmpty();
    awaitCounts(Map.of("filtered", 1, "delayed", 1, "leased", 0, "available", 0));
    assertThat(group.offsets().values()).map(one -> one.startOffset()).containsExactly(2L);
    post("/records/0/2/due", Map.of());
    assertThat(deliveries(member.next())).containsExactly("delayed#1");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aReleasedRecordWaitsForTheQueuesRetryDelay() throws Exception {
    createQueue(Map.of("retry_delay_ms", 1_000));
    group.produce("retried");
    ShareMember member = group.join(EXPLICIT);
    var records = member.next();
    long released = System.currentTimeMillis();
    member.settle(records, RELEASE);

    assertThat(deliveries(member.next())).containsExactly("retried#2");
    assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(released + 990);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void bothKindsOfWorkerUseUpTheDeliveriesAndReceiveRedrivenCopies() throws Exception {
    String dead = KafkaTarget.uniqueName("dead");
    cluster.create(dead, 1);
    createQueue(Map.of("dead_letter_topic", dead, "max_deliveries", 2));
    group.produce("exhausted", "rejected");
    settle("/release", receive("exhausted#1"));
    ShareMember member = group.join(EXPLICIT);
    var records = member.next();
    assertThat(deliveries(records)).containsExactly("exhausted#2", "rejected#1");
    member.consumer().acknowledge(records.getFirst(), RELEASE);
    member.settle(records.subList(1, 2), REJECT);

    awaitCounts(Map.of("dead", 2, "pending_dead_letters", 0));
    assertThat(cluster.read(dead)).map(one -> one.value() + " " + header(one, "cause") + " " + header(one, "group"))
        .containsExactlyInAnyOrder("exhausted max_deliveries " + group.id, "rejected rejected " + group.id);
    cluster.admin().deleteRecords(Map.of(new TopicPartition(group.topic, 0), RecordsToDelete.beforeOffset(2))).all()
        .get();
    member.close();
    assertThat(post("/redrive", Map.of()).path("redriven").asInt()).isEqualTo(2);
    assertThat(group.join(Map.of()).receive(2)).map(one -> one.offset() + " " + one.value())
        .containsExactlyInAnyOrder("0 exhausted", "1 rejected");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aGroupThatAShareConsumerCreatedIsAQueueThatCanBePaused() throws Exception {
    String url = url();
    group.create(1, Map.of("share.delivery.count.limit", "7"));
    group.produce("first");
    ShareMember member = group.join(Map.of());
    member.next();
    assertThat(member.commit()).isEmpty();
    JsonNode queue = HTTP.getJson(url, ClientProcess.LIMIT);
    assertThat(List.of(queue.path("topic").asString(), queue.path("max_deliveries").asInt(),
        queue.path("lease_ms").asInt())).containsExactly(group.topic, 7, 60_000);

    post("/pause", Map.of());
    group.produce("second");
    long end = System.nanoTime() + 1_000_000_000;
    member.receiveNothingUntil(() -> System.nanoTime() > end);
    post("/resume", Map.of());
    assertThat(deliveries(member.next())).containsExactly("second#1");
  }

  private static String header(ConsumerRecord<String, String> record, String name) {
    return new String(record.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
  }

  private String url() {
    return TARGET.restUrl() + "/queues/" + group.id;
  }

  private void createQueue(Map<String, ?> added) throws Exception {
    cluster.create(group.topic, 1);
    Map<String, Object> settings =
        new HashMap<>(Map.of("topic", group.topic, "lease_ms", 120_000, "retry_delay_ms", 0));
    settings.putAll(added);
    Result created = HTTP.send("PUT", url(), settings, Map.of(), ClientProcess.LIMIT);
    assertThat(Http.text(created)).startsWith("201 ");
  }

  /** Receives one record over HTTP, which must be {@code VALUE#DELIVERY_COUNT}. */
  private JsonNode receive(String expected) {
    JsonNode record = post("/receive?format=text&timeout=20000", Map.of()).path(0);
    assertThat(record.path("value").asString() + "#" + record.path("delivery_count")).isEqualTo(expected);
    return record;
  }

  private void settle(String path, JsonNode record) {
    post(path, Map.of("receipts", List.of(record.path("receipt").asString())));
  }

  private JsonNode post(String path, Map<String, ?> body) {
    Result result = HTTP.send("POST", url() + path, body, Map.of(), ClientProcess.LIMIT);
    return result instanceof Result.Responded(Reply reply) && reply.status() == 204 ? MissingNode.getInstance()
        : Http.answered(path, result).json();
  }

  private void awaitCounts(Map<String, Integer> expected) {
    soon().untilAsserted(() -> {
      JsonNode counts = HTTP.getJson(url(), ClientProcess.LIMIT).path("counts");
      expected.forEach((name, count) -> assertThat(counts.path(name).asInt(-1)).as(name).isEqualTo(count));
    });
  }
}
