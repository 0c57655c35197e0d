package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command line reads and backs up a topic with transactions, through its leader and through other brokers. */
@Tag(Fixture.TAG)
@Tag("groups")
class TransactionalReadersIT {
  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private final List<Node> brokers = FIXTURE.cluster().brokers();

  private static List<String> arguments(Node broker, String line) {
    return List.of((line + " --server " + broker.clientUrl()).split(" "));
  }

  private static String ottla(Node broker, String line) {
    return Ottla.run(arguments(broker, line), FIXTURE.cluster().environment());
  }

  /** Returns standard output alone, which is what a script reads. */
  private static List<String> values(Node broker, String line) throws Exception {
    Process process = Ottla.command(arguments(broker, line + " --values")).redirectError(Redirect.DISCARD).start();
    List<String> values = process.inputReader().lines().toList();
    assertThat(process.waitFor()).as(line).isZero();
    return values;
  }

  private KafkaProducer<String, String> producer(String id) {
    KafkaProducer<String, String> producer = new KafkaProducer<>(Map.of("bootstrap.servers",
        FIXTURE.cluster().kafkaAddress(brokers.getFirst()), "transactional.id", id, "transaction.timeout.ms", 600_000),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static void begin(KafkaProducer<String, String> producer, String... values) throws Exception {
    producer.beginTransaction();
    for (String value : values) {
      producer.send(new ProducerRecord<>("ledger", value)).get();
    }
  }

  private static void awaitEnd(Node broker, long end) {
    ClusterClient api = new ClusterClient(List.of(URI.create(broker.clientUrl())), Duration.ofSeconds(30));
    await().atMost(Duration.ofSeconds(60)).until(() -> new Topics(api).offsets("ledger", 0).end() == end);
  }

  @Test
  void readersAndBackupsHaveExactlyTheCommittedRecords(@TempDir Path directory) throws Exception {
    Node first = brokers.getFirst();
    ottla(first, "topics create ledger --partitions 1");
    try (KafkaProducer<String, String> one = producer("one"); KafkaProducer<String, String> two = producer("two")) {
      begin(one, "a", "b");
      one.commitTransaction();
      begin(one, "aborted");
      one.abortTransaction();
      begin(two, "c");
      begin(one, "d");
      one.commitTransaction();
      awaitEnd(first, 5);
      for (Node broker : brokers) {
        assertThat(values(broker, "consume ledger --from-beginning")).containsExactly("a", "b");
        assertThat(values(broker, "consume ledger --from-beginning --isolation read_uncommitted"))
            .containsExactly("a", "b", "aborted", "c", "d");
        assertThat(values(broker, "tail ledger --from-beginning --isolation read_uncommitted --max 5")).endsWith("d");
      }
      assertThat(ottla(brokers.getLast(), "consume ledger --from-beginning"))
          .contains("ledger-0: an open transaction holds back offsets 5 to 7");
      // The aborted record and the record behind the open transaction both contain this text.
      assertThat(ottla(brokers.getLast(), "search ledger d"))
          .contains("ledger-0: an open transaction holds back offsets 5 to 7", "0 matches");
      assertThat(values(first, "consume ledger --group audit --from-beginning")).containsExactly("a", "b");
      assertThat(ottla(first, "groups describe audit")).containsPattern("ledger +0 +5 +5 +0");

      Process partial =
          Ottla.command(arguments(first, "backup " + directory.resolve("partial") + " --transaction-wait 0"))
              .redirectErrorStream(true).start();
      assertThat(new String(partial.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("may lack the records of ledger:0 from offset 5");
      assertThat(partial.waitFor()).isEqualTo(ExitCode.PARTLY_DONE);

      Process whole = Ottla.command(arguments(first, "backup " + directory.resolve("whole"))).start();
      assertThat(whole.errorReader().readLine()).isEqualTo("waiting for an open transaction in ledger:0");
      two.commitTransaction();
      assertThat(whole.waitFor()).isZero();
    }
    ottla(first, "groups delete audit --yes");
    ottla(first, "topics delete ledger --yes");
    ottla(first, "restore --topic ledger " + directory.resolve("whole"));
    // The transaction of c was open at the backup's point.
    assertThat(values(first, "consume ledger --from-beginning")).containsExactly("a", "b", "d");
    assertThat(values(first, "consume ledger --group audit --from-beginning")).containsExactly("d");
  }
}
