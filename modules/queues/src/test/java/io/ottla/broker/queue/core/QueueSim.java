package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.SimRetention;
import io.ottla.broker.queue.SimStateLog;
import io.ottla.broker.queue.SimTopics;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of one queue: workers, the production coordinator on its runtime, its replicated log and the
 * dead-letter topic. The faults are failovers that lose any uncommitted suffix of the log, appends and commits with an
 * unknown outcome, clock skew, tasks that run late and in any order, lost responses, workers that stall or crash,
 * and an owner whose permissions are revoked. Retention and compaction run on the queue's topic meanwhile. In
 * half of the runs the queue is ordered by key; {@link OrderSim} adds redrives and seeks. {@link SimControl}
 * pauses the queue and cancels records.
 */
final class QueueSim {
  private static final int STEPS = 1_500;
  private static final int LEASE_MS = 1_000;
  private static final int MAX_DELIVERIES = 3;
  private static final int MAX_SKEW_MS = 1_000;
  private static final Set<ErrorCode> EXPECTED = Set.of(ErrorCode.NOT_COORDINATOR, ErrorCode.INDETERMINATE);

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
    OWNER_CHECKED_ONCE,
    UNKNOWN_POSITION_RELEASES,
    POSITION_BEFORE_COMMIT,
    SETTLED_BEFORE_COPY,
    PAUSE_IGNORED,
    LEASED_RECORD_IS_CANCELLED,
    CANCELLATION_BEFORE_COMMIT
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
    /** Whether the record was removed from the topic after its grace period, so that it may be lost. */
    boolean expired;
    /** The guard of the produce request that has written the dead letter. */
    @Nullable
    ProduceGuard deadLetter;
  }

  private record Position(int partition, long offset) {}

  private final Random random;
  private final Bug bug;
  private final SimQueueBroker broker;
  private final SimStateLog log;
  private final SimOwner owner;
  private final SimRetention retention;
  private final SimKeys keys;
  private final SimControl control;
  private final OrderChecker order = new OrderChecker(description -> check(false, description));
  private final QueueCall.Target queue;
  private final Map<Position, History> histories = new LinkedHashMap<>();
  private final List<Message> held = new ArrayList<>();
  /** The copies that were acknowledged before they were written, which only an injected bug causes. */
  private final List<ProduceCommand> unwritten = new ArrayList<>();
  /** The first violation. The coordinator's futures would swallow an error that is thrown in their callbacks. */
  private @Nullable Throwable violation;
  private boolean faults = true;
  private long skewMs;
  private long holders;
  private int failovers;
  private int removedEarly;
  /** The expired offsets without a record. A queue that has not read them cannot tell them from lost records. */
  private int expiredMarkers;

  QueueSim(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    this.broker = new SimQueueBroker(new QueueRules() {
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
      boolean isPaused(QueueDefinition definition) {
        return bug != Bug.PAUSE_IGNORED && super.isPaused(definition);
      }

      @Override
      boolean isInUse(Entry entry) {
        return bug != Bug.LEASED_RECORD_IS_CANCELLED && super.isInUse(entry);
      }

      @Override
      boolean isDue(long deliverAtMs, Now now) {
        return bug == Bug.DELAY_IGNORED || super.isDue(deliverAtMs, now);
      }
    }, SimOwner.check(bug));
    this.queue = broker.create("q", new QueueSettings(LEASE_MS, MAX_DELIVERIES, List.of(random.nextLong(2) * 300),
        SimTopics.DEAD, 1 + random.nextInt(60)));
    this.owner = new SimOwner(broker, queue.name(), seed);
    this.retention = new SimRetention(broker, seed, bug == Bug.UNKNOWN_POSITION_RELEASES);
    this.keys = new SimKeys(broker, queue.name(), order, seed);
    this.control = new SimControl(broker, queue.name(), seed, this::isHeld, description -> check(false, description));
    this.log = broker.log;
    log.order = batch -> bug == Bug.HEADER_BEFORE_PAGES ? batch.reversed() : batch;
    log.skipsWait = () -> (bug == Bug.RESPONSE_BEFORE_COMMIT && !isCopying())
        || (bug == Bug.CANCELLATION_BEFORE_COMMIT && isIn("RecordChange"))
        || (bug == Bug.COPY_BEFORE_COMMIT && isCopying())
        || (bug == Bug.POSITION_BEFORE_COMMIT && isInCall("lowerToPositions"));
    broker.topics.producer = this::produceDeadLetter;
  }

  /** Returns whether the caller is the dead-letter writer, which waits at the same port as the responses. */
  private static boolean isCopying() {
    return isIn("DeadLetterWriter");
  }

  private static boolean isIn(String type) {
    return StackWalker.getInstance().walk(all -> all.anyMatch(frame -> frame.getClassName().endsWith("." + type)));
  }

  private static boolean isInCall(String method) {
    return StackWalker.getInstance().walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
  }

  /** Runs the faults, then drains the queue without faults, and returns a summary of what has happened. */
  Summary run() {
    broker.round();
    broker.runTasks();
    broker.counts(); // as the response to PUT does
    for (int step = 0; step < STEPS; step++) {
      owner.step();
      keys.step();
      onResponse(control.step(), _ -> {});
      retention.step().forEach(this::removed);
      int choice = random.nextInt(100);
      if (choice < 8) {
        produce();
      } else if (choice < 28) {
        receive(random.nextInt(10) > 0);
      } else if (choice < 63) {
        work();
      } else if (choice < 78) {
        log.commit(random.nextInt(log.uncommitted() + 1));
      } else if (choice < 85) {
        broker.round();
      } else if (choice < 86) {
        failAppendOrCommit();
      } else if (choice < 97) {
        broker.timeMs += random.nextInt(250);
      } else {
        failOver();
      }
      for (int left = random.nextInt(4); left > 0; left--) {
        broker.runTask(random::nextInt);
      }
      requireNoViolation();
    }
    drain();
    histories.forEach((position, history) -> {
      check(mayBeSettled(position, history) || history.deadLetter != null || history.expired, position, "is lost");
      check(!history.rejected || history.deadLetter != null || history.expired, position,
          "was rejected but has no dead letter");
    });
    control.requireCounted(broker.counts().getFirst().cancelled());
    requireNoViolation();
    return new Summary(histories.values().stream().filter(history -> history.acknowledged).count(),
        histories.values().stream().filter(history -> history.deadLetter != null).count(), owner.revocations(),
        failovers, removedEarly, countedAsLost());
  }

  private void removed(SimRetention.Removal removal) {
    Position position = new Position(removal.partition(), removal.offset());
    order.removed(removal.partition(), removal.offset());
    History history = histories.get(position);
    if (history == null) {
      expiredMarkers += removal.expired() ? 1 : 0;
      return;
    }
    history.expired = removal.expired();
    removedEarly += removal.expired() ? 0 : 1;
    check(history.expired || mayBeSettled(position, history) || history.deadLetter != null, position,
        "is removed within its grace period");
  }

  private boolean mayBeSettled(Position position, History history) {
    return history.ackSent || control.mayBeCancelled(position.partition(), position.offset());
  }

  private boolean isHeld(QueueCall.RecordPosition record) {
    History history = histories.get(new Position(record.partition(), record.offset()));
    return history != null && history.heldUntilMs > broker.timeMs;
  }

  /** Checks the queue's count. If a response was lost, only the queue knows whether the record was settled. */
  private long countedAsLost() {
    long counted = broker.counts().getFirst().lost();
    long least = histories.entrySet().stream().filter(one -> one.getValue().deadLetter == null
        && (one.getValue().rejected || !mayBeSettled(one.getKey(), one.getValue()))).count();
    long most =
        expiredMarkers
            + histories.values().stream().filter(history -> history.expired && !history.acknowledged).count();
    if (counted < least || counted > most) {
      throw new AssertionError(counted + " records are counted as lost, but " + least + " to " + most + " are lost");
    }
    return counted;
  }

  record Summary(long acknowledged, long deadLetters, int revocations, int failovers, int removedEarly, long lost) {}

  private void check(boolean holds, Position position, String description) {
    if (!holds) {
      check(false, position + " " + description);
    }
  }

  private void check(boolean holds, String description) {
    if (!holds && violation == null) {
      violation = new AssertionError(description);
    }
  }

  private void requireNoViolation() {
    if (violation != null) {
      throw new AssertionError(violation.getMessage(), violation);
    }
  }

  /** Passes on a successful response. The faults can cause only retriable errors and unknown outcomes. */
  private <A> void onResponse(CompletableFuture<A> response, Consumer<A> action) {
    response.thenAccept(action).exceptionally(failure -> {
      if (violation == null && !(failure.getCause() instanceof OttlaException e && EXPECTED.contains(e.code()))) {
        violation = failure;
      }
      return null;
    });
  }

  private static Position position(Lease lease) {
    return new Position(lease.partition(), lease.offset());
  }

  private History history(Lease lease) {
    return Objects.requireNonNull(histories.get(position(lease)));
  }

  private void produce() {
    int partition = random.nextInt(SimQueueBroker.PARTITIONS);
    for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 40 : 4); left > 0; left--) {
      History history = new History();
      history.deliverAtMs = random.nextInt(5) == 0 ? broker.timeMs + random.nextInt(3_000) : 0;
      long offset = broker.topics.appendKeyed(partition, keys.next(), DeliverAt.header(history.deliverAtMs));
      boolean visible = random.nextInt(15) > 0;
      retention.appended(partition, offset, visible);
      if (visible) {
        histories.put(new Position(partition, offset), history);
      } else {
        broker.topics.hide(partition, offset);
      }
    }
  }

  private void failAppendOrCommit() {
    if (random.nextInt(4) == 0) {
      log.failsNextAppend = true;
    } else {
      log.failWaits();
    }
  }

  private void failOver() {
    failovers++;
    unwritten.clear();
    skewMs = random.nextInt(-MAX_SKEW_MS, MAX_SKEW_MS);
    broker.failOver(random.nextInt(log.uncommitted() + 1), skewMs, random.nextBoolean());
    broker.round();
  }

  private void receive(boolean arrives) {
    long holder = ++holders;
    long coordinatorSkewMs = skewMs;
    int period = order.period();
    int pause = control.pause();
    QueueCall.Target current = QueueCall.Target.of(Objects.requireNonNull(broker.image().queues().get(queue.name())));
    onResponse(broker.call(new QueueCall.Receive(current, holder, 1 + random.nextInt(5), Integer.MAX_VALUE, 0,
        random.nextLong(2) * 500, broker.brokerId(), List.of())), received -> {
          for (Message message : received.messages()) {
            long leasedMs = message.leaseExpiresAtMs() - coordinatorSkewMs - LEASE_MS;
            check(history(message.lease()).deliverAtMs <= leasedMs + MAX_SKEW_MS || control.mayBeDue(message.lease()),
                position(message.lease()), "is delivered too early");
            control.leased(message.lease(), pause);
            if (arrives) {
              deliver(message, leasedMs);
              order.delivered(message, period, leasedMs, leasedMs + LEASE_MS);
            }
          }
          if (!arrives && random.nextBoolean()) { // the client's broker has noticed that the response is lost
            onResponse(broker.call(new QueueCall.Cancel(queue, List.of(holder))), _ -> {});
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
    CompletableFuture<QueueCall.Settled> response = broker.call(
        new QueueCall.Settle(queue, List.of(message.lease()), new Settlement(action, Settlement.DEFAULT, "reason")));
    if (response.isCompletedExceptionally() && response.exceptionNow() instanceof OttlaException e
        && e.code() == ErrorCode.NOT_COORDINATOR) {
      held.add(message); // the request had no effect, so the worker still holds the record
      return;
    }
    History history = history(message.lease());
    long sentMs = broker.timeMs;
    boolean inLease = history.holder == message.lease().holder() && sentMs < history.heldUntilMs;
    history.ackSent |= action == Settlement.Action.ACK;
    history.rejectSent |= action == Settlement.Action.REJECT;
    if (history.holder == message.lease().holder() && action != Settlement.Action.EXTEND) {
      history.heldUntilMs = 0;
    }
    if (action != Settlement.Action.EXTEND) {
      order.givenUp(message);
    }
    onResponse(response, settled -> {
      boolean accepted = settled.results().getFirst() != QueuePartition.LOST;
      check(accepted || !inLease, position(message.lease()), "has lost its lease early");
      history.acknowledged |= inLease && action == Settlement.Action.ACK;
      history.rejected |= inLease && action == Settlement.Action.REJECT;
      check(!history.acknowledged || history.deadLetter == null, position(message.lease()), "is acknowledged and dead");
      if (accepted && action == Settlement.Action.EXTEND) {
        history.heldUntilMs = history.holder == message.lease().holder() ? sentMs + LEASE_MS : history.heldUntilMs;
        order.extended(message, sentMs, sentMs + LEASE_MS);
        held.add(message);
      }
    });
  }

  /** Writes a copy. Sometimes the coordinator does not learn that the copy was written. */
  private RecordResult produceDeadLetter(ProduceCommand command) {
    check(owner.isAuthorized(), origin(command), "is copied for a revoked owner");
    unwritten.forEach(this::copy);
    unwritten.clear();
    if (bug == Bug.SETTLED_BEFORE_COPY && faults) {
      unwritten.add(command);
    } else {
      copy(command);
    }
    return faults && random.nextInt(4) == 0 ? new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "No response.")
        : new RecordResult.Written(0, 0, 0);
  }

  private void copy(ProduceCommand command) {
    Position position = origin(command);
    History history = Objects.requireNonNull(histories.get(position));
    control.requireNotCancelled(position.partition(), position.offset(), "has a dead letter");
    ProduceGuard guard = Objects.requireNonNull(command.guard());
    if (bug == Bug.COPY_WITHOUT_KEY || !guard.equals(history.deadLetter)) {
      check(history.deadLetter == null, position, "has two dead letters");
      check(!history.acknowledged, position, "is acknowledged and dead");
      check(header(command, "cause").equals("rejected") ? history.rejectSent
          : Integer.parseInt(header(command, "delivery.count")) == MAX_DELIVERIES, position, "is dead without a cause");
      history.deadLetter = guard;
    }
  }

  private static Position origin(ProduceCommand command) {
    return new Position(Integer.parseInt(header(command, "partition")), Long.parseLong(header(command, "offset")));
  }

  static String header(ProduceCommand command, String name) {
    return command.records().getFirst().headers().stream().filter(one -> one.key().equals("__dlq.errors." + name))
        .map(one -> new String(Objects.requireNonNull(one.value()), StandardCharsets.UTF_8)).findFirst().orElseThrow();
  }

  private void drain() {
    faults = false;
    owner.restore();
    control.resume();
    log.failsNextAppend = false;
    for (int round = 0; !isEmpty(); round++) {
      if (round == 10_000) {
        throw new AssertionError("Records are never settled: " + broker.counts());
      }
      broker.round();
      receive(true);
      broker.runTasks();
      log.commitAll();
      List<Message> messages = List.copyOf(held);
      held.clear();
      messages.forEach(message -> settle(message, Settlement.Action.ACK));
      broker.timeMs += 50;
      requireNoViolation();
    }
    log.commitAll();
    unwritten.forEach(this::copy);
  }

  private boolean isEmpty() {
    return broker.counts().stream()
        .anyMatch(counts -> counts.available() + counts.leased() + counts.delayed() + counts.dying()
            + counts.waitingForKey() == 0);
  }
}
