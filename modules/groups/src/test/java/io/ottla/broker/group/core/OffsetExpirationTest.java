package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The expiry of offsets in groups that have members, and what an expired group leaves behind. */
class OffsetExpirationTest extends KafkaFixture {
  private static final TopicPartition OLD = new TopicPartition("old", 0);
  private static final long RETENTION_MS = SETTINGS.offsetsRetentionMs();

  @BeforeEach
  void commitInTwoTopics() {
    topicsAre(topics.with("old", 2, 1));
    accepted(commitForGroup(orders(0), 5));
    accepted(commitForGroup(OLD, 7));
  }

  /** Lets time pass while the members keep their sessions alive. */
  private void run(double retentions, Runnable keepAlive) {
    for (long passedMs = 0; passedMs < retentions * RETENTION_MS; passedMs += 1_000) {
      keepAlive.run();
      pass(1_000);
    }
  }

  private Runnable heartbeatMember() {
    int epoch = accepted(joinByHeartbeat("a", null)).epoch();
    return () -> accepted(beat("a", epoch, null));
  }

  @Test
  void anOffsetExpiresOneRetentionTimeAfterTheLastConsumerOfItsTopicHasLeft() {
    Runnable member = heartbeatMember();
    create("b", false);
    subscribe("b", new Subscription.Pattern("ol."));
    run(1.2, () -> {
      member.run();
      poll("b");
    });
    accepted(coordinator.members().delete(GROUP, "b", now()));
    run(0.9, member);
    assertThat(committed()).containsKey(OLD);

    failOver();
    run(0.3, member);
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
  }

  @Test
  void aConsumerThatStaysBetweenTwoScansRestartsTheRetentionTime() {
    Runnable member = heartbeatMember();
    run(0.9, member);
    join("b", "old");
    accepted(coordinator.members().delete(GROUP, "b", now()));
    run(0.9, member);
    assertThat(committed()).containsEntry(OLD, 7L);
  }

  @Test
  void noOffsetExpiresDuringAQuorumRecovery() {
    topicsAre(new FakeTopics(topics.byName(), Map.of(), true));
    run(1.2, () -> {});
    assertThat(committed()).hasSize(2);

    topicsAre(new FakeTopics(topics.byName()));
    pass(1_000);
    assertThat(committed()).isEmpty();
  }

  @Test
  void aChangedRetentionTimeAppliesToTheOffsetsOfALoadedCoordinator() {
    topicsAre(topics.withClusterConfig("offsets.retention.minutes", "43200"));
    run(1.2, () -> {});
    assertThat(committed()).hasSize(2);

    topicsAre(topics.withClusterConfig("offsets.retention.minutes", "1"));
    pass(1_000);
    assertThat(committed()).isEmpty();
  }

  @Test
  void aManuallyAssignedConsumerKeepsTheOffsetsOfAQuietTopic() {
    create("b", false);
    subscribe("b", new Subscription.Partitions(new TreeSet<>(Set.of(OLD))));
    run(1.2, () -> poll("b"));
    assertThat(committed()).isEqualTo(Map.of(OLD, 7L));
  }

  @Test
  void commitsFromOutsideTheGroupKeepAnOffset() {
    create("b", false);
    for (int round = 0; round < 2; round++) {
      accepted(commitForGroup(OLD, 7));
      run(0.7, () -> accepted(coordinator.members().assignment(GROUP, "b", now())));
    }
    assertThat(committed()).isEqualTo(Map.of(OLD, 7L));
  }

  @Test
  void theOffsetsOfAClassicGroupExpireOnlyIfItsTopicsAreKnown() {
    protocolType = "connect";
    done(joinNew("a", null));
    done(sync("a", 1, Map.of()));
    run(1.2, () -> accepted(heartbeat("a", 1)));
    assertThat(committed()).containsOnlyKeys(orders(0), OLD);

    pass(SESSION_MS + 1);
    protocolType = ConsumerEmbedding.PROTOCOL_TYPE;
    int generation = done(joinNew("b", null)).generation();
    done(sync("b", generation, Map.of()));
    run(1.2, () -> accepted(heartbeat("b", generation)));
    assertThat(committed()).containsOnlyKeys(orders(0));
  }

  @Test
  void anExpiredGroupLeavesNoMemoryAndOnlyTombstones() {
    formClassicGroup("static-a", null);
    joinByHeartbeat("c", null);
    join("d", "orders");
    poll("d");
    pass(SETTINGS.memberTimeoutMs() + 1);
    pass(RETENTION_MS + 1);

    Set<Opaque> liveKeys = new HashSet<>();
    for (StateRecord record : log.records) {
      boolean _ = record.value() == null ? liveKeys.remove(new Opaque(record.key()))
          : liveKeys.add(new Opaque(record.key()));
    }
    assertThat(liveKeys).isEmpty();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
    assertThat(memory.used(GroupMemory.Kind.OFFSETS)).isZero();
    assertThat(memory.used(GroupMemory.Kind.CONSUMERS)).isZero();
  }
}
