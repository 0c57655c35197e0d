package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.SimTopics;
import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of a queue whose filter changes, on the production coordinator. The faults are failovers that
 * lose any uncommitted suffix of the log, tasks that run late and in any order, copies with an unknown outcome, workers
 * that crash, and compaction. In half of the runs, the queue is ordered by key.
 */
final class FilterSim {
  private static final int STEPS = 600;
  private static final int MAX_DELIVERIES = 3;

  enum Bug {
    NONE,
    ERROR_IS_A_NON_MATCH,
    FORMER_FILTER_APPLIES
  }

  /** Which filters match a record. The topic is typed, and no value can be decoded. */
  private enum Kind {
    BOTH,
    FIRST,
    SECOND,
    NEITHER,
    UNKNOWN
  }

  private static final class History {
    final Kind kind;
    final int partition;
    final long offset;
    boolean removed;
    boolean ackSent;
    @Nullable
    ProduceGuard deadLetter;

    History(Kind kind, int partition, long offset) {
      this.kind = kind;
      this.partition = partition;
      this.offset = offset;
    }
  }

  private final Random random;
  private final SimQueueBroker broker;
  private final List<History> histories = new ArrayList<>();
  private final List<Message> held = new ArrayList<>();
  /** The first violation. The coordinator's futures would swallow an error that is thrown in their callbacks. */
  private @Nullable String violation;
  private int changes;
  private long holders;

  FilterSim(long seed, Bug bug) {
    random = new Random(seed);
    broker = new SimQueueBroker(new QueueRules() {
      @Override
      boolean isFilteredOut(FilterResults results, long offset) {
        return super.isFilteredOut(results, offset)
            || (bug == Bug.ERROR_IS_A_NON_MATCH && results.error(offset) != null);
      }

      @Override
      boolean isCurrentFilter(@Nullable String evaluated, QueueSettings settings) {
        return bug == Bug.FORMER_FILTER_APPLIES || super.isCurrentFilter(evaluated, settings);
      }
    });
    broker.change(DecodeFixtures.typed("work"));
    broker.create("q", new QueueSettings(1_000, MAX_DELIVERIES, List.of(0L), SimTopics.DEAD, 1 + random.nextInt(30))
        .withOrdering(seed % 2 == 0).withFilter(filter()));
    broker.topics.producer = this::copy;
  }

  private Kind selected() {
    return changes % 2 == 0 ? Kind.FIRST : Kind.SECOND;
  }

  private String filter() {
    return "header.k = \"BOTH\" or header.k = \"%s\" or (value.id > 0 and header.k = \"UNKNOWN\")"
        .formatted(selected());
  }

  private QueueDefinition definition() {
    return Objects.requireNonNull(broker.image().queues().get("q"));
  }

  /** Runs the faults, then drains the queue, and returns its counts. */
  QueueCounts run() {
    broker.round();
    broker.runTasks();
    for (int step = 0; step < STEPS && violation == null; step++) {
      step();
      for (int left = random.nextInt(4); left > 0; left--) {
        broker.runTask(random::nextInt);
      }
    }
    QueueCounts counts = drain();
    for (History one : histories) {
      check(one.removed || one.kind != Kind.UNKNOWN || one.deadLetter != null, one, "has no dead letter");
      check(one.removed || one.kind != Kind.BOTH || one.ackSent || one.deadLetter != null, one, "is lost");
    }
    long mayBeFiltered = count(one -> one.kind != Kind.BOTH && one.kind != Kind.UNKNOWN && one.deadLetter == null);
    check(counts.filtered() <= mayBeFiltered, "too many records are counted as filtered");
    check(counts.filtered() >= count(one -> !one.removed && one.kind == Kind.NEITHER),
        "too few records are counted as filtered");
    check(counts.lost() <= count(one -> one.removed), "too many records are counted as lost");
    check(counts.lost() >= count(one -> one.removed && one.kind == Kind.BOTH && !one.ackSent && one.deadLetter == null),
        "too few records are counted as lost");
    if (violation != null) {
      throw new AssertionError(violation);
    }
    return counts;
  }

  private void step() {
    int choice = random.nextInt(100);
    if (choice < 10) {
      produce();
    } else if (choice < 30) {
      receive();
    } else if (choice < 55 && !held.isEmpty()) {
      Message message = held.remove(random.nextInt(held.size()));
      if (random.nextInt(10) > 0) { // otherwise the worker has crashed
        settle(message, random.nextInt(4) > 0 ? Settlement.Action.ACK : Settlement.Action.RELEASE);
      }
    } else if (choice < 72) {
      broker.log.commit(random.nextInt(broker.log.uncommitted() + 1));
    } else if (choice < 80) {
      broker.round();
    } else if (choice < 92) {
      broker.timeMs += random.nextInt(400);
    } else if (choice < 95) {
      changes++;
      broker.put(definition().with(definition().settings().withFilter(filter()), null));
    } else if (choice < 97 && !histories.isEmpty()) {
      History one = histories.get(histories.size() - 1 - random.nextInt(Math.min(10, histories.size())));
      one.removed = true;
      broker.topics.remove(one.partition, one.offset);
    } else {
      broker.failOver(random.nextInt(broker.log.uncommitted() + 1), 0, random.nextBoolean());
      broker.round();
    }
  }

  private long count(Predicate<History> which) {
    return histories.stream().filter(which).count();
  }

  private void check(boolean holds, History one, String description) {
    check(holds, one.partition + "-" + one.offset + " (" + one.kind + ") " + description);
  }

  private void check(boolean holds, String description) {
    violation = holds || violation != null ? violation : description;
  }

  private History history(int partition, long offset) {
    return histories.stream().filter(one -> one.partition == partition && one.offset == offset).findAny().orElseThrow();
  }

  private void produce() {
    int partition = random.nextInt(SimQueueBroker.PARTITIONS);
    for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 40 : 4); left > 0; left--) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      histories.add(new History(kind, partition, broker.topics.appendKeyed(partition,
          new byte[] {(byte) random.nextInt(20)}, new Header("k", kind.name().getBytes(UTF_8)),
          DeliverAt.header(random.nextInt(8) == 0 ? broker.timeMs + random.nextInt(2_000) : 0))));
    }
  }

  private void receive() {
    int changesBefore = changes;
    broker.call(new QueueCall.Receive(QueueCall.Target.of(definition()), ++holders, 1 + random.nextInt(5),
        Integer.MAX_VALUE, 0, random.nextLong(2) * 500, broker.brokerId(), List.of())).thenAccept(received -> {
          for (Message message : received.messages()) {
            History one = history(message.lease().partition(), message.lease().offset());
            boolean changed = changes > changesBefore && (one.kind == Kind.FIRST || one.kind == Kind.SECOND);
            check(one.kind == Kind.BOTH || one.kind == selected() || changed, one, "is delivered but does not match");
            held.add(message);
          }
        });
  }

  private void settle(Message message, Settlement.Action action) {
    history(message.lease().partition(), message.lease().offset()).ackSent |= action == Settlement.Action.ACK;
    var _ = broker.call(new QueueCall.Settle(QueueCall.Target.of(definition()), List.of(message.lease()),
        new Settlement(action, Settlement.DEFAULT, "reason")));
  }

  private RecordResult copy(ProduceCommand command) {
    History one = history(Integer.parseInt(QueueSim.header(command, "partition")),
        Long.parseLong(QueueSim.header(command, "offset")));
    check(one.deadLetter == null || one.deadLetter.equals(command.guard()), one, "has two dead letters");
    check(QueueSim.header(command, "cause").equals(one.kind == Kind.UNKNOWN ? "filter_error" : "max_deliveries")
        && one.kind != Kind.NEITHER, one, "is dead with the wrong cause");
    check(Integer.parseInt(QueueSim.header(command, "delivery.count")) == MAX_DELIVERIES, one, "is dead too early");
    one.deadLetter = command.guard();
    return random.nextInt(6) == 0 ? new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "No response.")
        : new RecordResult.Written(0, 0, 0);
  }

  private QueueCounts drain() {
    for (int round = 0; round < 10_000; round++) {
      broker.round();
      receive();
      broker.runTasks();
      broker.log.commitAll();
      List<Message> messages = List.copyOf(held);
      held.clear();
      messages.forEach(message -> settle(message, Settlement.Action.ACK));
      broker.timeMs += 200;
      for (QueueCounts now : broker.counts()) {
        if (now.available() + now.leased() + now.delayed() + now.dying() + now.waitingForKey() == 0) {
          return now;
        }
      }
    }
    throw new AssertionError("Records are never settled: " + broker.counts());
  }
}
