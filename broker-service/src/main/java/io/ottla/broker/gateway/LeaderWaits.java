package io.ottla.broker.gateway;

import io.ottla.broker.partition.PartitionService;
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

  private final Map<Integer, CompletableFuture<?>> unanswered = new ConcurrentHashMap<>();

  private record Wait(int leader, UUID topicId, List<ReadPosition> ends) {}

  /** Returns a future that completes when the leader has new records, or after the timeout. */
  public CompletableFuture<Boolean> await(int leader, PartitionService access, UUID topicId, List<ReadPosition> ends,
      long maxWaitMs) {
    Wait wait = new Wait(leader, topicId, ends);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> shared = waits.putIfAbsent(wait, begun);
    if (shared != null) {
      return shared;
    }
    access.awaitNews(topicId, ends, maxWaitMs).whenComplete((news, failure) -> {
      waits.remove(wait, begun);
      begun.complete(true);
    });
    return begun;
  }

  /**
   * Marks a leader as slow until this overdue response arrives or fails. Meanwhile, other reads do not wait for that
   * leader.
   */
  public void markSlow(int leader, CompletableFuture<?> answer) {
    unanswered.put(leader, answer);
  }

  /** Returns whether a response of this leader is overdue. */
  public boolean isSlow(int leader) {
    CompletableFuture<?> answer = unanswered.get(leader);
    return answer != null && (!answer.isDone() || !unanswered.remove(leader, answer));
  }

  /** Returns the number of outstanding waits. Visible for testing. */
  int size() {
    return waits.size();
  }
}
