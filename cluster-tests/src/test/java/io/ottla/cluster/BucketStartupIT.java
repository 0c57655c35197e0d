package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TcpLink.Direction;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A broker starts and accepts records whatever the bucket does, and needs no SDK without a bucket. */
@Tag("recovery")
class BucketStartupIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(1).withKafka().withBucketLink("startup");

  private BrokerApi api() {
    return cluster.api(cluster.node(1));
  }

  private void restart() {
    cluster.node(1).terminate();
    cluster.node(1).start();
    cluster.awaitReady();
  }

  private void produce(String topic) {
    cluster.awaitHealthy(cluster.node(1), topic, 1, 1, LIMIT);
    assertThat(api().produce(topic, List.of(KeyedValue.text("k", "v")), LIMIT)).singleElement()
        .isInstanceOf(WriteOutcome.Acknowledged.class);
  }

  /** AutoMQ #3177: {@code 503 SlowDown} at startup stopped the broker. */
  @Test
  void noResponseOfTheBucketStopsABrokerAndNoSdkIsLoadedWithoutAUrl(@TempDir Path directory) throws IOException {
    Node node = cluster.node(1);
    api().createTopic("tiered", 1, 1, Map.of("remote.storage.enable", "true", "remote.flush.ms", "1"), LIMIT);
    produce("tiered");

    cluster.bucketLink().fail();
    restart();
    int rejected = cluster.bucketLink().rejectedRequests();
    produce("tiered");
    Waiting.until("the broker retries", LIMIT, () -> cluster.bucketLink().rejectedRequests() > rejected + 4);
    produce("tiered");

    cluster.bucketLink().heal();
    cluster.bucketLink().hang(Direction.FORTH);
    restart();
    produce("tiered");

    Path classes = directory.resolve("classes");
    node.settings().put("remote.storage.url", "");
    node.flags().add("-Xlog:class+load:file=" + classes + "::filecount=0");
    restart();
    api().createTopic("plain", 1, 1, LIMIT);
    produce("plain");
    List<String> loaded = Files.readAllLines(classes);
    assertThat(loaded.stream().anyMatch(line -> line.contains("io.ottla.broker.boot.BrokerNode "))).isTrue();
    assertThat(loaded.stream().filter(line -> line.contains("software.amazon")).limit(5)).isEmpty();
    assertThat(node.endedByItself()).isFalse();
  }
}
