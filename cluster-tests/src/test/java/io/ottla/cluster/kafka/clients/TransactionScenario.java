package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.ProducerRecord;
import io.ottla.cluster.kafka.KafkaTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The scenario for a transactional producer: commit, abort, commit offsets, replace a predecessor, and be fenced. */
final class TransactionScenario {
  private final ClientProcess client;
  private final Observer cluster;
  /** The name of the topic and of the group, and the transactional id. */
  private final String name = KafkaTarget.uniqueName("payments");

  private TransactionScenario(ClientProcess client, Observer cluster) {
    this.client = client;
    this.cluster = cluster;
  }

  static void run(ClientProcess client, Observer cluster) throws Exception {
    var scenario = new TransactionScenario(client, cluster);
    cluster.create(scenario.name, 2);
    scenario.replaceAPredecessor();
    scenario.abort();
    scenario.commitWithoutRecords();
    scenario.isFenced();
    scenario.consume();
  }

  /** The client loses its connections just before each commit or abort. */
  static void endAfterDisconnects(ClientProcess client, Observer cluster) throws Exception {
    var scenario = new TransactionScenario(client, cluster);
    cluster.create(scenario.name, 2);
    client.execute("init", scenario.name);
    scenario.write(1, 2, 10);
    client.execute("disconnect");
    client.execute("abort");
    scenario.write(3, 4, 20);
    client.execute("disconnect");
    assertThat(client.execute("commit")).containsExactly("committed");
    scenario.awaitCommitted(20, "key-3", "key-4");
  }

  /** The predecessor leaves a transaction open, which the client's first request must abort. */
  private void replaceAPredecessor() throws Exception {
    try (var predecessor = cluster.transactionalProducer(name, 60_000)) {
      predecessor.beginTransaction();
      predecessor.send(new ProducerRecord<>(name, 0, "key-0", "abandoned")).get();
      client.execute("init", name);
      write(1, 2, 10);
    }
    assertThat(keys(cluster.read(name))).containsExactly("key-0", "key-1", "key-2");
    assertThat(cluster.readCommitted(name)).isEmpty();
    assertThat(cluster.committed(name)).isZero();
    assertThat(client.execute("commit")).containsExactly("committed");
    awaitCommitted(10, "key-1", "key-2");
  }

  private void abort() throws Exception {
    write(3, 4, 20);
    client.execute("abort");
    client.execute("begin");
    client.execute("send", name, 0, 5);
    assertThat(client.execute("commit")).containsExactly("committed");
    awaitCommitted(10, "key-1", "key-2", "key-5");
  }

  private void commitWithoutRecords() throws Exception {
    client.execute("begin");
    client.execute("offset", name, name, 30);
    assertThat(client.execute("commit")).containsExactly("committed");
    eventually().untilAsserted(() -> assertThat(cluster.committed(name)).isEqualTo(30));
  }

  private void isFenced() throws Exception {
    write(6, 7, 40);
    cluster.transactionalProducer(name, 60_000).close();
    assertThat(client.execute("commit")).containsExactly("fenced");
    client.execute("init", name);
    client.execute("begin");
    client.execute("send", name, 0, 8);
    client.execute("send", name, 1, 9);
    assertThat(client.execute("commit")).containsExactly("committed");
    awaitCommitted(30, "key-1", "key-2", "key-5", "key-8", "key-9");
  }

  /** Each partition ends with a committed record, so the client has to skip every aborted one. */
  private void consume() throws IOException {
    assertThat(client.execute("consume", name, name + "-reader", 5)).map(line -> line.split(" ")[2])
        .containsExactlyInAnyOrder("key-1", "key-2", "key-5", "key-8", "key-9");
  }

  /** Starts a transaction with one record in each partition, and an offset. */
  private void write(int first, int second, long offset) throws IOException {
    client.execute("begin");
    client.execute("send", name, 0, first);
    client.execute("send", name, 1, second);
    client.execute("offset", name, name, offset);
  }

  private void awaitCommitted(long offset, String... keys) {
    eventually().untilAsserted(() -> {
      assertThat(keys(cluster.readCommitted(name))).containsExactly(keys);
      assertThat(cluster.committed(name)).isEqualTo(offset);
    });
  }

  private static List<String> keys(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(ConsumerRecord::key).sorted().toList();
  }

  /** kcat produces its whole input in one transaction, and consumes with {@code read_committed}. */
  static void kcat(Observer cluster, Path directory) throws Exception {
    ClientPackage.KCAT.require();
    String name = KafkaTarget.uniqueName("kcat");
    cluster.create(name, 1);
    Path input = Files.writeString(directory.resolve("input"), "one\ntwo\n");
    try (var predecessor = cluster.transactionalProducer(name, 60_000)) {
      predecessor.beginTransaction();
      predecessor.send(new ProducerRecord<>(name, "abandoned")).get();
      kcat(cluster, "-P", "-t", name, "-X", "transactional.id=" + name, "-l", input.toString());
    }
    eventually().untilAsserted(() -> assertThat(kcat(cluster, "-C", "-t", name, "-e")).containsExactly("one", "two"));
  }

  private static List<String> kcat(Observer cluster, String... arguments) throws Exception {
    var command = new ProcessBuilder("kcat", "-b", cluster.servers());
    command.command().addAll(List.of(arguments));
    try (var kcat = new ClientProcess("kcat-transactions", command)) {
      kcat.finish();
      return kcat.lines();
    }
  }
}
