package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.controller.control.Decision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks callers that wait for their decision to be committed and applied. If leadership is lost, a decision whose
 * records were appended but not committed fails with INDETERMINATE. A decision that appended nothing but was based on
 * uncommitted metadata fails with NOT_CONTROLLER. Used only on the Raft thread.
 */
final class PendingWrites {
  private final RuntimeObserver observer;
  private final Map<Long, Waiting<?>> uncommitted = new HashMap<>();
  private final Queue<AtIndex> committed = new PriorityQueue<>(Comparator.comparingLong(AtIndex::index));
  private final Queue<AtIndex> speculative = new PriorityQueue<>(Comparator.comparingLong(AtIndex::index));

  PendingWrites(RuntimeObserver observer) {
    this.observer = observer;
  }

  private record Waiting<R>(Decision.Result<R> result, CompletableFuture<R> future, long sinceNanos) {
    void succeed() {
      switch (result) {
        case Decision.Accepted<R>(R value) -> future.complete(value);
        case Decision.Rejected<R>(ErrorCode code, String message) ->
            future.completeExceptionally(new OttlaException(code, message));
      }
    }

    void fail(OttlaException why) {
      future.completeExceptionally(why);
    }
  }

  private record AtIndex(long index, Waiting<?> waiting) {}

  /** Registers a caller whose records have been appended, to be completed when they are committed and applied. */
  <R> void awaitCommit(long proposalId, Decision.Result<R> result, CompletableFuture<R> future) {
    uncommitted.put(proposalId, new Waiting<>(result, future, System.nanoTime()));
  }

  /**
   * Registers a caller whose request appends no records but whose result may depend on uncommitted metadata. The future
   * completes when the given index is applied.
   */
  <R> void awaitSpeculative(long index, Decision.Result<R> result, CompletableFuture<R> future) {
    speculative.add(new AtIndex(index, new Waiting<>(result, future, System.nanoTime())));
  }

  void committed(long proposalId, long index) {
    Waiting<?> waiting = uncommitted.remove(proposalId);
    if (waiting != null) {
      committed.add(new AtIndex(index, waiting));
    }
  }

  void indeterminate(long proposalId) {
    Waiting<?> waiting = uncommitted.remove(proposalId);
    if (waiting != null) {
      waiting.fail(new OttlaException(ErrorCode.INDETERMINATE,
          "leadership was lost after the change was appended; it may or may not take effect"));
    }
  }

  void applied(long index) {
    release(committed, index, true);
    release(speculative, index, false);
  }

  private void release(Queue<AtIndex> queue, long index, boolean measured) {
    while (true) {
      AtIndex first = queue.peek();
      if (first == null || first.index() > index) {
        return;
      }
      queue.remove();
      if (measured) {
        observer.committed(System.nanoTime() - first.waiting().sinceNanos());
      }
      first.waiting().succeed();
    }
  }

  /** Fails the requests whose results depend on uncommitted entries, because this controller has lost leadership. */
  void resigned() {
    List<AtIndex> all = new ArrayList<>(speculative);
    speculative.clear();
    all.forEach(one -> one.waiting().fail(ControllerLoop.notController()));
  }

  void abandon() {
    List<Long> ids = new ArrayList<>(uncommitted.keySet());
    ids.forEach(this::indeterminate);
    resigned();
    List<AtIndex> rest = new ArrayList<>(committed);
    committed.clear();
    rest.forEach(one -> one.waiting().succeed());
  }
}
