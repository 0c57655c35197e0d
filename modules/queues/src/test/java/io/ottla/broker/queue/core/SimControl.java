package io.ottla.broker.queue.core;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueCall.RecordPosition;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.SimTopics;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The operator of a {@link QueueSim}, who pauses the queue, cancels records and makes them due in half of the runs. It
 * checks that a paused queue leases nothing, that no leased record is changed, and that a cancellation is final.
 */
final class SimControl {
  private static final int RUNNING = -1;

  private final SimQueueBroker broker;
  private final String queue;
  private final Predicate<RecordPosition> isHeld;
  private final Consumer<String> violations;
  private final Random random;
  private final boolean active;
  /** By record, the number of requests to cancel it that have not been rejected. */
  private final Map<RecordPosition, Integer> cancels = new HashMap<>();
  private final Set<RecordPosition> cancelled = new HashSet<>();
  /** The records that a response has reported as cancelled by another request. */
  private final Set<RecordPosition> cancelledEarlier = new HashSet<>();
  private final Set<RecordPosition> madeDue = new HashSet<>();
  private int pauses;

  /** @param isHeld returns whether a worker has an unexpired lease on a record */
  SimControl(SimQueueBroker broker, String queue, long seed, Predicate<RecordPosition> isHeld,
      Consumer<String> violations) {
    this.broker = broker;
    this.queue = queue;
    this.isHeld = isHeld;
    this.violations = violations;
    this.random = new Random(seed * 31 + 7);
    this.active = (seed & 2) == 2;
  }

  private QueueDefinition definition() {
    return Objects.requireNonNull(broker.image().queues().get(queue));
  }

  /** Returns the completion of the request that this step has sent, if any. */
  CompletableFuture<?> step() {
    if (active && random.nextInt(definition().pausedNow() ? 25 : 200) == 0) {
      pauses++;
      broker.put(definition().pausing(!definition().pausedNow()));
    }
    if (!active || random.nextInt(12) > 0) {
      return CompletableFuture.completedFuture(true);
    }
    int partition = random.nextInt(SimQueueBroker.PARTITIONS);
    long end = broker.topics.offsets(SimTopics.WORK, partition).end();
    RecordPosition position =
        new RecordPosition(partition, Math.max(0, end - random.nextInt(random.nextBoolean() ? 8 : 100)));
    return change(random.nextInt(4) == 0 ? RecordAction.DUE : RecordAction.CANCEL, position);
  }

  private CompletableFuture<?> change(RecordAction action, RecordPosition position) {
    int count = action == RecordAction.CANCEL ? 1 : 0;
    cancels.merge(position, count, Integer::sum);
    if (action == RecordAction.DUE) {
      madeDue.add(position);
    }
    return broker.call(new QueueCall.ChangeRecord(QueueCall.Target.of(definition()), action, position))
        .thenApply(RecordAction.Response::result).thenAccept(result -> {
          if (result == RecordAction.Result.SETTLED && cancelled.contains(position)) {
            violations.accept(position + " is reported as not cancelled");
          } else if (result == RecordAction.Result.CANCELLED) {
            cancelledEarlier.add(position);
          }
          if (result != RecordAction.Result.DONE) {
            cancels.merge(position, -count, Integer::sum);
          } else if (action == RecordAction.CANCEL && isHeld.test(position)) {
            violations.accept(position + " is cancelled during its lease");
          } else if (action == RecordAction.CANCEL && !cancelled.add(position)) {
            violations.accept(position + " is cancelled twice");
          }
        });
  }

  void resume() {
    if (definition().pausedNow()) {
      pauses++;
      broker.put(definition().pausing(false));
    }
  }

  /** Identifies the current pause. */
  int pause() {
    return definition().pausedNow() ? pauses : RUNNING;
  }

  /** @param pause the {@link #pause} in which the request was sent */
  void leased(Lease lease, int pause) {
    if (pause != RUNNING && pause == pause()) {
      violations.accept(lease + " has started during a pause");
    }
    requireNotCancelled(lease.partition(), lease.offset(), "is delivered");
  }

  void requireNotCancelled(int partition, long offset, String event) {
    RecordPosition position = new RecordPosition(partition, offset);
    if (cancelled.contains(position) || cancelledEarlier.contains(position)) {
      violations.accept(position + " " + event + " after it was cancelled");
    }
  }

  boolean mayBeCancelled(int partition, long offset) {
    return cancels.getOrDefault(new RecordPosition(partition, offset), 0) > 0;
  }

  boolean mayBeDue(Lease lease) {
    return madeDue.contains(new RecordPosition(lease.partition(), lease.offset()));
  }

  /** Checks the queue's total, which can lack only the cancellations whose outcome is unknown. */
  void requireCounted(long total) {
    long most = cancels.values().stream().filter(count -> count > 0).count();
    if (total < cancelled.size() || total > most) {
      violations.accept(total + " records are counted as cancelled, but " + cancelled.size() + " to " + most + " are");
    }
  }
}
