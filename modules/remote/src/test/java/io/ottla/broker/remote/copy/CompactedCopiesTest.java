package io.ottla.broker.remote.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.broker.catalog.FixedView;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The threads of broker 1, which leads the partition. */
@Timeout(60)
class CompactedCopiesTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final CopiedPartition source = new CopiedPartition();
  private final CompactedReplicas replicas = source.replicas;
  private final CompactedCopies copies = new CompactedCopies(new FixedView(1, 1, MetadataImage.EMPTY) {
    @Override
    public MetadataImage image() {
      return replicas.image();
    }
  }, () -> List.of(replicas.partition(1).replica()), source.services);

  @AfterEach
  void stop() {
    copies.close();
  }

  @Test
  void aSyncCopiesTheRecordsThatAreNotDueAndRetriesALostCommit() {
    replicas.write("a=1");
    copies.sync(LONG);
    replicas.write("a=2");
    source.network = _ -> {
      source.network = source::decide;
      return new Outcome(Kind.UNKNOWN, "The request is lost.");
    };
    copies.sync(LONG);
    assertThat(source.copied().values()).containsExactly("a=1", "a=2");
    assertThat(source.status.partitions().get(replicas.id())).extracting("stableEnd", "failure")
        .containsExactly(2L, null);
  }

  @Test
  void aFailedSyncNamesThePartitionAndTheCause() {
    replicas.write("a=1");
    try (var _ = source.bucket.fail(Reason.DENIED, _ -> true)) {
      assertThatThrownBy(() -> copies.sync(LONG)).hasMessageContainingAll("orders-0", "Injected failure");
      assertThat(source.status.partitions().get(replicas.id())).extracting("failure.message").asString()
          .contains("Injected failure");
    }
  }

  @Test
  void aHungBucketFailsTheSyncButBlocksNeitherProducersNorCompaction() {
    replicas.write("a=1");
    try (var _ = source.bucket.hang(_ -> true)) {
      while (source.bucket.requests().isEmpty()) {
        assertThatThrownBy(() -> copies.sync(Duration.ofMillis(20))).hasMessageContaining("still in progress");
      }
      replicas.write("a=2");
      replicas.compact();
      assertThat(replicas.records(1).values()).containsExactly("a=2");
    }
    copies.sync(LONG);
    assertThat(source.copied().values()).containsExactly("a=2");
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aCopyWhoseDiskHangsLeavesTheMemoryToOtherTransfersAndContinuesAfterwards() {
    replicas.write("a=1");
    try (var _ = source.bucket.hang(request -> request.operation() == Operation.PUT)) {
      while (source.bucket.requests().stream().noneMatch(request -> request.operation() == Operation.PUT)) {
        assertThatThrownBy(() -> copies.sync(Duration.ofMillis(20))).hasMessageContaining("still in progress");
      }
      replicas.whileDiskHangs(() -> source.memory.hold(Long.MAX_VALUE, () -> {}));
    }
    copies.sync(LONG);
    assertThat(source.copied().values()).containsExactly("a=1");
  }

  @Test
  void aHungDiskDefersTheStepsOfACopy() {
    replicas.write("a=1");
    replicas.whileDiskHangs(() -> {
      assertThatThrownBy(() -> copies.sync(Duration.ofMillis(200))).hasMessageContaining("still in progress");
      assertThat(source.bucket.requests()).isEmpty();
    });
    copies.sync(LONG);
    assertThat(source.copied().values()).containsExactly("a=1");
  }

  @Test
  void failingListingsDoNotStopTheCopies() {
    source.bucket.fail(Reason.DENIED, request -> request.operation() == Operation.LIST);
    replicas.write("a=1");
    copies.sync(LONG);
    replicas.write("a=2");
    copies.sync(LONG);
    assertThat(source.copied()).hasSize(2);
  }

  @Test
  void aFollowerCopiesNothing() {
    replicas.write("a=1");
    replicas.elect(2);
    copies.sync(LONG);
    assertThat(source.bucket.requests()).isEmpty();
  }
}
