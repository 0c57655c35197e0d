package io.ottla.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.read.MemoryTier;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.runtime.TransactionWriter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Record;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Partition 0 has eight records, of which only the bucket has the first six. Partition 1 is empty. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TieredReadTest {
  private static final UUID ID = new UUID(7, 7);

  private MemoryTier tier;
  private SingleBroker broker;
  private ClusterRecordGateway gateway;

  @BeforeEach
  void start(@TempDir Path root, @TempDir Path cache) throws Exception {
    tier = new MemoryTier(cache);
    broker = new SingleBroker(root, tier.reader);
    broker.transactional(ID).plain(2).plain(2).plain(2).plain(2);
    broker.grow(2, 0);
    broker.tier(tier, 6, 6, 1);
    gateway = broker.gateway();
  }

  @AfterEach
  void stop() {
    broker.close();
    tier.close();
  }

  private List<Long> read(OffsetSpec from) {
    return gateway.read(new ReadCommand("orders", 0, from, 1_000, 1, 1, 0, ID), HeldMemory.unlimited()).records()
        .stream().map(Record::offset).toList();
  }

  private TopicReadResult readTopic(int timeoutMs) {
    return gateway.readTopic(new TopicReadCommand("orders", List.of(new ReadPosition(0, new OffsetSpec.At(1))),
        OffsetSpec.earliest(), 1_000, 1, 1, timeoutMs, ID), HeldMemory.unlimited());
  }

  private static void assertFails(ErrorCode code, ThrowingCallable read) {
    assertThatThrownBy(read).isInstanceOfSatisfying(OttlaException.class,
        error -> assertThat(error.code()).isEqualTo(code));
  }

  @Test
  void positionsAndLookupsCoverBothTiers() {
    assertThat(gateway.offsets("orders", 0).beginning()).isZero();
    assertThat(tier.bucket.requests()).isEmpty();
    assertThat(read(OffsetSpec.earliest())).containsExactly(0L);
    assertThat(read(new OffsetSpec.BeforeEnd(5))).containsExactly(3L);
    for (long offset = 0; offset < 8; offset++) {
      assertThat(gateway.offsetAt("orders", 0, TransactionWriter.TIME + offset).offset()).isEqualTo(offset);
    }
  }

  @Test
  void aTopicReadWithoutATimeoutWaitsForASlowDownloadInsteadOfReturningAnEmptyPage() {
    CompletableFuture<TopicReadResult> page;
    try (MemoryBucket.Fault _ = tier.bucket.hang(request -> request.key().endsWith(".log"))) {
      page = CompletableFuture.supplyAsync(() -> readTopic(0), Thread::startVirtualThread);
      await().during(Duration.ofMillis(700)).until(() -> !page.isDone()); // longer than one request to a leader
    }
    assertThat(page.join().records()).singleElement()
        .satisfies(part -> assertThat(part.records().getFirst().offset()).isEqualTo(1));
    assertThat(page.join().unavailable()).isEmpty();
  }

  @Test
  @Tag("always")
  void anUnavailableBucketKeepsThePositionAndIsReported() {
    try (MemoryBucket.Fault _ = tier.bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
      TopicReadResult page = readTopic(0);
      assertThat(page.records()).isEmpty();
      assertThat(page.lost()).isNull();
      assertThat(page.unavailable()).containsExactly(0);
      assertThat(page.next()).contains(new ReadPosition(0, new OffsetSpec.At(1)));
      assertThat(Objects.requireNonNull(page.remoteFailure()).code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
      assertThat(page.remoteFailures()).containsOnlyKeys(0);
      assertThat(read(new OffsetSpec.At(6))).containsExactly(6L);
      assertFails(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, () -> read(new OffsetSpec.At(5)));
    }
    assertThat(read(new OffsetSpec.At(5))).containsExactly(5L);
  }

  @Test
  void aMissingObjectEndsEvenALongPollWithAnError() {
    tier.bucket.remove(tier.objects.getFirst().key());
    assertFails(ErrorCode.REMOTE_OBJECT_CORRUPT, () -> readTopic(600_000));
    assertFails(ErrorCode.REMOTE_OBJECT_CORRUPT, () -> read(OffsetSpec.earliest()));
    assertFails(ErrorCode.REMOTE_OBJECT_CORRUPT, () -> gateway.offsetAt("orders", 0, 0));
    assertThat(read(new OffsetSpec.At(2))).containsExactly(2L);
  }
}
