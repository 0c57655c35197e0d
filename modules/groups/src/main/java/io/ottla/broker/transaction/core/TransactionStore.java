package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.ConnectionFence;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one coordinator, and the log that stores them. A decision is appended before it is applied.
 * Completions and removals are deferred until the next append or tick, which saves one replicated write for each
 * transaction; if they are lost, the next coordinator only repeats them. Not thread-safe.
 */
final class TransactionStore {
  /** @param offset the end offset of the record that stores the value, or its decision */
  private record Stored(Transaction value, long offset) {}

  /** An id that no transaction can have, so that a tombstone for it changes nothing. */
  private static final String NO_ID = "";

  private final StateLog log;
  private final TransactionMemory memory;
  private final int coordinators;
  private final Map<String, Stored> ids = new HashMap<>();
  /** The monotonic time at which each open transaction times out. */
  private final Map<String, Long> deadlines = new LinkedHashMap<>();
  private final IdleIds idle;
  private final ConnectionFence connections;
  private final Set<String> deferred = new LinkedHashSet<>();
  /** The ids whose stored value this version cannot parse. Their records are never replaced or deleted. */
  private final Set<String> unreadable = new TreeSet<>();
  private long endOffset;
  private long bytes;
  private long evicted;
  /** The latest commit time of an idempotency key that this or an earlier coordinator may have evicted, or 0. */
  private long evictedKeyMs;
  private boolean closed;

  TransactionStore(StateLog log, long endOffset, TransactionMemory memory, int coordinators) {
    this.log = log;
    this.endOffset = endOffset;
    this.memory = memory;
    this.coordinators = coordinators;
    this.idle = new IdleIds(memory.retention());
    this.connections = new ConnectionFence(memory::addConnections);
  }

  ConnectionFence connections() {
    return connections;
  }

  void restore(Collection<StateRecord> records, Now now) {
    connections.start(now);
    records.stream().flatMap(this::read)
        .sorted(Comparator.comparingLong(Transaction::updatedMs).thenComparing(Transaction::id)).toList()
        .forEach(value -> apply(value, endOffset, now));
    // The log does not show which keys were evicted, only that none was within the minimum window.
    evictedKeyMs = endOffset == 0 ? 0 : now.epochMs() - memory.retention().minKeyMs();
  }

  private Stream<Transaction> read(StateRecord record) {
    try {
      return Stream.of(TransactionRecordFormat.read(record));
    } catch (RecordReader.MalformedStateException e) {
      unreadable.add(TransactionRecordFormat.readId(record));
      return Stream.empty();
    }
  }

  Set<String> unreadable() {
    return Collections.unmodifiableSet(unreadable);
  }

  /**
   * @throws OttlaException if the id's value is unreadable. The error is retriable, because callers take any other
   *     rejection as proof that the transaction is not open.
   */
  @Nullable
  Transaction get(String id) {
    if (unreadable.contains(id)) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("The coordinator cannot read the stored state of the "
          + "transactional id. If a newer version wrote it, upgrade the brokers.");
    }
    Stored stored = ids.get(id);
    return stored == null ? null : stored.value();
  }

  /** Returns the offset that must be committed before the state of an id may be revealed. */
  long offsetOf(String id) {
    Stored stored = ids.get(id);
    return stored == null ? endOffset : stored.offset();
  }

  long endOffset() {
    return endOffset;
  }

  int size() {
    return ids.size();
  }

  /** Returns the estimated heap size of all ids. */
  long bytes() {
    return bytes;
  }

  Stream<Transaction> all() {
    return ids.values().stream().map(Stored::value);
  }

  List<Transaction> open() {
    return deadlines.keySet().stream().map(id -> Objects.requireNonNull(get(id))).toList();
  }

  boolean hasTimedOut(Transaction open, Now now) {
    return now.monotonicMs() >= Objects.requireNonNull(deadlines.get(open.id()));
  }

  /** Appends and applies a new state. If the append is rejected, nothing changes. */
  void put(Transaction value, Now now) {
    if (value.state() == TransactionState.ONGOING) {
      memory.admit(get(value.id()), value);
    }
    List<StateRecord> records = deferredRecords(value.id());
    records.add(TransactionRecordFormat.write(value.id(), value));
    append(records);
    apply(value, endOffset, now);
    evict(now);
  }

  /** Applies a state that follows from the stored one, and defers its record. */
  void putLater(Transaction value, Now now) {
    apply(value, offsetOf(value.id()), now);
    deferred.add(value.id());
  }

  /** Appends a record that has no effect, together with the deferred records. */
  void appendNoOp() {
    List<StateRecord> records = deferredRecords(null);
    records.add(TransactionRecordFormat.write(NO_ID, null));
    append(records);
  }

  /** Removes expired ids, and appends the deferred records. */
  void tick(Now now) {
    idle.expired(now.earliestMs()).forEach(this::removeLater);
    evict(now);
    if (!deferred.isEmpty()) {
      append(deferredRecords(null));
    }
  }

  /** Returns how many ids were removed before their time, for lack of memory. */
  long evicted() {
    return evicted;
  }

  /** Rejects a user's new idempotency key if it could only displace keys within the minimum window. */
  void admitKey(String user, Now now) {
    evict(now);
    if (memory.mustEvict(idle.bytes(), coordinators) && idle.hasTooManyKeys(user, memory.idleShare(coordinators))) {
      throw memory.rejectKey();
    }
  }

  /** Returns the current window: the store has every key that the user committed less than this long ago. */
  long keyWindowMs(String user, Now now) {
    long completeSinceMs = Math.min(evictedKeyMs, idle.oldestKeyMs(user));
    long keyMs = memory.retention().keyMs();
    return evictedKeyMs == 0 ? keyMs : Math.clamp(now.epochMs() - completeSinceMs, 1, keyMs);
  }

  /** Returns the commit time of the oldest idempotency key, or {@link Long#MAX_VALUE} if there is none. */
  long oldestKeyMs() {
    return idle.oldestKeyMs();
  }

  private void evict(Now now) {
    while (memory.mustEvict(idle.bytes(), coordinators)) {
      String id = idle.victim(memory.idleShare(coordinators), now);
      if (id == null) {
        return;
      }
      Transaction value = Objects.requireNonNull(get(id));
      if (IdleIds.isKey(value)) {
        evictedKeyMs = Math.max(evictedKeyMs, value.updatedMs());
      }
      removeLater(id);
      evicted++;
    }
  }

  private void removeLater(String id) {
    release(Objects.requireNonNull(ids.remove(id)).value());
    deferred.add(id);
  }

  private List<StateRecord> deferredRecords(@Nullable String superseded) {
    return deferred.stream().filter(id -> !id.equals(superseded)).map(id -> TransactionRecordFormat.write(id, get(id)))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private void append(List<StateRecord> records) {
    try {
      endOffset = log.append(records);
      deferred.clear();
    } catch (RuntimeException e) {
      if (!(e instanceof OttlaException rejected) || rejected.code().outcome() != Outcome.REFUSED) {
        close(); // the log may be ahead of this state
      }
      throw e;
    }
  }

  private void apply(Transaction value, long offset, Now now) {
    Stored before = ids.put(value.id(), new Stored(value, offset));
    if (before != null) {
      release(before.value());
    }
    bytes += memory.add(value, 1);
    if (value.state().isOpen()) {
      // After a failover, the wall clock determines the remaining time, but it cannot extend the timeout.
      long leftMs = Math.clamp(value.startMs() + value.timeoutMs() - now.epochMs(), 0, value.timeoutMs());
      deadlines.computeIfAbsent(value.id(), _ -> now.monotonicMs() + leftMs);
    } else {
      deadlines.remove(value.id());
      idle.add(value, now);
    }
  }

  private void release(Transaction value) {
    bytes += memory.add(value, -1);
    if (!value.state().isOpen()) {
      idle.remove(value);
    }
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
    all().forEach(this::release);
    ids.clear();
    connections.clear();
    deadlines.clear();
    deferred.clear();
  }
}
