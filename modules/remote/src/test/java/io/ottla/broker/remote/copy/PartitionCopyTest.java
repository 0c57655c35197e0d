package io.ottla.broker.remote.copy;

import static io.ottla.broker.remote.copy.CopiedPartition.DELETE_DELAY_MS;
import static io.ottla.broker.remote.copy.CopiedPartition.INTERVAL_MS;
import static io.ottla.broker.remote.copy.CopiedPartition.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.bucket.MemoryBucket.Request;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests.Stored;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionCopyTest {
  private static final long FLUSH_MS = 3_600_000;

  private final CopiedPartition source = new CopiedPartition();
  private final CompactedReplicas replicas = source.replicas;
  private final MemoryBucket bucket = source.bucket;

  private long uploadsOf(Runnable work) {
    bucket.clearRequests();
    work.run();
    return bucket.requests().stream().filter(one -> one.operation() == Operation.PUT).map(Request::key)
        .filter(key -> key.endsWith(".log")).count();
  }

  @Test
  void aValueThatIsReplacedAndCompactedDuringTheScanIsNotLost() {
    source.fill("a", 20);
    replicas.write("key=old");
    source.beforeStep(3, () -> {
      replicas.write("key=new");
      replicas.compact();
    });
    source.sync();
    assertThat(table(source.copied().values())).containsEntry("key", "new");
  }

  @Test
  void aTombstoneStaysUntilTheScanThatHasCopiedItsValueHasEnded() {
    replicas.write("key=deleted");
    source.fill("a", 20);
    replicas.write("key");
    source.beforeStep(3, () -> {
      replicas.compact();
      replicas.compact();
    });
    source.sync();
    assertThat(source.copied().values()).contains("key=deleted", "key");

    replicas.compact();
    replicas.compact();
    source.sync();
    assertThat(source.copied().values()).doesNotContain("key=deleted", "key");
  }

  @Test
  void aCopyHasNeitherAbortedNorOpenTransactions() {
    replicas.end(replicas.begin("a=committed"), true);
    replicas.end(replicas.begin("a=aborted"), false);
    replicas.begin("a=undecided");
    replicas.write("b=later");
    source.sync();
    assertThat(source.copied().values()).containsExactly("a=committed");
    assertThat(source.view().log().endOffset()).isEqualTo(4);
    assertThat(source.everything()).doesNotContain("=aborted").doesNotContain("undecided");
  }

  @Test
  void onlyNewAndChangedRecordsAreUploadedAlsoByANewLeader() {
    source.fill("a", 60);
    assertThat(uploadsOf(source::sync)).isGreaterThan(8);
    replicas.write("b=1");
    assertThat(uploadsOf(source::sync)).isEqualTo(1);
    replicas.elect(2);
    assertThat(uploadsOf(source::sync)).isZero();
    assertThat(bucket.count(Operation.PUT)).isZero();

    replicas.write("a30=2");
    replicas.compact();
    assertThat(uploadsOf(source::sync)).isEqualTo(2);
    assertThat(source.copied()).isEqualTo(replicas.records(2));
  }

  @Test
  void frequentSmallCopiesShareAnObject() {
    for (int i = 0; i < 20; i++) {
      replicas.write("k=" + i);
      source.sync();
    }
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(bucket.keys().stream().filter(key -> key.endsWith(".log"))).hasSizeLessThanOrEqualTo(10);
  }

  @Test
  void anEmptyPartitionOfARestoredTopicGetsOneManifest() {
    CopiedPartition target = source.restored();
    target.sync();
    target.replicas.elect(2);
    target.sync();
    target.sweepAfter(DELETE_DELAY_MS);
    assertThat(bucket.keys()).containsExactly(target.view().log().manifest());
    assertThat(bucket.count(Operation.PUT)).isOne();
  }

  @Test
  void anIdlePartitionSendsNoRequestsAndAChangeIsCopiedWithinTheFlushTime() {
    source.sync();
    source.sweepAfter(0);
    assertThat(bucket.requests()).as("a partition without records").isEmpty();
    replicas.write("a=1");
    source.sync();
    source.sweepAfter(0);
    bucket.clearRequests();
    source.nowMs += 2 * FLUSH_MS;
    source.sync();
    source.sweepAfter(0);

    replicas.write("a=2");
    for (long waitedMs = INTERVAL_MS; waitedMs < FLUSH_MS - INTERVAL_MS; waitedMs += INTERVAL_MS) {
      source.nowMs += INTERVAL_MS;
      source.copy().refresh(false);
    }
    assertThat(bucket.requests()).isEmpty();
    assertThat(source.status.uploadLagMs()).isEqualTo(FLUSH_MS - 2 * INTERVAL_MS);
    source.nowMs += INTERVAL_MS;
    source.copy().refresh(false);
    assertThat(source.copied().values()).containsExactly("a=1", "a=2");
    assertThat(source.status.uploadLagMs()).isZero();
  }

  @Test
  void removedValuesLeaveTheBucketOnlyAfterTheSuccessorIsCommitted() {
    replicas.write("a=secret");
    source.sync();
    replicas.write("a=public");
    replicas.compact();
    List<Commit> delayed = new ArrayList<>();
    source.network = commit -> {
      delayed.add(commit);
      return new Outcome(Kind.UNKNOWN, "The response is lost.");
    };
    assertThatThrownBy(source::sync).hasMessageContaining("lost");
    source.sweepAfter(2 * CopySweep.PERIOD_MS);
    assertThat(source.copied().values()).containsExactly("a=secret");
    source.decide(delayed.getFirst());
    assertThat(source.copied().values()).containsExactly("a=public");

    source.network = source::decide;
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS - 1);
    assertThat(source.everything()).contains("secret");
    source.sweepAfter(1);
    assertThat(source.everything()).doesNotContain("secret");
    assertThat(bucket.keys()).hasSize(3);
  }

  @Test
  void deletedRecordsLeaveTheBucket() {
    replicas.write("a=secret");
    source.sync();
    replicas.deleteBelow(1);
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.everything()).doesNotContain("secret");
    assertThat(source.view().log().startOffset()).isEqualTo(1);
  }

  @Test
  void aDeposedLeaderDeletesNothingOfItsSuccessor() {
    source.fill("a", 10);
    source.sync();
    PartitionCopy deposed = source.copy();
    replicas.elect(2);
    source.fill("b", 10);
    source.sync();
    deposed.sweep();
    source.nowMs += DELETE_DELAY_MS;
    assertThat(deposed.sweep()).isFalse();
    assertThat(source.copied()).hasSize(20);
  }

  @Test
  void aRetryKeepsTheUploadedObjectsAndTheSweepDeletesALatePut() {
    source.fill("a", 60);
    source.beforeStep(9, () -> bucket.delayPuts(_ -> source.nowMs == 0));
    assertThatThrownBy(source::sync).isInstanceOf(BucketException.class);
    source.nowMs++;
    assertThat(uploadsOf(source::sync)).isBetween(1L, 4L);
    source.sweepAfter(DELETE_DELAY_MS);
    List<String> live = bucket.keys();

    assertThat(bucket.completeLatePuts()).isEqualTo(1);
    source.nowMs += CopySweep.PERIOD_MS;
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(bucket.keys()).isEqualTo(live);
  }

  @Test
  void anObjectThatHasDisappearedIsCopiedAgain() {
    source.fill("a", 20);
    source.sync();
    bucket.remove(bucket.keys().getFirst());
    source.sweepAfter(0);
    source.copy().refresh(false);
    assertThat(source.copied()).hasSize(20);
  }

  @Test
  void aManifestWaitsForTheCheckpoint() {
    replicas.write("a=1");
    source.gate = _ -> {
      throw new IllegalStateException("no checkpoint");
    };
    assertThatThrownBy(source::sync).hasMessage("no checkpoint");
    assertThat(bucket.keys()).noneMatch(key -> key.contains("manifest"));
  }

  @Test
  void aNewGenerationReusesNoObjectAndDeletesTheOldOnesAfterItsCommit() {
    source.fill("a", 10);
    source.sync();
    List<String> old = bucket.keys();
    replicas.change(new RemoteRecord.Topic(replicas.id().topicId(), RemoteTopic.Kind.COPY, 2, 1, List.of()));
    replicas.elect(1);
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(bucket.keys()).isEqualTo(old);

    source.copy().refresh(false);
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(bucket.keys()).doesNotContainAnyElementsOf(old);
    assertThat(source.view().isVerified()).isTrue();
    assertThat(source.copied()).hasSize(10);
  }

  @Test
  void aRestorePrefersTheCommittedManifestToThoseOfFailedAttempts() {
    source.network = _ -> new Outcome(Kind.UNKNOWN, "No controller responds.");
    for (int i = 0; i < 20; i++) {
      replicas.write("a=" + i);
      assertThatThrownBy(source::sync).hasMessageContaining("No controller responds.");
    }
    source.network = source::decide;
    replicas.write("a=last");
    source.sync();
    assertThat(source.inspector().findNewest(source.directory(), _ -> true)).isNotNull()
        .extracting(Stored::key).isEqualTo(source.view().log().manifest());
  }

  @Test
  void onlyObjectsThatNoCommitHasNamedCountAsOrphans() {
    replicas.write("a=1");
    source.sync();
    replicas.elect(2);
    replicas.write("a=2");
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.status.count(Counter.DELETED_OBJECTS)).isEqualTo(3);
    assertThat(source.status.count(Counter.ORPHANS)).isZero();

    source.network = _ -> new Outcome(Kind.REJECTED, "The commit is rejected.");
    replicas.write("a=3");
    assertThatThrownBy(source::sync).hasMessageContaining("rejected");
    source.network = source::decide;
    source.sync();
    source.sweepAfter(DELETE_DELAY_MS);
    assertThat(source.status.count(Counter.ORPHANS)).isEqualTo(1);
  }
}
