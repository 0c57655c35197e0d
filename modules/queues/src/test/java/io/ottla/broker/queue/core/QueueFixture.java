package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A queue with its topic and its state log in memory. */
final class QueueFixture {
  static final int LEASE_MS = 10_000;
  static final QueueSettings SETTINGS = new QueueSettings(LEASE_MS, 3, List.of(0L), "dead", 2000);

  final List<NavigableMap<Long, Record>> topic = new ArrayList<>();
  final List<StateRecord> log = new ArrayList<>();
  final QueueMemory memory;
  private final long[] ends;
  QueueState state;
  ReadAhead cache;
  /** The true time. */
  long timeMs = 1_000_000_000;
  /** The lead of the current coordinator's wall clock. */
  long skewMs;
  /** How far record timestamps are ahead of the clock, as after a backward jump. */
  long timestampLeadMs;
  int reads;
  /** The reads that have returned records. */
  int fullReads;
  private long monotonicOriginMs;
  private long holders;

  QueueFixture(int partitions, QueueSettings settings) {
    this(partitions, settings, new QueueMemory(Long.MAX_VALUE / 2));
  }

  QueueFixture(int partitions, QueueSettings settings, QueueMemory memory) {
    this.memory = memory;
    this.ends = new long[partitions];
    IntStream.range(0, partitions).forEach(_ -> topic.add(new TreeMap<>()));
    state = new QueueState(
        new QueueDefinition("q", new UUID(1, 1), 1, new UUID(2, 2), 0, "earliest", 0, List.of(), settings, null),
        memory, new QueueRules());
    cache = new ReadAhead(state);
  }

  Now now() {
    long wallMs = timeMs + skewMs;
    return new Now(timeMs - monotonicOriginMs, wallMs + timestampLeadMs, wallMs, wallMs);
  }

  /** Appends a record, and returns its offset. */
  long produce(int partition, Header... headers) {
    return produceKeyed(partition, null, headers);
  }

  long produceKeyed(int partition, @Nullable String key, Header... headers) {
    long offset = ends[partition]++;
    topic.get(partition).put(offset,
        new Record(offset, timeMs, key == null ? null : key.getBytes(UTF_8), new byte[10], List.of(headers)));
    return offset;
  }

  void produceMany(int partition, int count, Header... headers) {
    IntStream.range(0, count).forEach(_ -> produce(partition, headers));
  }

  /** Reads as a coordinator does until records are ready or nothing is left, and leases them. */
  List<Message> receive(int maxRecords) {
    state.expire(now());
    cache.evict(now());
    boolean progress = !cache.canFill(maxRecords, Long.MAX_VALUE);
    while (progress) {
      progress = read(cache.planReread(maxRecords));
      progress |= read(cache.planAdmission(topic.size(), maxRecords, now()));
      progress &= !cache.canFill(1, Long.MAX_VALUE);
    }
    return cache.take(++holders, maxRecords, Integer.MAX_VALUE, state.definition().settings().leaseMs(), now());
  }

  boolean read(ReadAhead.Plan plan) {
    reads += plan.offsets().isEmpty() ? 0 : 1;
    boolean progress = false;
    int left = plan.maxRecords();
    for (Map.Entry<Integer, Long> from : plan.offsets().entrySet()) {
      NavigableMap<Long, Record> records = topic.get(from.getKey());
      List<Record> found = new ArrayList<>(); // a stream would first count the whole tail
      for (var tail = records.tailMap(from.getValue()).values().iterator(); tail.hasNext() && found.size() < left;) {
        found.add(tail.next());
      }
      left -= found.size();
      Long omitted = records.ceilingKey(found.isEmpty() ? from.getValue() : found.getLast().offset() + 1);
      progress |= cache.apply(plan, from.getKey(), found, omitted == null ? ends[from.getKey()] : omitted,
          FilterResults.UNFILTERED, (first, end) -> end - first, now());
    }
    fullReads += left < plan.maxRecords() ? 1 : 0;
    return progress;
  }

  long settle(Message message, Settlement.Action action) {
    return state.settle(message.lease(), new Settlement(action, Settlement.DEFAULT, "reason"), now());
  }

  QueueCounts counts() {
    return IntStream.range(0, ends.length).mapToObj(number -> state.counts(number, ends[number]))
        .reduce(QueueCounts.ZERO, QueueCounts::plus);
  }

  void flush() {
    log.addAll(state.takeChanges());
  }

  /** Returns the log as compaction leaves it. */
  Collection<StateRecord> compacted() {
    Map<Opaque, StateRecord> latest = new HashMap<>();
    log.forEach(record -> latest.put(new Opaque(record.key()), record));
    return latest.values().stream().filter(record -> record.value() != null).toList();
  }

  /** Starts a new coordinator, with its own monotonic clock, from the log. */
  void load() {
    monotonicOriginMs += 777_777;
    state.close();
    state = new QueueState(state.definition(), memory, new QueueRules());
    state.restore(compacted(), now());
    cache = new ReadAhead(state);
  }

  void failOver() {
    flush();
    load();
  }
}
