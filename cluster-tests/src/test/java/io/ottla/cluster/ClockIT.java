package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * A leader's wall clock jumps by more than {@code retention.ms}, back and ahead: writes go on, and nothing young is
 * deleted (P47).
 */
@Tag("replication")
class ClockIT {
  private static final String TOPIC = "young-and-old";
  private static final Duration JUMP = Duration.ofDays(8);
  private static final Duration CALL = Duration.ofSeconds(15);
  private static final Duration RECOVERY = Duration.ofMinutes(1);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 2).with("spring.profiles.active", "test").with("faults.enabled",
      "true");

  @Test
  void recordsOutliveJumpsOfTheirLeadersClock() {
    Node first = cluster.brokers().getFirst();
    assertThat(cluster.api(first).createTopic(TOPIC, 3, 2, CALL).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    TopicView view = cluster.awaitHealthy(first, TOPIC, 3, 2, RECOVERY);
    // Of three partitions on two brokers, one broker leads two.
    Node leader = cluster.brokers().stream().filter(node -> ledBy(node, view).size() > 1).findFirst().orElseThrow();
    Node other = cluster.brokers().stream().filter(node -> node != leader).findFirst().orElseThrow();
    int young = ledBy(leader, view).getFirst();
    int old = ledBy(leader, view).getLast();

    // A new broker trusts no time until heartbeats have compared the clocks, which takes at most two broker sessions.
    Waiting.pause(6_000);
    cluster.internal().clockAhead(leader, JUMP.negated());
    write(other, young, null);
    write(other, young, System.currentTimeMillis());
    cluster.internal().clockAhead(leader, JUMP);
    write(other, old, System.currentTimeMillis() - JUMP.toMillis());
    Waiting.until("the leader has looked for old records", RECOVERY, () -> firstOffset(other, old) == 1);

    assertThat(firstOffset(other, young)).isZero();
    assertThat(cluster.api(other).endOffset(TOPIC, young)).isEqualTo(2);
  }

  private static List<Integer> ledBy(Node node, TopicView view) {
    return IntStream.range(0, 3).filter(partition -> view.leaderOf(partition) == node.id()).boxed().toList();
  }

  private static String url(Node via, int partition) {
    return via.clientUrl() + "/topics/" + TOPIC + "/partitions/" + partition;
  }

  private void write(Node via, int partition, @Nullable Long timestamp) {
    String url = url(via, partition);
    JsonNode entry = Http.answered(url, cluster.http().post(url, "application/vnd.kafka.json.v2+json",
        "{\"records\":[{\"value\":1,\"timestamp\":" + timestamp + "}]}", CALL)).json().path("offsets").path(0);
    assertThat(entry.path("error_code").isNull()).as(entry.toString()).isTrue();
  }

  private long firstOffset(Node via, int partition) {
    String url = url(via, partition) + "/offsets";
    return Http.answered(url, cluster.http().get(url, "application/json", CALL)).json().path("beginning_offset")
        .asLong(-1);
  }
}
