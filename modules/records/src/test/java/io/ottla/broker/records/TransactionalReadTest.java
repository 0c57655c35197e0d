package io.ottla.broker.records;

import static io.ottla.broker.partition.Isolation.READ_COMMITTED;
import static io.ottla.broker.partition.Isolation.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.FetchWait;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.remote.read.MemoryTier;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.runtime.TransactionWriter;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every kind of read against a real leader whose log has committed, aborted and open transactions. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("always")
class TransactionalReadTest {
  private static final UUID ID = new UUID(7, 7);
  private static final int ALL = Integer.MAX_VALUE;
  private static final int LONG_WAIT_MS = 100_000;

  @TempDir
  private Path root;
  private MemoryTier tier;
  private SingleBroker broker;
  private TransactionWriter log;
  private ClusterRecordGateway gateway;

  @BeforeEach
  void start(@TempDir Path cache) throws Exception {
    tier = new MemoryTier(cache);
    broker = new SingleBroker(root, tier.reader);
    log = broker.transactional(ID);
    gateway = broker.gateway();
  }

  @AfterEach
  void stop() {
    broker.close();
    tier.close();
  }

  private record Page(List<Long> offsets, long next) {}

  private static ReadCommand command(OffsetSpec from, int maxBytes, int maxRecords, int timeoutMs,
      Isolation isolation) {
    return new ReadCommand("orders", 0, from, maxBytes, 1, maxRecords, timeoutMs, ID).with(isolation);
  }

  private static TopicReadCommand topicCommand(long from, int maxBytes, int maxRecords, int timeoutMs,
      Isolation isolation) {
    return new TopicReadCommand("orders", List.of(new ReadPosition(0, new OffsetSpec.At(from))), OffsetSpec.latest(),
        maxBytes, 1, maxRecords, timeoutMs, ID).with(isolation);
  }

  private static List<Long> offsets(List<Record> records) {
    return records.stream().map(Record::offset).toList();
  }

  private Page read(ReadCommand command) {
    ReadResult result = gateway.read(command, HeldMemory.unlimited());
    return new Page(offsets(result.records()), result.nextOffset());
  }

  private Page readBatches(ReadCommand command) {
    BatchPage page = gateway.readBatches(command, HeldMemory.unlimited());
    assertThat(RecordBatches.verified(page.batches())).noneMatch(RecordBatch::isControl);
    return new Page(offsets(RecordBatches.records(page.batches(), page.startOffset(), Long.MAX_VALUE)),
        page.nextOffset());
  }

  private Page readTopic(TopicReadCommand command) {
    TopicReadResult result = gateway.readTopic(command, HeldMemory.unlimited());
    return new Page(result.records().stream().flatMap(part -> offsets(part.records()).stream()).toList(),
        ((OffsetSpec.At) result.next().getFirst().from()).offset());
  }

  private FetchAttempt attempt(long from, int maxBytes, Isolation isolation) {
    FetchAttempt attempt = new FetchAttempt(1);
    attempt.add(log.direct(), new FetchPosition("orders", 0, from, maxBytes, -1, -1, isolation));
    return attempt;
  }

  private Page fetch(long from, int maxBytes, Isolation isolation) {
    FetchAttempt attempt = attempt(from, maxBytes, isolation);
    FetchResult.Ok found = (FetchResult.Ok) attempt.read(ALL, HeldMemory.unlimited()).getFirst();
    if (attempt.isWaitingForBucket()) {
      new FetchWait().await(attempt, LONG_WAIT_MS);
      return fetch(from, maxBytes, isolation);
    }
    assertThat(found.lastStableOffset()).isEqualTo(log.end(READ_COMMITTED));
    return filter(found, from);
  }

  /** Filters a response as Kafka's clients do: a producer counts as aborted from its first offset to its marker. */
  private static Page filter(FetchResult.Ok found, long from) {
    Deque<AbortedTransaction> announced = new ArrayDeque<>(found.aborted());
    Set<Long> aborting = new HashSet<>();
    List<Long> offsets = new ArrayList<>();
    long next = from;
    for (RecordBatch batch : RecordBatches.verified(found.batches())) {
      while (!announced.isEmpty() && announced.getFirst().firstOffset() <= batch.lastOffset()) {
        aborting.add(announced.removeFirst().producerId());
      }
      TransactionMarker marker = TransactionMarker.read(batch.bytes(), 0);
      if (marker != null && !marker.commit()) {
        aborting.remove(marker.producerId());
      } else if (!aborting.contains(batch.producerId())) {
        offsets.addAll(offsets(RecordBatches.records(batch.bytes(), from, Long.MAX_VALUE)));
      }
      next = batch.nextOffset();
    }
    return new Page(offsets, next);
  }

  private void assertReadsAll(String reader, long from, Isolation isolation, LongFunction<Page> read) {
    List<Long> seen = new ArrayList<>();
    long at = from;
    for (Page page = read.apply(at);; page = read.apply(at)) {
      seen.addAll(page.offsets());
      if (page.next() == at) {
        break;
      }
      at = page.next();
    }
    assertThat(seen).as("%s from %d, %s", reader, from, isolation).isEqualTo(log.visible(from, isolation));
    assertThat(at).as("the position of %s from %d", reader, from).isEqualTo(Math.max(from, log.end(isolation)));
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "3, 0", "1, 1", "2, 300", "3, 100000"})
  void everyStartOffsetAndSizeLimitYieldsExactlyTheVisibleRecords(long seed, int remoteObjectBytes) {
    Random random = new Random(seed);
    for (int step = 0; step < 24; step++) {
      long producer = 1L + random.nextInt(3);
      switch (random.nextInt(8)) {
        case 0 -> log.plain(1 + random.nextInt(2));
        case 1 -> log.commit(producer);
        case 2, 3 -> log.abort(producer);
        default -> log.send(producer, 1 + random.nextInt(3));
      }
    }
    log.abort(1).commit(2).send(1, 2).abort(3).send(3, 1).abort(3).plain(1);
    if (remoteObjectBytes > 0) { // the markers of many transactions are in later objects than their records
      long stableEnd = log.end(READ_COMMITTED);
      broker.tier(tier, stableEnd, stableEnd - 4, remoteObjectBytes);
    }
    for (Isolation isolation : Isolation.values()) {
      for (long from = 0; from <= log.end(READ_UNCOMMITTED); from++) {
        for (int bytes : new int[] {1, 150 + random.nextInt(400), 1 << 20}) {
          int count = random.nextBoolean() ? ALL : 1 + random.nextInt(3);
          assertReadsAll("read", from, isolation,
              at -> read(command(new OffsetSpec.At(at), bytes, count, 0, isolation)));
          assertReadsAll("batches", from, isolation,
              at -> readBatches(command(new OffsetSpec.At(at), bytes, count, 0, isolation)));
          assertReadsAll("topic", from, isolation, at -> readTopic(topicCommand(at, bytes, count, 0, isolation)));
          assertReadsAll("fetch", from, isolation, at -> fetch(at, bytes, isolation));
        }
      }
    }
  }

  @Test
  void oneReadPassesALongRunOfAbortedBatchesInTheBucket() {
    for (int i = 0; i < 12; i++) {
      log.send(1, 5);
    }
    log.abort(1).send(1, 1).commit(1);
    broker.tier(tier, 63, 63, 500);
    assertThat(read(command(OffsetSpec.earliest(), 1, 1, 0, READ_COMMITTED)).offsets()).containsExactly(61L);
  }

  @Test
  void oneReadWithTheSmallestLimitPassesALongRunOfAbortedBatches() {
    for (int i = 0; i < 12; i++) {
      log.send(1, 500);
    }
    log.abort(1).send(1, 1).commit(1);
    assertThat(readBatches(command(OffsetSpec.earliest(), 1, 1, 0, READ_COMMITTED)))
        .isEqualTo(new Page(List.of(), 6001));
    assertThat(read(command(OffsetSpec.earliest(), 1, 1, 0, READ_COMMITTED))).isEqualTo(new Page(List.of(6001L), 6002));
  }

  @Test
  void aPageThatEndsWithTheLastRecordMovesOverTheMarker() {
    log.send(1, 2).commit(1);
    assertThat(read(command(OffsetSpec.earliest(), 1_000, 2, 0, READ_COMMITTED)))
        .isEqualTo(new Page(List.of(0L, 1L), 3));
    assertThat(readTopic(topicCommand(0, 1_000, 2, 0, READ_COMMITTED))).isEqualTo(new Page(List.of(0L, 1L), 3));
  }

  @Test
  void relativeStartsAndLookupsStopAtTheLastStableOffset() {
    log.send(1, 2).abort(1).plain(1).send(2, 1).plain(1);
    assertThat(gateway.offsets("orders", 0)).isEqualTo(new PartitionOffsets(0, 4, 6));
    assertThat(read(command(OffsetSpec.latest(), 1_000, ALL, 0, READ_COMMITTED))).isEqualTo(new Page(List.of(), 4));
    assertThat(read(command(new OffsetSpec.BeforeEnd(1), 1_000, ALL, 0, READ_COMMITTED)).offsets()).containsExactly(3L);
    assertThat(read(command(new OffsetSpec.BeforeEnd(1), 1_000, ALL, 0, READ_UNCOMMITTED)).offsets())
        .containsExactly(5L);
    assertThat(gateway.offsetAt("orders", 0, TransactionWriter.TIME))
        .isEqualTo(new OffsetLookup(new PartitionOffsets(0, 4, 6), 3, TransactionWriter.TIME + 3));
    assertThat(gateway.offsetAt("orders", 0, TransactionWriter.TIME + 5))
        .isEqualTo(new OffsetLookup(new PartitionOffsets(0, 4, 6), 4, null));
  }

  @Test
  void deletingTheStartOfAnAbortedTransactionDoesNotRevealItsRest() {
    log.send(1, 3).send(1, 3).plain(1);
    log.direct().deleteRecords(4, 0).join();
    assertThat(read(command(OffsetSpec.earliest(), 1_000, ALL, 0, READ_COMMITTED))).isEqualTo(new Page(List.of(), 4));
    log.abort(1);
    assertThat(read(command(OffsetSpec.earliest(), 1_000, ALL, 0, READ_COMMITTED))).isEqualTo(new Page(List.of(6L), 8));
    assertThat(fetch(4, 1_000, READ_COMMITTED)).isEqualTo(new Page(List.of(6L), 8));
  }

  @Test
  void aWaitEndsOnlyWhenItsIsolationLevelHasNewOffsets() {
    log.send(1, 1);
    CompletableFuture<Object> committed = gateway.awaitRecords(topicCommand(0, 1, 1, 0, READ_COMMITTED), LONG_WAIT_MS);
    CompletableFuture<Object> uncommitted =
        gateway.awaitRecords(topicCommand(1, 1, 1, 0, READ_UNCOMMITTED), LONG_WAIT_MS);
    assertThat(uncommitted).isNotDone();
    log.plain(1);
    uncommitted.join();
    log.send(2, 1).commit(2);
    assertThat(committed).isNotDone();
    assertThat(attempt(0, 1_000, READ_COMMITTED).isReady(1)).isFalse();
    assertThat(attempt(0, 1_000, READ_COMMITTED).isReady(100)).isFalse();
    assertThat(attempt(0, 1_000, READ_UNCOMMITTED).isReady(1)).isTrue();
    log.commit(1);
    committed.join();
  }

  @Test
  void longPollsWaitThroughAnAbortAndEndWithTheNextCommit() {
    log.send(1, 1);
    List<Supplier<Page>> polls =
        List.of(() -> read(command(OffsetSpec.latest(), 1_000, ALL, LONG_WAIT_MS, READ_COMMITTED)),
            () -> readTopic(topicCommand(0, 1_000, ALL, LONG_WAIT_MS, READ_COMMITTED)), () -> {
              Page page = new Page(List.of(), 0);
              while (page.offsets().isEmpty()) {
                FetchAttempt attempt = attempt(page.next(), 1_000, READ_COMMITTED);
                if (!attempt.isReady(1)) {
                  new FetchWait().await(attempt, LONG_WAIT_MS);
                }
                FetchResult.Ok found = (FetchResult.Ok) attempt(page.next(), 1_000, READ_COMMITTED)
                    .read(ALL, HeldMemory.unlimited()).getFirst();
                assertThat(found.batches().hasRemaining()).as("a wait has ended with new batches").isTrue();
                page = filter(found, page.next());
              }
              return page;
            });
    List<CompletableFuture<Page>> pages =
        polls.stream().map(poll -> CompletableFuture.supplyAsync(poll, Thread::startVirtualThread)).toList();
    awaitWaiting(3);
    log.send(2, 1).abort(1);
    awaitWaiting(3);
    assertThat(pages).noneMatch(CompletableFuture::isDone);
    log.commit(2);
    assertThat(pages).allSatisfy(page -> assertThat(page.join()).isEqualTo(new Page(List.of(1L), 4)));
  }

  private void awaitWaiting(int reads) {
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(60))
        .until(() -> log.waitingReads() == reads);
  }
}
