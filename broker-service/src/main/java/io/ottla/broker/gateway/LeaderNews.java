package io.ottla.broker.gateway;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadPosition;

/**
 * Waits for news of partitions, one at a leader for all readers that stand at the same offsets. A reader whose wait
 * ended elsewhere comes back soon and finds the old one here, so that quiet leaders are not asked again and again. Also
 * knows which leaders do not answer. Any thread.
 */
final class LeaderNews {
  private final Map<Wait, CompletableFuture<Boolean>> waits = new ConcurrentHashMap<>();

  private final Map<Integer, CompletableFuture<?>> unanswered = new ConcurrentHashMap<>();

  private record Wait(int leader, UUID topicId, List<ReadPosition> ends) {}

  /** Completes when the leader has news, or at the latest after that time. */
  CompletableFuture<Boolean> await(int leader, PartitionService access, UUID topicId, List<ReadPosition> ends,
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
   * A leader takes long over this answer. Until it comes, or is given up, no other reader needs to wait for that
   * leader.
   */
  void markSlow(int leader, CompletableFuture<?> answer) {
    unanswered.put(leader, answer);
  }

  /** Whether a leader owes an answer for long. */
  boolean isSlow(int leader) {
    CompletableFuture<?> answer = unanswered.get(leader);
    return answer != null && (!answer.isDone() || !unanswered.remove(leader, answer));
  }

  /** Number of waits at leaders; for tests. */
  int size() {
    return waits.size();
  }
}
