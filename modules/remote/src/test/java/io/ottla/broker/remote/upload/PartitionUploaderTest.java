package io.ottla.broker.remote.upload;

import static io.ottla.broker.remote.upload.SimCluster.DAY_MS;
import static io.ottla.broker.remote.upload.SimCluster.DELAY_MS;
import static io.ottla.broker.remote.upload.SimCluster.DIRECTORY;
import static io.ottla.broker.remote.upload.SimCluster.ID;
import static io.ottla.broker.remote.upload.SimCluster.SEGMENT_BYTES;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.broker.remote.upload.SimCluster.Broker;
import io.ottla.broker.remote.upload.SimCluster.State;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionUploaderTest {
  private final SimCluster cluster = new SimCluster(1, SimCluster.Bug.NONE);

  private void upload(int batches) {
    cluster.produce(batches);
    cluster.sync();
  }

  private void assertOnlyCommittedObjectsRemain() {
    cluster.pass(DELAY_MS);
    assertThat(cluster.bucket.keys()).containsExactlyElementsOf(cluster.committedKeys());
    Manifests manifests = cluster.inspector();
    cluster.verify(manifests, manifests.load(requireNonNull(cluster.remote().manifest())));
  }

  @Test
  void aClosedSegmentIsDueImmediatelyAndTheActiveSegmentWithinTheFlushTime() {
    cluster.produce(6);
    cluster.settle();
    assertThat(cluster.remote().endOffset()).isPositive().isLessThan(12)
        .isEqualTo(cluster.leader().log.reader().activeSegmentOffset());
    cluster.pass(3_590_000);
    assertThat(cluster.remote().endOffset()).isLessThan(12);
    assertThat(cluster.status.uploadLagMs()).isEqualTo(3_590_000);
    cluster.pass(9_000);
    assertThat(cluster.remote().endOffset()).isEqualTo(12);
    assertThat(cluster.status.uploadLagMs()).isZero();
  }

  @Test
  void anElectionDoesNotRestartTheFlushTime() {
    cluster.produce(1);
    cluster.elect(1);
    cluster.settle();
    assertThat(cluster.remote().endOffset()).isEqualTo(2);
  }

  @Test
  void anObjectListsAnAbortWhoseMarkerIsInALaterObject() {
    cluster.produce(1);
    cluster.produceInTransaction(7);
    upload(10);
    assertThat(cluster.remote().endOffset()).as("the last stable offset").isEqualTo(2);
    cluster.endTransaction(7, false);
    cluster.sync();
    RemoteObject second = cluster.objects().get(1);
    assertThat(cluster.inspector().meta(second).aborted(2, 3)).singleElement()
        .satisfies(abort -> assertThat(abort.lastOffset()).isEqualTo(23).isGreaterThan(second.endOffset()));
  }

  @Test
  void anIdlePartitionSendsNoRequests() {
    cluster.retain(DAY_MS, 1_000_000);
    upload(100);
    cluster.pass(DELAY_MS);
    cluster.bucket.clearRequests();
    int changes = cluster.history.size();
    for (int i = 0; i < 100; i++) {
      cluster.pass(SimCluster.INTERVAL_MS);
    }
    assertThat(cluster.bucket.requests()).isEmpty();
    assertThat(cluster.history).hasSize(changes);
  }

  /** KAFKA-20732: a new leader counted local and remote copies twice, and retention.bytes deleted live data. */
  @Test
  void aNewLeaderCountsEachRecordOnceAndDecidesNothingWithoutTheManifest() {
    upload(20);
    cluster.produce(1);
    cluster.retain(-1, cluster.bytesFrom(0));
    cluster.elect(1);
    try (var _ = cluster.bucket.fail(Reason.UNAVAILABLE, request -> request.operation() == Operation.GET)) {
      assertThatThrownBy(cluster::settle).isInstanceOf(BucketException.class);
    }
    cluster.settle();
    assertThat(cluster.remote().startOffset()).isZero();

    long firstEnd = cluster.objects().getFirst().endOffset();
    cluster.retain(-1, cluster.bytesFrom(firstEnd));
    cluster.settle();
    assertThat(cluster.remote().startOffset()).isEqualTo(firstEnd);
  }

  /** KAFKA-17062: failed uploads counted toward the size. */
  @Test
  void failedUploadsDoNotCountTowardTheSize() {
    upload(8);
    cluster.produce(8);
    cluster.retain(-1, cluster.bytesFrom(0));
    try (var _ = cluster.bucket.delayPuts(key -> key.contains("manifest"))) {
      for (int i = 0; i < 5; i++) {
        assertThatThrownBy(cluster::sync).isInstanceOf(BucketException.class);
        cluster.bucket.completeLatePuts();
      }
    }
    cluster.sync();
    assertThat(cluster.remote().startOffset()).isZero();
    assertThat(cluster.remote().bytes()).isEqualTo(cluster.bytesFrom(0));
    assertThat(requireNonNull(cluster.inspector().findNewest(DIRECTORY, _ -> true)).key())
        .isEqualTo(cluster.remote().manifest());
    assertOnlyCommittedObjectsRemain();
  }

  /** KAFKA-15168: segments overlapped after an election. */
  @Test
  void aNewLeaderWithOtherSegmentsContinuesExactlyAtTheRemoteEnd() {
    cluster.produce(1);
    cluster.brokers.get(1).log.appender().roll();
    upload(6);
    cluster.elect(1);
    upload(10);
    assertThat(cluster.remote().bytes()).isEqualTo(cluster.bytesFrom(0));
    assertOnlyCommittedObjectsRemain();
  }

  /** KAFKA-16511: segments leaked after an election. */
  @Test
  void theNextLeadersSweepDeletesTheObjectsThatAStoppedLeaderHadStillToDelete() {
    upload(30);
    cluster.retain(-1, 500);
    cluster.settle();
    cluster.elect(1);
    cluster.brokers.getFirst().restart();
    cluster.pass(DELAY_MS);
    assertThat(cluster.bucket.keys()).hasSizeGreaterThan(cluster.committedKeys().size());
    cluster.passSweep();
    assertOnlyCommittedObjectsRemain();
  }

  /** Kafka Streams deletes the records of its repartition topics continuously. The broker logs no failure for that. */
  @Test
  void aDeletionOfRecordsDuringTheirUploadOnlyRestartsIt() {
    cluster.produce(30);
    try (var _ = cluster.bucket.before(request -> {
      if (request.key().endsWith(".meta")) {
        cluster.leader().log.deletion().raiseLogStart(50, 60);
      }
    })) {
      assertThatThrownBy(cluster::sync).isInstanceOf(SliceGoneException.class);
    }
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(50L, 60L);
    assertOnlyCommittedObjectsRemain();
  }

  /** Redpanda #26052: a log start inside a segment blocked uploads. */
  @Test
  void theStartMayLieInsideAnObjectOrInsideABatchBeyondTheRemoteEnd() {
    upload(4);
    cluster.setRemote(cluster.remote().startingAt(3));
    upload(1);
    assertThat(cluster.inspector().load(requireNonNull(cluster.remote().manifest())).startOffset()).isEqualTo(3);
    cluster.produce(3);
    cluster.setRemote(cluster.remote().startingAt(13));
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(13L, 16L);
    assertOnlyCommittedObjectsRemain();
  }

  /** Redpanda #31081: a rejected manifest left an orphan in every round. */
  @Test
  void theObjectsOfARejectedCommitAreDeletedAndCounted() {
    cluster.produce(5);
    Broker deposed = cluster.leader();
    Commit commit = requireNonNull(deposed.uploader.prepare());
    cluster.elect(1);
    deposed.receive(cluster.decide(commit));
    cluster.settle();
    assertOnlyCommittedObjectsRemain();
    assertThat(cluster.status.count(Counter.ORPHANS)).isEqualTo(4);
  }

  @Test
  void onlyTheLastObjectKeepsItsProducerStateAlsoWhenRetentionReplacesTheManifest() {
    upload(4);
    upload(4);
    cluster.setRemote(cluster.remote().startingAt(8));
    cluster.settle();
    cluster.pass(DELAY_MS);
    assertThat(cluster.bucket.keys()).filteredOn(key -> key.endsWith(".producers"))
        .containsExactly(cluster.objects().getLast().producersKey());

    cluster.setRemote(cluster.remote().startingAt(cluster.end()));
    cluster.settle();
    cluster.pass(DELAY_MS);
    assertThat(cluster.bucket.keys()).containsExactly(cluster.remote().manifest());
  }

  @Test
  void aCommitWhoseResponseWasLostKeepsItsObjectsAlthoughItsRetryIsRejected() {
    cluster.produce(5);
    Broker deposed = cluster.leader();
    Commit commit = requireNonNull(deposed.uploader.prepare());
    cluster.decide(commit);
    deposed.receive(new Outcome(Kind.UNKNOWN, ""));
    cluster.elect(1);
    assertThat(deposed.uploader.prepare()).isEqualTo(commit);
    deposed.receive(cluster.decide(commit));
    cluster.pass(DELAY_MS);
    assertOnlyCommittedObjectsRemain();
  }

  @Test
  void expiredObjectsAndPagesAreDeletedOnlyAfterTheDelay() {
    upload(40);
    cluster.pass(DELAY_MS);
    List<String> before = cluster.bucket.keys();
    assertThat(before).anyMatch(key -> key.contains("page-"));
    cluster.retain(1_000, -1);
    cluster.settle();
    assertThat(cluster.remote().startOffset()).isEqualTo(80);
    cluster.pass(DELAY_MS - 1);
    assertThat(cluster.bucket.keys()).containsAll(before);
    cluster.pass(1);
    assertThat(cluster.bucket.keys()).containsExactly(cluster.remote().manifest());
  }

  @Test
  void aHoldKeepsExpiredObjectsForItsGracePeriodButNotBeyondTheSizeLimit() {
    upload(20);
    long firstEnd = cluster.objects().getFirst().endOffset();
    cluster.hold = new Hold(firstEnd + 1, 10_000);
    cluster.retain(1_000, -1);
    cluster.pass(11_000);
    assertThat(cluster.remote().startOffset()).isEqualTo(firstEnd);
    assertThat(cluster.leader().uploader.isHeld()).isTrue();
    cluster.retain(1_000, cluster.bytesFrom(2 * firstEnd));
    cluster.settle();
    assertThat(cluster.remote().startOffset()).isEqualTo(2 * firstEnd);
    cluster.pass(1);
    assertThat(cluster.remote().startOffset()).isEqualTo(40);
  }

  @Test
  void retentionContinuesIntoTheLocalLogWhileUploadsAreDisabled() {
    upload(4);
    cluster.settings = new Tiering.Settings(true, 0, SEGMENT_BYTES, DELAY_MS, false);
    upload(20);
    assertThat(cluster.remote().endOffset()).isEqualTo(8);
    cluster.retain(-1, 500);
    cluster.settle();
    assertThat(cluster.bytesFrom(cluster.remote().startOffset())).isBetween(500L, 500L + SEGMENT_BYTES);
  }

  @Test
  void recordsThatWereDeletedBeforeTieringStayDeleted() {
    cluster.produce(5);
    cluster.leader().log.deletion().raiseLogStart(3, 10);
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(3L, 10L);
  }

  @Test
  void theFirstUploadAndTheFirstAfterANewSchemaWaitForACheckpoint() {
    List<Long> endsAtGate = new ArrayList<>();
    cluster.gate = _ -> {
      throw new BucketException(Reason.UNAVAILABLE, "no checkpoint");
    };
    assertThatThrownBy(() -> upload(1)).hasMessage("no checkpoint");
    assertThat(cluster.bucket.keys()).isEmpty();
    cluster.gate = _ -> endsAtGate.add(cluster.remote().endOffset());
    upload(1);
    upload(1);
    cluster.schemas = 1;
    upload(1);
    assertThat(endsAtGate).containsExactly(0L, 6L);
  }

  @Test
  void theSweepSparesYoungObjectsLaterLeadersCopiesAndForeignKeys() {
    upload(1);
    List<String> spared = List.of(ObjectKeys.log(DIRECTORY, 0, 2, 1, 9), ObjectKeys.log(DIRECTORY, 0, 1, 2, 9),
        ObjectKeys.log(ObjectKeys.copyDirectory("cluster", ID), 0, 1, 1, 9), DIRECTORY + "notes.txt",
        "cluster/checkpoints/1-1.json", ObjectKeys.log(ObjectKeys.directory("other", ID), 0, 1, 1, 9));
    String orphan = ObjectKeys.log(DIRECTORY, 0, 1, 1, 9);
    String young = ObjectKeys.log(DIRECTORY, 0, 1, 1, 10);
    spared.forEach(key -> cluster.bucket.store(key, new byte[1]));
    cluster.bucket.store(orphan, new byte[1]);
    cluster.nowMs += DAY_MS + 1;
    cluster.bucket.store(young, new byte[1]);
    cluster.settle();
    cluster.pass(DELAY_MS);
    assertThat(cluster.bucket.keys()).containsAll(spared).contains(young).doesNotContain(orphan)
        .containsAll(cluster.committedKeys());
  }

  @Test
  void theObjectsOfASourceClusterAreDeletedOnlyAfterItsAdoption() {
    cluster.produce(8);
    String source = ObjectKeys.directory("source", ID);
    var uploader = new ObjectUploader(cluster.bucket, _ -> {});
    var manifest = Manifest.empty(0);
    for (long from = 0; from < 16; from += 8) {
      var built = requireNonNull(
          uploader.upload(cluster.leader().log, from, from + 8, 10_000, ObjectKeys.log(source, from, 1, 50, 1)));
      manifest = manifest.with(built.object(), built.meta().epochs());
    }
    uploader.producers().upload(cluster.leader().log, Runnable::run, null, 0, manifest.objects().getLast());
    List<String> sourceKeys = cluster.bucket.keys();
    cluster.setRemote(new Manifests(cluster.bucket, 0).write(DIRECTORY, 1, 0, 1, manifest, () -> 1).toLog(1));
    cluster.setRemote(cluster.remote().startingAt(8));
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).containsAll(sourceKeys);
    cluster.adoptedDirectories = List.of(source);
    cluster.passSweep();
    assertOnlyCommittedObjectsRemain();
  }

  @Test
  void afterAQuorumRecoveryTheNewestManifestIsAdoptedAndNothingIsDeletedUntilTheRecoveryEnds() {
    upload(4);
    State copy = cluster.state();
    upload(20);
    cluster.brokers.forEach(Broker::applyMetadata);
    cluster.brokers.forEach(Broker::retainLocally);
    List<String> keys = cluster.bucket.keys();
    cluster.recovering = true;
    cluster.retain(1, -1);
    cluster.recoverQuorum(copy);
    cluster.passSweep();
    assertThat(cluster.remote()).extracting(RemoteLog::generation, RemoteLog::startOffset, RemoteLog::endOffset)
        .containsExactly(2L, 0L, 48L);
    assertThat(cluster.bucket.keys()).containsAll(keys);
    cluster.retain(-1, -1);
    cluster.recovering = false;
    cluster.passSweep();
    assertOnlyCommittedObjectsRemain();
  }

  @Test
  void adoptionDropsTheObjectsThatContradictTheLeadersLog() {
    State copy = cluster.state();
    upload(4);
    upload(4);
    cluster.recoverQuorum(copy);
    cluster.leader().log.truncation().truncateTo(10);
    cluster.leader().log.startEpoch(cluster.state().epoch());
    for (int i = 0; i < 10; i++) {
      cluster.leader().log.appender().appendAsLeader(Batches.of("new"), cluster.state().epoch(), cluster.nowMs);
    }
    assertThat(requireNonNull(cluster.leader().uploader.prepare()).log().endOffset()).isEqualTo(8);
  }

  /** Recovers the quorum with a leader whose log ends at offset 12, inside the second of two uploaded objects. */
  private void recoverWithLaggingLeader() {
    State copy = cluster.state();
    upload(4);
    upload(4);
    cluster.recoverQuorum(copy);
    cluster.leader().log.truncation().truncateTo(12);
    cluster.leader().log.startEpoch(cluster.state().epoch());
  }

  private void appendNewRecord() {
    cluster.leader().log.appender().appendAsLeader(Batches.of("new"), cluster.state().epoch(), cluster.nowMs);
  }

  @Test
  void adoptionKeepsTheRecordsBeyondTheEndOfALeaderThatHasAppendedNothing() {
    recoverWithLaggingLeader();
    assertThat(requireNonNull(cluster.leader().uploader.prepare()).log().endOffset()).isEqualTo(16);
    assertThat(cluster.leader().fenced).isTrue();
    assertThat(cluster.detachedManifests()).isEmpty();
  }

  @Test
  void anAppendDuringTheAdoptionIsNotOverwritten() {
    recoverWithLaggingLeader();
    cluster.bucket.before(request -> {
      if (request.operation() == Operation.PUT && cluster.end() == 12) {
        appendNewRecord();
      }
    });
    assertThat(cluster.leader().uploader.prepare()).isNull();
    assertThat(requireNonNull(cluster.leader().uploader.prepare()).log().endOffset()).isEqualTo(8);
  }

  @Test
  void adoptionCopiesTheStartOfAContradictedObjectThatTheLeaderLacksAndTheSweepSparesTheObject() {
    recoverWithLaggingLeader();
    cluster.leader().log.deletion().raiseLogStart(10, 12);
    appendNewRecord();
    cluster.leader().receive(cluster.decide(requireNonNull(cluster.leader().uploader.prepare())));
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(0L, 12L);
    cluster.verify(cluster.inspector(), cluster.inspector().load(requireNonNull(cluster.remote().manifest())));

    cluster.passSweep();
    assertThat(cluster.remote().endOffset()).isEqualTo(13);
    Manifest detached = cluster.inspector().load(cluster.detachedManifests().getFirst());
    assertThat(detached).extracting(Manifest::startOffset, Manifest::endOffset).containsExactly(12L, 16L);
    cluster.verify(cluster.inspector(), detached);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSweepSparesTheObjectsThatOnlyAnIncompleteManifestNames(boolean olderIsComplete) {
    State copy = cluster.state();
    upload(4);
    upload(12);
    List<RemoteObject> objects = cluster.objects();
    RemoteObject last = objects.getLast();
    cluster.bucket.remove(objects.get(olderIsComplete ? 1 : 0).key());
    cluster.recoverQuorum(copy);
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.objects()).doesNotContain(last);
    assertThat(cluster.bucket.keys()).contains(last.key(), last.metaKey());
    assertThat(cluster.detachedManifests()).map(key -> cluster.inspector().load(key).startOffset())
        .containsOnly(olderIsComplete ? 8L : 0L);
    assertThat(cluster.status.count(Counter.CORRUPT_OBJECTS)).isEqualTo(cluster.detachedManifests().size());
  }

  @Test
  void aLostPageDoesNotPreventTheAdoptionOrTheDetachingOfTheOtherObjects() {
    State copy = cluster.state();
    upload(4);
    upload(40);
    List<String> keys = cluster.objects().stream().map(RemoteObject::key).toList();
    cluster.bucket.remove(cluster.inspector().load(requireNonNull(cluster.remote().manifest())).pages().get(1).key());
    cluster.recoverQuorum(copy);
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.detachedManifests()).as("two runs of objects, and the marker of the page").hasSize(3);
    assertThat(cluster.bucket.keys()).containsAll(keys);
  }

  @Test
  void theFirstCommitReachesTheLocalStartOfEveryFollower() {
    cluster.produce(100);
    cluster.brokers.get(1).log.deletion().raiseLogStart(190, 200);
    cluster.leader().receive(cluster.decide(requireNonNull(cluster.leader().uploader.prepare())));
    cluster.elect(1);
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(0L, 200L);
  }

  @Test
  void uploadsContinueAfterAGapAndTheEarlierObjectsStayUntilTheOperatorReleasesThem() {
    upload(20);
    cluster.produce(4);
    cluster.leader().log.deletion().raiseLogStart(44, 48);
    cluster.recovering = true;
    assertThatThrownBy(cluster::sync).hasMessageContaining("quorum recovery");
    cluster.recovering = false;
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(44L, 48L);
    cluster.passSweep();
    Manifest detached = cluster.inspector().load(cluster.detachedManifests().getFirst());
    assertThat(detached).extracting(Manifest::startOffset, Manifest::endOffset).containsExactly(0L, 40L);
    cluster.verify(cluster.inspector(), detached);

    cluster.detachedManifests().forEach(cluster.bucket::remove);
    cluster.passSweep();
    assertOnlyCommittedObjectsRemain();
  }

  @Test
  void aDeletionThatTheImageLacksIsNotTakenForAGap() {
    upload(4);
    cluster.produce(4);
    cluster.setRemote(cluster.remote().startingAt(12));
    cluster.leader().log.deletion().raiseLogStart(12, 16);
    assertThat(cluster.leader().uploader.prepare()).isNull();
    assertThat(cluster.detachedManifests()).isEmpty();
  }

  @Test
  void enablingAgainAdoptsTheManifestsOfALostEnablingUnlessTheyAwaitDeletion() {
    upload(8);
    cluster.leader().retainLocally();
    cluster.recoverQuorum(new State(0, 1, 0, RemoteLog.none(0), 0));
    assertThat(requireNonNull(cluster.leader().uploader.prepare()).log())
        .extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(0L, 16L);
    cluster.deletedGeneration = 2;
    cluster.recoverQuorum(new State(0, 1, 0, RemoteLog.none(0), 0));
    assertThat(requireNonNull(cluster.leader().uploader.prepare()).log().isEmpty()).isTrue();
  }

  @Test
  void aRecoveredLogIsNotGivenUpIfTheBucketLacksItsManifests() {
    upload(4);
    cluster.bucket.keys().forEach(cluster.bucket::remove);
    cluster.recoverQuorum(cluster.state());
    assertThatThrownBy(cluster::settle).hasMessageContaining("remote.storage.url");
    assertThat(cluster.remote().endOffset()).isEqualTo(8);
  }

  @Test
  void deletingTheRemoteRecordsResumesTheUploadsOfAPartitionWhoseManifestIsLost() {
    upload(4);
    cluster.bucket.keys().forEach(cluster.bucket::remove);
    cluster.leader().restart();
    assertThatThrownBy(() -> upload(4)).hasMessageContaining("manifest-");
    cluster.setRemote(cluster.remote().startingAt(8));
    cluster.sync();
    assertThat(cluster.remote()).extracting(RemoteLog::startOffset, RemoteLog::endOffset).containsExactly(8L, 16L);
  }
}
