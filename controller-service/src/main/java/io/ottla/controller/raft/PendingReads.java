package io.ottla.controller.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queue of linearizable reads (Raft's ReadIndex) that wait for a majority to confirm that this node was still the
 * leader after they arrived. One round of heartbeats confirms all reads that arrived before it.
 */
final class PendingReads {
  private final Deque<Pending> queue = new ArrayDeque<>();

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Adds a read, for which only replies to request ids from {@code firstRequestId} on confirm leadership. */
  void add(long readId, long readIndex, long firstRequestId) {
    queue.add(new Pending(readId, readIndex, firstRequestId));
  }

  /** Returns the lowest request id whose reply can confirm the oldest read, or {@link Long#MAX_VALUE} if none waits. */
  long oldestFirstRequestId() {
    Pending oldest = queue.peek();
    return oldest == null ? Long.MAX_VALUE : oldest.firstRequestId;
  }

  /** Removes the oldest read and reports it as ready. */
  void confirmOldest(List<RaftNotice> notices) {
    Pending oldest = queue.remove();
    notices.add(new RaftNotice.ReadReady(oldest.readId, oldest.readIndex));
  }

  void abandon(@Nullable ReplicaKey leader, List<RaftNotice> notices) {
    queue.forEach(pending -> notices.add(new RaftNotice.ReadRejected(pending.readId, leader)));
    queue.clear();
  }

  private record Pending(long readId, long readIndex, long firstRequestId) {}
}
