package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.record.ObjectSize;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import java.util.function.LongBinaryOperator;

/**
 * Plans the reads of a queue's topic, and leases the records that those reads have put into the {@link RecordCache}.
 * Without reading ahead, a worker that receives one record at a time would make the coordinator fetch a whole batch for
 * each. Not thread-safe.
 */
public final class ReadAhead {
  public static final int MAX_RECORDS = 4096;
  /** Limits the time of a read of copies, because the signature of each is verified. */
  private static final int MAX_COPIES = 1024;
  /** The cache is cleared at this age, so that a record is not delivered long after it was deleted from the topic. */
  static final long MAX_AGE_MS = 1_000;
  private static final int MIN_RECORDS = 64;
  private static final int MIN_READ_BYTES = 64 * 1024;
  static final int MAX_READ_BYTES = 2 * 1024 * 1024;
  /**
   * After a read that has found nothing to deliver, partitions with a backlog of blocked records are not read for this
   * time, while other records can be delivered. With more workers than keys, each acknowledgement would cause a read.
   */
  private static final long POLL_MS = 50;

  private final QueueState queue;
  private final RecordCache cache;
  private final Intake intake;
  /** The size of the next read in records. It doubles with each read, and halves while no read is needed. */
  private int window = MIN_RECORDS;
  private long readMs;
  private int firstToRead;
  private int lastServed = -1;
  /** The partitions take turns after a failed read, and always in an ordered queue, whose usual reads are rereads. */
  private int lastReread = -1;
  private int lastCopies = -1;
  private long nextPollMs = Long.MIN_VALUE;

  /**
   * A read of the topic, which the caller must execute and pass to {@link #apply}.
   *
   * @param offsets the start offset by partition, in the order in which to read the partitions
   * @param admits whether the read looks at new records; otherwise it fetches available records again
   * @param blocked whether a limit excludes a partition, which the caller must therefore check again later
   */
  public record Plan(int generation, SequencedMap<Integer, Long> offsets, int maxRecords, int maxBytes, boolean admits,
      boolean blocked) {
    /** Returns the plan for only some of its partitions. */
    public Plan only(IntPredicate partitions) {
      SequencedMap<Integer, Long> kept = new LinkedHashMap<>(offsets);
      kept.keySet().removeIf(number -> !partitions.test(number));
      return new Plan(generation, kept, maxRecords, maxBytes, admits, blocked);
    }
  }

  public ReadAhead(QueueState queue) {
    this.queue = queue;
    this.cache = new RecordCache(queue);
    this.intake = new Intake(queue, cache);
  }

  RecordCache cache() {
    return cache;
  }

  public long heapBytes() {
    return cache.heapBytes();
  }

  /** Clears the cache if it is too old or too large. */
  public void evict(Now now) {
    cache.evict(now);
  }

  /** Returns whether the filter has settled or failed any record since the last call. */
  public boolean takeFiltered() {
    return intake.takeFiltered();
  }

  /** Returns whether {@link #take} would reach one of these limits. */
  public boolean canFill(int maxRecords, long maxBytes) {
    if (!queue.delivers()) {
      return false;
    }
    cache.followFilter();
    int count = 0;
    long bytes = 0;
    for (QueuePartition partition : queue.active().values()) {
      Iterator<Entry> entries = partition.available().iterator();
      for (int free = partition.freeLeases(); free > 0 && entries.hasNext(); free--) {
        Record record = cache.get(entries.next());
        if (record == null) {
          break;
        }
        bytes += payloadBytes(record);
        if (++count >= maxRecords || bytes >= maxBytes) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Leases cached records, the lowest offsets of each partition first. Successive calls start at successive partitions.
   *
   * @param maxBytes the limit for keys and values, which the first record may exceed
   */
  public List<Message> take(long holder, int maxRecords, int maxBytes, int leaseMs, Now now) {
    if (!queue.delivers()) {
      return new ArrayList<>();
    }
    cache.followFilter();
    List<QueuePartition> order = new ArrayList<>(queue.active().tailMap(lastServed, false).values());
    order.addAll(queue.active().headMap(lastServed, true).values());
    List<Message> messages = new ArrayList<>();
    long bytes = 0;
    for (QueuePartition partition : order) {
      while (partition.freeLeases() > 0 && !partition.available().isEmpty()) {
        Entry entry = partition.available().first();
        Record record = cache.get(entry);
        if (record == null) {
          break;
        }
        bytes += payloadBytes(record);
        if (messages.size() == maxRecords || (bytes > maxBytes && !messages.isEmpty())) {
          return messages;
        }
        cache.remove(entry);
        messages.add(partition.deliveries().lease(entry, record, holder, leaseMs, now));
        lastServed = partition.number();
      }
    }
    return messages;
  }

  /** Plans a read of the available records that are not cached, for receivers that want this many records. */
  public Plan planReread(int demand) {
    return planReread(after(lastReread, queue.active().headMap(Copies.FIRST_PARTITION)), demand, MAX_RECORDS);
  }

  private static List<QueuePartition> after(int last, SortedMap<Integer, QueuePartition> partitions) {
    List<QueuePartition> order = new ArrayList<>(partitions.values());
    Collections.rotate(order, -(int) order.stream().filter(partition -> partition.number() <= last).count());
    return order;
  }

  /** Like {@link #planReread(int)}, for the {@link Copies} in the dead-letter topic. */
  public Plan planCopies(int demand) {
    return planReread(after(lastCopies, queue.active().tailMap(Copies.FIRST_PARTITION)), demand, MAX_COPIES);
  }

  private Plan planReread(Collection<QueuePartition> partitions, int demand, int limit) {
    SequencedMap<Integer, Long> offsets = new LinkedHashMap<>();
    long span = 0;
    for (QueuePartition partition : queue.delivers() ? partitions : List.<QueuePartition>of()) {
      List<Entry> missing = partition.available().stream().limit(Math.min(partition.freeLeases(), demand))
          .filter(entry -> cache.get(entry) == null).toList();
      Entry unknown = queue.order().firstUnknown(partition.number(), 0);
      if (unknown != null || (!missing.isEmpty() && partition.waitingForKey() > 0)) {
        offsets.put(partition.number(), (unknown != null ? unknown : missing.getFirst()).offset);
        span = Math.max(span, Math.max(window, demand));
      } else if (!missing.isEmpty()) {
        long first = missing.getFirst().offset;
        offsets.put(partition.number(), first);
        span += partition.available().tailSet(missing.getFirst()).stream().limit(Math.max(window, demand))
            .mapToLong(entry -> entry.offset - first + 1).filter(length -> length <= limit).max().orElse(1);
      }
    }
    return plan(offsets, (int) Math.min(span, limit), false, false);
  }

  /** Plans a read of new records from the partitions that have too few available ones. */
  public Plan planAdmission(int partitions, int demand, Now now) {
    window =
        Math.max(MIN_RECORDS, window >> Math.min(Integer.SIZE - 1, (now.monotonicMs() - readMs) / (MAX_AGE_MS / 4)));
    SequencedMap<Integer, Long> offsets = new LinkedHashMap<>();
    boolean blocked = false;
    int limit = Math.max(window, demand);
    boolean skipsBacklogs = now.monotonicMs() < nextPollMs && canFill(1, Long.MAX_VALUE);
    for (int i = 0; i < partitions && queue.delivers(); i++) {
      int number = (firstToRead + i) % partitions;
      QueuePartition partition = queue.existing(number);
      if (partition == null ? queue.mayGrow() : needsRecords(partition, demand, skipsBacklogs, now)) {
        offsets.put(number, queue.next(number));
        limit = partition == null ? limit : partition.pacing().limitRead(limit, now);
      } else {
        blocked = true;
      }
    }
    if (queue.order().isEnabled() && !skipsBacklogs && !offsets.isEmpty()) {
      nextPollMs = now.monotonicMs() + POLL_MS;
    }
    return plan(offsets, limit, true, blocked);
  }

  /** Plans a read of a partition's new records up to an offset, regardless of the demand and of a pause. */
  public Plan planAdmissionUpTo(int number, long lastOffset) {
    long next = queue.next(number);
    return plan(new LinkedHashMap<>(Map.of(number, next)), Math.clamp(lastOffset - next + 1, 1, MAX_RECORDS), true,
        false);
  }

  private boolean needsRecords(QueuePartition partition, int demand, boolean skipsBacklogs, Now now) {
    return partition.pacing().allowsRead(now) && !(skipsBacklogs && partition.pacing().hasBacklog())
        && partition.canAdmit() && !queue.order().holdsBack(partition.number())
        && queue.rules().deliverable(partition) < Math.min(partition.freeLeases(), demand);
  }

  private Plan plan(SequencedMap<Integer, Long> offsets, int maxRecords, boolean admits, boolean blocked) {
    return new Plan(queue.definition().generation(), offsets, maxRecords,
        Math.clamp(2 * cache.bytesPerRecord() * maxRecords, MIN_READ_BYTES, MAX_READ_BYTES), admits, blocked);
  }

  /**
   * Applies one partition's part of a read, and returns whether the read has made progress.
   *
   * @param read all records from the planned offset up to {@code reached}, in offset order
   * @param removed returns how many offsets of a range without records once had a record that a consumer could read
   */
  public boolean apply(Plan plan, int number, List<Record> read, long reached, FilterResults results,
      LongBinaryOperator removed, Now now) {
    long from = Objects.requireNonNull(plan.offsets().get(number));
    long next = Math.min(reached, results.untested());
    if (next <= from || plan.generation() != queue.definition().generation()
        || !queue.rules().isCurrentFilter(results.filter(), queue.definition().settings())) {
      return false;
    }
    List<Record> found = next == reached ? read : read.stream().filter(record -> record.offset() < next).toList();
    cache.beginRead(found, now);
    QueuePartition partition = queue.partition(number);
    if (!plan.admits()) {
      if (queue.order().isEnabled() && !Copies.areIn(number)) {
        lastReread = number;
        widen(found.size(), now);
      }
      intake.refill(partition, found, from, next, results, now);
      return true;
    }
    firstToRead = number + 1;
    widen(found.size(), now);
    int available = partition.available().size();
    int backlog = partition.waitingForKey();
    boolean complete = intake.admit(partition, found, next, results, removed, now);
    boolean deliverable = partition.available().size() > available;
    partition.pacing().onRead(!deliverable && partition.waitingForKey() > backlog && hasManyKeys(partition, from));
    if (deliverable) {
      nextPollMs = Long.MIN_VALUE;
    } else if (!complete) {
      partition.pacing().onStalled(now);
    }
    return true;
  }

  /** Follows a read that has failed in all partitions. Only the first one's error is known, so another must be next. */
  public void onFailed(Plan plan) {
    int first = plan.offsets().firstEntry().getKey();
    if (Copies.areIn(first)) {
      lastCopies = first;
    } else if (!plan.admits()) {
      lastReread = first;
    }
  }

  /** Follows a partition's read that the bucket has failed, and returns whether other records can now be read. */
  public boolean onUnreadable(Plan plan, int number, String reason, Now now) {
    if (plan.generation() != queue.definition().generation()) {
      return false;
    }
    long from = Objects.requireNonNull(plan.offsets().get(number));
    List<Entry> uncached = plan.admits() ? List.of() : queue.partition(number).available().stream()
        .filter(entry -> entry.offset >= from && cache.get(entry) == null).toList();
    return queue.unreadable().suspendAvailable(number, from, uncached, reason, now);
  }

  private static boolean hasManyKeys(QueuePartition partition, long from) {
    return partition.entriesFrom(from).stream().map(Entry::key).distinct().limit(KeyPacing.MANY_KEYS)
        .count() == KeyPacing.MANY_KEYS;
  }

  private void widen(int read, Now now) {
    readMs = now.monotonicMs();
    window = Math.min(MAX_RECORDS, window + read);
  }

  /** Returns the estimated heap size of a record. */
  public static long heapBytes(Record record) {
    return ObjectSize.of(payloadBytes(record), record.headers());
  }

  static long payloadBytes(Record record) {
    byte[] key = record.key();
    byte[] value = record.value();
    return (key == null ? 0L : key.length) + (value == null ? 0 : value.length);
  }
}
