package io.ottla.cluster.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves Kafka clients to TLS with the two rolling restarts of docs/reference/security.md#tls. */
@Tag("security")
class TlsMigrationIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 3;
  private static final String PROTOCOL_MAP = "listener.security.protocol.map";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 3).withKafka().with("offsets.topic.num.partitions", "1");

  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> consumed = new ArrayList<>();

  @Test
  void clientsKeepWorkingAndTheirGroupKeepsItsOffsets(@TempDir Path keys) throws Exception {
    TestCertificate.of("broker").writeTo(keys);
    Map<String, Object> plaintext = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (Admin admin = Admin.create(plaintext)) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3))).all().get();
    }

    String tlsServers =
        cluster.brokers().stream().map(broker -> addTlsListener(broker, keys)).collect(Collectors.joining(","));
    restartBrokersWhileClientsRun(plaintext);

    cluster.brokers().forEach(broker -> broker.settings().remove(PROTOCOL_MAP));
    restartBrokersWhileClientsRun(withTls(tlsServers, keys));

    try (Admin admin = Admin.create(withTls(cluster.bootstrapServers(), keys))) {
      assertThat(admin.describeCluster().nodes().get()).as("the old listeners with TLS").hasSize(3);
    }
    try (Admin admin = Admin.create(plaintext)) {
      assertThatThrownBy(admin.describeCluster(new DescribeClusterOptions().timeoutMs(5_000)).nodes()::get)
          .as("a client without TLS").hasCauseInstanceOf(TimeoutException.class);
    }
  }

  private static Map<String, Object> withTls(String servers, Path keys) {
    return Map.of("bootstrap.servers", servers, "security.protocol", "SSL", "ssl.truststore.type", "PEM",
        "ssl.truststore.location", keys + "/tls.crt");
  }

  /** Changes the settings for the broker's next start, and returns the address of the new listener. */
  private String addTlsListener(Node broker, Path keys) {
    String address = cluster.freeAddress();
    broker.settings().merge("listeners", ",KAFKA_TLS://" + address, String::concat);
    broker.settings().putAll(Map.of(PROTOCOL_MAP, "CLIENT:PLAINTEXT,KAFKA:PLAINTEXT", "ssl.bundle.client", "web",
        "spring.ssl.bundle.pem.web.keystore.certificate", keys + "/tls.crt",
        "spring.ssl.bundle.pem.web.keystore.private-key", keys + "/tls.key"));
    return address;
  }

  private void restartBrokersWhileClientsRun(Map<String, Object> connection) throws Exception {
    Map<String, Object> member = new HashMap<>(connection);
    member.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false));
    try (Admin admin = Admin.create(connection);
        var producer = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      exchangeRecords(producer, consumer);
      for (Node broker : cluster.brokers()) {
        broker.terminate();
        exchangeRecords(producer, consumer);
        broker.start();
        cluster.awaitReady(broker);
        await().atMost(LIMIT).until(() -> isInSync(admin));
        exchangeRecords(producer, consumer);
      }
    }
  }

  private void exchangeRecords(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer)
      throws ExecutionException, InterruptedException {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      String value = "order-" + acknowledged.size();
      producer.send(new ProducerRecord<>(TOPIC, partition, "key", value)).get();
      acknowledged.add(value);
    }
    await().pollInSameThread().atMost(LIMIT).until(() -> {
      consumer.poll(Duration.ofMillis(200)).forEach(record -> consumed.add(record.value()));
      return consumed.containsAll(acknowledged);
    });
    consumer.commitSync();
    assertThat(consumed).containsExactlyInAnyOrderElementsOf(acknowledged);
  }

  /** Uses the Kafka protocol, because the HTTP client of the harness does not trust the certificate. */
  private static boolean isInSync(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeTopics(List.of(TOPIC, "__consumer_offsets")).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(partition -> partition.isr().size() == partition.replicas().size());
  }
}
