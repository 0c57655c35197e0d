package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of one queue: workers, a coordinator, its replicated log and the dead-letter topic. The faults
 * are failovers that lose any uncommitted suffix of the log, clock skew, lost responses, and workers that stall or
 * crash.
 */
final class QueueSim {
  private static final int STEPS = 1_500;
  private static final int PARTITIONS = 2;
  private static final int LEASE_MS = 1_000;
  private static final int MAX_DELIVERIES = 3;
  private static final int MAX_SKEW_MS = 1_000;

  enum Bug {
    NONE,
    LEASES_END_AT_FAILOVER,
    LEASES_FOLLOW_THE_NEW_WALL_CLOCK,
    ANY_RECEIPT_SETTLES,
    NO_DELIVERY_LIMIT,
    DELAY_IGNORED,
    RESPONSE_BEFORE_COMMIT,
    HEADER_BEFORE_PAGES,
    COPY_BEFORE_COMMIT,
    COPY_WITHOUT_KEY,
    SETTLED_BEFORE_COPY
  }

  /** What the workers and the dead-letter topic have seen of one record. */
  private static final class History {
    long deliverAtMs;
    int deliveries;
    long holder;
    long heldUntilMs;
    boolean ackSent;
    boolean rejectSent;
    boolean acknowledged;
    boolean rejected;
    @Nullable
    Lease deadLetter;
  }

  private record Position(int partition, long offset) {}

  private record Waiting(int endOffset, Runnable action) {}

  private final Random random;
  private final Bug bug;
  private final QueueFixture queue;
  private final Map<Position, History> histories = new LinkedHashMap<>();
  private final List<Message> held = new ArrayList<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private int committed;
  private int failovers;

  QueueSim(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    this.queue = new QueueFixture(PARTITIONS,
        new QueueSettings(LEASE_MS, MAX_DELIVERIES, List.of(random.nextLong(2) * 300), "dead", 1 + random.nextInt(60)),
        new QueueMemory(Long.MAX_VALUE / 2), new QueueRules() {
          @Override
          long restoredLeaseMs(Entry entry, Now now) {
            return switch (bug) {
              case LEASES_END_AT_FAILOVER -> 0;
              case LEASES_FOLLOW_THE_NEW_WALL_CLOCK -> Math.clamp(entry.untilMs - now.epochMs(), 0, entry.leaseMs);
              default -> super.restoredLeaseMs(entry, now);
            };
          }

          @Override
          boolean isHolder(Entry entry, long holder) {
            return bug == Bug.ANY_RECEIPT_SETTLES || super.isHolder(entry, holder);
          }

          @Override
          boolean isExhausted(Entry entry, QueueSettings settings) {
            return bug != Bug.NO_DELIVERY_LIMIT && super.isExhausted(entry, settings);
          }

          @Override
          boolean isDue(long deliverAtMs, Now now) {
            return bug == Bug.DELAY_IGNORED || super.isDue(deliverAtMs, now);
          }
        });
  }

  /** Runs the faults, then drains the queue without faults, and returns a summary of what has happened. */
  Summary run() {
    for (int step = 0; step < STEPS; step++) {
      int choice = random.nextInt(100);
      if (choice < 8) {
        produce();
      } else if (choice < 28) {
        receive(random.nextInt(10) > 0);
      } else if (choice < 63) {
        work();
      } else if (choice < 78) {
        commit(committed + random.nextInt(queue.log.size() - committed + 1));
      } else if (choice < 86) {
        copyDeadLetters(random.nextBoolean());
      } else if (choice < 97) {
        queue.timeMs += random.nextInt(250);
      } else {
        failOver();
      }
    }
    drain();
    histories.forEach((position, history) -> {
      check(history.ackSent || history.deadLetter != null, position, "is lost");
      check(!history.rejected || history.deadLetter != null, position, "was rejected but has no dead letter");
    });
    return new Summary(histories.values().stream().filter(history -> history.acknowledged).count(),
        histories.values().stream().filter(history -> history.deadLetter != null).count(), failovers);
  }

  record Summary(long acknowledged, long deadLetters, int failovers) {}

  private static void check(boolean holds, Position position, String violation) {
    if (!holds) {
      throw new AssertionError(position + " " + violation);
    }
  }

  private static Position position(Lease lease) {
    return new Position(lease.partition(), lease.offset());
  }

  private History history(Lease lease) {
    return Objects.requireNonNull(histories.get(position(lease)));
  }

  private void produce() {
    int partition = random.nextInt(PARTITIONS);
    for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 40 : 4); left > 0; left--) {
      History history = new History();
      history.deliverAtMs = random.nextInt(5) == 0 ? queue.timeMs + random.nextInt(3_000) : 0;
      long offset = queue.produce(partition, DeliverAt.header(history.deliverAtMs));
      if (random.nextInt(15) == 0) {
        queue.topic.get(partition).remove(offset); // an offset without a record
      } else {
        histories.put(new Position(partition, offset), history);
      }
    }
  }

  /** Appends the changes, and runs the action when they are committed. */
  private void afterCommit(boolean waits, Runnable action) {
    List<StateRecord> changes = queue.state.takeChanges();
    queue.log.addAll(bug == Bug.HEADER_BEFORE_PAGES ? changes.reversed() : changes);
    if (waits) {
      waiting.add(new Waiting(queue.log.size(), action));
    } else {
      action.run();
    }
  }

  private void commit(int offset) {
    committed = offset;
    while (!waiting.isEmpty() && waiting.peek().endOffset() <= committed) {
      waiting.remove().action().run();
    }
  }

  private void failOver() {
    failovers++;
    queue.log.subList(committed + random.nextInt(queue.log.size() - committed + 1), queue.log.size()).clear();
    waiting.clear();
    queue.skewMs = random.nextInt(-MAX_SKEW_MS, MAX_SKEW_MS);
    queue.load();
  }

  private void receive(boolean arrives) {
    List<Message> messages = queue.receive(1 + random.nextInt(5));
    long leasedMs = queue.timeMs;
    messages.forEach(message -> check(history(message.lease()).deliverAtMs <= leasedMs + MAX_SKEW_MS,
        position(message.lease()), "is delivered too early"));
    afterCommit(bug != Bug.RESPONSE_BEFORE_COMMIT, () -> {
      if (arrives) {
        messages.forEach(message -> deliver(message, leasedMs));
      }
    });
  }

  private void deliver(Message message, long leasedMs) {
    History history = history(message.lease());
    Position position = position(message.lease());
    check(leasedMs >= history.heldUntilMs, position, "is held by two workers");
    check(!history.acknowledged && !history.rejected && history.deadLetter == null, position,
        "is delivered after it was settled");
    check(message.deliveryCount() > history.deliveries, position, "repeats a delivery count");
    check(message.deliveryCount() <= MAX_DELIVERIES, position, "exceeds the delivery limit");
    history.deliveries = message.deliveryCount();
    history.holder = message.lease().holder();
    history.heldUntilMs = leasedMs + LEASE_MS;
    held.add(message);
  }

  private void work() {
    if (!held.isEmpty()) {
      Message message = held.remove(random.nextInt(held.size()));
      int choice = random.nextInt(10);
      if (choice > 0) { // otherwise the worker has crashed
        settle(message, choice < 6 ? Settlement.Action.ACK
            : choice < 8 ? Settlement.Action.RELEASE
                : choice < 9 ? Settlement.Action.REJECT : Settlement.Action.EXTEND);
      }
    }
  }

  private void settle(Message message, Settlement.Action action) {
    History history = history(message.lease());
    long sentMs = queue.timeMs;
    boolean inLease = history.holder == message.lease().holder() && sentMs < history.heldUntilMs;
    history.ackSent |= action == Settlement.Action.ACK;
    history.rejectSent |= action == Settlement.Action.REJECT;
    if (history.holder == message.lease().holder() && action != Settlement.Action.EXTEND) {
      history.heldUntilMs = 0;
    }
    boolean accepted = queue.settle(message, action) != QueuePartition.LOST;
    check(accepted || !inLease, position(message.lease()), "has lost its lease early");
    afterCommit(bug != Bug.RESPONSE_BEFORE_COMMIT, () -> {
      history.acknowledged |= inLease && action == Settlement.Action.ACK;
      history.rejected |= inLease && action == Settlement.Action.REJECT;
      check(!history.acknowledged || history.deadLetter == null, position(message.lease()), "is acknowledged and dead");
      if (accepted && action == Settlement.Action.EXTEND) {
        history.heldUntilMs = history.holder == message.lease().holder() ? sentMs + LEASE_MS : history.heldUntilMs;
        held.add(message);
      }
    });
  }

  /** @param settles false if the coordinator does not learn that the copies were written */
  private void copyDeadLetters(boolean settles) {
    queue.state.expire(queue.now());
    List<DeadRecord> dying = queue.state.dying(5);
    if (bug == Bug.SETTLED_BEFORE_COPY) {
      dying.forEach(dead -> queue.state.copied(dead.lease()));
    }
    afterCommit(bug != Bug.COPY_BEFORE_COMMIT, () -> dying.forEach(dead -> {
      copy(dead);
      if (settles) {
        queue.state.copied(dead.lease());
      }
    }));
  }

  private void copy(DeadRecord dead) {
    History history = history(dead.lease());
    Position position = position(dead.lease());
    if (bug == Bug.COPY_WITHOUT_KEY || !dead.lease().equals(history.deadLetter)) {
      check(history.deadLetter == null, position, "has two dead letters");
      check(!history.acknowledged, position, "is acknowledged and dead");
      check(dead.rejected() ? history.rejectSent : dead.deliveryCount() == MAX_DELIVERIES, position,
          "is dead without a cause");
      history.deadLetter = dead.lease();
    }
  }

  private void drain() {
    for (int round = 0; !isEmpty(); round++) {
      check(round < 10_000, new Position(0, queue.state.start(0)), "or another record is never settled");
      receive(true);
      copyDeadLetters(true);
      commit(queue.log.size());
      while (!held.isEmpty()) {
        settle(held.removeLast(), Settlement.Action.ACK);
      }
      queue.timeMs += 50;
    }
    commit(queue.log.size());
  }

  private boolean isEmpty() {
    QueueCounts counts = queue.counts();
    return counts.available() + counts.leased() + counts.delayed() + counts.dying() == 0;
  }
}
