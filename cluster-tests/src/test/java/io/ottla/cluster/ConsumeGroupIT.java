package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * {@code ottla consume --group} while one broker after the other is killed: nothing is missing, and what was printed is
 * committed.
 */
@Tag("groups")
class ConsumeGroupIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;
  private static final int ROUND = 100;
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int TERMINATED = 143;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3);

  @TempDir
  Path directory;

  private final List<String> written = new ArrayList<>();

  @Test
  void everyRecordIsPrintedAndCommittedAlthoughEveryBrokerDiesOnce() throws IOException, InterruptedException {
    Node first = cluster.brokers().getFirst();
    assertThat(cluster.api(first).createTopic(TOPIC, PARTITIONS, 3, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    Path output = directory.resolve("output");
    Path errors = directory.resolve("errors");
    Process consumer = Ottla.command(List.of("consume", TOPIC, "--group", "billing", "--from-beginning", "--follow",
        "--server", first.clientUrl())).redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
    try {
      for (Node broker : cluster.brokers()) {
        write(broker);
        awaitPrinted(output);
        broker.signalKill();
        write(cluster.brokers().stream().filter(one -> one != broker).findFirst().orElseThrow());
        awaitPrinted(output);
        broker.awaitDeath();
        broker.start();
        cluster.awaitHealthy(broker, TOPIC, PARTITIONS, 3, LIMIT);
      }
      consumer.destroy();
      assertThat(consumer.waitFor(5, TimeUnit.SECONDS)).as("it ends at once").isTrue();
      assertThat(consumer.exitValue()).isEqualTo(TERMINATED);
    } finally {
      consumer.destroyForcibly();
    }
    assertThat(Files.readAllLines(errors)).hasSize(1).first().asString().startsWith("retrying: ");
    assertThat(committed(first)).isEqualTo(ends(output));
    System.out.println("[ConsumeGroup] " + written.size() + " records, printed " + Files.readAllLines(output).size());
    assertThat(Ottla.run(List.of("consume", TOPIC, "--group", "billing", "--from-beginning", "--server",
        first.clientUrl()))).isEmpty();
  }

  @Test
  void withoutAGroupEachOffsetIsPrintedOnceAlthoughItsBrokerDies() throws IOException {
    Node first = cluster.brokers().getFirst();
    assertThat(cluster.api(first).createTopic(TOPIC, PARTITIONS, 3, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    write(first);
    Path output = directory.resolve("output");
    String servers = first.clientUrl() + "," + cluster.brokers().getLast().clientUrl();
    Process consumer = Ottla.command(List.of("consume", TOPIC, "--from-beginning", "--follow", "--server", servers))
        .redirectOutput(output.toFile()).redirectError(directory.resolve("errors").toFile()).start();
    try {
      awaitPrinted(output);
      write(first);
      awaitPrinted(output);
      first.signalKill();
      write(cluster.brokers().getLast());
      awaitPrinted(output);
    } finally {
      consumer.destroyForcibly();
    }
    Map<Integer, Long> counts = new HashMap<>();
    for (JsonNode one : records(output)) {
      assertThat(one.path("offset").asLong()).isEqualTo(counts.merge(one.path("partition").asInt(), 1L, Long::sum) - 1);
    }
  }

  /** Writes some records, each until it is acknowledged. */
  private void write(Node broker) {
    for (int i = 0; i < ROUND; i++) {
      String value = "\"" + written.size() + "\"";
      Waiting.until("a record is written", LIMIT, () -> cluster.api(broker)
          .produce(TOPIC, List.of(new KeyedValue(value, value)), LIMIT)
          .getFirst() instanceof WriteOutcome.Acknowledged);
      written.add(value);
    }
  }

  private void awaitPrinted(Path output) {
    Waiting.until("all records are printed", LIMIT, () -> {
      TreeSet<String> printed = new TreeSet<>();
      records(output).forEach(one -> printed.add(one.path("value").toString()));
      return printed.equals(new TreeSet<>(written));
    });
  }

  private static List<JsonNode> records(Path output) {
    try {
      List<JsonNode> records = new ArrayList<>();
      for (String line : Files.readAllLines(output)) {
        if (line.endsWith("}")) { // else it is being written
          records.add(WireJson.mapper().readTree(line));
        }
      }
      return records;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<Integer, Long> ends(Path output) {
    Map<Integer, Long> ends = new HashMap<>();
    records(output).forEach(one -> ends.put(one.path("partition").asInt(), one.path("offset").asLong() + 1));
    return ends;
  }

  private Map<Integer, Long> committed(Node broker) {
    Map<Integer, Long> committed = new HashMap<>();
    cluster.http().getJson(broker.clientUrl() + "/consumers/billing/offsets", LIMIT).path("offsets")
        .forEach(one -> committed.put(one.path("partition").asInt(), one.path("offset").asLong()));
    return committed;
  }
}
