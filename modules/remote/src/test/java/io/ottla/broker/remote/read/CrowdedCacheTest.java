package io.ottla.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.partition.RemotePending;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More partitions are read than the cache has chunks. One KiB here stands for one MiB of a broker. */
@Timeout(120)
class CrowdedCacheTest {
  private static final int FETCH = 1_024;
  private static final int CHUNK = 8 * FETCH;
  private static final int CACHE = 8 * CHUNK;

  @TempDir
  private Path cache;
  private final ManualDownloads scheduler = new ManualDownloads();
  private final List<Reader> readers = new ArrayList<>();
  @SuppressWarnings("NullAway.Init") // each test calls start
  private MemoryTier tier;
  private long delivered;

  private final class Reader {
    private final String manifest;
    private final long end;
    private long offset;

    Reader(String manifest, long end) {
      this.manifest = manifest;
      this.end = end;
    }

    void read(int maxBytes) {
      RemoteRecords.Batches found =
          tier.reader.open(manifest).read(offset, end, maxBytes, true, HeldMemory.unlimited());
      delivered += found.bytes().remaining();
      offset = found.nextOffset();
    }
  }

  private void start(int partitions, int partitionKib, int objectKib, int valueBytes) {
    tier = new MemoryTier(cache, new ReadLimits(CACHE, 1 << 24, CHUNK, 32, 500), RateLimit.NONE, scheduler);
    LogStore store = new LogStore(new MemoryDisk(), LogConfig.DEFAULT);
    store.start();
    UUID topic = new UUID(1, 2);
    PartitionLog log = store.create(new PartitionMetadata(new TopicIdPartition(topic, 0), "orders", new UUID(3, 4)));
    log.startEpoch(0);
    String value = "a".repeat(valueBytes);
    int batches = partitionKib * 1_024 / Batches.of(value).remaining();
    for (int i = 0; i < batches; i++) {
      log.appender().appendAsLeader(Batches.of(value), 0, Batches.NOW);
    }
    for (int i = 0; i < partitions; i++) {
      String manifest = tier.upload(new TopicIdPartition(topic, i), log, batches, objectKib * 1_024L).manifest();
      readers.add(new Reader(Objects.requireNonNull(manifest), batches));
    }
    // The download of a chunk waits for its checksums, so they must arrive during the request for the chunk.
    var _ = tier.bucket.before(request -> {
      if (request.key().endsWith(".log")) {
        scheduler.pool("ottla-remote-index").runAll();
      }
    });
  }

  @AfterEach
  void stop() {
    tier.close();
  }

  /** Sends a fetch for the unfinished partitions after each pause, and returns the time until all are finished. */
  private long fetchUntil(Predicate<Reader> finished, long pauseMs, Consumer<Reader> read) {
    long startMs = scheduler.clock().millis();
    for (int fetches = 0; !readers.stream().allMatch(finished); fetches++) {
      assertThat(fetches).as("fetches").isLessThan(2_000);
      for (Reader reader : readers.stream().filter(one -> one.offset < one.end).toList()) {
        try {
          read.accept(reader);
        } catch (RemotePending e) {
          // The fetch has no records of this partition.
        }
      }
      scheduler.runAll();
      scheduler.advance(pauseMs);
      assertThat(tier.reader.cachedBytes()).isLessThanOrEqualTo(CACHE);
    }
    return scheduler.clock().millis() - startMs;
  }

  /** Redpanda #7193: each fetch evicted the chunks that the previous fetch had requested. */
  @ParameterizedTest
  @CsvSource({"16,8,8,100,1000", "16,8,8,100,10", "16,64,64,100,1000", "16,64,64,100,10", "16,64,64,900,1000",
      "16,64,8,100,4000", "16,64,64,100,4000", "16,32,3,100,1000", "64,24,24,100,1000", "7,64,64,100,1000",
      "16,64,64,9000,1000", "16,100,100,20000,1000"})
  void aReplayDownloadsAtMostTwiceWhatItDelivers(int partitions, int partitionKib, int objectKib, int valueBytes,
      long pauseMs) {
    start(partitions, partitionKib, objectKib, valueBytes);

    long elapsedMs = fetchUntil(reader -> reader.offset == reader.end, pauseMs, reader -> reader.read(FETCH));

    assertThat(tier.status.count(Counter.DOWNLOADED_BYTES)).isBetween(delivered, 2 * delivered);
    assertThat(delivered / (elapsedMs / pauseMs)).as("bytes per fetch").isGreaterThan(2L * FETCH);
  }

  /** The first readers need at least 128 s to finish. */
  @ParameterizedTest
  @CsvSource({"1024,90000", "1,120000"})
  void longOrSlowReadsDoNotStarveTheOtherPartitions(int maxBytes, long limitMs) {
    start(16, 128, 128, 1);

    assertThat(fetchUntil(reader -> reader.offset > 0, 1_000, reader -> reader.read(maxBytes))).isLessThan(limitMs);
  }

  @Test
  void searchesByTimeReleaseTheirChunksImmediately() {
    start(32, 8, 8, 100);

    fetchUntil(reader -> reader.offset > 0, 0, reader -> {
      assertThat(tier.reader.open(reader.manifest).offsetForTimestamp(0, 0, reader.end,
          LogConfig.DEFAULT.budget().searches())).isPresent();
      reader.offset = reader.end;
    });

    assertThat(tier.status.count(Counter.DOWNLOADED_BYTES)).isLessThanOrEqualTo(32L * CHUNK);
  }

  @ParameterizedTest
  @CsvSource({"1," + ChunkPins.SINGLE_READ_MS, "2," + ChunkPins.ABANDONED_MS})
  void theChunksOfReadersThatHaveLeftAreReleased(int reads, long holdMs) {
    start(12, 8, 8, 100);

    long elapsedMs = fetchUntil(reader -> reader.offset == reader.end, 100, reader -> {
      reader.read(1);
      reader.offset = reader.offset == reads ? reader.end : reader.offset;
    });

    assertThat(elapsedMs).isBetween(holdMs, holdMs + 1_000);
  }
}
