package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.SimStateLog;
import io.ottla.broker.queue.SimTopics;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of an ordered queue on the production coordinator, with the operations that move records
 * backwards: redrives of originals and copies, seeks, and changes of the setting. The faults are failovers that lose an
 * uncommitted suffix, clock skew, late tasks, stalled workers, and records that are removed at any time. The
 * {@link OrderChecker} checks safety. Probes with new keys and a final drain check liveness.
 */
final class OrderSim {
  private static final int STEPS = 1_200;
  private static final int KEYS = 5;
  private static final int LEASE_MS = 1_000;
  /** More records than the first read of a partition returns. */
  private static final int HOT_BACKLOG = 150;
  private static final Set<ErrorCode> EXPECTED = Set.of(ErrorCode.NOT_COORDINATOR, ErrorCode.INDETERMINATE);

  enum Bug {
    NONE,
    RETRY_RELEASES_KEY,
    DEAD_RECORD_HOLDS_KEY,
    COPIES_ARE_UNORDERED,
    REDRIVE_OVERTAKES_LEASE,
    EXPIRED_LEASE_IS_EXTENDED,
    UNKNOWN_KEYS_ARE_IGNORED,
    UNKNOWN_LEASE_HOLDS_ONLY_ITS_PARTITION,
    KEYS_ARE_LOST_AT_FAILOVER,
    BLOCKED_RECORDS_STOP_READING
  }

  record Summary(int checked, int copies, int redriven, int failovers, int changes) {}

  private final Random random;
  private final SimQueueBroker broker;
  private final SimStateLog log;
  private final OrderChecker checker = new OrderChecker(this::report);
  private final List<Message> held = new ArrayList<>();
  private final long[] ends = new long[SimQueueBroker.PARTITIONS];
  /** The first violation. The coordinator's futures would swallow an error that is thrown in their callbacks. */
  private @Nullable Throwable violation;
  private boolean lettersFail;
  private long skewMs;
  private long ids;
  private int copies;
  private int redriven;
  private int failovers;
  private int changes;

  OrderSim(long seed, Bug bug) {
    this.random = new Random(seed);
    this.broker = new SimQueueBroker(rules(bug));
    this.log = broker.log;
    broker.create("q",
        new QueueSettings(LEASE_MS, 3, List.of(random.nextLong(2) * 300), SimTopics.DEAD, 1_000).withOrdering(true));
    checker.setOrdered(true);
    broker
        .change(new MetadataRecord.ConfigRecord(ConfigResource.topic("work"), TopicConfigs.CLEANUP_POLICY, "compact"));
    Function<ProduceCommand, RecordResult> store = broker.topics.producer;
    broker.topics.producer = command -> {
      if (lettersFail) {
        return new RecordResult.Failed(0, ErrorCode.NOT_LEADER, "No leader.");
      }
      checker.deadLettered(Integer.parseInt(QueueSim.header(command, "partition")),
          Long.parseLong(QueueSim.header(command, "offset")));
      return store.apply(command);
    };
  }

  private static QueueRules rules(Bug bug) {
    return new QueueRules() {
      @Override
      boolean holdsKey(Entry entry) {
        return switch (bug) {
          case RETRY_RELEASES_KEY -> super.holdsKey(entry) && !(entry.state == Entry.State.DELAYED && entry.isRetry());
          case DEAD_RECORD_HOLDS_KEY -> true;
          case COPIES_ARE_UNORDERED ->
              super.holdsKey(entry) && !Copies.areIn(Objects.requireNonNull(entry.node).partition);
          default -> super.holdsKey(entry);
        };
      }

      @Override
      boolean precedesEarlierRecords(Entry entry) {
        return bug != Bug.REDRIVE_OVERTAKES_LEASE && super.precedesEarlierRecords(entry);
      }

      @Override
      boolean mayExtend(Entry entry, boolean heldBack) {
        return bug == Bug.EXPIRED_LEASE_IS_EXTENDED || super.mayExtend(entry, heldBack);
      }

      @Override
      boolean waitsForUnknownKeys(boolean inPartition, boolean leasedInQueue) {
        return bug != Bug.UNKNOWN_KEYS_ARE_IGNORED && super.waitsForUnknownKeys(inPartition,
            leasedInQueue && bug != Bug.UNKNOWN_LEASE_HOLDS_ONLY_ITS_PARTITION);
      }

      @Override
      long restoredKey(Entry stored) {
        return bug == Bug.KEYS_ARE_LOST_AT_FAILOVER ? KeyOrder.NO_KEY : super.restoredKey(stored);
      }

      @Override
      int deliverable(QueuePartition partition) {
        return super.deliverable(partition)
            + (bug == Bug.BLOCKED_RECORDS_STOP_READING ? partition.waitingForKey() : 0);
      }
    };
  }

  Summary run() {
    broker.round();
    broker.runTasks();
    for (int step = 0; step < STEPS; step++) {
      step(random.nextInt(200));
      for (int left = random.nextInt(4); left > 0; left--) {
        broker.runTask(random::nextInt);
      }
      requireNoViolation();
    }
    if (!definition().settings().ordered()) {
      changeOrdering();
    }
    probe();
    drain();
    return new Summary(checker.checked(), copies, redriven, failovers, changes);
  }

  private void step(int choice) {
    if (choice < 8) {
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        int key = random.nextInt(KEYS + 1);
        // Most records of a key share a partition.
        produce(random.nextInt(4) == 0 ? random.nextInt(ends.length) : key % ends.length,
            key == KEYS ? null : "key" + key, random.nextInt(8) == 0 ? broker.timeMs + random.nextInt(1_500) : 0);
      }
    } else if (choice < 50) {
      receive(1 + random.nextInt(5), random.nextLong(2) * 500);
    } else if (choice < 85) {
      work();
    } else if (choice < 145) {
      log.commit(random.nextBoolean() ? log.uncommitted() : random.nextInt(log.uncommitted() + 1));
    } else if (choice < 165) {
      broker.round();
    } else if (choice < 188) {
      broker.timeMs += random.nextInt(400);
    } else if (choice < 191) {
      failOver();
    } else if (choice < 195) {
      redrive();
    } else if (choice < 197) {
      remove();
    } else if (choice < 198 || !definition().settings().ordered()) {
      changeOrdering();
    } else if (random.nextInt(20) == 0) {
      broker.put(definition().startingAt(List.of()));
      checker.sought();
    }
  }

  private QueueDefinition definition() {
    return Objects.requireNonNull(broker.image().queues().get("q"));
  }

  private QueueCall.Target queue() {
    return QueueCall.Target.of(definition());
  }

  private long produce(int partition, @Nullable String key, long deliverAtMs) {
    ends[partition]++;
    return broker.topics.appendKeyed(partition, key == null ? null : key.getBytes(UTF_8),
        DeliverAt.header(deliverAtMs));
  }

  private void changeOrdering() {
    changes++;
    boolean ordered = !definition().settings().ordered();
    broker.put(definition().with(definition().settings().withOrdering(ordered), null));
    checker.setOrdered(ordered);
  }

  /** Removes a few records, as a compaction that does not wait for the queue does. */
  private void remove() {
    int partition = random.nextInt(ends.length);
    for (int left = 4; left > 0 && ends[partition] > 0; left--) {
      long offset = random.nextLong(ends[partition]);
      broker.topics.remove(partition, offset);
      checker.removed(partition, offset);
    }
  }

  private void failOver() {
    failovers++;
    skewMs = random.nextInt(-1_000, 1_000);
    broker.failOver(random.nextInt(log.uncommitted() + 1), skewMs, random.nextBoolean());
    broker.round();
  }

  /** A redrive blocks its thread, so each of its waits ends immediately, with a commit or a failover. */
  private void redrive() {
    checker.setRedriving(true);
    log.onWait = () -> {
      if (random.nextInt(12) == 0) {
        failOver();
      } else {
        log.commitAll();
      }
    };
    onResponse(broker.call(new QueueCall.Redrive(queue(), ++ids, 3)), result -> redriven += result.redriven());
    broker.runTasks();
    log.onWait = () -> {};
    checker.setRedriving(false);
  }

  private void receive(int maxRecords, long waitMs) {
    int period = checker.period();
    long coordinatorSkewMs = skewMs;
    onResponse(broker.call(
        new QueueCall.Receive(queue(), ++ids, maxRecords, Integer.MAX_VALUE, 0, waitMs, broker.brokerId(), List.of())),
        received -> {
          for (Message message : received.messages()) {
            if (message.lease().isCurrentIn(definition())) {
              long untilMs = message.leaseExpiresAtMs() - coordinatorSkewMs;
              checker.delivered(message, period, untilMs - LEASE_MS, untilMs);
              copies += Copies.areIn(message.lease().partition()) ? 1 : 0;
              held.add(message);
            }
          }
        });
  }

  private void work() {
    if (!held.isEmpty()) {
      Message message = held.remove(random.nextInt(held.size()));
      int choice = random.nextInt(10);
      if (choice > 0) { // otherwise the worker has crashed
        settle(message, choice < 4 ? Settlement.Action.ACK
            : choice < 5 ? Settlement.Action.RELEASE
                : choice < 7 ? Settlement.Action.REJECT : Settlement.Action.EXTEND);
      }
    }
  }

  private void settle(Message message, Settlement.Action action) {
    long sentMs = broker.timeMs;
    if (action != Settlement.Action.EXTEND) {
      checker.givenUp(message);
    }
    onResponse(broker.call(
        new QueueCall.Settle(queue(), List.of(message.lease()), new Settlement(action, Settlement.DEFAULT, "reason"))),
        settled -> {
          if (action == Settlement.Action.EXTEND && settled.results().getFirst() != QueuePartition.LOST) {
            checker.extended(message, sentMs, sentMs + LEASE_MS);
            held.add(message);
          }
        });
  }

  /** Checks that a key is held back neither by another key's backlog nor by its own dead record. No time passes. */
  private void probe() {
    broker.round();
    runAll();
    lettersFail = true;
    for (int i = 0; i < HOT_BACKLOG; i++) {
      produce(0, "hot", 0);
    }
    long first = produce(0, "probe", 0);
    long second = produce(0, "probe", 0);
    settle(await(first, "waits for the backlog of another key"), Settlement.Action.REJECT);
    await(second, "waits for a dead record");
    lettersFail = false;
  }

  private Message await(long offset, String failure) {
    for (int attempt = 0; attempt < 200; attempt++) {
      receive(5, 0);
      runAll();
      requireNoViolation();
      for (Message message : held) {
        if (message.lease().partition() == 0 && message.lease().offset() == offset) {
          return message;
        }
      }
    }
    throw new AssertionError("Offset " + offset + " " + failure + ": " + broker.counts());
  }

  private void runAll() {
    do {
      log.commitAll();
      broker.runTasks();
    } while (log.uncommitted() > 0);
  }

  private void drain() {
    for (int round = 0; !isEmpty(); round++) {
      if (round == 2_000) {
        throw new AssertionError("A key is blocked for ever: " + broker.counts());
      }
      broker.round();
      receive(10, 0);
      runAll();
      List<Message> messages = List.copyOf(held);
      held.clear();
      messages.forEach(message -> settle(message, Settlement.Action.ACK));
      broker.timeMs += 50;
      requireNoViolation();
    }
  }

  private boolean isEmpty() {
    return broker.counts().stream().anyMatch(counts -> counts.available() + counts.leased() + counts.delayed()
        + counts.dying() + counts.waitingForKey() == 0);
  }

  private <A> void onResponse(CompletableFuture<A> response, Consumer<A> action) {
    response.thenAccept(action).exceptionally(failure -> {
      if (violation == null && !(failure.getCause() instanceof OttlaException e && EXPECTED.contains(e.code()))) {
        violation = failure;
      }
      return null;
    });
  }

  private void report(String description) {
    if (violation == null) {
      violation = new AssertionError(description);
    }
  }

  private void requireNoViolation() {
    if (violation != null) {
      throw new AssertionError(violation.getMessage(), violation);
    }
  }
}
