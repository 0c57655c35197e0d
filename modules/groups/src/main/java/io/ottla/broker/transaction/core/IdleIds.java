package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Now;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The ids without an open transaction, as a segmented LRU cache: each user has one queue for each {@link Kind} of id,
 * and the largest queue loses its oldest id first. A flood of one kind therefore evicts only ids of that kind. Not
 * thread-safe.
 */
final class IdleIds {
  /** An atomic write without a key is kept only for the retries of the broker that runs it. */
  private static final long UNKEYED_RETENTION_MS = TimeUnit.MINUTES.toMillis(1);
  /**
   * Reused ids are evicted only if they take this many times the memory of every other queue. The rest of the memory
   * lets new ids live long enough to be reused.
   */
  private static final int REUSED_WEIGHT = 8;

  private enum Kind {
    /** A producer's id that has had no transaction. */
    UNUSED,
    USED_ONCE,
    REUSED,
    /** The idempotency key of a committed atomic write. */
    KEY,
    /** An atomic write that has no key or was aborted. */
    UNKEYED;

    static Kind of(Transaction value) {
      AtomicWrite write = value.write();
      if (write != null) {
        return write.keyed() && value.state().isCommitted() ? KEY : UNKEYED;
      }
      return value.serial() == 0 ? UNUSED : value.serial() == 1 ? USED_ONCE : REUSED;
    }
  }

  private record Owner(String user, Kind kind) {
    static Owner of(Transaction value) {
      return new Owner(value.user(), Kind.of(value));
    }
  }

  /** @param sinceMs the monotonic time at which the id became idle or was loaded */
  private record Idle(Transaction value, long sinceMs) {}

  private static final class Ids {
    final Kind kind;
    final SequencedMap<String, Idle> oldestFirst = new LinkedHashMap<>();
    long bytes;

    Ids(Kind kind) {
      this.kind = kind;
    }

    Idle oldest() {
      return oldestFirst.firstEntry().getValue();
    }

    long weight() {
      return kind == Kind.REUSED ? bytes / REUSED_WEIGHT : bytes;
    }
  }

  private final IdRetention retention;
  private final Map<Owner, Ids> owners = new LinkedHashMap<>();
  private long bytes;

  IdleIds(IdRetention retention) {
    this.retention = retention;
  }

  long bytes() {
    return bytes;
  }

  void add(Transaction value, Now now) {
    Ids ids = owners.computeIfAbsent(Owner.of(value), owner -> new Ids(owner.kind()));
    ids.oldestFirst.put(value.id(), new Idle(value, now.monotonicMs()));
    ids.bytes += TransactionMemory.sizeOf(value);
    bytes += TransactionMemory.sizeOf(value);
  }

  void remove(Transaction value) {
    Ids ids = Objects.requireNonNull(owners.get(Owner.of(value)));
    ids.oldestFirst.remove(value.id());
    ids.bytes -= TransactionMemory.sizeOf(value);
    bytes -= TransactionMemory.sizeOf(value);
    if (ids.oldestFirst.isEmpty()) {
      owners.remove(Owner.of(value));
    }
  }

  static boolean isKey(Transaction value) {
    return Kind.of(value) == Kind.KEY;
  }

  /**
   * Returns the id to evict, or null if there is none. Keys within the minimum window are not evicted, and they
   * displace other ids only while another queue exceeds its part of the memory. There must be at least one id.
   *
   * @param shareBytes the memory to which all queues together are entitled
   */
  @Nullable
  String victim(long shareBytes, Now now) {
    Comparator<Ids> byWeight = Comparator.comparingLong(Ids::weight);
    Ids largest = Collections.max(owners.values(), byWeight);
    List<Ids> evictable = owners.values().stream().filter(ids -> mayEvict(ids, now)).toList();
    return evictable.stream().anyMatch(ids -> ids.equals(largest) || exceedsItsPart(ids, shareBytes))
        ? Collections.max(evictable, byWeight).oldest().value().id()
        : null;
  }

  /** The stored time can be wrong, so a key is also old enough if the monotonic clock shows that it is. */
  private boolean mayEvict(Ids ids, Now now) {
    Idle oldest = ids.oldest();
    return ids.kind != Kind.KEY || now.earliestMs() - oldest.value().updatedMs() >= retention.minKeyMs()
        || now.monotonicMs() - oldest.sinceMs() >= retention.minKeyMs();
  }

  private boolean exceedsItsPart(Ids ids, long shareBytes) {
    return ids.bytes > shareBytes / owners.size();
  }

  /** Returns whether a user's keys take more than an equal part of the memory. */
  boolean hasTooManyKeys(String user, long shareBytes) {
    Ids keys = owners.get(new Owner(user, Kind.KEY));
    return keys != null && exceedsItsPart(keys, shareBytes);
  }

  /** Returns the commit time of a user's oldest key, or {@link Long#MAX_VALUE} if the user has none. */
  long oldestKeyMs(String user) {
    Ids keys = owners.get(new Owner(user, Kind.KEY));
    return keys == null ? Long.MAX_VALUE : keys.oldest().value().updatedMs();
  }

  /** Returns the commit time of the oldest key, or {@link Long#MAX_VALUE} if there is none. */
  long oldestKeyMs() {
    return owners.values().stream().filter(ids -> ids.kind == Kind.KEY)
        .mapToLong(ids -> ids.oldest().value().updatedMs()).min().orElse(Long.MAX_VALUE);
  }

  List<String> expired(long nowMs) {
    List<String> expired = new ArrayList<>();
    owners.values().forEach(ids -> ids.oldestFirst.values().stream().map(Idle::value)
        .takeWhile(value -> nowMs - value.updatedMs() > retentionMs(ids.kind))
        .forEach(value -> expired.add(value.id())));
    return expired;
  }

  private long retentionMs(Kind kind) {
    return switch (kind) {
      case UNUSED, USED_ONCE, REUSED -> retention.producerMs();
      case KEY -> retention.keyMs();
      case UNKEYED -> Math.min(UNKEYED_RETENTION_MS, retention.keyMs());
    };
  }
}
