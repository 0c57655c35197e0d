package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks pending linearizable reads. Each read first waits for leadership to be confirmed, and then for its read index
 * to be applied. Used only on the Raft thread.
 */
final class LinearizableReads {
  private final Map<Long, CompletableFuture<MetadataImage>> unconfirmed = new HashMap<>();
  private final Queue<Confirmed> confirmed = new PriorityQueue<>(Comparator.comparingLong(Confirmed::index));
  private long ids;

  private record Confirmed(long index, CompletableFuture<MetadataImage> future) {}

  long begin(CompletableFuture<MetadataImage> future) {
    unconfirmed.put(++ids, future);
    return ids;
  }

  void ready(long readId, long readIndex, MetadataImage committed) {
    CompletableFuture<MetadataImage> future = unconfirmed.remove(readId);
    if (future != null) {
      confirmed.add(new Confirmed(readIndex, future));
      applied(committed);
    }
  }

  void rejected(long readId) {
    CompletableFuture<MetadataImage> future = unconfirmed.remove(readId);
    if (future != null) {
      future.completeExceptionally(ControllerLoop.notController());
    }
  }

  /** Completes, with the given image, every confirmed read whose read index the image has reached. */
  void applied(MetadataImage committed) {
    for (Confirmed first = confirmed.peek(); first != null && first.index() <= committed.index(); first = confirmed
        .peek()) {
      confirmed.remove();
      first.future().complete(committed);
    }
  }

  void abandon() {
    unconfirmed.values().forEach(future -> future.completeExceptionally(ControllerLoop.notController()));
    unconfirmed.clear();
    confirmed.forEach(one -> one.future().completeExceptionally(ControllerLoop.notController()));
    confirmed.clear();
  }
}
