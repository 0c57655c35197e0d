package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Latency;
import io.ottla.cluster.kit.LinkMatrix;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.TopicOutcome.Kind;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome.Acknowledged;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Whichever broker is asked, and whatever just happened to it, its answer is what the cluster is like now. Everything
 * over the client API.
 */
@Tag("replication")
class ClusterTruthIT {
  private static final Duration CALL = Duration.ofSeconds(15);
  private static final Duration RECOVERY = Duration.ofMinutes(1);
  private static final int SESSION_MS = 2_000;
  private static final int MANY = 20;

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(
      ClusterHarness.of(3, 3).with("broker.session.timeout.ms", Integer.toString(SESSION_MS)));

  private static final ClusterHarness CLUSTER = SHARED.cluster();

  @Test
  void whatOneBrokerHasAcknowledgedEveryBrokerKnows() {
    for (int i = 0; i < MANY; i++) {
      String topic = "known-" + i;
      create(at(i), topic, 1);
      assertThat(produce(at(i + 1), topic, i)).as("write right after the creation").isInstanceOf(Acknowledged.class);
      assertThat(at(i + 2).endOffset(topic, 0)).isEqualTo(1);
    }
  }

  @Test
  void aBrokerThatWasStoppedWhenATopicWasCreatedFillsItsReplicaLater() {
    Node away = CLUSTER.brokers().getLast();
    away.terminate();
    create(at(0), "filled", 3);
    assertThat(produce(at(1), "filled", 1)).isInstanceOf(Acknowledged.class);
    assertThat(at(0).describe("filled").isHealthy(1, 3)).as("healthy without the third replica").isFalse();
    away.start();
    CLUSTER.awaitHealthy(CLUSTER.brokers().getFirst(), "filled", 1, 3, RECOVERY);
    CLUSTER.awaitReady(away);
  }

  @Test
  void aLeaderThatStoodStillAnswersNothingFromBefore() {
    create(at(0), "slept", 3);
    produce(at(0), "slept", 0);
    Node leader = CLUSTER.node(at(0).describe("slept").leaderOf(0));
    BrokerApi other = CLUSTER.brokers().stream().filter(node -> node != leader).map(CLUSTER::api).findFirst()
        .orElseThrow();
    leader.pause();
    try {
      Waiting.until("another leads", RECOVERY, () -> produce(other, "slept", 1) instanceof Acknowledged);
    } finally {
      leader.resume();
    }
    long end = other.endOffset("slept", 0);
    String url = leader.clientUrl() + "/topics/slept/partitions/0/offsets";
    int answers = 0;
    for (int i = 0; i < MANY; i++) {
      if (CLUSTER.http().get(url, "application/json", CALL) instanceof Result.Responded(Reply answer)
          && answer.status() == 200) {
        assertThat(answer.json().path("end_offset").longValue()).as("answer %d after the sleep", i)
            .isGreaterThanOrEqualTo(end);
        answers++;
      }
    }
    assertThat(answers).isPositive();
  }

  /** Each follower in turn, since any broker may get its metadata from it. */
  @Test
  void aControllerThatIsCutOffBlindsNoBroker() {
    create(at(0), "seen", 3);
    try (LinkMatrix links = new LinkMatrix(CLUSTER.controllers(), new FreePorts())) {
      CLUSTER.killTogether(CLUSTER.controllers());
      CLUSTER.controllers().forEach(node -> CLUSTER.lookForVotersAt(node, links.votersSeenBy(node)));
      CLUSTER.startAll(CLUSTER.controllers());
      Node active = CLUSTER.awaitActiveController(RECOVERY);
      for (Node cutOff : CLUSTER.controllers().stream().filter(node -> node != active).toList()) {
        Node leader = CLUSTER
            .node(CLUSTER.awaitHealthy(CLUSTER.brokers().getFirst(), "seen", 1, 3, RECOVERY).leaderOf(0));
        links.isolate(cutOff);
        leader.kill();
        long since = System.nanoTime();
        for (Node broker : CLUSTER.brokers().stream().filter(Node::isRunning).toList()) {
          Waiting.until("writes go on at " + broker, RECOVERY,
              () -> produce(CLUSTER.api(broker), "seen", 1) instanceof Acknowledged);
          Latency.reportSince("failover-with-isolated-controller", since);
        }
        links.heal();
        leader.start();
        CLUSTER.awaitReady(leader);
      }
    }
  }

  private static BrokerApi at(int number) {
    return CLUSTER.api(CLUSTER.brokers().get(number % CLUSTER.brokers().size()));
  }

  private static void create(BrokerApi at, String topic, int replicas) {
    TopicOutcome outcome = at.createTopic(topic, 1, replicas, CALL);
    assertThat(outcome.kind()).as(outcome.detail()).isEqualTo(Kind.ACKNOWLEDGED);
  }

  private static Object produce(BrokerApi at, String topic, int value) {
    return at.produce(topic, List.of(new KeyedValue("k", Integer.toString(value))), CALL).getFirst();
  }
}
