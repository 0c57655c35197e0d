package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Kafka and HTTP clients of the integration tests. They never create a topic explicitly. */
final class Clients {
  private Clients() {
  }

  static void assertBothProtocolsWork(String bootstrapServers, String httpUrl) throws Exception {
    produceOverHttp(httpUrl, "from-http", "1");
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", bootstrapServers, "transactional.id", "test"), new StringSerializer(),
        new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("from-kafka", "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("from-kafka", "committed")).get();
      producer.commitTransaction();
    }
    assertThat(consume(bootstrapServers, 2, "from-http", "from-kafka")).containsExactlyInAnyOrder("1", "committed");
  }

  static void produceOverHttp(String httpUrl, String topic, String json) throws Exception {
    HttpResponse<String> response = HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(URI.create(httpUrl + "/topics/" + topic + "/records"))
            .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json)).build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  /** Reads at least {@code count} committed values in a new consumer group. */
  static List<String> consume(String bootstrapServers, int count, String... topics) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
        Map.of("bootstrap.servers", bootstrapServers, "group.id", UUID.randomUUID().toString(), "auto.offset.reset",
            "earliest", "isolation.level", "read_committed"),
        new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topics));
      await().atMost(Duration.ofSeconds(60)).pollInSameThread().until(() -> {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        return values.size() >= count;
      });
    }
    return values;
  }
}
