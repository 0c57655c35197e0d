package io.ottla.broker.mirror.core;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A model of a source's partition, which responds to fetches as a Kafka leader does. Every value is unique. */
final class ModelSource {
  private final Random random;
  private final List<Entry> log = new ArrayList<>();
  /** The outcome of each transaction, which is decided when it starts. Its producer id is its key. */
  private final Map<Long, Boolean> commits = new HashMap<>();
  private long values;
  private long start;
  /** The high watermark that a restarted leader reports until its followers have fetched. */
  private long staleEnd = Long.MAX_VALUE;
  /** The log end, if compaction has removed the last batch. */
  private long emptyEnd;
  /** How many of the next responses lack their records, as while a tiered source downloads them. */
  int withheld;
  int leaderEpoch;

  /** @param records null for a marker */
  private record Entry(ByteBuffer batch, long producerId, @Nullable NavigableMap<Long, String> records) {
    long base() {
      return BatchFormat.baseOffset(batch, 0);
    }

    long next() {
      return BatchFormat.lastOffset(batch, 0) + 1;
    }
  }

  ModelSource(Random random) {
    this.random = random;
  }

  private boolean isCommitted(long producerId) {
    return Objects.requireNonNull(commits.get(producerId));
  }

  long start() {
    return start;
  }

  long end() {
    return Math.max(emptyEnd, log.isEmpty() ? 0 : log.getLast().next());
  }

  long highWatermark() {
    return Math.max(start, Math.min(staleEnd, end()));
  }

  private List<Entry> open() {
    return log.stream().filter(entry -> entry.producerId >= 0 && markerOf(entry.producerId).isEmpty()).toList();
  }

  private Optional<Entry> markerOf(long producerId) {
    return log.stream().filter(entry -> entry.producerId == producerId && entry.records == null).findFirst();
  }

  private long stableEnd() {
    return Math.min(highWatermark(), open().stream().mapToLong(Entry::base).min().orElse(Long.MAX_VALUE));
  }

  void write(boolean transactional) {
    String[] records = IntStream.range(0, 1 + random.nextInt(4))
        .mapToObj(_ -> "k" + random.nextInt(12) + "=" + ++values).toArray(String[]::new);
    long producerId = transactional ? values : -1;
    commits.put(producerId, !transactional || random.nextBoolean());
    ByteBuffer batch = transactional ? TransactionalLogs.batch(producerId, 0, 0, records)
        : Batches.keyed(random.nextBoolean() ? Compression.GZIP : Compression.NONE, Batches.NOW, records);
    NavigableMap<Long, String> byOffset = new TreeMap<>();
    IntStream.range(0, records.length).forEach(i -> byOffset.put(end() + i, records[i]));
    log.add(new Entry(Batches.stamped(batch, end(), 50), producerId, byOffset));
  }

  /** Ends an open transaction, and returns false if there is none. */
  boolean endTransaction() {
    List<Entry> open = open();
    if (!open.isEmpty()) {
      long producerId = open.get(random.nextInt(open.size())).producerId;
      log.add(new Entry(Batches.stamped(
          new TransactionMarker(producerId, (short) 0, 0, 1, isCommitted(producerId)).toBatch(Batches.NOW), end(), 50),
          producerId, null));
    }
    return !open.isEmpty();
  }

  void changeLeader() {
    leaderEpoch++;
    staleEnd = log.isEmpty() || random.nextBoolean() ? Long.MAX_VALUE : log.get(random.nextInt(log.size())).base();
  }

  void settle() {
    staleEnd = Long.MAX_VALUE;
  }

  void deleteRecords() {
    start = Math.max(start, Math.min(stableEnd(), start + random.nextInt(25)));
  }

  /** Elects a leader that lacks the last batches. */
  void truncate() {
    for (int i = random.nextInt(6); i >= 0 && !log.isEmpty() && log.getLast().base() >= start; i--) {
      if (log.getLast().records == null && log.stream()
          .anyMatch(entry -> entry.producerId == log.getLast().producerId && entry.base() < start)) {
        break; // the records of an open transaction are never deleted
      }
      log.removeLast();
    }
    changeLeader();
  }

  /** Removes superseded records of plain batches. A batch without records leaves a gap. */
  void compact() {
    NavigableMap<Long, String> all = records();
    Set<Long> latest = Set.copyOf(latestOffsets(all).values());
    long limit = stableEnd();
    List<Entry> before = List.copyOf(log);
    log.clear();
    for (Entry entry : before) {
      if (entry.producerId >= 0 || entry.next() >= limit) {
        log.add(entry);
        continue;
      }
      BitSet kept = new BitSet();
      List<Long> offsets = List.copyOf(Objects.requireNonNull(entry.records).keySet());
      IntStream.range(0, offsets.size()).filter(i -> latest.contains(offsets.get(i))).forEach(kept::set);
      Objects.requireNonNull(entry.records).keySet().retainAll(latest);
      if (!kept.isEmpty()) {
        log.add(new Entry(BatchCleaning.retained(RecordBatches.verified(entry.batch).getFirst(), kept, -1), -1,
            entry.records));
      }
    }
  }

  /** Writes a batch and compacts it away, without leaving a header, as Redpanda does with a last tombstone. */
  void endWithoutBatch() {
    emptyEnd = end() + 1 + random.nextInt(3);
  }

  static Map<String, Long> latestOffsets(NavigableMap<Long, String> records) {
    Map<String, Long> latest = new HashMap<>();
    records.forEach((offset, record) -> latest.put(record.substring(0, record.indexOf('=')), offset));
    return latest;
  }

  /** Returns the records that a consumer of committed transactions sees. */
  NavigableMap<Long, String> records() {
    NavigableMap<Long, String> records = new TreeMap<>();
    long limit = stableEnd();
    log.stream().filter(entry -> entry.records != null && entry.base() < limit && isCommitted(entry.producerId))
        .forEach(entry -> records.putAll(Objects.requireNonNull(entry.records).tailMap(start)));
    return records;
  }

  /** Returns null if the offset is out of range. The last batch can be incomplete. */
  @Nullable
  Fetched fetch(long offset, int maxBytes) {
    if (offset < start || offset > end()) {
      return null;
    }
    long limit = stableEnd();
    if (withheld > 0) {
      withheld--;
      return new Fetched(ByteBuffer.allocate(0), List.of(), start, limit, highWatermark());
    }
    List<Entry> readable = log.stream().filter(entry -> entry.next() > offset && entry.base() < limit).toList();
    ByteBuffer batches =
        Batches.join(readable.stream().map(entry -> entry.batch.duplicate()).toArray(ByteBuffer[]::new));
    batches.limit(Math.min(batches.limit(), maxBytes));
    List<Fetched.Aborted> aborted = log.stream()
        .filter(entry -> entry.records != null && !isCommitted(entry.producerId)
            && markerOf(entry.producerId).filter(marker -> marker.base() >= offset).isPresent())
        .map(entry -> new Fetched.Aborted(entry.producerId, entry.base())).toList();
    return new Fetched(batches, aborted.reversed(), start, limit, highWatermark());
  }
}
