package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenario that every client library runs: create a topic, produce, consume, resume, administer, and run
 * transactions.
 */
final class ClientScenario {
  private static final int RECORDS_PER_STEP = 20;
  private static final int VALUE_REPETITIONS = 200;

  private final TestClient library;
  private final ClientProcess client;
  private final Observer cluster;
  private final String topic = KafkaTarget.uniqueName("orders");
  private final String group = KafkaTarget.uniqueName("billing");
  /** The key, header and value of each produced record, in the output format of {@code consume}. */
  private final List<String> produced = new ArrayList<>();
  private final List<String> consumed = new ArrayList<>();

  private ClientScenario(TestClient library, ClientProcess client, Observer cluster) {
    this.library = library;
    this.client = client;
    this.cluster = cluster;
  }

  static void run(TestClient library, Observer cluster) throws Exception {
    try (ClientProcess client = library.start(cluster.servers())) {
      var scenario = new ClientScenario(library, client, cluster);
      scenario.create();
      for (String codec : library.codecs()) {
        scenario.produce(codec);
      }
      scenario.consumeNewRecords();
      scenario.produce("gzip");
      scenario.consumeNewRecords();
      scenario.compareWithTheLog();
      if (library.hasAdminCommands()) {
        scenario.administer();
      }
      if (library.hasTransactions()) {
        TransactionScenario.run(client, cluster);
      }
      client.finish();
    }
  }

  /** Runs only the first steps: the client produces once, consumes the records in a group, and commits. */
  static void roundTrip(TestClient library, Observer cluster) throws Exception {
    try (ClientProcess client = library.start(cluster.servers())) {
      var scenario = new ClientScenario(library, client, cluster);
      scenario.create();
      scenario.produce("gzip");
      scenario.consumeNewRecords();
      client.finish();
    }
  }

  private void create() throws Exception {
    if (library.hasAdminCommands()) {
      client.execute("create", topic, 3);
      cluster.awaitTopic(topic);
    } else {
      cluster.create(topic, 3);
    }
    assertThat(client.execute("partitions", topic)).containsExactly("3");
  }

  /** Checks the size on disk, because librdkafka silently disables a codec if the broker seems not to support it. */
  private void produce(String codec) throws Exception {
    long sizeBefore = cluster.storedBytes(topic);
    long valueBytes = 0;
    client.execute("produce", topic, codec, produced.size(), RECORDS_PER_STEP);
    for (int i = 0; i < RECORDS_PER_STEP; i++) {
      String value = ("value-" + produced.size() + ".").repeat(VALUE_REPETITIONS);
      valueBytes += value.length();
      produced.add("key-" + produced.size() + " codec=" + codec + " " + value);
    }
    assertThat(cluster.storedBytes(topic) - sizeBefore).as("bytes stored with %s", codec).isBetween(1L, valueBytes / 2);
  }

  private void consumeNewRecords() throws Exception {
    consumed.addAll(client.execute("consume", topic, group, produced.size() - consumed.size()));
    assertThat(consumed).map(line -> line.split(" ", 3)[2]).containsExactlyInAnyOrderElementsOf(produced);
    eventually().untilAsserted(() -> assertThat(cluster.committed(group)).isEqualTo(produced.size()));
  }

  /** The client must have seen each partition's records in the same order and at the same offsets as the observer. */
  private void compareWithTheLog() {
    List<String> log = cluster.read(topic).stream().map(ClientScenario::format).toList();
    for (String partition : List.of("0 ", "1 ", "2 ")) {
      assertThat(consumed.stream().filter(line -> line.startsWith(partition))).isNotEmpty()
          .isEqualTo(log.stream().filter(line -> line.startsWith(partition)).toList());
    }
  }

  private void administer() throws Exception {
    assertThat(client.execute("groups")).contains(group);
    client.execute("alter", topic, "retention.ms", "7200000");
    eventually().untilAsserted(() -> assertThat(cluster.setting(topic, "retention.ms")).isEqualTo("7200000"));
    if (library.describesSettings()) {
      assertThat(client.execute("config", topic, "retention.ms")).containsExactly("7200000");
    }
    client.execute("delete", topic);
    eventually().untilAsserted(() -> assertThat(cluster.topics()).doesNotContain(topic));
  }

  private static String format(ConsumerRecord<String, String> record) {
    return "%d %d %s codec=%s %s".formatted(record.partition(), record.offset(), record.key(),
        new String(record.headers().lastHeader("codec").value(), UTF_8), record.value());
  }
}
