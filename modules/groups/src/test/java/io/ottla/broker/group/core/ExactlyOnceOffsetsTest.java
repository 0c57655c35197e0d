package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A seeded simulation of workers that commit their offsets in transactions, as the manual describes. Messages are
 * delayed and repeated, sessions and transactions time out, and coordinators fail in the middle of an append. The
 * committed transactions must cover each record exactly once.
 */
class ExactlyOnceOffsetsTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final int STEPS = 1_500;

  @Tag("simulation")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void committedTransactionsCoverEachRecordOnce(boolean withConsumers) {
    LongAdder commits = new LongAdder();
    SEEDS.forEach(seed -> commits.add(new Run(seed, withConsumers).run()), runs -> {
      assertThat(commits.sum() / runs).as("commits per seed").isGreaterThan(10);
    });
  }

  private static final class Transaction {
    final long producerId;
    final long serial;
    final Map<TopicIdPartition, Delivery> read;
    boolean decided;
    boolean ended;

    Transaction(long producerId, long serial, Map<TopicIdPartition, Delivery> read) {
      this.producerId = producerId;
      this.serial = serial;
      this.read = read;
    }
  }

  private static final class Worker {
    final String name;
    long received;
    boolean mustRewind;
    @Nullable
    Transaction open;

    Worker(String name) {
      this.name = name;
    }
  }

  private static final class Run extends GroupFixture {
    private final boolean withConsumers;
    private final Random random;
    private final List<Worker> workers = List.of(new Worker("a"), new Worker("b"), new Worker("c"));
    private final List<Runnable> messages = new ArrayList<>();
    /** The serial number of each producer id's last transaction, for the ids that are not in use. */
    private final TreeMap<Long, Long> idleProducers = new TreeMap<>();
    private final Map<TopicIdPartition, Long> processed = new TreeMap<>();
    private long ids;
    private int commits;

    Run(long seed, boolean withConsumers) {
      this.withConsumers = withConsumers;
      this.random = new Random(seed);
    }

    int run() {
      for (int step = 0; step < STEPS; step++) {
        int choice = random.nextInt(100);
        if (choice < 2) {
          pass(random.nextInt(5_000));
        } else if (choice < 60 && !messages.isEmpty()) {
          deliverMessage();
        } else {
          work(workers.get(random.nextInt(workers.size())));
        }
      }
      while (!messages.isEmpty()) {
        deliverMessage();
      }
      workers.forEach(worker -> decide(worker, worker.open, false));
      while (!messages.isEmpty()) {
        deliverMessage();
      }
      assertThat(accepted(coordinator.kafkaOffsets().fetchStable(GROUP, null, now())).unstable()).isEmpty();
      assertThat(committed().values()).containsExactlyElementsOf(processed.values());
      return commits;
    }

    private void deliverMessage() {
      messages.remove(random.nextInt(messages.size())).run();
    }

    private void send(Runnable message) {
      do {
        messages.add(message);
      } while (random.nextInt(5) == 0);
    }

    /** Returns the operation's result, or null if it was rejected or the coordinator failed before it responded. */
    private <A> @Nullable A call(Supplier<CoordinatorResult<A>> operation) {
      int before = log.records.size();
      CoordinatorResult<A> result = operation.get();
      if (random.nextInt(60) == 0) {
        log.records.subList(before + random.nextInt(log.records.size() - before + 1), log.records.size()).clear();
        failOver();
        return null;
      }
      return result.result() instanceof Accepted<A>(A value) ? value : null;
    }

    private void work(Worker worker) {
      if (worker.open != null) {
        if (random.nextInt(15) == 0) {
          decide(worker, worker.open, false); // the transaction times out
        }
      } else if (!withConsumers) {
        readWithoutConsumer(worker);
      } else if (random.nextInt(25) == 0) {
        call(() -> coordinator.members().delete(GROUP, worker.name, now()));
      } else if (worker.mustRewind) {
        worker.mustRewind = call(() -> coordinator.polls().rewind(GROUP, worker.name, now())) == null;
        rejoinIf(worker.mustRewind, worker);
      } else {
        pollOnce(worker);
      }
    }

    private void rejoinIf(boolean failed, Worker worker) {
      if (failed) {
        call(() -> coordinator.members().create(GROUP, worker.name, new MemberSettings(false, new TreeMap<>()), now()));
        call(() -> coordinator.members().subscribe(GROUP, worker.name, names("orders"), now()));
      }
    }

    private void readWithoutConsumer(Worker worker) {
      if (call(() -> coordinator.offsets().stable(GROUP, 0,
          now())) instanceof Progress.Done<SortedMap<TopicPartition, CommittedOffset>> done) {
        int partition = random.nextInt(2);
        CommittedOffset committed = done.value().get(orders(partition));
        begin(worker, Map.of(id(1, partition), readFrom(committed == null ? at(0) : committed.position())));
      }
    }

    private Delivery readFrom(Position from) {
      return new Delivery(from, at(from.offset() + 1 + random.nextInt(3)));
    }

    private void pollOnce(Worker worker) {
      long poll = ++ids;
      Poll begun = call(() -> coordinator.polls().poll(GROUP, worker.name, poll, BROKER, 0, worker.received, now()));
      rejoinIf(begun == null, worker);
      if (begun == null) {
        return;
      }
      Map<TopicIdPartition, Delivery> read = new TreeMap<>();
      Map<Part, Position> starts = new LinkedHashMap<>();
      for (Part part : begun.assignment().parts()) {
        if (part.position() == null) {
          starts.put(part, at(0));
        } else if (random.nextBoolean()) {
          read.put(part.id(), readFrom(part.position()));
        }
      }
      call(() -> coordinator.polls().startAt(GROUP, worker.name, starts, now()));
      if (!messages.isEmpty() && random.nextBoolean()) {
        deliverMessage();
      }
      Set<TopicIdPartition> allowed = call(() -> coordinator.polls().deliver(GROUP, worker.name, poll, read, now()));
      coordinator.polls().confirm(GROUP, worker.name, poll);
      if (allowed != null && random.nextInt(10) > 0) {
        worker.received = poll;
        read.keySet().retainAll(allowed);
        if (!read.isEmpty()) {
          begin(worker, read);
        }
      }
    }

    private void begin(Worker worker, Map<TopicIdPartition, Delivery> read) {
      Map.Entry<Long, Long> idle = idleProducers.pollFirstEntry();
      Transaction transaction =
          idle == null ? new Transaction(++ids, 1, read) : new Transaction(idle.getKey(), idle.getValue() + 1, read);
      worker.open = transaction;
      send(() -> {
        EndWatch watch = accepted(coordinator.transactions().watch(GROUP));
        messages.add(() -> {
          if (!transaction.decided) {
            messages.add(() -> stage(worker, transaction, watch));
          }
        });
      });
    }

    private void stage(Worker worker, Transaction transaction, EndWatch watch) {
      List<OffsetCommit> offsets = new ArrayList<>();
      transaction.read.forEach((partition, range) -> {
        long from = range.from().offset();
        offsets.add(new OffsetCommit(orders(partition.partition()), range.next(), "", false,
            withConsumers ? null : Long.valueOf(from == 0 ? OffsetCommit.NONE : from)));
      });
      Boolean staged = call(() -> coordinator.offsets().stage(GROUP, withConsumers ? worker.name : null,
          new VerifiedTransaction(transaction.producerId, transaction.serial, watch), offsets, null, now()));
      messages.add(() -> decide(worker, transaction, staged != null));
    }

    private void decide(Worker worker, @Nullable Transaction transaction, boolean commit) {
      if (transaction == null || transaction.decided) {
        return;
      }
      transaction.decided = true;
      worker.open = null;
      worker.mustRewind = !commit;
      if (commit) {
        commits++;
        transaction.read.forEach((partition, range) -> {
          assertThat(range.from().offset()).isEqualTo(processed.getOrDefault(partition, 0L));
          processed.put(partition, range.next().offset());
        });
      }
      send(() -> end(transaction, commit));
    }

    private void end(Transaction transaction, boolean commit) {
      if (call(() -> coordinator.transactions().end(GROUP, transaction.producerId, transaction.serial, commit, now()))
          == null) {
        messages.add(() -> end(transaction, commit));
      } else if (!transaction.ended) {
        transaction.ended = true;
        idleProducers.put(transaction.producerId, transaction.serial);
      }
    }
  }
}
