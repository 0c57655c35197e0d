package io.ottla.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.partition.RemotePending;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Activity;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class RemoteReaderTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);
  private static final int BATCHES = 200;
  private static final int SIZE = Batches.of("a").remaining();
  private static final int BULK = 1 << 20;
  private static final long RETRY_MS = 500;
  private static final int MAX_STEPS = 100;

  @TempDir
  private Path root;
  private final ManualDownloads scheduler = new ManualDownloads();
  private final AtomicLong limitedBytes = new AtomicLong();
  @SuppressWarnings("NullAway.Init") // each test calls start
  private MemoryTier tier;
  private String manifest = "";

  private Path cache() {
    return root.resolve("cache");
  }

  private void start(long cacheBytes, int chunkBytes, long objectBytes) {
    LogStore store = new LogStore(new MemoryDisk(), LogConfig.DEFAULT);
    store.start();
    PartitionLog log = store.create(new PartitionMetadata(ID, "orders", new UUID(3, 4)));
    log.startEpoch(0);
    for (int i = 0; i < BATCHES; i++) {
      log.appender().appendAsLeader(Batches.of("a"), 0, Batches.NOW);
    }
    tier = new MemoryTier(cache(), new ReadLimits(cacheBytes, 1 << 20, chunkBytes, 32, RETRY_MS),
        limitedBytes::addAndGet, scheduler);
    manifest = Objects.requireNonNull(tier.upload(ID, log, BATCHES, objectBytes).manifest());
    // The download of a chunk waits for its checksums, so they must arrive during the request for the chunk.
    var _ = duringDataRequests(() -> indexDownloads().runAll());
  }

  private MemoryBucket.Fault duringDataRequests(Runnable action) {
    return tier.bucket.before(request -> {
      if (request.key().endsWith(".log")) {
        action.run();
      }
    });
  }

  private ManualDownloads.ManualPool indexDownloads() {
    return scheduler.pool("ottla-remote-index");
  }

  private ManualDownloads.ManualPool chunkDownloads() {
    return scheduler.pool("ottla-remote-read");
  }

  /** Ends only one download of a chunk, so that reads also find prefetches that are in progress. */
  private void step() {
    indexDownloads().runAll();
    chunkDownloads().runNext();
    scheduler.advance(RETRY_MS);
  }

  private <T> T retry(Supplier<T> attempt) {
    for (int i = 0; i < MAX_STEPS; i++) {
      try {
        return attempt.get();
      } catch (RemotePending e) {
        step();
      }
    }
    return attempt.get();
  }

  @AfterEach
  void stop() {
    tier.close();
  }

  private RemoteRecords.Batches readNow(long offset, int maxBytes) {
    return tier.reader.open(manifest).read(offset, BATCHES, maxBytes, true, HeldMemory.unlimited());
  }

  private RemoteRecords.Batches read(long offset, int maxBytes) {
    return retry(() -> readNow(offset, maxBytes));
  }

  private @Nullable ErrorCode errorAt(long offset) {
    try {
      readNow(offset, 1);
      return null;
    } catch (OttlaException e) {
      return e.code();
    }
  }

  private void stepUntil(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertThat(i).as("steps").isLessThan(MAX_STEPS);
      step();
    }
  }

  private void assertReadsAll(int maxBytes, Runnable afterEach) {
    List<Long> offsets = new ArrayList<>();
    for (long at = 0; at < BATCHES;) {
      RemoteRecords.Batches found = read(at, maxBytes);
      RecordBatches.records(found.bytes(), 0, Long.MAX_VALUE).stream().map(Record::offset).forEach(offsets::add);
      at = found.nextOffset();
      afterEach.run();
    }
    scheduler.runAll();
    assertThat(offsets).isEqualTo(LongStream.range(0, BATCHES).boxed().toList());
  }

  private long dataRequests() {
    return tier.bucket.requests().stream().filter(request -> request.key().endsWith(".log")).count();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(cache())) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200, BULK})
  void aSequentialReadDownloadsEachByteOnceWithinTheRateLimit(int maxBytes) {
    start(1 << 20, 128, 1_000);
    assertReadsAll(maxBytes, () -> {});
    assertThat(dataRequests()).isEqualTo(tier.objects.stream().mapToLong(one -> Math.ceilDiv(one.size(), 128)).sum());
    assertThat(limitedBytes).hasValue((long) BATCHES * SIZE);
    assertThat(tier.status.count(Counter.DOWNLOADED_BYTES)).isEqualTo((long) BATCHES * SIZE);
  }

  @ParameterizedTest
  @ValueSource(ints = {256, 1_024})
  void aCacheThatIsMuchSmallerThanTheLogStaysWithinItsSize(int cacheBytes) throws IOException {
    start(cacheBytes, 128, 1_000);
    assertReadsAll(BULK, () -> assertThat(tier.reader.cachedBytes()).isLessThanOrEqualTo(cacheBytes));
    assertThat(files().stream().mapToLong(file -> file.toFile().length()).sum()).isLessThanOrEqualTo(cacheBytes);
  }

  /** Aiven #404 and #696: each read timed out and cancelled its download, so no read ever finished. */
  @Test
  void aDownloadOutlivesTheReadsThatHaveGivenUp() {
    start(1 << 20, 1 << 16, 1 << 20);
    stepUntil(() -> errorAt(0) == ErrorCode.REMOTE_READ_PENDING && chunkDownloads().overlapping() == 1);
    try (MemoryBucket.Fault _ = duringDataRequests(() -> {
      scheduler.advance(Downloads.OVERDUE_MS - 1);
      assertThat(errorAt(0)).isEqualTo(ErrorCode.REMOTE_READ_PENDING);
      scheduler.advance(1);
      for (int offset = 0; offset < 20; offset++) {
        assertThat(errorAt(offset)).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
      }
    })) {
      scheduler.runAll();
    }
    assertThat(readNow(7, 1).nextOffset()).isEqualTo(8);
    assertThat(dataRequests()).isEqualTo(1);
  }

  @Test
  void theWindowGrowsAcrossObjectsUntilThirtyTwoDownloadsOverlap() {
    start(1 << 20, 128, SIZE);
    // The window passes to the next object only if its page of the manifest is cached, so the reads are repeated.
    for (int i = 0; i < 20; i++) {
      LongStream.range(0, 4).forEach(offset -> read(offset, BULK));
      indexDownloads().runAll();
    }
    assertThat(chunkDownloads().overlapping()).isEqualTo(32);
    assertReadsAll(BULK, () -> {});
    assertThat(dataRequests()).isEqualTo(BATCHES);
  }

  @Test
  void aLookupOfOneRecordPrefetchesNothing() {
    start(1 << 20, 128, SIZE);
    read(50, 1);
    scheduler.runAll();
    assertThat(tier.reader.cachedBytes()).isEqualTo(SIZE);
    assertThat(dataRequests()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNAVAILABLE", "DENIED", "NO_BUCKET"})
  void aFailingBucketIsUnavailableAndNeverCorrupt(String reason) {
    start(1 << 20, 128, 1_000);
    try (MemoryBucket.Fault _ = tier.bucket.fail(Reason.valueOf(reason), _ -> true)) {
      stepUntil(() -> errorAt(0) != null && tier.status.count(Counter.READ_ERRORS) >= 3);
      assertThat(errorAt(0)).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
    }
    assertReadsAll(BULK, () -> {});
    assertThat(tier.status.count(Counter.CORRUPT_OBJECTS)).isZero();
    assertThat(tier.status.failure(Activity.READ)).isNull();
  }

  @Test
  void aFailedDownloadIsRepeatedOnlyAfterThePause() {
    start(1 << 20, 128, 1_000);
    List<Integer> requests = new ArrayList<>();
    try (MemoryBucket.Fault _ = tier.bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
      for (long ms : List.of(0L, RETRY_MS - 1, 1L)) {
        scheduler.advance(ms);
        assertThat(errorAt(0)).isNotNull();
        scheduler.runAll();
        requests.add(tier.bucket.requests().size());
      }
    }
    assertThat(requests).containsExactly(1, 1, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"base offset", "truncated", "missing", "meta", "missing meta", "manifest"})
  void aMissingOrCorruptObjectRaisesAnAlarmUntilItIsRestored(String fault) {
    start(1 << 20, 128, 1_000);
    RemoteObject object = tier.objects.getFirst();
    String key = fault.endsWith("meta") ? object.metaKey() : fault.equals("manifest") ? manifest : object.key();
    byte[] intact = tier.bucket.bytes(key);
    switch (fault) {
      case "truncated" -> tier.bucket.store(key, new byte[] {0});
      case "missing", "missing meta" -> tier.bucket.remove(key);
      default -> tier.bucket.corrupt(key, 7);
    }
    assertThatThrownBy(() -> read(0, 1)).isInstanceOfSatisfying(OttlaException.class,
        error -> assertThat(error.code()).isEqualTo(ErrorCode.REMOTE_OBJECT_CORRUPT));
    assertThat(tier.status.count(Counter.CORRUPT_OBJECTS)).isEqualTo(1);
    assertThat(Objects.requireNonNull(tier.status.failure(Activity.READ)).message()).contains(key);
    tier.bucket.store(key, intact);
    stepUntil(() -> errorAt(0) == null);
    assertReadsAll(BULK, () -> {});
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 7, 11, 26, 65, 76})
  void aDeletedOrCorruptCacheFileIsDownloadedAgain(int position) throws IOException {
    start(1 << 20, 1 << 16, 1 << 20);
    assertReadsAll(BULK, () -> {});
    Path chunk = files().getFirst();
    if (position < 0) {
      Files.delete(chunk);
    } else {
      try (RandomAccessFile file = new RandomAccessFile(chunk.toFile(), "rw")) {
        file.seek(position);
        file.write(0x55);
      }
    }
    assertReadsAll(BULK, () -> {});
    assertThat(dataRequests()).isEqualTo(2);
    assertThat(tier.status.count(Counter.CORRUPT_OBJECTS)).isZero();
  }

  @Test
  void aCacheThatCannotBeWrittenMakesTheRecordsUnavailableAndIsNamed() throws IOException {
    Files.createFile(cache());
    start(1 << 20, 128, 1_000);
    stepUntil(() -> errorAt(0) == ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
    assertThat(Objects.requireNonNull(tier.status.failure(Activity.READ)).message()).contains(cache().toString());
    Files.delete(cache());
    assertReadsAll(BULK, () -> {});
  }

  @Test
  void aStartDeletesOldChunksAndNoOtherFiles() throws IOException {
    Files.createDirectories(cache());
    Path old = Files.createFile(cache().resolve("1.chunk"));
    Path other = Files.createFile(cache().resolve("notes.txt"));
    start(1 << 20, 128, 1_000);
    scheduler.runAll();
    assertThat(old).doesNotExist();
    assertThat(other).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void otherAccountsCannotReadTheCache(boolean existed) throws IOException {
    if (existed) {
      Files.setPosixFilePermissions(Files.createDirectories(cache()), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    start(1 << 20, 128, 1_000);
    assertReadsAll(BULK, () -> {});

    assertThat(Files.getPosixFilePermissions(cache())).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    try (Stream<Path> files = Files.list(cache())) {
      assertThat(Files.getPosixFilePermissions(files.findFirst().orElseThrow()))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void aBatchThatCannotFitIntoTheCacheNamesTheSetting() {
    start(64, 32, 1_000);
    assertThatThrownBy(() -> read(0, 1)).hasMessageContaining("remote.storage.cache.bytes");
  }

  @Test
  void onlyTheReturnedBufferIsCharged() {
    start(1 << 20, 128, 1_000);
    HeldMemory memory = HeldMemory.unlimited();
    RemoteRecords.Batches found = retry(() -> tier.reader.open(manifest).read(3, 5, BULK, true, memory));
    assertThat(found.nextOffset()).isBetween(4L, 5L);
    assertThat(memory.bytes()).isEqualTo(found.bytes().capacity());
    assertThat(tier.reader.open(manifest).read(3, 5, SIZE - 1, false, memory).bytes().hasRemaining()).isFalse();
  }
}
