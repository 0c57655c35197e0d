package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Groups whose members use different protocols (G12), and the offsets that they share (G13). */
class MixedGroupsTest extends KafkaFixture {
  @Test
  void aConvertedGroupMovesAPartitionOnlyAfterItsClassicOwnerHasReleasedIt() {
    assignors = List.of("cooperative-sticky");
    formClassicGroup(null, null);
    assertThat(owned(join("web", "orders"))).isEmpty();
    failOver();
    assertThat(refused(heartbeat("a", 2))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    accepted(commitAs("a", 2, 7));
    assertThat(done(rejoin("a", 0, 1)))
        .isEqualTo(new Joined("a", 3, "consumer", "cooperative-sticky", "", false, List.of()));
    done(rejoin("b", 2, 3));
    assertThat(done(sync("b", 4, Map.of())).assignment()).isEqualTo(assignment(2));
    assertThat(owned(poll("web"))).isEmpty();

    assertThat(done(rejoin("b", 2)).generation()).isEqualTo(5);
    assertThat(owned(poll("web"))).containsExactly(id(1, 3));
    assertThat(refused(commitAs("b", 4, 1))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(described().protocol()).isEqualTo(new GroupDescription.Protocol(null, "consumer", "uniform", true));
  }

  @Test
  void aConversionHandsOutNoPartitionThatAMemberMayConsumeWithoutTheCoordinatorsKnowledge() {
    done(joinNew("a", null));
    done(sync("a", 1, Map.of("a", assignment(0, 1, 2, 3, 4, 5, 6, 7, 8, 9))));
    accepted(joinByHeartbeat("new", null));
    topicsAre(topics.with("orders", 1, 10));

    assertThat(accepted(beat("new", 2, null)).assignment()).isNull();
    done(rejoin("a"));
    assertThat(accepted(beat("new", 2, null)).assignment()).hasSize(5);
  }

  @Test
  void aNewMemberCannotClaimAPartitionThatAConvertedMemberMayStillConsume() {
    assignors = List.of("cooperative-sticky");
    formClassicGroup(null, null);
    CoordinatorResult<Progress<Joined>> leader = rejoin("a", 0, 1);
    done(rejoin("b", 2, 3));
    done(resume(leader));
    create("web", true); // converts the group before the leader has sent the assignment of generation 3

    int generation = done(send(joinRequest("", "c", null, false, 0, 1, 2, 3))).generation();
    assertThat(done(sync("c", generation, Map.of())).assignment()).isEqualTo(assignment());
  }

  @Test
  void aCommitFromBeforeAConversionIsRejectedOnceItsMemberHasRejoined() {
    assignors = List.of("cooperative-sticky");
    done(joinNew("a", null));
    done(sync("a", 1, Map.of("a", assignment(0, 1, 2, 3))));
    done(rejoin("a", 0, 1, 2, 3));
    done(sync("a", 2, Map.of("a", assignment(2, 3))));
    join("web", "orders");
    done(rejoin("a", 2, 3));
    assertThat(owned(poll("web"))).contains(id(1, 0));
    accepted(commit("web", orders(0), 100));

    assertThat(refused(commitAs("a", 2, 50))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
  }

  @Test
  void aJoinThatWaitsDuringAConversionIsRepeated() {
    formClassicGroup(null, null);
    CoordinatorResult<Progress<Joined>> waiting = rejoin("a");
    accepted(joinByHeartbeat("new", null));
    assertThat(refused(resume(waiting))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aGroupWithItsOwnAssignorAcceptsOtherProtocolsOnlyWhenItIsEmpty() {
    assignors = List.of("stream");
    done(joinNew("a", null));
    assertThat(refused(joinByHeartbeat("new", null))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(reason(coordinator.members().create(GROUP, "web", user, now()), ErrorCode.ILLEGAL_GROUP_STATE))
        .contains("'stream'");

    accepted(coordinator.classic().leave(GROUP, List.of(new Leaver("a", null)), now()));
    assertThat(owned(join("web", "orders"))).hasSize(4);
    assertThat(refused(joinNew("a", null))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void neitherProtocolCanActInTheNameOfTheOthersMembers() {
    int epoch = (int) join("web", "orders").epoch();
    accepted(joinByHeartbeat("kafka", null));

    assertThat(Stream.of(rejoin("web"), heartbeat("web", epoch), beat("web", -1, null), commitAs("web", epoch, 1),
        coordinator.members().delete(GROUP, "kafka", now()), beginPoll("kafka", 1)).map(GroupFixture::refused))
        .containsOnly(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(refused(joinByHeartbeat("web", null))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(accepted(coordinator.classic().leave(GROUP, List.of(new Leaver("web", null)), now()))).hasSize(1);
    assertThat(memberIds()).containsExactly("kafka", "web");
  }

  @Test
  void aKafkaMemberContinuesWhereAnHttpConsumerHasStarted() {
    create("web", false);
    Assignment.Part first = subscribe("web", names("orders")).parts().getFirst();
    accepted(coordinator.polls().startAt(GROUP, "web", Map.of(first, at(40)), now()));

    assertThat(
        accepted(coordinator.kafkaOffsets().fetch(GROUP, List.of(orders(0), orders(1)), now())).values())
        .extracting(CommittedOffset::position).containsExactly(at(40));
  }

  @Test
  void eachPartitionOfACommitHasItsOwnResultAndANegativeOffsetIsNoCommit() {
    assertThat(accepted(coordinator.kafkaOffsets().commit(sender("", -1), 1,
        List.of(new OffsetCommit(orders(0), at(3), ""),
            new OffsetCommit(orders(1), at(3), "x".repeat(4_097)), new OffsetCommit(orders(4), at(3), "")),
        null, now())))
        .isEqualTo(
            Map.of(orders(1), ErrorCode.OFFSET_METADATA_TOO_LARGE, orders(4), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 3L));

    accepted(commitAs("", -1, -1));
    assertThat(committed()).isEmpty();
  }

  @Test
  void aJoinThatExceedsAMemoryLimitNeitherConvertsTheGroupNorReplacesAMember() {
    memory = new GroupMemory(100_000);
    failOver();
    formClassicGroup("one", null);
    int written = log.records.size();
    user = new MemberSettings(false, new TreeMap<>(Map.of("large", "x".repeat(60_000))));

    assertThat(Stream.of(joinByHeartbeat("new", null), joinByHeartbeat("new", "one"),
        coordinator.members().create(GROUP, "web", user, now())).map(GroupFixture::refused))
        .containsOnly(ErrorCode.BUSY);
    assertThat(log.records).hasSize(written);
    accepted(heartbeat("a", 2));
  }

  @Test
  void aStaticMemberWhosePartitionsExceedAMemoryLimitDoesNotReplaceItsPredecessor() {
    memory = new GroupMemory(100_000);
    failOver();
    accepted(joinByHeartbeat("modern", null));
    done(joinNew("a", "one"));
    topicsAre(topics.with("orders", 1, 1_000));
    int written = log.records.size();

    assertThat(Stream.of(joinNew("b", "one"), joinByHeartbeat("b", "one")).map(GroupFixture::refused))
        .containsOnly(ErrorCode.BUSY);
    assertThat(log.records).hasSize(written);
  }
}
