package io.ottla.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.broker.StoredCopy;
import io.ottla.controller.control.RegisterBrokerCommand;
import io.ottla.controller.raft.VoterChange;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The comparison of a broker's last entry with the controller's log (M44). */
final class LostHistoryTest {
  private static final int BROKER = 11;

  private final ByHand hand = new ByHand();
  private final Controller controller;
  private EntryId last = EntryId.NONE;

  LostHistoryTest() throws Exception {
    controller = hand.leader(3);
  }

  @BeforeEach
  void registerBroker() throws Exception {
    assertThat(finish(controller.register(registration(BROKER)))).isCompleted();
    last = Objects.requireNonNull(controller.metadata().read(end() + 1, 1, 0).previous());
  }

  private static RegisterBrokerCommand registration(int id) {
    return new RegisterBrokerCommand("c", id, new UUID(1, id), List.of(new UUID(2, id)),
        List.of(new Endpoint(Endpoint.INTERNAL, "broker", 1)), null, MetadataLevel.FEATURES, -1, RestartClass.LOSSY,
        "sync");
  }

  private long end() {
    return controller.metadata().endIndex();
  }

  private <T> CompletableFuture<T> finish(CompletableFuture<T> request) throws Exception {
    hand.pass(controller, 100);
    return request;
  }

  private CompletableFuture<Boolean> report(EntryId entry) throws Exception {
    return finish(controller.checkHistory(new HeartbeatRequest("c", BROKER, last.index(), entry.index(), false, false,
        List.of(), List.of(), List.of(), null, null, null, null, entry)));
  }

  private CompletableFuture<Boolean> start(int id, EntryId stored) throws Exception {
    var position = new CopyVersion.Position(stored.recoveryEpoch(), stored.term(), stored.index());
    return finish(controller.checkHistory(registration(id),
        new StoredCopy("metadata-image", new CopyVersion(position, position), stored.checksum())));
  }

  private EntryId ahead() {
    return new EntryId(0, last.term(), last.index() + 5, null);
  }

  private static void assertRejected(CompletableFuture<?> request) {
    assertThat(request.exceptionNow()).isInstanceOfSatisfying(OttlaException.class,
        rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.WOULD_LOSE_DATA))
        .hasMessageContainingAll("broker " + BROKER, "ottla quorum recover");
  }

  private boolean isMarked() {
    return LostHistory.isMarked(Objects.requireNonNull(controller.status()).image());
  }

  @Test
  void aMissingEntryStopsEveryChange() throws Exception {
    assertRejected(report(ahead()));
    long end = end();
    assertRejected(finish(controller.register(registration(12))));
    assertRejected(finish(controller.changeVoters(new VoterChange.Remove(ByHand.key(3)))));
    assertRejected(report(ahead()));
    assertThat(end()).isEqualTo(end);
    assertThat(isMarked()).isTrue();
  }

  @Test
  void anEntryOfTheSameIndexAndTermDiffersByItsChecksum() throws Exception {
    assertThat(report(last)).isCompleted();
    assertRejected(report(last.sibling(last.index(), last.term(), new byte[] {'[', ']'})));
  }

  @Test
  void aStartingBrokerIsComparedByItsStoredImage() throws Exception {
    assertThat(start(BROKER, new EntryId(0, last.term(), last.index(), null))).isCompleted();
    assertRejected(start(BROKER, new EntryId(0, last.term() + 1, last.index(), null)));
  }

  @Test
  void aBrokerOfAnEarlierClusterWithTheSameIdStopsNothing() throws Exception {
    assertThat(start(12, ahead())).isCompleted();
    assertThat(isMarked()).isFalse();
  }

  @Test
  void aLeaderThatNoMajorityConfirmsDecidesNothing() throws Exception {
    hand.peers.silent = true;
    CompletableFuture<Boolean> report = report(ahead());
    hand.pass(controller, 5_000);
    assertThat(report).isCompletedExceptionally();
    assertThat(ByHand.quorum(controller).lastIndex()).isEqualTo(last.index());
  }

  @Test
  void anEntryOfAnotherRecoveryEpochIsNotCompared() throws Exception {
    assertThat(report(new EntryId(7, last.term(), last.index() + 5, null))).isCompleted();
    assertThat(report(new EntryId(7, last.term() + 1, last.index(), null))).isCompleted();
  }

  @Test
  void anEntryThatASnapshotHidesIsAccepted() throws Exception {
    assertThat(finish(controller.register(registration(12)))).isCompleted();
    assertThat(finish(controller.snapshot())).isCompleted();
    controller.metadata().dropBefore(end() + 1);
    assertThat(report(last)).isCompleted();
  }
}
