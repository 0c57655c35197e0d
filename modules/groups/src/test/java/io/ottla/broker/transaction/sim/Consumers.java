package io.ottla.broker.transaction.sim;

import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.StableReads;
import io.ottla.broker.transaction.sim.History.Page;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Consumers of committed records. A Kafka consumer gets all batches and drops the aborted ones itself; for an HTTP
 * consumer, the leader filters them. Every response is checked by the {@link History}.
 */
final class Consumers {
  private final Cluster cluster;
  private final World world;
  /** For each replica, what the previous read has left behind for the bugs that use outdated state. */
  private final Map<SimReplica, Long> cache = new HashMap<>();

  Consumers(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  /** Reads at any replica, from any offset or from near the last stable offset. */
  void readAnywhere() {
    int partition = world.random.nextInt(DataLeaders.PARTITIONS);
    SimReplica replica = cluster.leaders.partitions().get(partition).route();
    long start = replica.log.logStartOffset();
    long stable = cluster.history.log(partition).stableOffset(replica.local.highWatermark());
    if (replica.local.leads()) {
      read(partition, replica, world.chance(60) ? Math.max(start, stable - world.random.nextInt(4))
          : world.random.nextLong(start, replica.log.logEndOffset() + 1));
    }
  }

  /** Reads a leader's whole log, as a consumer that follows its responses does. */
  void readToEnd(int partition, SimReplica leader) {
    for (long from = leader.log.logStartOffset(), next; (next = read(partition, leader, from)) > from;) {
      from = next;
    }
  }

  void readFromEveryOffset(int partition, SimReplica leader) {
    LongStream.range(leader.log.logStartOffset(), leader.log.logEndOffset())
        .forEach(from -> read(partition, leader, from));
  }

  /** Reads once with any size limit, and returns the next offset. */
  private long read(int partition, SimReplica replica, long from) {
    int maxBytes = 1 + world.random.nextInt(world.chance(80) ? 400 : 4_000);
    Long wrongEnd = wrongStableOffset(replica);
    Page page = wrongEnd != null ? filtered(StableReads.read(replica.partition, from, maxBytes, wrongEnd))
        : world.chance(50) ? readFiltered(replica, from, maxBytes) : fetch(replica, from, maxBytes);
    cluster.history.onRead(partition, page, replica.log.config().compaction() != null);
    if (page.next() <= from) {
      cluster.history.onNoProgress(partition, page);
    }
    return page.next();
  }

  private @Nullable Long wrongStableOffset(SimReplica replica) {
    long highWatermark = replica.local.highWatermark();
    long stable = replica.log.lastStableOffset(highWatermark);
    if (world.has(Bug.STABLE_OFFSET_IS_INCLUSIVE)) {
      return Math.min(stable + 1, highWatermark);
    } else if (world.has(Bug.READS_PASS_HIGH_WATERMARK)) {
      return replica.log.logEndOffset();
    } else if (world.has(Bug.HIGH_WATERMARK_AHEAD_OF_STATE)) {
      Long firstOpen = cache.put(replica, stable < highWatermark ? stable : Long.MAX_VALUE);
      return Math.min(highWatermark, firstOpen == null ? stable : firstOpen);
    } else if (world.has(Bug.STABLE_OFFSET_IS_CACHED)) {
      long last = replica.log.logEndOffset() - 1;
      boolean endsInMarker = last >= replica.log.logStartOffset()
          && BatchFormat.isControl(replica.log.reader().read(last, 1, Long.MAX_VALUE).readFully(), 0);
      return cache.merge(replica, stable, (cached, current) -> endsInMarker ? cached : current);
    }
    return null;
  }

  private Page readFiltered(SimReplica replica, long from, int maxBytes) {
    ReadOutcome outcome = replica.partition
        .read(new OffsetSpec.At(from), Isolation.READ_COMMITTED, maxBytes, 0, 0, HeldMemory.unlimited()).join();
    if (!(outcome instanceof ReadOutcome.Ok ok)) {
      return failed(replica, from, outcome);
    }
    Page page = filtered(ok);
    if (world.has(Bug.FILTER_DROPS_RECORD_AT_SIZE_LIMIT) && page.next() < ok.lastStableOffset()
        && page.values().size() < page.next() - from) {
      page.values().pollLastEntry();
    }
    return page;
  }

  private static Page filtered(ReadOutcome.Ok ok) {
    SortedMap<Long, Integer> values = new TreeMap<>();
    RecordBatches.verified(ok.batches()).forEach(batch -> addRecords(batch, ok.startOffset(), values));
    return new Page(ok.startOffset(), ok.nextOffset(), values, ok.highWatermark());
  }

  private static void addRecords(RecordBatch batch, long from, SortedMap<Long, Integer> values) {
    for (Record record : batch) {
      if (record.offset() >= from) {
        values.put(record.offset(), SimBatch.valueOf(record));
      }
    }
  }

  private Page fetch(SimReplica replica, long from, int maxBytes) {
    FetchAttempt attempt = new FetchAttempt(1);
    try {
      attempt.add(replica.partition.direct(),
          new FetchPosition("topic", 0, from, maxBytes, -1, -1, Isolation.READ_COMMITTED));
    } catch (OttlaException e) {
      attempt.addFailed(e.code());
    }
    FetchResult result = attempt.read(maxBytes, HeldMemory.unlimited()).getFirst();
    return result instanceof FetchResult.Ok ok ? withoutAborted(ok, from) : failed(replica, from, result);
  }

  /** Filters a response as Kafka's clients do: a producer is hidden from a listed offset up to its abort marker. */
  private Page withoutAborted(FetchResult.Ok fetched, long from) {
    List<RecordBatch> batches = RecordBatches.verified(fetched.batches());
    long next = batches.isEmpty() ? from : batches.getLast().nextOffset();
    List<AbortedTransaction> listed = new ArrayList<>(fetched.aborted());
    if (world.has(Bug.ABORTS_LISTED_BY_MARKER)) {
      listed.removeIf(aborted -> aborted.lastOffset() >= next);
    }
    Set<Long> hidden = new HashSet<>();
    SortedMap<Long, Integer> values = new TreeMap<>();
    for (RecordBatch batch : batches) {
      while (!listed.isEmpty() && listed.getFirst().firstOffset() <= batch.lastOffset()) {
        hidden.add(listed.removeFirst().producerId());
      }
      TransactionMarker marker = TransactionMarker.read(batch.bytes(), 0);
      if (marker != null && !marker.commit()) {
        hidden.remove(marker.producerId());
      } else if (marker == null
          && !(BatchFormat.isTransactional(batch.bytes(), 0) && hidden.contains(batch.producerId()))) {
        addRecords(batch, from, values);
      }
    }
    return new Page(from, next, values, fetched.highWatermark());
  }

  /** Returns an empty page. Only a replica that lacks the offset may reject a read. */
  private Page failed(SimReplica replica, long from, Object failure) {
    if (from <= replica.log.logEndOffset()) {
      world.report(Anomaly.STUCK_READER, "a read of " + replica.log + " at offset " + from + " failed: " + failure);
    }
    return new Page(from, from, new TreeMap<>(), 0);
  }
}
