package io.ottla.broker.records.tail;

import io.ottla.broker.partition.ReadPosition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The outstanding long polls of one tail, one for each leader. A long poll stays open while its positions are
 * unchanged. Otherwise each page from a busy leader would add a callback to the shared long poll at an idle leader,
 * which holds its callbacks outside the memory budget until it ends. Not thread-safe.
 */
final class TailWaits {
  private final Function<List<ReadPosition>, CompletableFuture<Object>> longPoll;
  private final Map<List<ReadPosition>, CompletableFuture<Object>> open = new HashMap<>();
  private volatile CompletableFuture<Object> current = new CompletableFuture<>();

  /** @param longPoll returns a future that completes when there may be records at these positions */
  TailWaits(Function<List<ReadPosition>, CompletableFuture<Object>> longPoll) {
    this.longPoll = longPoll;
  }

  /** Returns a future that completes when there may be records at any of the positions. */
  CompletableFuture<Object> any(Collection<List<ReadPosition>> byLeader) {
    open.forEach((positions, poll) -> {
      if (!byLeader.contains(positions)) {
        poll.complete(true);
      }
    });
    CompletableFuture<Object> any = new CompletableFuture<>();
    current = any; // from here on, a long poll that completes is either replaced below or wakes the tail
    open.values().removeIf(CompletableFuture::isDone);
    for (List<ReadPosition> positions : byLeader) {
      if (!open.containsKey(positions)) {
        CompletableFuture<Object> poll = longPoll.apply(positions);
        open.put(positions, poll);
        var _ = poll.whenComplete((_, _) -> current.complete(true));
      }
    }
    return any;
  }

  /** Ends all long polls, so that {@link #any} starts new ones. */
  void clear() {
    open.values().forEach(poll -> poll.complete(true));
    open.clear();
  }
}
