package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.metadata.InternalTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import tools.jackson.databind.JsonNode;

/** A transactional producer, a group's consumer and a queue's worker, whose coordinators start on one broker. */
final class CoordinatedClients implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final ClusterHarness cluster;
  private final String topic;
  private final String queue;
  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;

  /** @param gateway the broker that receives the HTTP requests */
  CoordinatedClients(ClusterHarness cluster, String topic, String prefix, Node coordinator, Node gateway)
      throws Exception {
    this.cluster = cluster;
    this.topic = topic;
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    try (Admin admin = Admin.create(settings)) {
      // These requests create the internal topics.
      admin.fenceProducers(List.of("first")).all().get();
      admin.listConsumerGroupOffsets("first").all().get();
      createQueue(gateway, prefix);
      cluster.api(gateway).internalTopics()
          .forEach(name -> Waiting.until(name + " is in sync", LIMIT, () -> cluster.isInSync(name)));
      admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
    }
    queue = createQueue(gateway, nameAt(coordinator, InternalTopic.QUEUES, prefix));
    settings.put("transactional.id", nameAt(coordinator, InternalTopic.TRANSACTIONS, prefix));
    settings.put("group.id", nameAt(coordinator, InternalTopic.OFFSETS, prefix + "-group"));
    settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
  }

  private String nameAt(Node coordinator, InternalTopic internal, String prefix) {
    TopicView view = cluster.api(coordinator).describe(internal.usualName());
    return IntStream.range(0, 1_000).mapToObj(number -> prefix + number)
        .filter(name -> view.leaderOf(StatePartition.partitionOf(name, view.partitions().size())) == coordinator.id())
        .findFirst().orElseThrow();
  }

  private String createQueue(Node gateway, String name) {
    String url = gateway.clientUrl() + "/queues/" + name;
    send("PUT", url, Map.of("topic", topic, "start", "earliest"));
    return url;
  }

  private JsonNode send(String method, String url, Object body) {
    Result result = cluster.clientHttp().send(method, url, body, Map.of(), LIMIT);
    if (result instanceof Result.Responded(Reply reply) && reply.ok()) {
      return reply.json();
    }
    throw new UnansweredException(url + ": " + Http.text(result));
  }

  /** Commits a record to each partition, and waits until the group and the queue have both settled all of them. */
  void roundTrip() {
    List<String> values = producer.partitionsFor(topic).stream().map(_ -> UUID.randomUUID().toString()).toList();
    producer.beginTransaction();
    for (int partition = 0; partition < values.size(); partition++) {
      var _ = producer.send(new ProducerRecord<>(topic, partition, null, values.get(partition)));
    }
    producer.commitTransaction();
    List<String> consumed = new ArrayList<>();
    Waiting.until("the group receives " + values, LIMIT, () -> {
      consumer.poll(Duration.ofMillis(200)).forEach(one -> consumed.add(one.value()));
      return consumed.containsAll(values);
    });
    consumer.commitSync();
    assertThat(consumed).containsOnlyOnceElementsOf(values);
    Set<String> received = new HashSet<>();
    Waiting.until("the queue delivers " + values, LIMIT, () -> {
      JsonNode messages = send("POST", queue + "/receive", Map.of("max_records", 100, "format", "text"));
      List<String> receipts = messages.findValuesAsString("receipt");
      if (!receipts.isEmpty()) {
        send("POST", queue + "/ack", Map.of("receipts", receipts));
      }
      received.addAll(messages.findValuesAsString("value"));
      return received.containsAll(values);
    });
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    consumer.close();
  }
}
