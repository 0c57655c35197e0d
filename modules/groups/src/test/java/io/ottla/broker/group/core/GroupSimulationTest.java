package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.GroupSim.Members;
import io.ottla.broker.group.core.GroupSim.Violation;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Simulates a group while its coordinator, its members and its topics change, with and without injected bugs. */
class GroupSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("group", 500);
  private static final Logger RUNTIME_LOG = (Logger) LoggerFactory.getLogger(CoordinatorRuntime.class.getPackageName());

  /** The runtime logs every load, and each seed has several. */
  @BeforeAll
  static void logOnlyErrors() {
    RUNTIME_LOG.setLevel(Level.ERROR);
  }

  @AfterAll
  static void restoreLogLevel() {
    RUNTIME_LOG.setLevel(null);
  }

  /** I45–I48. */
  @Tag("simulation")
  @Test
  void everyRecordIsDeliveredAndNoPartitionHasTwoOwners() {
    LongAdder records = new LongAdder();
    LongAdder accepted = new LongAdder();
    LongAdder refused = new LongAdder();
    SEEDS.forEach(seed -> {
      GroupSim sim = new GroupSim(seed, CoordinatorContext::new);
      records.add(sim.run());
      accepted.add(sim.checks().acceptedCommits());
      refused.add(sim.checks().refusedCommits());
    }, runs -> {
      assertThat(records.sum() / runs).as("records delivered per seed").isGreaterThan(500);
      assertThat(accepted.sum() / runs).as("commits accepted per seed").isGreaterThan(100);
      assertThat(refused.sum()).as("commits refused").isGreaterThan(runs / 2);
    });
  }

  /** I45–I48. */
  @Tag("simulation")
  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "KIP_848", "MIXED"})
  void groupsWithKafkaMembersConvergeWithoutTwoOwnersOrLostCommits(Members members) {
    LongAdder records = new LongAdder();
    LongAdder refused = new LongAdder();
    SEEDS.forEach(seed -> {
      GroupSim sim = new GroupSim(seed, CoordinatorContext::new, members);
      records.add(sim.run());
      refused.add(sim.checks().refusedCommits());
    }, runs -> {
      assertThat(records.sum() / runs).as("records delivered per seed").isGreaterThan(500);
      assertThat(refused.sum()).as("commits rejected").isGreaterThan(runs / 2);
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "MIXED"})
  void aSeedAlwaysRunsTheSame(Members members) {
    GroupSim first = new GroupSim(42, CoordinatorContext::new, members);
    GroupSim second = new GroupSim(42, CoordinatorContext::new, members);
    assertThat(first.run()).isEqualTo(second.run());
    assertThat(first.trace()).isEqualTo(second.trace());
  }

  /** G5: what a member says that has lost its partitions. */
  @Test
  void findsACommitOfAFencedMember() {
    assertFound("FENCED_MEMBER_COMMITS", "I47",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          boolean mayCommit(MemberState state, TopicIdPartition partition) {
            return true;
          }
        });
  }

  /** G3: a partition is given away before its owner has given it up. */
  @Test
  void findsTwoOwnersDuringAHandOver() {
    assertFound("OWNED_PARTITION_IS_FREE", "I45",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          boolean isFree(Group group, String memberId, TopicIdPartition partition) {
            return true;
          }
        });
  }

  /** G5: offsets that are found by a topic's name. */
  @Test
  void findsOffsetsOfADeletedTopicAppliedToItsSuccessor() {
    assertFound("OFFSETS_OUTLIVE_THEIR_TOPIC", "I48",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          @Nullable
          CommittedOffset committed(Group group, TopicIdPartition partition) {
            CommittedOffset own = super.committed(group, partition);
            return own != null
                ? own
                : group.offsets().entrySet().stream()
                    .filter(offset -> offset.getKey().partition() == partition.partition()
                        && topics().topic(offset.getKey().topicId()).isEmpty())
                    .map(Map.Entry::getValue).findFirst().orElse(null);
          }
        });
  }

  /** G5: a late commit names a topic that has been re-created. */
  @Test
  void findsACommitOfADeletedTopicAppliedToItsSuccessor() {
    assertFound("COMMIT_OUTLIVES_ITS_TOPIC", "I48", (end, log, settings) -> new CoordinatorContext(end, log, settings) {
      @Override
      boolean mayBeOfPredecessor(AssignedTopics history, String name, UUID topicId) {
        return false;
      }
    });
  }

  /** G5: a Kafka client commits by topic name. */
  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "KIP_848"})
  void findsAKafkaCommitOfADeletedTopicAppliedToItsSuccessor(Members members) {
    assertFound("COMMIT_OUTLIVES_ITS_TOPIC", "I48", members,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean isStale(Group group, @Nullable MemberState member, Topics.Topic topic, int partition, Position at) {
            return false;
          }
        });
  }

  /** G2. */
  @Test
  void findsACoordinatorThatServesBeforeItHasLoaded() {
    assertFound("SERVES_WHILE_LOADING", "I4",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          boolean isLoaded() {
            return true;
          }
        });
  }

  /** G2: what an answer rests on may be lost with the coordinator. */
  @Test
  void findsAnswersThatDoNotWait() {
    assertFound("RESPONDS_BEFORE_COMMIT", "I4",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          <A> CoordinatorResult<A> execute(Supplier<A> call) {
            CoordinatorResult<A> answer = super.execute(call);
            return new CoordinatorResult<>(answer.result(), 0, answer.appended());
          }
        });
  }

  /** G2: the runtime responds before the commit, although the state machine has named the right offset. */
  @ParameterizedTest
  @EnumSource
  void findsARuntimeThatRespondsBeforeTheCommit(Members members) {
    assertFoundIn("RUNTIME_RESPONDS_BEFORE_COMMIT", "I4", members,
        seed -> new GroupSim(seed, CoordinatorContext::new, members).respondingBeforeCommit());
  }

  /** G10: the next generation starts while a member still consumes. */
  @Test
  void findsARebalanceThatDoesNotWaitForAllMembers() {
    assertFound("REBALANCE_ENDS_EARLY", "I45", Members.CLASSIC,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean haveAllJoined(Group group, Set<String> joined) {
            return !joined.isEmpty();
          }
        });
  }

  /** G11. */
  @Test
  void findsAPartitionThatMovesBeforeItsOwnerHasReleasedIt() {
    assertFound("MOVES_BEFORE_RELEASE", "I45", Members.KIP_848,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean hasReleased(Set<TopicIdPartition> revoking, @Nullable Set<TopicIdPartition> reported) {
            return true;
          }
        });
  }

  /** G12. */
  @Test
  void findsAConversionThatForgetsWhatTheMembersConsume() {
    assertFound("CONVERSION_FORGETS_OWNERS", "I45", Members.MIXED,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean awaitsRejoins(Group group, String memberId) {
            return false;
          }
        });
  }

  /** G13. */
  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "KIP_848"})
  void findsACommitFromAnEarlierGenerationOrEpoch(Members members) {
    assertFound("STALE_EPOCH_COMMITS", "I4", members,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean isCurrentEpoch(int given, int current) {
            return true;
          }
        });
  }

  /** G13. */
  @Test
  void findsACommitFromBeforeThePartitionWasAssigned() {
    assertFound("ASSIGNMENT_EPOCH_IGNORED", "I4", Members.KIP_848,
        (end, log, settings) -> new CoordinatorContext(end, log, settings) {
          @Override
          boolean hasOwnedSince(MemberState state, TopicIdPartition partition, int epoch) {
            return true;
          }
        });
  }

  private static void assertFound(String bug, String invariant, GroupSim.Contexts injected) {
    assertFound(bug, invariant, Members.HTTP, injected);
  }

  private static void assertFound(String bug, String invariant, Members members, GroupSim.Contexts injected) {
    assertFoundIn(bug, invariant, members, seed -> new GroupSim(seed, injected, members));
  }

  private static void assertFoundIn(String bug, String invariant, Members members, LongFunction<GroupSim> injected) {
    long detecting = DETECTING_SEEDS.find(bug + "." + members, seed -> {
      try {
        injected.apply(seed).run();
        return false;
      } catch (Violation expected) {
        return String.valueOf(expected.getMessage()).contains(invariant);
      }
    });
    new GroupSim(detecting, CoordinatorContext::new, members).run();
  }
}
