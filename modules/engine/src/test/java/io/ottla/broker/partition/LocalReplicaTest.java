package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.partition.ReplicaSnapshot.Role;
import io.ottla.broker.partition.ReplicaState.AwaitingProducers;
import io.ottla.broker.partition.ReplicaState.Closed;
import io.ottla.broker.partition.ReplicaState.Following;
import io.ottla.broker.partition.ReplicaState.Idle;
import io.ottla.broker.partition.ReplicaState.Leading;
import io.ottla.broker.partition.ReplicaState.Offline;
import io.ottla.broker.partition.ReplicaState.RoleUnknown;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.Transition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The transitions of {@link ReplicaState}, as the callers of broker 1's replica see them. It starts as the leader. */
class LocalReplicaTest {
  private static final int SELF = 1;
  private static final int NO_LEADER = -1;
  /** A leader must reset its log to the end of these remote logs, which needs disk space. */
  private static final RemoteLog ALL_DELETED = new RemoteLog(0, null, 50, 50, RemoteLog.NO_EPOCH, 0);
  private static final RemoteLog UPLOADED = new RemoteLog(0, "manifest", 0, 50, 0, 1_000);

  private final GuardedCluster cluster = new GuardedCluster();
  private final GuardedCluster.Node node = cluster.node(SELF);
  private final LocalReplica replica = node.replica;

  private static PartitionView view(int leader, int leaderEpoch) {
    return view(leader, leaderEpoch, null, true);
  }

  private static PartitionView view(int leader, int leaderEpoch, @Nullable RemoteLog remote, boolean verified) {
    return new PartitionView(state(leader, leaderEpoch, GuardedCluster.IDS), 2, remote, verified);
  }

  private static PartitionState state(int leader, int leaderEpoch, List<Integer> isr) {
    return new PartitionState(GuardedCluster.IDS, isr, List.of(), -1, List.of(), List.of(), leader,
        LeaderRecoveryState.RECOVERED, leaderEpoch, leaderEpoch,
        GuardedCluster.IDS.stream().map(broker -> new UUID(2, broker)).toList());
  }

  private CompletableFuture<AppendOutcome> append() {
    return node.partition.append(Batches.of("record"), -1, 1_000);
  }

  private static void assertFails(CompletableFuture<AppendOutcome> outcome, ErrorCode code) {
    assertThat(outcome.getNow(null)).isInstanceOfSatisfying(AppendOutcome.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(code));
  }

  private void assertState(Class<? extends ReplicaState> state, Role reported) {
    assertThat(replica.state()).isInstanceOf(state);
    assertThat(replica.snapshot().role()).isEqualTo(reported);
    assertThat(replica.leads()).isEqualTo(reported == Role.LEADER);
    assertThat(replica.following().positionFor(2) != null).isEqualTo(reported == Role.FOLLOWER);
  }

  private void failOnAFullDisk(Runnable update) {
    node.disk.setRoom(0);
    assertThatThrownBy(update::run).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
    node.disk.setRoom(1 << 20);
  }

  @Test
  void theStateFollowsTheMetadataAndOnlyALeaderAcceptsAppends() {
    assertState(Leading.class, Role.LEADER);
    var waiting = append();

    assertThat(replica.apply(view(2, 2))).isEqualTo(Transition.BECAME_FOLLOWER);
    assertState(Following.class, Role.FOLLOWER);
    assertFails(waiting, ErrorCode.INDETERMINATE);
    assertFails(append(), ErrorCode.NOT_LEADER);

    assertThat(replica.apply(view(SELF, 1))).isEqualTo(Transition.IGNORED);
    assertState(Following.class, Role.FOLLOWER);

    assertThat(replica.apply(view(NO_LEADER, 3))).isEqualTo(Transition.BECAME_IDLE);
    assertState(Idle.class, Role.OFFLINE);
    assertThat(replica.serves()).isTrue();

    assertThat(replica.apply(view(SELF, 4))).isEqualTo(Transition.BECAME_LEADER);
    assertState(Leading.class, Role.LEADER);
    assertThat(append()).isNotDone();
  }

  @Test
  void aFailedUpdateSuspendsTheRoleUntilARetrySucceeds() {
    var waiting = append();
    PartitionView next = view(SELF, 1, ALL_DELETED, true);
    failOnAFullDisk(() -> replica.apply(next));

    assertState(RoleUnknown.class, Role.OFFLINE);
    assertFails(waiting, ErrorCode.INDETERMINATE);
    assertFails(append(), ErrorCode.NOT_LEADER);
    assertThat(replica.serves()).isTrue();

    assertThat(replica.apply(next)).isEqualTo(Transition.BECAME_LEADER);
    assertState(Leading.class, Role.LEADER);
  }

  @Test
  void anElectedReplicaAwaitsItsProducersAlsoAfterAFailedAttemptToLead() {
    var _ = append();
    replica.apply(view(SELF, 1, UPLOADED, true));
    assertState(AwaitingProducers.class, Role.OFFLINE);
    assertFails(append(), ErrorCode.LEADER_NOT_AVAILABLE);
    PartitionView awaited = Objects.requireNonNull(replica.awaitingProducers());

    failOnAFullDisk(() -> replica.leadFromRemoteEnd(awaited, false));
    assertState(RoleUnknown.class, Role.OFFLINE);
    assertThat(replica.awaitingProducers()).isEqualTo(awaited);

    assertThat(replica.leadFromRemoteEnd(awaited, false)).isTrue();
    assertState(Leading.class, Role.LEADER);
    assertThat(replica.awaitingProducers()).isNull();
  }

  @Test
  void theFenceOfAnAdoptionOutlastsUpdatesButNotItsLeaderEpoch() {
    var _ = append();
    PartitionView unverified = view(SELF, 0, RemoteLog.none(0), false);
    replica.apply(unverified);
    assertThat(replica.awaitsAdoption()).as("this leadership has appended").isFalse();
    assertThat(replica.fenceForAdoption(0, 1)).isTrue();

    assertThat(replica.apply(unverified)).isEqualTo(Transition.UPDATED);
    assertFails(append(), ErrorCode.LEADER_NOT_AVAILABLE);

    replica.apply(view(SELF, 1, RemoteLog.none(0), false));
    assertThat(replica.lock().call(replica::requireLeader).leaderEpoch()).isEqualTo(1);
    assertThat(replica.awaitsAdoption()).isTrue();
  }

  @Test
  void anOfflineReplicaStaysOfflineAndStillTracksTheLeaderEpoch() {
    assertThat(replica.goOffline()).isZero();
    assertState(Offline.class, Role.OFFLINE);
    assertFails(append(), ErrorCode.NOT_LEADER);

    assertThat(replica.apply(view(SELF, 5))).isEqualTo(Transition.IGNORED);
    assertState(Offline.class, Role.OFFLINE);
    assertThat(replica.serves()).isFalse();
    assertThat(replica.isInIsr()).isTrue();
    assertThat(replica.goOffline()).isEqualTo(5);
  }

  @Test
  void aStorageFailureDuringAnUpdateIsNotUndone() {
    var _ = append();
    node.disk.duringNextForce(replica::goOffline);
    assertThat(replica.apply(view(SELF, 1))).isEqualTo(Transition.BECAME_LEADER);
    assertState(Offline.class, Role.OFFLINE);
  }

  @Test
  void aFailedDirectoryEndsTheServiceBeforeItsReplicasAreTakenOffline() {
    replica.dir().goOffline();
    assertState(Leading.class, Role.OFFLINE);
    assertThat(replica.serves()).isFalse();
    assertThatThrownBy(() -> replica.lock().call(replica::requireLeader)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void aClosedReplicaStaysClosed() {
    var waiting = append();
    replica.close();
    assertFails(waiting, ErrorCode.INDETERMINATE);

    replica.goOffline();
    assertThat(replica.apply(view(2, 1))).isEqualTo(Transition.IGNORED);
    assertState(Closed.class, Role.OFFLINE);
    assertThat(replica.changeLog(_ -> true)).isFalse();
  }

  @Test
  void deferredMetadataStopsTheClientsOfALeaderUntilItIsApplied() {
    replica.metadataDeferred(1);
    assertThat(replica.leads()).isFalse();
    assertFails(append(), ErrorCode.NOT_LEADER);

    replica.apply(view(SELF, 1));
    assertState(Leading.class, Role.LEADER);
  }

  @Test
  void aReplicaCatchesUpOnlyWhileItHasALeaderAndUntilItWasInSyncOnce() {
    LocalReplica fresh = new LocalReplica(cluster.id, "orders", replica.dir(), replica.log(), replica.core(),
        replica.context());
    assertThat(fresh.snapshot().role()).isEqualTo(Role.OFFLINE);
    fresh.apply(new PartitionView(state(NO_LEADER, 1, List.of(2)), 1));
    assertThat(fresh.isCatchingUp()).isFalse();
    fresh.apply(new PartitionView(state(2, 2, List.of(2)), 1));
    assertThat(fresh.isCatchingUp()).isTrue();

    fresh.apply(new PartitionView(state(2, 3, List.of(SELF, 2)), 1));
    fresh.apply(new PartitionView(state(2, 4, List.of(2)), 1));
    assertThat(fresh.wasInSync()).isTrue();
    assertThat(fresh.isCatchingUp()).isFalse();
  }
}
