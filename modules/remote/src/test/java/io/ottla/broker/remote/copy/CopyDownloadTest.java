package io.ottla.broker.remote.copy;

import static io.ottla.broker.remote.copy.CopiedPartition.DELETE_DELAY_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.ottla.broker.log.Batches;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Gap;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.Compression;
import io.ottla.common.record.CopyBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyDownloadTest {
  private final CopiedPartition source = new CopiedPartition();

  private CopiedPartition restored() {
    source.sync();
    return source.restored();
  }

  private void assertRestored(CopiedPartition target) {
    assertThat(target.view().download()).isNull();
    for (int broker : CompactedReplicas.BROKERS) {
      assertThat(target.replicas.records(broker)).isEqualTo(source.copied());
      assertThat(target.replicas.partition(broker).replica().log().logStartOffset())
          .isEqualTo(source.view().log().startOffset());
    }
    assertThat(target.replicas.write("next=1")).isEqualTo(source.view().log().endOffset());
  }

  private static ReadOutcome read(Partition partition) {
    return partition.reads(ReplicaChoice.NEAREST)
        .read(new OffsetSpec.At(0), Isolation.READ_UNCOMMITTED, 1_000, 0, 0, HeldMemory.unlimited()).join();
  }

  /** Stops a download after its first two objects. */
  private static void interrupt(CopiedPartition target) {
    target.beforeStep(5, () -> target.replicas.elect(2));
    assertThatThrownBy(target::download).hasMessageContaining("has ended");
    assertThat(target.replicas.records(2)).isNotEmpty();
  }

  @Test
  void aRestoredLogHasTheCommittedRecordsAtTheirOffsetsWithoutProducers() {
    source.replicas.write("a=1", "b=1");
    source.replicas.elect(3);
    source.replicas.end(source.replicas.begin("a=aborted"), false);
    source.replicas.end(source.replicas.begin("b=2"), true);
    source.replicas.write("a");
    CopiedPartition target = restored();
    target.download();
    assertThat(target.replicas.records(1)).isEqualTo(Map.of(0L, "a=1", 1L, "b=1", 4L, "b=2", 6L, "a"));
    assertThat(target.replicas.log().producers().states().entry(2)).isNull();
    assertRestored(target);
  }

  @Test
  void aLogThatEndedWithAMarkerEndsWithAControlRecordForKafkaClients() {
    source.replicas.end(source.replicas.begin("a=1"), true);
    source.replicas.end(source.replicas.begin("a=aborted"), false);
    CopiedPartition target = restored();
    target.download();
    ByteBuffer last = target.replicas.leader().read(3);
    assertThat(BatchCleaning.isHidden(last, last.position())).isTrue();
    assertRestored(target);
  }

  @Test
  void clientsAreRejectedUntilTheDownloadIsCommitted() {
    source.fill("a", 20);
    CopiedPartition target = restored();
    Partition leader = target.replicas.partition(1);
    target.beforeStep = () -> {
      assertThat(leader.append(Batches.keyed(Compression.NONE, Batches.NOW, "a=1"), -1, 1_000).getNow(null))
          .isInstanceOfSatisfying(AppendOutcome.Failed.class,
              failed -> assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
      assertThat(read(leader)).isInstanceOfSatisfying(ReadOutcome.Failed.class,
          failed -> assertThat(failed.message()).contains("downloading"));
      assertThat(read(target.replicas.partition(2))).isInstanceOf(ReadOutcome.Failed.class);
    };
    target.download();
    assertThat(read(leader)).isInstanceOf(ReadOutcome.Ok.class);
    assertThat(read(target.replicas.partition(2))).isInstanceOf(ReadOutcome.Ok.class);
  }

  @Test
  void aLogStartInsideABatchIsRestored() {
    source.fill("a", 10);
    source.replicas.write("b=deleted", "c=kept");
    source.replicas.deleteBelow(11);
    CopiedPartition target = restored();
    target.download();
    assertThat(target.replicas.records(1)).isEqualTo(Map.of(11L, "c=kept"));
    assertRestored(target);
  }

  @Test
  void anEmptyLogKeepsAnOffsetThatNoSingleBatchCanSkip() {
    long offset = 3L * Integer.MAX_VALUE;
    CopyBatches gap = new CopyBatches(0, 1);
    gap.skipTo(offset, 0);
    source.replicas.leader().append(gap.finish());
    source.replicas.replicate();
    source.replicas.deleteBelow(offset);
    CopiedPartition target = restored();
    target.download();
    assertThat(target.replicas.log().logStartOffset()).isEqualTo(offset);
    assertRestored(target);
  }

  @Test
  void aNewLeaderContinuesAtItsLogEnd() {
    source.fill("a", 40);
    CopiedPartition target = restored();
    interrupt(target);
    String first = source.bucket.keys().getFirst();
    source.bucket.clearRequests();
    target.download();
    assertThat(source.bucket.requests()).noneMatch(request -> request.key().equals(first));
    assertRestored(target);
  }

  @Test
  void aDrillContinuesWithASuccessorThatHasTheSamePrefix() {
    source.fill("a", 40);
    CopiedPartition target = restored();
    interrupt(target);
    source.replicas.write("a35=new");
    source.replicas.compact();
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    target.download();
    assertRestored(target);
  }

  @Test
  void aDrillFailsRatherThanKeepAValueWhoseTombstoneTheSuccessorLacks() {
    source.fill("a", 40);
    CopiedPartition target = restored();
    interrupt(target);
    source.replicas.write("a1");
    source.replicas.compact();
    source.replicas.compact();
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    assertThatThrownBy(target::download).hasMessageContaining("repeat the restore");
    assertThat(target.view().download()).isNotNull();
  }

  @Test
  void aMissingOrCorruptObjectKeepsThePartitionClosed() {
    source.fill("a", 20);
    CopiedPartition target = restored();
    String first = source.bucket.keys().getFirst();
    source.bucket.corrupt(first, 7); // the base offset, which a batch's own checksum omits
    assertThatThrownBy(target::download).hasMessageContaining(first + " is corrupt");
    source.bucket.remove(first);
    assertThatThrownBy(target::download).hasMessageContaining(first + " is not in the bucket");
    assertThat(target.replicas.log().logEndOffset()).isZero();
    assertThat(target.view().download()).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 39})
  void aRepairedCopyLacksOnlyTheRecordsOfItsMissingObject(int offset) {
    source.fill("a", 40);
    CopiedPartition target = restored();
    NavigableMap<Long, String> expected = source.copied();
    Manifests manifests = new Manifests(source.bucket, 0);
    Manifest copy = manifests.load(Objects.requireNonNull(source.view().log().manifest()));
    RemoteObject lost = Objects.requireNonNull(manifests.objectAt(copy, offset));
    source.bucket.remove(lost.key());
    expected.subMap(lost.baseOffset(), lost.endOffset()).clear();

    RemoteLog repaired = new RepairedCopy(manifests, ObjectKeys.directory("target", target.replicas.id()), 1, () -> 1)
        .write(copy, Gap.findAll(manifests, copy)).toLog(1);
    target.replicas.change(new RemoteRecord.Download(target.replicas.id().topicId(), 0, repaired));
    interrupt(target);
    target.download();

    assertThat(target.replicas.records(1)).isEqualTo(expected);
    assertThat(target.replicas.write("next=1")).isEqualTo(40);
  }

  @Test
  void theSourcesCopyIsDeletedOnlyAfterItsAdoptionAndTheCommitOfAnOwnCopy() {
    source.fill("a", 20);
    CopiedPartition target = restored();
    List<String> ofSource = source.bucket.keys();
    target.download();
    target.sync();
    target.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.bucket.keys()).containsAll(ofSource);

    CopiedPartition second = source.restored();
    second.replicas.change(new RemoteRecord.Adoption("source"));
    second.download();
    second.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.bucket.keys()).containsAll(ofSource);
    second.sync();
    second.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.bucket.keys()).allMatch(key -> key.startsWith(second.directory()));
    assertThat(second.copied()).hasSize(20);
  }

  /** Gives the metadata its state from before the commit, as a quorum recovery can. */
  private static void loseTheCommit(CopiedPartition target, RemoteLog download) {
    target.replicas.change(new RemoteRecord.Download(target.replicas.id().topicId(), 0, download));
    target.replicas.elect(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompleteLogOpensAfterALostCommitAlthoughTheSourcesCopyIsGone(boolean hasOwnCopy) {
    source.fill("a", 20);
    CopiedPartition target = restored();
    List<String> ofSource = source.bucket.keys();
    target.download();
    target.replicas.write("b=acknowledged");
    if (hasOwnCopy) {
      target.sync();
      target.sweepAfter(DELETE_DELAY_MS);
      assertThat(source.bucket.keys()).doesNotContain(ObjectKeys.downloadMarker(target.directory()));
    }
    ofSource.forEach(source.bucket::remove);
    loseTheCommit(target, source.view().log());
    target.download();
    assertThat(target.view().download()).isNull();
    assertThat(target.replicas.records(2)).hasSize(21).containsEntry(20L, "b=acknowledged");
  }

  @Test
  void aCompleteLogTakesNoRecordsOfASuccessorAfterALostCommit() {
    source.fill("a", 20);
    CopiedPartition target = restored();
    RemoteLog download = source.view().log();
    target.download();
    source.replicas.write("b=later");
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    loseTheCommit(target, download);
    target.download();
    assertThat(target.replicas.records(2)).hasSize(20);
  }

  @Test
  void aPartOfASuccessorIsNotMistakenForACompleteLog() {
    source.fill("a", 5);
    CopiedPartition target = restored();
    source.replicas.write("a0=new");
    source.replicas.compact();
    source.fill("b", 40);
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    target.beforeStep(5, () -> target.replicas.elect(2));
    assertThatThrownBy(target::download).hasMessageContaining("has ended");
    assertThat(target.replicas.records(2).lastKey()).isGreaterThan(5);
    target.download();
    assertRestored(target);
  }

  @Test
  void aDrillOfARestoredClusterKeepsTheObjectsOfTheFirstSourceUntilBothAreAdopted() {
    source.fill("a", 20);
    source.sync();
    CopiedPartition drill = source.restored(new RemoteOrigin("running", new UUID(9, 9)));
    List<String> ofSource = source.bucket.keys();
    drill.replicas.change(new RemoteRecord.Adoption("source"));
    drill.download();
    drill.sync();
    drill.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.bucket.keys()).containsAll(ofSource);
    drill.replicas.change(new RemoteRecord.Adoption("running"));
    drill.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.bucket.keys()).doesNotContainAnyElementsOf(ofSource);
  }

  @Test
  void aDownloadContinuesSoonAfterACorruptObjectIsRepaired() {
    source.fill("a", 20);
    CopiedPartition target = restored();
    String key = source.bucket.keys().stream().filter(one -> one.endsWith(".log")).toList().getLast();
    byte[] intact = source.bucket.bytes(key).clone();
    source.bucket.corrupt(key, 70);
    RuntimeException failure = catchRuntimeException(target::download);
    assertThat(failure).hasMessageContainingAll(key, "is corrupt");
    assertThat(CopyJob.maxRetryMs(failure, 3_600_000)).isEqualTo(30_000);
    source.bucket.store(key, intact);
    target.download();
    assertRestored(target);
  }

  @Test
  void aScanAndADownloadWaitForTheMemoryOfTheirObjects() {
    source.fill("a", 20);
    runWithoutMemory(source, source::sync, () -> assertThat(source.bucket.keys()).isEmpty());
    CopiedPartition target = source.restored();
    runWithoutMemory(target, target::download, () -> assertThat(target.replicas.log().logEndOffset()).isZero());
    assertRestored(target);
  }

  private static void runWithoutMemory(CopiedPartition cluster, Runnable transfer, Runnable whileBlocked) {
    AtomicReference<CompletableFuture<Void>> running = new AtomicReference<>();
    cluster.memory.hold(1, () -> {
      running.set(CompletableFuture.runAsync(transfer, Thread::startVirtualThread));
      while (!cluster.memory.hasWaiters() && !running.get().isDone()) {
        Thread.yield();
      }
      whileBlocked.run();
    });
    running.get().join();
  }
}
