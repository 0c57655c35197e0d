package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ottla.broker.group.GroupSim.Members;
import io.ottla.broker.group.GroupSim.Violation;
import io.ottla.common.id.TopicIdPartition;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A group under changes of its coordinator, its members and its topics; and bugs injected on purpose, which must be
 * noticed.
 */
@Tag("simulation")
class GroupSimulationTest {
  private static final int SEEDS = Integer.getInteger("ottla.sim.seeds", 100);

  /** I45–I48. */
  @Test
  void everyRecordIsDeliveredAndNoPartitionHasTwoOwners() {
    int records = 0;
    int accepted = 0;
    int refused = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      GroupSim sim = new GroupSim(seed, CoordinatorContext::new);
      records += sim.run();
      accepted += sim.checks().acceptedCommits();
      refused += sim.checks().refusedCommits();
    }
    assertThat(records / SEEDS).as("records delivered per seed").isGreaterThan(500);
    assertThat(accepted / SEEDS).as("commits accepted per seed").isGreaterThan(100);
    assertThat(refused).as("commits refused").isGreaterThan(SEEDS / 2);
  }

  /** I45–I48. */
  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "KIP_848", "MIXED"})
  void groupsWithKafkaMembersConvergeWithoutTwoOwnersOrLostCommits(Members members) {
    int records = 0;
    int refused = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      GroupSim sim = new GroupSim(seed, CoordinatorContext::new, members);
      records += sim.run();
      refused += sim.checks().refusedCommits();
    }
    assertThat(records / SEEDS).as("records delivered per seed").isGreaterThan(500);
    assertThat(refused).as("commits rejected").isGreaterThan(SEEDS / 2);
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
    assertFound("I47",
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
    assertFound("I45",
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
    assertFound("I48",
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

  /** G2. */
  @Test
  void findsACoordinatorThatServesBeforeItHasLoaded() {
    assertFound("I4",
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
    assertFound("I4",
        (end, log, settings) -> new CoordinatorContext(end, log, settings, GroupMemory.unlimited().open()) {
          @Override
          <A> CoordinatorResult<A> execute(Supplier<A> call) {
            CoordinatorResult<A> answer = super.execute(call);
            return new CoordinatorResult<>(answer.result(), 0, answer.appended());
          }
        });
  }

  /** G10: the next generation starts while a member still consumes. */
  @Test
  void findsARebalanceThatDoesNotWaitForAllMembers() {
    assertFound("I45", Members.CLASSIC, (end, log, settings) -> new CoordinatorContext(end, log, settings) {
      @Override
      boolean haveAllJoined(Group group, Set<String> joined) {
        return !joined.isEmpty();
      }
    });
  }

  /** G11. */
  @Test
  void findsAPartitionThatMovesBeforeItsOwnerHasReleasedIt() {
    assertFound("I45", Members.KIP_848, (end, log, settings) -> new CoordinatorContext(end, log, settings) {
      @Override
      boolean hasReleased(Set<TopicIdPartition> revoking, @Nullable Set<TopicIdPartition> reported) {
        return true;
      }
    });
  }

  /** G12. */
  @Test
  void findsAConversionThatForgetsWhatTheMembersConsume() {
    assertFound("I45", Members.MIXED, (end, log, settings) -> new CoordinatorContext(end, log, settings) {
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
    assertFound("I4", members, (end, log, settings) -> new CoordinatorContext(end, log, settings) {
      @Override
      boolean isCurrentEpoch(int given, int current) {
        return true;
      }
    });
  }

  private static void assertFound(String invariant, GroupSim.Contexts injected) {
    assertFound(invariant, Members.HTTP, injected);
  }

  private static void assertFound(String invariant, Members members, GroupSim.Contexts injected) {
    for (long seed = 1; seed <= 500; seed++) {
      try {
        new GroupSim(seed, injected, members).run();
      } catch (Violation expected) {
        assertThat(expected).hasMessageContaining(invariant);
        new GroupSim(seed, CoordinatorContext::new, members).run();
        return;
      }
    }
    fail("no seed found the injected bug");
  }
}
