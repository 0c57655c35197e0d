package io.ottla.cluster.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Latency;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A consumer continues after its coordinator is killed, without an error and without waiting for a timeout. */
@Tag("groups")
class CoordinatorFailoverIT {
  private static final String TOPIC = "orders";
  private static final String GROUP = "readers";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long SESSION_MS = 60_000;

  @RegisterExtension
  private final ClusterHarness cluster = Latency.BENCHMARK
      ? ClusterHarness.of(3, 3).asOttlaUpDoes()
      : ClusterHarness.of(1, 3).with("broker.session.timeout.ms", Long.toString(SESSION_MS));

  private final int kills = Integer.getInteger("ottla.groups.kills", Latency.BENCHMARK ? 20 : 2);
  private volatile @Nullable Node victim;
  private final AtomicInteger turn = new AtomicInteger();

  private Node living() {
    List<Node> living = cluster.brokers().stream().filter(node -> node != victim).toList();
    return living.get(turn.getAndIncrement() % living.size());
  }

  @Test
  void aConsumerContinuesBeforeTheSessionOfItsKilledCoordinatorExpires() throws InterruptedException {
    cluster.api(cluster.brokers().getFirst()).createTopic(TOPIC, 6, 3, LIMIT);
    GroupMember member = new GroupMember(new HttpTransport(), this::living, new GroupHistory(0), GROUP, "m");
    member.join(TOPIC);
    List<Long> pauses = new ArrayList<>();
    for (int kill = 0; kill < kills; kill++) {
      pauses.add(pause(member));
      Node dead = Objects.requireNonNull(victim);
      dead.start();
      cluster.awaitReady(dead);
      Waiting.until("all is in sync", LIMIT, () -> cluster.isInSync(TOPIC) && cluster.isInSync("__consumer_offsets"));
      victim = null;
    }
    System.out.println("longest pause of a consumer after each kill, ms: " + pauses);
    pauses.sort(null);
    Latency.report("coordinator-failover", pauses.getLast());
    Latency.report("coordinator-failover-median", pauses.get(kills / 2));
  }

  /** Records come all the time to a partition that the coordinator does not lead. */
  private long pause(GroupMember member) throws InterruptedException {
    Node coordinator = Objects.requireNonNull(
        cluster.leader("__consumer_offsets", StatePartition.partitionOf(GROUP, 50)));
    victim = coordinator;
    int partition = 0;
    while (cluster.leader(TOPIC, partition) == coordinator) {
      partition++;
    }
    String path = "/topics/" + TOPIC + "/partitions/" + partition;
    AtomicReference<Boolean> producing = new AtomicReference<>(true);
    Thread producer = Thread.ofPlatform().start(() -> {
      while (producing.get()) {
        cluster.http().post(living().clientUrl() + path, "application/json", "{\"records\":[{\"value\":1}]}", LIMIT);
      }
    });
    try {
      return longestGapAfterKilling(coordinator, member);
    } finally {
      producing.set(false);
      producer.join(LIMIT.toMillis());
    }
  }

  /** Polls until records arrive at least six seconds after the kill. */
  private static long longestGapAfterKilling(Node coordinator, GroupMember member) {
    long longest = 0;
    long last = System.nanoTime();
    long killAt = last + Duration.ofSeconds(2).toNanos();
    long until = 0;
    boolean killed = false;
    while (!killed || last < until) {
      if (!killed && last >= killAt) {
        coordinator.signalKill();
        killed = true;
        until = last + Duration.ofSeconds(6).toNanos();
      }
      GroupMember.Polled polled = member.poll(1_000);
      assertThat(polled.refusal()).isNull();
      assertThat(Duration.ofNanos(System.nanoTime() - last).toMillis()).as("milliseconds without records")
          .isLessThan(SESSION_MS / 2);
      if (polled.records() > 0) {
        long now = System.nanoTime();
        longest = killed ? Math.max(longest, now - last) : 0;
        last = now;
      }
    }
    coordinator.awaitDeath();
    return Duration.ofNanos(longest).toMillis();
  }
}
