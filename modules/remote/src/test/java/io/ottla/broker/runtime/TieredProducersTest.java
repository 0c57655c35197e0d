package io.ottla.broker.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.WriteGuard;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that lacks uploaded records loads their producers, idempotency keys and sessions from the bucket. */
class TieredProducersTest extends TieredBrokers {
  private static final long BATCH = RECORDS;
  private static final long SESSION = RECORDS + 1;
  private static final int KEY = RECORDS + 2;
  private static final long END = RECORDS + 3;

  private String stateKey = "";

  /** Only broker 1 has the last three uploaded records, and one more record that is not uploaded. */
  @BeforeEach
  void uploadRecordsThatBroker2Lacks() {
    changeIsr(id.topicId(), 1, 1);
    var _ = List.of(produce(0), send(1, 0), write(KEY), write(KEY + 1));
    replica(1).flusher().flush();
    enableTiering();
    String directory = ObjectKeys.directory("cluster", id);
    Built built = requireNonNull(
        uploads.uploader().upload(local(1), 0, END, Long.MAX_VALUE, ObjectKeys.log(directory, 0, 0, 1, 0)));
    uploads.uploader().producers().upload(local(1), Runnable::run, null, 0, built.object());
    stateKey = built.object().producersKey();
    commit(uploads.manifests()
        .write(directory, 0, 0, 1, Manifest.empty(0).with(built.object(), built.meta().epochs()), () -> 0)
        .toLog(remote().generation()));
  }

  private void loadProducers(int broker) {
    loadProducers(broker, null, false);
  }

  /** Makes the remote log unverified, as a quorum recovery does, and returns its manifest. */
  private Manifest recoverQuorum() {
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, log.end(), remote().generation(), List.of()));
    electUncleanly(2);
    return uploads.manifests().load(requireNonNull(remote().manifest()));
  }

  private CompletableFuture<AppendOutcome> produce(int sequence) {
    return broker(leader()).manager.append(id, Batches.produced(startMs, 7, 0, sequence, "v"), -1, 60_000);
  }

  private CompletableFuture<GuardedOutcome> send(int session, long sequence) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(new WriteGuard.Session(new UUID(6, session), startMs, 0, sequence));
    batch.add(startMs, null, new byte[1], List.of());
    return broker(leader()).manager.appendGuarded(id, batch.build(),
        new GuardOptions(GuardOptions.ANY_OFFSET, false, 1), 60_000);
  }

  /** Returns the offset of an append or of the original of a retry, or the error code. */
  private Object result(CompletableFuture<?> request) {
    replica(leader()).flusher().flush();
    run(SETTLE_MS);
    return describe(request.resultNow());
  }

  private static Object describe(Object outcome) {
    return switch (outcome) {
      case GuardedOutcome.WithWindow windowed -> describe(windowed.outcome());
      case GuardedOutcome.Plain plain -> describe(plain.outcome());
      case GuardedOutcome.Known known -> known.runs().getFirst().baseOffset();
      case AppendOutcome.Ok ok -> ok.baseOffset();
      case AppendOutcome.Failed failed -> failed.code();
      default -> outcome;
    };
  }

  private void assertRecognizesRetriesAndAcceptsNewRequests() {
    assertThat(List.of(result(produce(0)), result(send(1, 0)), result(write(KEY)), result(write(2))))
        .containsExactly(BATCH, SESSION, (long) KEY, 2L);
    assertThat(List.of(result(write(KEY + 1)), result(produce(1)), result(send(1, 1)), result(send(2, 0))))
        .containsExactly(END, END + 1, END + 2, END + 3);
  }

  private void assertWaits() {
    long end = local(leader()).logEndOffset();
    assertThat(List.of(result(produce(0)), result(send(1, 0)), result(write(KEY))))
        .containsOnly(ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(local(leader()).logEndOffset()).isEqualTo(end).isLessThan(END);
  }

  private void assertLeadsWithoutState() {
    assertThat(List.of(result(send(1, 0)), result(write(KEY)))).containsOnly(ErrorCode.OVERLOADED);
    assertThat(result(produce(1))).isEqualTo(END);
  }

  @Test
  void anUncleanLeaderWaitsForTheStateAndThenRecognizesAllRetries() {
    electUncleanly(2);
    assertWaits();
    loadProducers(2);
    assertRecognizesRetriesAndAcceptsNewRequests();
    assertThat(local(2).guards().windowMs(startMs)).isEqualTo(local(1).guards().windowMs(startMs)).isGreaterThan(1);
  }

  @Test
  void theLeaderWaitsWhileTheBucketIsDownAlsoAfterARestartAndKeepsTheLoadedState() throws Exception {
    electUncleanly(2);
    try (var _ = bucket.fail(Reason.UNAVAILABLE, request -> request.key().equals(stateKey))) {
      assertThatThrownBy(() -> loadProducers(2)).isInstanceOf(BucketException.class);
    }
    stop(2);
    start(2);
    assertWaits();
    loadProducers(2);
    stop(2);
    start(2);
    assertRecognizesRetriesAndAcceptsNewRequests();
  }

  @Test
  void anOperatorCanEndTheWaitForABucketThatIsDown() {
    electUncleanly(2);
    try (var _ = bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
      acceptLossOfProducers(2);
    }
    assertLeadsWithoutState();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaderWhoseStateIsMissingOrCorruptWaitsUntilTheOperatorAcceptsTheLoss(boolean missing) {
    if (missing) {
      bucket.remove(stateKey);
    } else {
      bucket.corrupt(stateKey, bucket.bytes(stateKey).length - 20);
    }
    electUncleanly(2);
    assertThatThrownBy(() -> loadProducers(2)).hasMessageContaining(stateKey);
    assertWaits();
    acceptLossOfProducers(2);
    assertLeadsWithoutState();
  }

  @Test
  void aRepairedStateReplacesThePagesOfAFailedLoad() {
    byte[] state = bucket.bytes(stateKey).clone();
    bucket.corrupt(stateKey, state.length - 20);
    electUncleanly(2);
    assertThatThrownBy(() -> loadProducers(2)).hasMessageContaining(stateKey);
    bucket.store(stateKey, state);
    loadProducers(2);
    assertRecognizesRetriesAndAcceptsNewRequests();
  }

  @Test
  void afterAQuorumRecoveryOnlyALaterUploadExcusesAMissingState() {
    Built later = requireNonNull(uploads.uploader().upload(local(1), END, END + 1, Long.MAX_VALUE,
        ObjectKeys.log(ObjectKeys.directory("cluster", id), END, 0, 1, 0)));
    Manifest committed = recoverQuorum();
    bucket.remove(stateKey);
    assertThatThrownBy(() -> loadProducers(2, committed, false)).hasMessageContaining(stateKey);
    assertThatThrownBy(() -> loadProducers(2, Manifest.empty(END + 1), false)).isInstanceOf(BucketException.class);
    assertWaits();

    loadProducers(2, committed.with(later.object(), later.meta().epochs()), false);
    assertThat(replica(2).awaitsAdoption()).isTrue();
    assertThat(result(produce(0))).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
  }

  @Test
  void afterAQuorumRecoveryTheStateIsFoundThroughTheSuccessorOfADeletedManifest() {
    Manifest successor = recoverQuorum();
    bucket.remove(requireNonNull(remote().manifest()));
    loadProducers(2, successor, false);
    assertThat(local(2).appender().duplicateOf(Batches.produced(startMs, 7, 0, 0, "v"))).isNotNull();
  }

  @Test
  void aLoadThatOutlastsItsElectionChangesNothingAndTheNextLeaderLoadsTheStateAgain() {
    addReplica(id.topicId(), 3);
    electUncleanly(2);
    AtomicBoolean first = new AtomicBoolean(true);
    try (var _ = bucket.before(request -> {
      if (request.key().equals(stateKey) && first.getAndSet(false)) {
        electUncleanly(3);
      }
    })) {
      loadProducers(2);
    }
    assertWaits();
    assertThat(local(2).logEndOffset()).isEqualTo(RECORDS);
    loadProducers(3);
    assertRecognizesRetriesAndAcceptsNewRequests();
  }

  @Test
  void aFollowerCopiesNothingFromAWaitingLeaderAndThenGetsTheLoadedState() {
    addReplica(id.topicId(), 3);
    electUncleanly(2);
    run(SETTLE_MS);
    assertThat(local(3).logEndOffset()).isZero();
    assertThat(local(1).logEndOffset()).as("the log of the old leader").isEqualTo(END + 1);
    loadProducers(2);
    run(10 * SETTLE_MS);
    changeIsr(id.topicId(), 3, 3);
    assertRecognizesRetriesAndAcceptsNewRequests();
  }

  @Test
  void aRestoredPartitionNeverLoadsTheStateOfItsSource() {
    RemoteLog source = remote();
    id = new TopicIdPartition(log.create("restored", 1, 1, 2), 0);
    set(ConfigResource.topic("restored"), TopicConfigs.MIN_INSYNC_REPLICAS, 1);
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, source.generation(), 1, List.of()),
        new RemoteRecord.Log(id.topicId(), 0, source));
    electUncleanly(2);
    loadProducers(2);
    assertLeadsWithoutState();
  }

  @Test
  void disablingTheTieringEndsTheWait() {
    electUncleanly(2);
    log.add(new RemoteRecord.Disable(id.topicId()));
    publish();
    assertThat(result(produce(0))).isEqualTo((long) RECORDS);
  }
}
