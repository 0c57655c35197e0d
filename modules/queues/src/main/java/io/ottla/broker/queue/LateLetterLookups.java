package io.ottla.broker.queue;

import io.ottla.broker.queue.core.LateLetters;
import io.ottla.broker.queue.core.Lease;
import io.ottla.common.error.OttlaException;
import java.util.List;

/**
 * Polls the dead-letter topic for the idempotency keys of a queue's {@link LateLetters}, and settles the records whose
 * letters have arrived. A record can stay unreadable for longer than the topic keeps a key, and its retry would then
 * write a second letter. Thread-safe.
 */
final class LateLetterLookups {
  /** Well below the default of {@code idempotency.min.window.ms}. */
  private static final long INTERVAL_MS = 10_000;

  private final QueueStore store;
  private final QueueServices services;
  private final SingleTask passes;
  private volatile long dueMs = Long.MIN_VALUE;

  LateLetterLookups(QueueStore store, QueueServices services) {
    this.store = store;
    this.services = services;
    this.passes = new SingleTask(services.scheduler(), finished -> {
      lookUp();
      finished.run();
    });
  }

  void tick() {
    long nowMs = services.time().get().monotonicMs();
    if (nowMs >= dueMs) {
      dueMs = nowMs + INTERVAL_MS;
      if (!unsettled().isEmpty()) {
        passes.request();
      }
    }
  }

  private List<Lease> unsettled() {
    return QueueStore.uncommitted(store.run((state, _) -> state.letters().late().unsettled()));
  }

  private void lookUp() {
    String target = store.definition().settings().deadLetterTopic();
    if (target == null) {
      return;
    }
    try {
      for (Lease lease : unsettled()) {
        if (services.records().isWritten(target, DeadLetter.idempotencyKey(store.definition(), lease))) {
          store.change((state, _) -> state.letters().late().settle(lease));
        }
      }
    } catch (OttlaException e) {
      // The store is closed, or a leader is unavailable. The next pass repeats the lookups.
    }
  }
}
