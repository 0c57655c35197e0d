package io.ottla.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backs up a cluster while transactions write transfers to two topics, and count them in a group's offsets. */
@Tag(Fixture.TAG)
@Tag("groups")
class BackupTransfersIT {
  private static final int TELLERS = 4;

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private final List<Node> brokers = FIXTURE.cluster().brokers();
  private final AtomicBoolean running = new AtomicBoolean(true);
  private final AtomicInteger committed = new AtomicInteger();

  private String ottla(int broker, String line) {
    return Ottla.run(List.of((line + " --server " + brokers.get(broker % brokers.size()).clientUrl()).split(" ")),
        FIXTURE.cluster().environment());
  }

  @SuppressWarnings("removal") // the offsets belong to no consumer
  private void transfer(int teller) {
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(Map.of("bootstrap.servers",
        FIXTURE.cluster().kafkaAddress(brokers.getFirst()), "transactional.id", "teller-" + teller),
        new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (int count = 1; running.get(); count++) {
        String transfer = teller + "-" + count;
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>("debits", transfer, transfer));
        producer.flush();
        var _ = producer.send(new ProducerRecord<>("credits", transfer, transfer));
        producer.sendOffsetsToTransaction(Map.of(new TopicPartition("requests", teller), new OffsetAndMetadata(count)),
            new ConsumerGroupMetadata("tellers"));
        producer.commitTransaction();
        committed.incrementAndGet();
      }
    }
  }

  private static List<String> transfers(Path backup, String topic) throws IOException {
    Path path = backup.resolve("topics/" + topic + ".ndjson.gz");
    try (InputStream file = new GZIPInputStream(Files.newInputStream(path))) {
      return WireJson.mapper().readerFor(JsonNode.class).<JsonNode>readValues(file).readAll().stream()
          .map(record -> record.path("value").asString()).toList();
    }
  }

  /** Returns the transfers that the group's offsets count. */
  private static List<String> counted(Path backup) throws IOException {
    return WireJson.mapper().readTree(backup.resolve("cluster.json").toFile()).path("groups").valueStream()
        .filter(group -> group.path("group").asString().equals("tellers"))
        .flatMap(group -> group.path("offsets").valueStream())
        .flatMap(offset -> IntStream.rangeClosed(1, offset.path("offset").asInt())
            .mapToObj(count -> offset.path("partition").asInt() + "-" + count))
        .toList();
  }

  @Test
  void aBackupHasEachTransferWithItsOffsetCompletelyOrNotAtAll(@TempDir Path directory) throws Exception {
    ottla(0, "topics create requests --partitions " + TELLERS);
    ottla(0, "topics create debits --partitions 3");
    ottla(0, "topics create credits --partitions 2 --config cleanup.policy=compact");
    List<Path> backups = IntStream.range(0, 4).mapToObj(number -> directory.resolve("backup-" + number)).toList();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> tellers =
          IntStream.range(0, TELLERS).<Future<?>>mapToObj(teller -> threads.submit(() -> transfer(teller))).toList();
      try {
        await().atMost(Duration.ofMinutes(2)).until(() -> committed.get() >= 20);
        for (int first = 0; first < backups.size(); first += 2) {
          int second = first + 1;
          Future<?> concurrent = threads.submit(() -> ottla(second, "backup " + backups.get(second)));
          ottla(first, "backup " + backups.get(first));
          concurrent.get();
        }
      } finally {
        running.set(false);
      }
      for (Future<?> teller : tellers) {
        teller.get();
      }
    }
    for (Path backup : backups) {
      List<String> counted = counted(backup);
      assertThat(counted).hasSizeGreaterThanOrEqualTo(20);
      assertThat(transfers(backup, "debits")).containsExactlyInAnyOrderElementsOf(counted);
      assertThat(transfers(backup, "credits")).containsExactlyInAnyOrderElementsOf(counted);
    }
  }
}
