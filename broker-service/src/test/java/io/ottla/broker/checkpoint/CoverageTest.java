package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.replica.StorageMessages.PositionsStatus;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The cluster starts with a group that has turned 10 of 1,000 uploaded credits into fees, and with a checkpoint of
 * release 0.3, which has no coverage.
 */
class CoverageTest {
  private static final long MINUTE_MS = 60_000;

  private final Pipeline pipeline = new Pipeline();
  private final TestCluster cluster = pipeline.cluster;
  private final CheckpointWriter writer = pipeline.writer(pipeline.view(1), 1 << 20);

  @BeforeEach
  void storeFirstCheckpoint() throws InterruptedException {
    pipeline.log("credits").append(1_000);
    pipeline.log("jobs").append(10);
    pipeline.transform("credits", "fees", 10);
    List.of("credits", "fees", "jobs", "dead").forEach(topic -> pipeline.log(topic).upload());
    cluster.nowMs += MINUTE_MS;
    pipeline.writer(pipeline.view(1), 1 << 20).write(false);
    ObjectNode stored = ((ObjectNode) cluster.newest()).remove(List.of(Coverage.FIELD));
    cluster.store.put(MetadataLog.CLUSTER, cluster.log.end(), cluster.nowMs, stored);
    assertThat(cluster.newest().has(Coverage.FIELD)).isFalse();
    cluster.log.add(); // later checkpoints have a higher index
  }

  private JsonNode checkpoint() throws InterruptedException {
    cluster.nowMs += MINUTE_MS;
    writer.write(false);
    return cluster.newest();
  }

  private long restoredOffset(String group) throws InterruptedException {
    return Pipeline.restoredCommit(checkpoint(), group).path("offset").asLong(-1);
  }

  private List<Long> restoredJobs() throws InterruptedException {
    JsonNode queue = Pipeline.restoredQueue(checkpoint());
    return LongStream.range(0, 10).filter(job -> Pipeline.delivers(queue, job)).boxed().toList();
  }

  @Test
  void aGroupGetsTheNewestOffsetWhoseOutputIsUploaded() throws InterruptedException {
    for (int i = 0; i < 12; i++) {
      pipeline.transform("credits", "fees", 10);
      assertThat(restoredOffset("credits")).isEqualTo(10);
    }
    pipeline.log("fees").upload(35);
    assertThat(restoredOffset("credits")).isEqualTo(30);
    assertThat(Pipeline.restoredCommit(cluster.newest(), "credits").path("metadata").asString()).isEqualTo("at 30");
    assertThat(cluster.newest().at("/groups/0/offsets/0/offset").asLong()).isEqualTo(130);
    pipeline.log("fees").upload();
    assertThat(restoredOffset("credits")).isEqualTo(130);
  }

  @Test
  void aJobIsDeliveredAgainUntilItsDeadLetterIsUploaded() throws InterruptedException {
    pipeline.createQueue(2);
    pipeline.receive(6);
    pipeline.settle(4, "dead");
    assertThat(restoredJobs()).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    pipeline.log("dead").upload();
    pipeline.settle(6, "dead");
    assertThat(restoredJobs()).containsExactly(2L, 3L, 5L, 6L, 7L, 8L, 9L);
  }

  @Test
  void withHourlyUploadsThePositionsAdvanceAndTheCheckpointsStayBounded() throws InterruptedException {
    for (int minute = 1; minute <= 200; minute++) {
      pipeline.transform("credits", "fees", 1);
      pipeline.log("other-" + minute % 6).append(1);
      if (minute % 10 == 0) {
        pipeline.log("other-" + (minute / 10) % 6).upload();
        pipeline.log("fees").upload();
      }
      assertThat(restoredOffset("credits")).isGreaterThanOrEqualTo(10L + minute - 70);
      assertThat(cluster.bucket.keys()).hasSizeLessThan(CheckpointStore.KEPT + Coverage.MAX_PENDING);
    }
  }

  @Test
  void recordsAfterUnchangedPositionsCauseNoCheckpointAndHoldNothingBack() throws InterruptedException {
    pipeline.transform("credits", "fees", 5);
    checkpoint();
    cluster.bucket.clearRequests();
    pipeline.log("fees").append(3);
    checkpoint();
    pipeline.writer(pipeline.view(2), 1 << 20).write(false);
    assertThat(cluster.bucket.count(Operation.PUT)).isZero();
    pipeline.log("fees").upload(15);
    assertThat(restoredOffset("credits")).isEqualTo(15);
  }

  @Test
  void recordsThatCanNeverBeUploadedHoldNothingBack() throws InterruptedException {
    List.of("deleted", "expired", "truncated").forEach(topic -> pipeline.transform("credits", topic, 5));
    assertThat(restoredOffset("credits")).isEqualTo(10);
    pipeline.delete("deleted");
    pipeline.log("expired").start = 5;
    pipeline.log("truncated").records.clear();
    assertThat(restoredOffset("credits")).isEqualTo(25);
  }

  @Test
  void aNewGroupReturnsToItsStartPositionOrElseToTheFirstRecord() throws InterruptedException {
    pipeline.transform("fees", "totals", 5);
    pipeline.offsets.put("jobs", 4L);
    pipeline.starting.add("jobs");
    assertThat(restoredOffset("fees")).isZero();
    pipeline.transform("jobs", "totals", 3);
    assertThat(restoredOffset("jobs")).isEqualTo(4);
  }

  @Test
  void aResetToAnEarlierOffsetIsKept() throws InterruptedException {
    pipeline.transform("credits", "fees", 5);
    pipeline.offsets.put("credits", 3L);
    assertThat(restoredOffset("credits")).isEqualTo(3);
  }

  @Test
  void theOffsetsOfADeletedTopicDoNotApplyToItsSuccessor() throws InterruptedException {
    pipeline.createQueue(0);
    pipeline.redriven = 3;
    checkpoint();
    List.of("credits", "dead").forEach(pipeline::delete);
    List.of("credits", "dead").forEach(topic -> pipeline.log(topic).append(10));
    pipeline.transform("credits", "fees", 10);
    assertThat(restoredOffset("credits")).isZero();
    JsonNode letters = Pipeline.restoredQueue(cluster.newest()).at("/checkpoint/dead_letters");
    assertThat(letters.path("redrive_offsets")).isEmpty();
    assertThat(letters.path("signers")).hasSize(1);
  }

  @Test
  void theStatusHasTheAgeSinceThePositionsWereLastCurrent() throws InterruptedException {
    checkpoint();
    checkpoint();
    pipeline.transform("credits", "fees", 5);
    cluster.nowMs += MINUTE_MS;
    RemoteStatus status = new RemoteStatus(() -> cluster.nowMs);
    try (Checkpointer checkpointer = new Checkpointer(writer, pipeline.view(1), () -> 0, MINUTE_MS, status)) {
      checkpointer.tick();
    }
    assertThat(status.positions())
        .isEqualTo(new PositionsStatus(0, MINUTE_MS, new TopicIdPartition(pipeline.log("fees").id, 0)));
    assertThat(cluster.newest().at("/coverage/held_by").asString()).isEqualTo("fees-0");
  }

  @Test
  void theStoredFormatDoesNotChange() throws IOException, InterruptedException {
    pipeline.createQueue(0);
    pipeline.receive(2);
    pipeline.settle(1, "dead");
    pipeline.unavailable.add("fees");
    checkpoint();
    pipeline.transform("credits", "fees", 5);
    pipeline.unavailable.add(Pipeline.CONTROLLERS);
    Coverage written = writer.write(false).coverage();
    GoldenFile golden = GoldenFile.open("covered-checkpoint.txt");
    byte[] stored = golden.encoded("checkpoint", cluster.bucket.bytes(cluster.bucket.keys().getLast()));
    golden.verify();
    assertThat(Coverage.of(Objects.requireNonNull(CheckpointJson.decode(stored)))).isEqualTo(written);
  }
}
