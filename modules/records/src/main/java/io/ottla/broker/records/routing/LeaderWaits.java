package io.ottla.broker.records.routing;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.PartitionReader;
import io.ottla.broker.partition.ReadPosition;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Coalesces long polls: all consumers at the same offsets share one wait at a leader. A consumer whose poll ended for
 * another reason joins the outstanding wait again, so idle leaders get few requests. The class also tracks unresponsive
 * leaders. Thread-safe.
 */
public final class LeaderWaits {
  private final Map<Wait, CompletableFuture<Boolean>> waits = new ConcurrentHashMap<>();

  private final Map<Integer, CompletableFuture<?>> overdue = new ConcurrentHashMap<>();

  private record Wait(int leader, UUID topicId, List<ReadPosition> ends, Isolation isolation) {}

  /** Returns a future that completes when the leader has new records, or after the timeout. */
  public CompletableFuture<Boolean> await(int leader, PartitionReader access, UUID topicId, List<ReadPosition> ends,
      Isolation isolation, long maxWaitMs) {
    Wait wait = new Wait(leader, topicId, ends, isolation);
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    CompletableFuture<Boolean> shared = waits.putIfAbsent(wait, created);
    if (shared != null) {
      return shared;
    }
    access.awaitRecords(topicId, ends, isolation, maxWaitMs).whenComplete((hasRecords, failure) -> {
      waits.remove(wait, created);
      created.complete(true);
    });
    return created;
  }

  /** Marks a leader as slow, so that other reads skip it until this overdue response arrives or fails. */
  public void markSlow(int leader, CompletableFuture<?> response) {
    overdue.put(leader, response);
  }

  /** Returns whether a response of this leader is overdue. */
  public boolean isSlow(int leader) {
    CompletableFuture<?> response = overdue.get(leader);
    return response != null && (!response.isDone() || !overdue.remove(leader, response));
  }

  /** Returns the number of outstanding waits. Visible for testing. */
  int size() {
    return waits.size();
  }
}
