package io.ottla.cluster.mirror;

import static io.ottla.cluster.mirror.KafkaSide.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mirrors partitions whose lag does not reach 0, although the mirror has every record that it can read. */
@Tag("mirror")
class StalledPartitionIT {
  @RegisterExtension
  static final ApacheKafka KAFKA = new ApacheKafka(1);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(1).withKafka().with("min.insync.replicas", "1");
  private final MirrorApi mirrors = new MirrorApi(cluster, "StalledPartitionIT");

  @Test
  @Timeout(600)
  void theCauseIsReportedAndAPromotionNeedsItsAcceptance() throws IOException {
    Operator operator = new Operator(cluster, Map.of());
    try (var kafka = new KafkaSide(KAFKA.bootstrapServers()); var ottla = new KafkaSide(cluster.bootstrapServers())) {
      kafka.create("keys", 1, Map.of("cleanup.policy", "compact"));
      kafka.create("orders", 1, Map.of());
      kafka.produce("keys", 0, 10, "value");
      KAFKA.kill(1);
      // An empty last segment makes Kafka respond as Redpanda does after it has removed a last tombstone.
      Files.createFile(KAFKA.logDirectory(1).resolve("keys-0/%020d.log".formatted(11)));
      KAFKA.start(1);
      kafka.commit("cache", "keys", new OffsetAndMetadata(11));
      kafka.commit("tried", "keys", new OffsetAndMetadata(2));
      mirrors.writeSource("old", "bootstrap.servers=" + KAFKA.bootstrapServers());
      mirrors.put("move", "old", "keys", "orders");

      openTransactions(kafka, operator);
      emptyEnd(ottla, operator);
    }
  }

  private static void openTransactions(KafkaSide kafka, Operator operator) {
    try (var one = kafka.producer("transactional.id", "one", "transaction.timeout.ms", "600000");
        var other = kafka.producer("transactional.id", "other", "transaction.timeout.ms", "600000")) {
      one.initTransactions();
      other.initTransactions();
      begin(one);
      long[] open = {begin(other)};
      var watch = CompletableFuture.supplyAsync(() -> operator.run("mirrors describe move --topic orders --watch"),
          Thread.ofPlatform().daemon()::start);
      Waiting.until("the watch ends although a transaction is always open", MirrorApi.LIMIT, () -> {
        for (var producer : List.of(one, other)) {
          producer.commitTransaction();
          open[0] = begin(producer);
        }
        Waiting.pause(200);
        return watch.isDone();
      });
      assertThat(watch.join()).contains("a transaction is open");

      one.commitTransaction();
      kafka.produce("orders", 0, 5, "plain");
      operator.await("mirrors describe move", "transaction that is open in the source at offset " + open[0]);
      assertThat(operator.attempt("mirrors promote move --topic orders --max-wait 3s").err())
          .contains("[transaction:orders-0]", "at offset " + open[0]);
      assertThat(operator.run("mirrors promote move --topic orders --accept transaction:orders-0"))
          .contains("left behind [transaction:orders-0]");
    }
  }

  private static long begin(KafkaProducer<String, String> producer) {
    producer.beginTransaction();
    return get(producer.send(new ProducerRecord<>("orders", "order"))).offset();
  }

  private void emptyEnd(KafkaSide ottla, Operator operator) {
    operator.await("mirrors describe move", "no records from offset 10");
    assertThat(operator.attempt("mirrors promote move --topic keys --max-wait 3s").err())
        .contains("[empty_end:keys-0]");
    String promote = "mirrors promote move --topic keys --accept empty_end:keys-0";
    operator.run(promote + " --dry-run");
    assertThat(ottla.ends("keys")).containsExactly(10L);

    ottla.commit("tried", "keys", new OffsetAndMetadata(5));
    assertThat(operator.attempt(promote).err()).contains("obstacle [group:tried]");
    assertThat(ottla.ends("keys")).as("a blocked promotion skips nothing").containsExactly(10L);

    assertThat(operator.run(promote + " --accept group:tried")).contains("left behind [empty_end:keys-0]");
    assertThat(ottla.ends("keys")).containsExactly(11L);
    assertThat(ottla.committed("cache", "keys").offset()).isEqualTo(11);
    assertThat(ottla.records("keys")).hasSize(10);
    assertThat(operator.run("mirrors verify move --topic keys")).contains("equal");
  }
}
