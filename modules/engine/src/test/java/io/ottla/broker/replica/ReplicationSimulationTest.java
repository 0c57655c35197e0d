package io.ottla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.replica.ReplicationSim.Violation;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates replication under crashes, lost disks, elections and network faults, with and without injected bugs. */
class ReplicationSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("replication", 2_000);

  private static final PartitionReplica.Roles SOUND = roles(LeaderReplica::new, FollowerReplica::new);

  private interface LeaderMaker {
    LeaderReplica make(ReplicaContext context, PartitionView view, long nowMs);
  }

  private static PartitionReplica.Roles roles(LeaderMaker leaders,
      BiFunction<ReplicaContext, PartitionView, FollowerReplica> followers) {
    return new PartitionReplica.Roles() {
      @Override
      public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
        return leaders.make(context, view, nowMs);
      }

      @Override
      public FollowerReplica follower(ReplicaContext context, PartitionView view) {
        return followers.apply(context, view);
      }
    };
  }

  /** I24–I28, I30, I33, I34, I36. */
  @Tag("simulation")
  @Test
  void nothingAcknowledgedIsLostAndReplicasConverge() {
    LongAdder acknowledged = new LongAdder();
    LongAdder toProducers = new LongAdder();
    SEEDS.forEach(seed -> {
      ReplicationSim sim = new ReplicationSim(seed, SOUND);
      acknowledged.add(sim.run());
      toProducers.add(sim.acknowledgedToProducers());
    }, runs -> {
      assertThat(toProducers.sum() / runs).as("records acknowledged to idempotent producers per seed")
          .isGreaterThan(20);
      assertThat(acknowledged.sum() / runs).as("acknowledged records per seed").isGreaterThan(20);
    });
  }

  @Test
  void aSeedAlwaysRunsTheSame() {
    ReplicationSim first = new ReplicationSim(42, SOUND);
    ReplicationSim second = new ReplicationSim(42, SOUND);
    assertThat(first.run()).isEqualTo(second.run());
    assertThat(first.trace()).isEqualTo(second.trace());
  }

  /** P18: an accepted expansion is in force at the controllers before the leader knows. */
  @Test
  void findsAHighWatermarkThatIgnoresProposedMembers() {
    assertFound("PROPOSED_ISR_IGNORED", roles((context, view, now) -> new LeaderReplica(context, view, now) {
      @Override
      Collection<Integer> countedForHighWatermark() {
        return isrState().committed();
      }
    }, FollowerReplica::new));
  }

  /** P13, P27: KIP-101's mistake. */
  @Test
  void findsTruncationToTheHighWatermark() {
    assertFound("TRUNCATES_TO_HW", roles(LeaderReplica::new, (context, view) -> new FollowerReplica(context, view) {
      @Override
      long truncationPoint(EpochEnd leaderEnd) {
        return highWatermarkValue();
      }
    }));
  }

  /** P33: what a follower has only in its page cache is gone after a power cut. */
  @Test
  void findsAnAcknowledgementBeforeTheFollowersForce() {
    assertFound("ACK_BEFORE_FLUSH", roles((context, view, now) -> new LeaderReplica(context, view, now) {
      @Override
      long replicationOffset(FollowerProgress progress) {
        return progress.fetchOffset();
      }
    }, FollowerReplica::new));
  }

  /** P18, M22: the ELR is derived from the promise that nothing commits below min ISR. */
  @Test
  void findsAHighWatermarkThatMovesBelowMinIsr() {
    assertFound("COMMITS_BELOW_MIN_ISR", roles((context, view, now) -> new LeaderReplica(context, view, now) {
      @Override
      boolean ignoresMinIsr() {
        return true;
      }
    }, FollowerReplica::new));
  }

  /** P23: a follower that has not reached this leadership's start may lack what is committed. */
  @Test
  void findsAnExpansionByAFollowerThatIsBehind() {
    assertFound("LAGGING_FOLLOWER_JOINS", roles((context, view, now) -> new LeaderReplica(context, view, now) {
      @Override
      boolean mayJoin(int replica, BrokerStates brokers) {
        return brokers.active(replica);
      }
    }, FollowerReplica::new));
  }

  /** P38: what a leader knows of producers is in its log, whoever wrote it. */
  @Test
  void findsProducersForgottenWithTheLeaderChange() {
    assertFound("NEW_LEADER_FORGETS_PRODUCERS", SOUND, incarnation -> new FakeReplicaLog(incarnation) {
      @Override
      public void startEpoch(int epoch) {
        super.startEpoch(epoch);
        forgetProducers();
      }
    });
  }

  /** P9: the original may not be committed, and may never be. */
  @Test
  void findsARepetitionAcknowledgedBeforeItIsCommitted() {
    assertFound("DUPLICATE_ACK_BEFORE_COMMIT", roles((context, view, now) -> new LeaderReplica(context, view, now) {
      @Override
      @Nullable
      ProducerBatch duplicateOf(ByteBuffer batch) {
        ProducerBatch known = super.duplicateOf(batch);
        return known == null ? null : new ProducerBatch(0, 0, known.firstOffset(), -1);
      }
    }, FollowerReplica::new));
  }

  /** P38: what a truncation removed was never written. */
  @Test
  void findsProducersRememberedBeyondATruncation() {
    assertFound("PRODUCERS_OUTLIVE_TRUNCATION", SOUND, incarnation -> new FakeReplicaLog(incarnation) {
      @Override
      void rebuildProducers() {
        // stays as it was
      }
    });
  }

  @Tag("simulation")
  @Test
  void compactedReplicasAgreeOnEveryKeyAndTransaction() {
    LongAdder resets = new LongAdder();
    SEEDS.forEach(seed -> resets.add(new CompactionSim(seed, SOUND).run()), _ -> {
      assertThat(resets.sum()).as("followers that copied their log again").isPositive();
    });
  }

  @Test
  void findsAFollowerThatKeepsItsLogAfterMissedRemovals() {
    PartitionReplica.Roles injected = roles(LeaderReplica::new, (context, view) -> new FollowerReplica(context, view) {
      @Override
      boolean missedRemovals(long horizon) {
        return false;
      }
    });
    assertDetected("MISSED_REMOVALS_IGNORED", injected, (seed, roles) -> new CompactionSim(seed, roles).run());
  }

  @Tag("simulation")
  @Test
  void tieredReplicasContinueTheRemoteLogAndRecognizeRetries() {
    LongAdder resets = new LongAdder();
    SEEDS.forEach(seed -> resets.add(new TieredSim(seed, SOUND).run()), _ -> {
      assertThat(resets.sum()).as("followers that skipped uploaded records").isPositive();
    });
  }

  /** KAFKA-15241: an offset alone does not identify a record after an unclean election. */
  @Test
  void findsALeaderThatIgnoresTheEpochAtTheRemoteEnd() {
    PartitionReplica.Roles injected = new PartitionReplica.Roles() {
      @Override
      public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
        return SOUND.leader(context, view, nowMs);
      }

      @Override
      public FollowerReplica follower(ReplicaContext context, PartitionView view) {
        return SOUND.follower(context, view);
      }

      @Override
      public boolean contradicts(ReplicaLog log, RemoteLog remote) {
        return false;
      }
    };
    assertDetected("REMOTE_EPOCH_IGNORED", injected, (seed, roles) -> new TieredSim(seed, roles).run());
  }

  private static void assertDetected(String bug, PartitionReplica.Roles injected,
      BiConsumer<Long, PartitionReplica.Roles> simulation) {
    long detecting = DETECTING_SEEDS.find(bug, seed -> {
      try {
        simulation.accept(seed, injected);
        return false;
      } catch (AssertionError expected) {
        return true;
      }
    });
    simulation.accept(detecting, SOUND);
  }

  private static void assertFound(String bug, PartitionReplica.Roles injected) {
    assertFound(bug, injected, FakeReplicaLog::new);
  }

  private static void assertFound(String bug, PartitionReplica.Roles injected, Function<UUID, FakeReplicaLog> logs) {
    long detecting = DETECTING_SEEDS.find(bug, seed -> {
      try {
        new ReplicationSim(seed, injected, logs).run();
        return false;
      } catch (Violation expected) {
        return true;
      }
    });
    new ReplicationSim(detecting, SOUND).run();
  }
}
