package io.ottla.benchmarks.failover;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.Cluster;
import io.ottla.benchmarks.failover.Quorum.Active;
import io.ottla.benchmarks.gaps.Gaps;
import io.ottla.benchmarks.gaps.SequentialClient;
import io.ottla.cli.local.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Measures controller failover: repeatedly kills or suspends the active controller while a client creates topics
 * through a broker, one after another. This class is not thread-safe.
 */
final class ControllerDeaths {
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(10);
  private static final Duration RESTART_LIMIT = Duration.ofSeconds(60);
  private static final long WAIT_SECONDS = 60;
  private static final int CREATIONS_AROUND = 10;
  /** Topics created per broker before measuring, because a new broker's first requests take several times as long. */
  private static final int WARM_UP_CREATIONS = 100;
  private static final int MAX_DELAY_MS = 200;

  private final Cluster cluster;
  private final Quorum quorum;
  private final Api api;
  private final TopicLedger ledger;
  private final Random random;

  /**
   * @param random chooses the time of each failure
   */
  ControllerDeaths(Cluster cluster, Api api, TopicLedger ledger, Random random) {
    this.cluster = cluster;
    this.quorum = new Quorum(cluster, api);
    this.api = api;
    this.ledger = ledger;
    this.random = random;
  }

  /** Runs the given number of rounds with one kind of failure, and verifies the topics after each round. */
  FailoverResult measure(Death death, int rounds) {
    String kind = "topic creation, active controller " + death.description();
    List<Double> gaps = new ArrayList<>();
    List<Double> afterWaking = new ArrayList<>();
    List<Double> terms = new ArrayList<>();
    FailoverResult result = new FailoverResult(kind);
    warmUp(death);
    for (int round = 0; round < rounds; round++) {
      Active before = quorum.awaitInSync();
      NodeSpec victim = before.node();
      NodeSpec broker = cluster.brokers().get(round % cluster.brokers().size());
      String clusterId = api.clusterId(broker.clientUrl());
      String prefix = death.name() + "-" + round + "-";
      try (SequentialClient client = new SequentialClient("creator",
          number -> ledger.create(broker.clientUrl(), clusterId, prefix + number, CREATE_LIMIT))) {
        client.await(CREATIONS_AROUND, 0, WAIT_SECONDS);
        Api.pause(random.nextInt(MAX_DELAY_MS));
        Instant when = Instant.now(); // Wall-clock time, for finding the event in the nodes' logs.
        long since = System.nanoTime();
        ProcessHandle process = cluster.process(victim);
        cluster.signal(victim, death.signal());
        if (death != Death.STOP) {
          Cluster.awaitExit(victim, process); // Wait for the exit: after SIGTERM, the controller stays active briefly.
        }
        client.await(CREATIONS_AROUND, death == Death.STOP ? since : System.nanoTime(), WAIT_SECONDS);
        gaps.add(client.timeline().longestGapMs(since));
        if (death == Death.STOP) {
          long wokenAt = System.nanoTime();
          cluster.signal(victim, "CONT");
          client.await(CREATIONS_AROUND, wokenAt, WAIT_SECONDS);
          Api.pause(MAX_DELAY_MS);
          afterWaking.add(client.timeline().longestGapMs(wokenAt));
        }
        result.add(client.timeline());
        System.err.printf("%s %d/%d, controller %d at %s: %.0f ms without an acknowledgement; %s%n",
            death.description(),
            round + 1, rounds, victim.id(), when, gaps.getLast(), client.timeline().problems());
      }
      if (death != Death.STOP) {
        cluster.start(List.of(victim), RESTART_LIMIT);
      }
      terms.add((double) (quorum.awaitInSync().term() - before.term()));
      ledger.verify(broker.clientUrl());
      ledger.deleteSettled(broker.clientUrl());
    }
    result.measured(new Gaps(kind, gaps), terms);
    if (!afterWaking.isEmpty()) {
      result.alsoMeasured(new Gaps("  when the stopped one woke up", afterWaking));
    }
    return result;
  }

  private void warmUp(Death death) {
    quorum.awaitInSync();
    for (NodeSpec broker : cluster.brokers()) {
      String clusterId = api.clusterId(broker.clientUrl());
      String prefix = "warm-up-" + death.name() + "-" + broker.id() + "-";
      try (SequentialClient client = new SequentialClient("creator",
          number -> ledger.create(broker.clientUrl(), clusterId, prefix + number, CREATE_LIMIT))) {
        client.await(WARM_UP_CREATIONS, 0, WAIT_SECONDS);
      }
      ledger.verify(broker.clientUrl());
    }
    ledger.deleteSettled(cluster.brokers().getFirst().clientUrl());
  }
}
