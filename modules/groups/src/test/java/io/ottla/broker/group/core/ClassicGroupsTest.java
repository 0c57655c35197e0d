package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.broker.group.core.ClassicMessages.Peer;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.GroupDescription.State;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The state machine of a classic group (G8 to G10). */
class ClassicGroupsTest extends KafkaFixture {
  @Test
  void aNewMemberJoinsOnlyWithAnIdThatTheCoordinatorHasIssued() {
    assertThat(refused(rejoin("a"))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(done(send(joinRequest("", "a", null, true))).generation()).isEqualTo(Joined.ID_REQUIRED);
    assertThat(log.records).isEmpty();

    assertThat(done(rejoin("a")).generation()).isEqualTo(1);
    accepted(coordinator.classic().leave(GROUP, List.of(new Leaver("a", null)), now()));
    assertThat(refused(rejoin("a"))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aGroupCanBeDeletedAsSoonAsItsLastSessionHasEnded() {
    formClassicGroup("i1", "i2");
    accepted(commitAs("a", 2, 5));
    nowMs += SESSION_MS;
    assertThat(refused(coordinator.expireMembersAndDeleteGroup(GROUP, now()))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);

    nowMs += 1;
    accepted(coordinator.expireMembersAndDeleteGroup(GROUP, now()));
    failOver();
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
  }

  @Test
  void aSubscriptionThatCannotBeStoredIsRejectedBeforeItIsDecoded() {
    // The coordinator decodes the subscription only after the step that issues the member id.
    Join join = new Join(GROUP, "", "a", new MemberClient("app", "/host", null, null), SESSION_MS, REBALANCE_MS,
        "consumer", List.of(new Protocol("range", new Opaque(new byte[GroupLimits.MAX_RECORD_BYTES + 1]))), true, true);
    assertThat(refused(send(join))).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
  }

  @Test
  void theFirstRebalanceWaitsForMoreMembersAndOnlyTheLeaderSeesThem() {
    kafkaSettings = new KafkaGroupSettings(3_000, 1_000, 60_000, 500);
    CoordinatorResult<Progress<Joined>> first = joinNew("b", null);
    pass(1_500);
    CoordinatorResult<Progress<Joined>> second = joinNew("a", null);
    pass(2_999);
    first = resume(first);
    pass(1);

    assertThat(done(resume(first)).members()).extracting(Peer::memberId).containsExactly("a", "b");
    assertThat(done(resume(second))).isEqualTo(new Joined("a", 1, "consumer", "range", "b", false, List.of()));
  }

  @Test
  void aFollowerWaitsForTheLeadersAssignmentOrForTheNextRebalance() {
    formClassicGroup(null, null);
    CoordinatorResult<Progress<Joined>> leader = rejoin("a");
    done(rejoin("b"));
    done(resume(leader));
    CoordinatorResult<Progress<Synced>> follower = sync("b", 3, Map.of("b", assignment(0)));
    done(sync("a", 3, Map.of("b", assignment(3))));
    assertThat(done(resume(follower)).assignment()).isEqualTo(assignment(3));

    joinNew("c", null);
    assertThat(refused(resume(follower))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aFollowerThatRepeatsItsJoinKeepsItsGenerationAndAssignment() {
    formClassicGroup(null, null);
    assertThat(done(rejoin("b")).generation()).isEqualTo(2);
    assertThat(done(sync("b", 2, Map.of())).assignment()).isEqualTo(assignment(2, 3));

    rejoin("b", 2);
    assertThat(refused(heartbeat("a", 2))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aNewCoordinatorCausesNoRebalance() {
    formClassicGroup(null, null);
    failOver();
    for (int i = 0; i < 2 * REBALANCE_MS / 1_000; i++) {
      pass(1_000);
      accepted(heartbeat("a", 2));
      accepted(heartbeat("b", 2));
    }
    assertThat(described().members().getLast().assigned()).containsExactly(orders(2), orders(3));
  }

  @Test
  void aGroupIsNeverStableWithAnIncompleteAssignmentWhateverAFailoverLoses() {
    formClassicGroup("one", "two");
    done(joinNew("b2", "two"));
    accepted(coordinator.classic().leave(GROUP, List.of(new Leaver("a", null)), now()));
    while (log.records.size() > 1) {
      failOver();
      if (described().state() == State.STABLE) {
        assertThat(described().members()).flatExtracting(GroupDescription.MemberDescription::assigned).hasSize(4);
      }
      log.records.removeLast();
    }
  }

  @Test
  void aMemberThatSendsHeartbeatsButDoesNotJoinIsRemovedAfterTheRebalanceTimeout() {
    formClassicGroup(null, null);
    CoordinatorResult<Progress<Joined>> waiting = rejoin("a");
    for (int i = 0; i <= REBALANCE_MS / 1_000; i++) {
      assertThat(refused(heartbeat("b", 2))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
      pass(1_000);
    }
    assertThat(done(resume(waiting)).members()).extracting(Peer::memberId).containsExactly("a");
    assertThat(refused(heartbeat("b", 2))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aLeaderThatNeverSendsItsAssignmentIsRemoved() {
    done(joinNew("a", null));
    for (int i = 0; i <= REBALANCE_MS / 1_000; i++) {
      accepted(heartbeat("a", 1));
      pass(1_000);
    }
    assertThat(memberIds()).isEmpty();
  }

  @Test
  void aRestartedStaticLeaderKeepsItsAssignmentAndFencesItsPredecessor() {
    formClassicGroup("one", "two");
    Joined restarted = done(joinNew("a2", "one"));

    assertThat(restarted).extracting(Joined::generation, Joined::leader, Joined::skipAssignment).containsExactly(2,
        "a2", true);
    assertThat(done(sync("a2", 2, Map.of())).assignment()).isEqualTo(assignment(0, 1));
    accepted(heartbeat("b", 2));
    assertThat(refused(coordinator.classic().heartbeat(new Sender(GROUP, "a", "one", 2), now())))
        .isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void aStaticMembersFirstJoinCanBeRepeated() {
    formClassicGroup("one", "two");
    joinNew("c", "three");
    joinNew("c", "three");
    assertThat(memberIds()).containsExactly("a", "b", "c");
  }

  @Test
  void theMembersElectAnAssignorThatAllOfThemSupport() {
    assignors = List.of("sticky", "range");
    done(joinNew("a", null));
    assignors = List.of("roundrobin");
    assertThat(refused(joinNew("b", null))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assignors = List.of("roundrobin", "range");
    joinNew("b", null);
    assignors = List.of("sticky", "range");
    assertThat(done(rejoin("a")).protocolName()).isEqualTo("range");
    protocolType = "connect";
    assertThat(refused(joinNew("c", null))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void aCommitIsAcceptedUntilTheNextGenerationStarts() {
    formClassicGroup(null, null);
    rejoin("a");
    accepted(commitAs("b", 2, 7));
    done(rejoin("b"));

    assertThat(refused(commitAs("b", 2, 1))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(refused(commitAs("b", 3, 1))).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(refused(commitAs("", -1, 1))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(refused(commitForGroup(orders(0), 1))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(refused(coordinator.offsets().deleteInTopic(GROUP, "orders"))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(committed()).isEqualTo(Map.of(orders(0), 7L));
  }

  @Test
  void offsetsExpireOnlyAfterTheGroupHasBeenEmptyAndThenAllMemoryIsFree() {
    formClassicGroup(null, null);
    accepted(commitAs("a", 2, 7));
    nowMs += 2 * SETTINGS.offsetsRetentionMs();
    pass(SESSION_MS + 1);
    assertThat(described().state()).isEqualTo(State.EMPTY);
    pass(SETTINGS.offsetsRetentionMs() - 2 * SESSION_MS);
    assertThat(committed()).hasSize(1);

    pass(100_000);
    assertThat(accepted(coordinator.groups(now()))).isEmpty();
    assertThat(memory.used(GroupMemory.Kind.OFFSETS) + memory.used(GroupMemory.Kind.CONSUMERS)).isZero();
  }

  @Test
  void membersAndAssignmentsCountAgainstTheLimitsOfTheGroupAndTheUser() {
    memory = new GroupMemory(100_000);
    failOver();
    user = new MemberSettings(false, new TreeMap<>(Map.of("principal", "User:alice")));
    done(joinNew("a", null));
    assertThat(reason(sync("a", 1, Map.of("a", new Opaque(new byte[60_000]))), ErrorCode.BUSY)).contains("User:alice");
    assertThat(refused(sync("a", 1, Map.of("a", new Opaque(new byte[1_000_000])))))
        .isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    done(sync("a", 1, Map.of("a", new Opaque(new byte[10_000]))));

    joinNew("b", null);
    joinNew("c", null);
    assertThat(refused(joinNew("d", null))).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
  }

  @Test
  void anAssignmentCountsAgainstTheLimitOfEachMembersOwnUser() {
    memory = new GroupMemory(100_000);
    failOver();
    MemberSettings alice = new MemberSettings(false, new TreeMap<>(Map.of("principal", "User:alice")));
    user = alice;
    done(joinNew("a", null));
    done(sync("a", 1, Map.of("a", new Opaque(new byte[40_000]))));
    user = new MemberSettings(false, new TreeMap<>(Map.of("principal", "User:bob")));
    joinNew("b", null);
    user = alice;
    done(rejoin("a"));

    assertThat(reason(sync("a", 2, Map.of("a", new Opaque(new byte[60_000]), "b", assignment(0))), ErrorCode.BUSY))
        .contains("User:alice");
    done(sync("a", 2, Map.of("a", new Opaque(new byte[45_000]), "b", new Opaque(new byte[45_000]))));
  }

  @Test
  void theNextExpiryIsTheMomentAtWhichTheFirstSessionEnds() {
    formClassicGroup("static-a", "static-b");
    long endMs = nowMs + SESSION_MS + 1;
    pass(700);
    accepted(heartbeat("b", 2));
    assertThat(coordinator.nextExpiryMs()).isEqualTo(endMs);

    pass(endMs - 1 - nowMs);
    assertThat(memberIds()).containsExactly("a", "b");
    pass(1);
    assertThat(memberIds()).containsExactly("b");
    assertThat(coordinator.nextExpiryMs()).isEqualTo(endMs + 700);
  }
}
