package io.ottla.broker.transaction;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/** The ids without an open transaction, in the order in which they expire or are evicted. Not thread-safe. */
final class IdleIds {
  private static final long PRODUCER_RETENTION_MS = TimeUnit.DAYS.toMillis(7);
  private static final long KEY_RETENTION_MS = TimeUnit.HOURS.toMillis(24);
  /** An atomic write without a key is kept only for the retries of the broker that runs it. */
  private static final long UNKEYED_RETENTION_MS = TimeUnit.MINUTES.toMillis(1);

  /** A user's producers and keys are separate, so that many keys do not evict the user's few producers. */
  private record Owner(String user, long retentionMs) {
    static Owner of(Transaction value) {
      AtomicWrite write = value.write();
      return new Owner(value.user(), write == null ? PRODUCER_RETENTION_MS
          : write.keyed() && value.state().isCommitted() ? KEY_RETENTION_MS : UNKEYED_RETENTION_MS);
    }
  }

  private static final class Ids {
    final SequencedMap<String, Transaction> oldestFirst = new LinkedHashMap<>();
    long bytes;

    Transaction oldest() {
      return oldestFirst.firstEntry().getValue();
    }
  }

  private final Map<Owner, Ids> owners = new LinkedHashMap<>();
  private long bytes;

  long bytes() {
    return bytes;
  }

  void add(Transaction value) {
    Ids ids = owners.computeIfAbsent(Owner.of(value), _ -> new Ids());
    ids.oldestFirst.put(value.id(), value);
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

  /** Returns the oldest id of the owner that uses the most memory. There must be at least one id. */
  String victim() {
    return Collections.max(owners.values(), Comparator.comparingLong(ids -> ids.bytes)).oldest().id();
  }

  List<String> expired(long nowMs) {
    List<String> expired = new ArrayList<>();
    owners.forEach((owner, ids) -> ids.oldestFirst.values().stream()
        .takeWhile(value -> nowMs - value.updatedMs() > owner.retentionMs()).forEach(value -> expired.add(value.id())));
    return expired;
  }
}
