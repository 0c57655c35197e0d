package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.broker.transaction.sim.Cluster.Step;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client of atomic writes, and the brokers that run them. The client retries a write with the same idempotency key,
 * so several attempts can run concurrently. Clients with the same input partition compete for its records.
 */
final class AtomicWriter {
  private static final int CLIENT_TIMEOUT_MS = 60;

  private final Cluster cluster;
  private final World world;
  private final String name;
  private final int input;
  private int writes;
  private boolean committed;

  private record Request(String key, List<Integer> partitions, SimTransaction.@Nullable Input input) {}

  AtomicWriter(Cluster cluster, String name, int input) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.name = name;
    this.input = input;
  }

  boolean hasCommitted() {
    return committed;
  }

  void begin() {
    if (world.chance(40)) {
      send(request(null), 0);
      return;
    }
    cluster.network.call(() -> name + " fetches its offset", 30, cluster.groups.fetch(input), reply -> {
      if (reply.isOk()) {
        send(request(new SimTransaction.Input(input, reply.value(), reply.value() + world.about(2))), 0);
      } else {
        next();
      }
    });
  }

  private Request request(SimTransaction.@Nullable Input consumed) {
    return new Request(name + "-" + writes++,
        world.random.ints(world.about(2), 0, DataLeaders.PARTITIONS).boxed().toList(), consumed);
  }

  private void next() {
    if (world.isFaulty()) {
      world.after(world.about(world.plan.thinkMs()), this::begin);
    }
  }

  private void send(Request request, int retries) {
    AtomicBoolean finished = new AtomicBoolean();
    Consumer<Boolean> finish = ok -> {
      committed |= ok;
      if (finished.getAndSet(true)) {
        return;
      }
      if (retries < 3 && (!ok || world.fault(15))) {
        world.after(world.about(20), () -> send(request, retries + 1));
      } else {
        next();
      }
    };
    attempt(request, finish);
    world.after(world.about(CLIENT_TIMEOUT_MS), () -> finish.accept(false));
  }

  // ---- the broker

  private void attempt(Request request, Consumer<Boolean> done) {
    AtomicWrite write =
        new AtomicWrite(true, request.key().hashCode(), world.random.nextLong(), cluster.transactions.server());
    String id = TransactionalIds.ATOMIC_WRITE_PREFIX + request.key()
        + (world.has(Bug.IDEMPOTENCY_KEY_IGNORED) ? write.attempt() : "");
    Participants participants = Participants.of(request.partitions().stream().map(DataLeaders::idOf).toList(),
        request.input() == null ? List.of() : SimGroupCoordinators.PARTICIPANT.groups());
    cluster.network.call(() -> id + " begins attempt " + write.attempt(), cluster.attempts(),
        cluster.transactions
            .endpoint(new TransactionCall.BeginWrite(id, "", write, world.plan.timeoutMs(), participants)),
        reply -> {
          Producer producer = reply.isOk() ? reply.value().producer() : null;
          if (producer != null) {
            write(id, request, cluster.history.begin(producer, false), done);
            return;
          }
          if (reply.isOk()) {
            replayed(request, cluster.history.transaction(Objects.requireNonNull(reply.value().result())));
          }
          done.accept(reply.isOk());
        });
  }

  private void replayed(Request request, SimTransaction original) {
    original.acknowledged = true;
    if (!request.key().equals(original.key)) {
      world.report(Anomaly.LOST_WRITE, request.key() + " has received the result of " + original.key);
    }
  }

  private void write(String id, Request request, SimTransaction transaction, Consumer<Boolean> done) {
    transaction.key = request.key();
    transaction.input = request.input();
    int[] sequences = new int[DataLeaders.PARTITIONS];
    request.partitions().forEach(partition -> cluster.history.newBatch(transaction, partition, sequences));
    List<Step> steps = Cluster.inOrder(transaction.batches,
        batch -> sent -> cluster.write(batch, cluster.leaders.appendAtomic(id, batch), sent));
    if (request.input() != null) {
      Endpoint<?> stage = cluster.groups.stage(transaction, id);
      steps.add(staged -> cluster.network.call(() -> transaction + " stages " + request.input(), cluster.attempts(),
          stage, reply -> staged.accept(reply.isOk())));
    }
    Step.all(steps).run(complete -> {
      if (world.fault(3)) {
        cluster.transactions.replaceServer(); // the broker crashes
      } else {
        end(id, transaction, complete, done);
      }
    });
  }

  private void end(String id, SimTransaction transaction, boolean commit, Consumer<Boolean> done) {
    String result = commit ? Integer.toString(transaction.number) : null;
    Endpoint<Boolean> request =
        cluster.transactions.endpoint(new TransactionCall.EndWrite(id, transaction.producer, result, false));
    cluster.network.call(() -> id + " " + transaction + (commit ? " commits" : " aborts"), cluster.attempts(),
        commit ? transaction.committing(request) : request, reply -> {
          // The broker reports PRODUCER_FENCED to its client as a rejection, even after an unknown outcome.
          transaction.commitInvalid = commit && reply.error() == ErrorCode.PRODUCER_FENCED;
          transaction.acknowledged |= commit && reply.isOk();
          done.accept(commit && reply.isOk());
        });
  }
}
