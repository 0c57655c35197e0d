package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster "new" is restored from "old", which was restored from "oldest". */
class SourceFenceTest {
  private static final UUID TOPIC = new UUID(1, 1);
  private static final long RESTORE_MS = 5_000;

  private long nowMs = RESTORE_MS;
  private final MemoryBucket bucket = new MemoryBucket(() -> nowMs);
  private final CheckpointStore store = new CheckpointStore(bucket);
  private final SourceFence fence = new SourceFence(bucket);
  private final RemoteImage remote = RemoteImage.EMPTY.apply(new RemoteRecord.Topic(TOPIC, RemoteTopic.Kind.TIERED, 1,
      1, List.of(new RemoteOrigin("old", new UUID(2, 2)), new RemoteOrigin("oldest", new UUID(3, 3)))), _ -> 1);

  private void checkpoint(long index, long timeMs) {
    store.put("old", index, timeMs, CheckpointJson.object().put("cluster_id", "old"));
  }

  private void assertAccepted(String source) {
    assertThatCode(() -> fence.requireUnused("new", remote, source)).doesNotThrowAnyException();
  }

  private void assertRejected(String reason) {
    assertThatThrownBy(() -> fence.requireUnused("new", remote, "old")).hasMessageContainingAll(reason, "--force");
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 8})
  void aCheckpointAfterTheRestorePreventsTheAdoptionEvenWithASlowClock(long index) {
    checkpoint(7, 100);
    fence.recordRestore("new", "old");
    assertAccepted("old");

    checkpoint(index, 101);
    assertRejected("newer than the restored one");
  }

  @Test
  void aRestoreOfAnEarlierVersionIsDatedByTheObjectsOfItsTopics() {
    checkpoint(7, RESTORE_MS - 1);
    bucket.store(ObjectKeys.topicDirectory("new", TOPIC) + "0/manifest", new byte[1]);
    assertAccepted("old");

    checkpoint(7, RESTORE_MS + 1);
    assertRejected("newer than the restored one");
  }

  @Test
  void onlyTheMarkerOfAnUnrelatedClusterPreventsTheAdoption() {
    fence.fence("old", "oldest");
    assertAccepted("oldest");
    fence.fence("sibling", "old");
    assertRejected("Cluster sibling has already adopted");
    fence.fence("new", "old");
    assertAccepted("old");
  }

  @Test
  void anEarlierRestoreOfTheSourcePreventsTheAdoptionOnlyIfItsClusterHasRunSince() {
    checkpoint(7, 100);
    fence.recordRestore("sibling", "old");
    store.put("sibling", 1, 100, CheckpointJson.object());
    nowMs++;
    fence.recordRestore("new", "old");
    nowMs++;
    store.put("new", 1, 100, CheckpointJson.object());
    store.put("unrelated", 1, 100, CheckpointJson.object());
    assertAccepted("old");

    store.put("sibling", 2, 100, CheckpointJson.object());
    assertRejected("Cluster sibling was also restored");
  }

  @Test
  void ofTwoConcurrentAdoptionsTheEarlierRestoreIsRejectedBeforeAnyMarkerExists() {
    checkpoint(7, 100);
    fence.recordRestore("new", "old");
    nowMs++;
    fence.recordRestore("sibling", "old");

    assertThatCode(() -> fence.requireUnused("sibling", remote, "old")).doesNotThrowAnyException();
    assertRejected("Cluster sibling was also restored");
  }

  @Test
  void anIdleClusterReportsItsAdoptionAndCanStillBeRestored() throws InterruptedException {
    TestCluster cluster = new TestCluster();
    CheckpointWriter writer = cluster.writer(1);
    writer.write(false);
    new SourceFence(cluster.bucket).fence("new", MetadataLog.CLUSTER);

    assertThatThrownBy(() -> writer.write(false)).hasMessageContaining("Cluster new has adopted");
    assertThat(cluster.newest().path("cluster_id").asString()).isEqualTo(MetadataLog.CLUSTER);
  }

  /** Other versions read these objects, so their keys and contents must not change. */
  @Test
  void theStoredFormsAreStable() {
    checkpoint(7, 100);
    fence.recordRestore("new", "old");
    fence.fence("new", "old");

    assertThat(bucket.bytes("old/checkpoints/adopted-by")).asString(StandardCharsets.UTF_8).isEqualTo("new");
    assertThat(bucket.bytes("new/restored-from/old")).asString(StandardCharsets.UTF_8)
        .isEqualTo("old/checkpoints/00000000000000000007-000000000000100.json");
  }
}
