package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Scenarios for the frameworks that are built on the Java client: Streams, Connect and Spring Kafka. */
final class ApplicationScenarios {
  private ApplicationScenarios() {
  }

  /** The second instance has an empty state directory, so it must restore the counts from the changelog topic. */
  static void wordCount(Observer cluster, Path directory) throws Exception {
    ClientPackage kafka = ClientPackage.KAFKA.compile("WordCount");
    String id = KafkaTarget.uniqueName("words");
    cluster.create(id + "-input", 2);
    cluster.create(id + "-output", 1);
    for (int run = 1; run <= 2; run++) {
      Map<String, String> expected = Map.of("to", "" + 2 * run, "be", "" + 2 * run, "or", "" + run, "not", "" + run);
      cluster.produce(List.of(new ProducerRecord<>(id + "-input", 0, null, "to be or"),
          new ProducerRecord<>(id + "-input", 1, null, "not to be")));
      try (var streams = new ClientProcess("streams",
          kafka.java("WordCount", cluster.servers(), id, directory.resolve("state-" + run).toString()))) {
        streams.await("count " + expected, () -> latestValues(cluster, id + "-output").equals(expected));
        streams.finish();
      }
    }
    assertThat(cluster.topics()).filteredOn(topic -> topic.startsWith(id))
        .anyMatch(topic -> topic.endsWith("-changelog")).anyMatch(topic -> topic.endsWith("-repartition"));
  }

  /** Reconfiguring the source restarts its task, which must resume from the offset that the worker has stored. */
  static void connect(Observer cluster, Path directory) throws Exception {
    ClientPackage kafka = ClientPackage.KAFKA.compile("TestConnectors");
    kafka.provide("org.apache.kafka.connect.source.SourceConnector", "TestConnectors$Numbers");
    kafka.provide("org.apache.kafka.connect.sink.SinkConnector", "TestConnectors$Printer");
    String id = KafkaTarget.uniqueName("connect");
    String url = "http://127.0.0.1:" + new FreePorts().next();
    Path settings = Files.writeString(directory.resolve("worker.properties"), """
        bootstrap.servers=SERVERS
        listeners=URL
        group.id=NAME
        config.storage.topic=NAME-configs
        config.storage.replication.factor=1
        offset.storage.topic=NAME-offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=2
        status.storage.topic=NAME-status
        status.storage.replication.factor=1
        status.storage.partitions=2
        offset.flush.interval.ms=200
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.storage.StringConverter
        plugin.discovery=service_load
        """.replace("SERVERS", cluster.servers()).replace("URL", url).replace("NAME", id));
    String source = """
        {"connector.class": "TestConnectors$Numbers", "topic": "TOPIC", "last": "LAST"}""".replace("TOPIC", id);
    cluster.create(id, 1);
    try (var worker = new ClientProcess("connect",
        kafka.java("org.apache.kafka.connect.cli.ConnectDistributed", settings.toString()));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      configure(worker, http, url + "/connectors/" + id + "-source", source.replace("LAST", "3"));
      configure(worker, http, url + "/connectors/" + id + "-sink", """
          {"connector.class": "TestConnectors$Printer", "topics": "%s"}""".formatted(id));
      worker.await("print the third record", () -> worker.lines().contains("3"));
      eventually().until(() -> latestValues(cluster, id + "-offsets").containsValue("{\"number\":3}"));
      configure(worker, http, url + "/connectors/" + id + "-source", source.replace("LAST", "5"));
      worker.await("print the fifth record", () -> worker.lines().contains("5"));

      assertThat(cluster.read(id)).map(record -> record.value()).containsExactly("1", "2", "3", "4", "5");
      eventually().untilAsserted(() -> assertThat(cluster.committed("connect-" + id + "-sink")).isEqualTo(5));
    }
  }

  static void spring(Observer cluster) throws Exception {
    String topic = KafkaTarget.uniqueName("spring");
    try (var application = new ClientProcess("spring",
        ClientPackage.SPRING.compile("SpringClient").java("SpringClient", "--topic=" + topic,
            "--spring.kafka.bootstrap-servers=" + cluster.servers(),
            "--spring.kafka.consumer.auto-offset-reset=earliest"))) {
      application.await("receive its record", () -> application.lines().contains("received hello"));
      application.finish();
    }
    assertThat(cluster.committed(topic)).isEqualTo(1);
  }

  static void springTransactions(Observer cluster) throws Exception {
    ClientPackage spring = ClientPackage.SPRING.compile("SpringTransactions");
    String id = KafkaTarget.uniqueName("spring");
    cluster.create(id + "-input", 1);
    cluster.create(id + "-output", 1);
    cluster.produce(
        Stream.of("first", "fails", "last").map(value -> new ProducerRecord<String, String>(id + "-input", value))
            .toList());
    try (var application = new ClientProcess("spring-transactions",
        spring.java("SpringTransactions", "--id=" + id, "--spring.kafka.bootstrap-servers=" + cluster.servers(),
            "--spring.kafka.consumer.auto-offset-reset=earliest",
            "--spring.kafka.producer.transaction-id-prefix=" + id))) {
      application.await("copy three records", () -> cluster.readCommitted(id + "-output").size() >= 3);
      application.finish();
    }
    assertThat(cluster.readCommitted(id + "-output")).map(record -> record.value()).containsExactly("first", "fails",
        "last");
    assertThat(cluster.read(id + "-output")).map(record -> record.value()).containsExactly("first", "fails", "fails",
        "last");
    eventually().untilAsserted(() -> assertThat(cluster.committed(id)).isEqualTo(3));
  }

  /** Retries, because a worker rejects requests while it starts and while its group rebalances. */
  private static void configure(ClientProcess worker, HttpClient http, String connectorUrl, String settings) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(connectorUrl + "/config")).timeout(ClientProcess.LIMIT)
        .header("Content-Type", "application/json").PUT(HttpRequest.BodyPublishers.ofString(settings)).build();
    worker.await("accept " + settings, () -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .handle((response, failure) -> failure == null && response.statusCode() / 100 == 2).join());
  }

  private static Map<String, String> latestValues(Observer cluster, String topic) {
    Map<String, String> values = new HashMap<>();
    cluster.read(topic).forEach(record -> values.put(record.key(), record.value()));
    return values;
  }
}
