package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.sim.Cluster.Step;
import io.ottla.broker.transaction.sim.Connections.Connection;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a transactional Kafka producer. It can pause beyond the transaction timeout, crash, or continue as a
 * zombie after its successor has started. With an input partition, it is a consume-transform-produce loop.
 */
final class KafkaClient {
  static final int NO_INPUT = -1;

  private final Cluster cluster;
  private final World world;
  private final Settings settings;
  private final Connections toTransactions;
  private final Connections toGroups;
  private final Connections toLeaders;
  /**
   * Whether the client continues with its epoch after a failed request, as kafkajs does. It then waits for its requests
   * before it aborts, and reuses the sequence numbers of its unacknowledged batches.
   */
  private final boolean keepsEpoch;
  private int[] sequences = new int[DataLeaders.PARTITIONS];
  private @Nullable Producer producer;
  /** The next input offset, or -1 if the client must fetch it from the group. */
  private long position = -1;
  private boolean replaced;
  private boolean committed;

  /** @param bumpsEpoch whether the client uses KIP-890, in which each end raises the epoch */
  record Settings(String id, boolean bumpsEpoch, int input) {}

  KafkaClient(Cluster cluster, Settings settings) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.settings = settings;
    keepsEpoch = !settings.bumpsEpoch() && settings.input() == NO_INPUT && world.chance(60);
    toTransactions = new Connections(world);
    toGroups = new Connections(world);
    toLeaders = new Connections(world);
  }

  boolean hasCommitted() {
    return committed;
  }

  /** Gets a new epoch, which aborts the open transaction and fences the requests that are still in flight. */
  void init() {
    Producer expected = producer;
    position = -1;
    cluster.network.call(() -> settings.id() + " init from " + expected, 30,
        cluster.transactions
            .endpoint(new TransactionCall.Init(settings.id(), "", timeoutMs(), expected)),
        reply -> {
          if (reply.isOk()) {
            adopt(reply.value());
            begin();
          } else {
            startSuccessor();
          }
        });
  }

  private int timeoutMs() {
    return world.plan.timeoutMs();
  }

  private void adopt(Producer next) {
    if (!next.equals(producer)) {
      sequences = new int[DataLeaders.PARTITIONS];
    }
    producer = next;
  }

  /** Starts the next instance, at most once. A client without input sometimes leaves its id behind. */
  private void startSuccessor() {
    if (!replaced && world.isFaulty()) {
      replaced = true;
      Settings next = settings.input() == NO_INPUT && world.chance(50)
          ? new Settings(settings.id() + "'", settings.bumpsEpoch(), NO_INPUT)
          : settings;
      world.after(world.about(world.plan.thinkMs()), new KafkaClient(cluster, next)::init);
    }
  }

  private void next() {
    if (world.fault(4)) {
      startSuccessor();
    }
    if (world.isFaulty() && !(replaced && world.chance(40))) {
      world.after(world.chance(40) ? 0 : world.about(world.plan.thinkMs()), this::begin);
    }
  }

  private void begin() {
    if (settings.input() == NO_INPUT || (position >= 0 && world.chance(50))) {
      write();
      return;
    }
    cluster.network.call(() -> settings.id() + " fetches its offset", 30, cluster.groups.fetch(settings.input()),
        reply -> {
          if (reply.isOk()) {
            position = reply.value();
            write();
          } else {
            recover();
          }
        });
  }

  private void write() {
    SimTransaction transaction = cluster.history.begin(Objects.requireNonNull(producer), false);
    for (int left = world.about(2); left > 0; left--) {
      cluster.history.newBatch(transaction, world.random.nextInt(DataLeaders.PARTITIONS), sequences);
    }
    List<Step> steps = Cluster.inOrder(transaction.batches, this::produce);
    if (settings.input() != NO_INPUT) {
      transaction.input = new SimTransaction.Input(settings.input(), position, position + world.about(2));
      steps.add(commitOffset(transaction));
    }
    AtomicBoolean ended = new AtomicBoolean();
    Consumer<Boolean> finish = complete -> {
      if (!ended.getAndSet(true)) {
        finish(transaction, complete);
      }
    };
    if (keepsEpoch) {
      steps.stream().reduce(Step::then).orElseThrow().run(finish);
      return;
    }
    Step.all(steps).run(finish);
    if (world.fault(12)) {
      world.after(world.about(10), () -> finish.accept(false)); // aborts while its requests are in flight
    }
  }

  private Step produce(SimBatch batch) {
    Participants partition = Participants.of(List.of(DataLeaders.idOf(batch.partition)), List.of());
    Endpoint<Long> verification = verification(batch.transaction, partition);
    return add(batch.transaction, partition).then(done -> {
      if (settings.bumpsEpoch()) {
        cluster.write(batch, cluster.leaders.produce(batch, verification, null), done);
      } else {
        cluster.network.call(batch::toString, keepsEpoch && world.fault(40) ? 1 : cluster.attempts(), toLeaders,
            connection -> cluster.leaders.produce(batch, verification, connection.retries),
            cluster.acknowledging(batch, done));
      }
    });
  }

  private Step commitOffset(SimTransaction transaction) {
    return add(transaction, SimGroupCoordinators.PARTICIPANT)
        .then(done -> cluster.network.call(() -> transaction + " stages " + transaction.input, cluster.attempts(),
            toGroups, connection -> cluster.groups.stageKafkaOffsets(transaction, settings.id(), settings.bumpsEpoch(),
                world.has(Bug.OFFSETS_FROM_ANY_CONNECTION) ? null : connection.nextOrigin()),
            reply -> done.accept(reply.isOk())));
  }

  /** Returns the AddPartitionsToTxn or AddOffsetsToTxn of the old protocol. With KIP-890, the leader sends it. */
  private Step add(SimTransaction transaction, Participants participants) {
    return settings.bumpsEpoch() ? done -> done.accept(true)
        : done -> cluster.network.call(() -> transaction + " adds " + participants, cluster.attempts(),
            toTransactions,
            toCoordinator(new TransactionCall.Join(settings.id(), transaction.producer, participants, true)),
            reply -> {
              if (reply.isOk()) {
                transaction.serial = reply.value();
              }
              done.accept(reply.isOk());
            });
  }

  private <A> Function<Connection, Endpoint<A>> toCoordinator(TransactionCall<A> call) {
    boolean unfenced = world.has(settings.bumpsEpoch() ? Bug.NO_EPOCH_BUMP : Bug.END_FROM_ANY_CONNECTION);
    return connection -> cluster.transactions
        .endpoint(unfenced ? call : new TransactionCall.FromClient<>(call, connection.nextOrigin()));
  }

  private Endpoint<Long> verification(SimTransaction transaction, Participants participants) {
    return cluster.transactions.verification(settings.id(), transaction.producer, participants, settings.bumpsEpoch());
  }

  /** @param complete whether every request of the transaction is acknowledged */
  private void finish(SimTransaction transaction, boolean complete) {
    if (world.fault(3)) {
      startSuccessor(); // crashes with an open transaction
    } else {
      boolean commit = complete && !world.fault(25);
      world.after(world.fault(4) ? world.about(timeoutMs()) : 0, () -> end(transaction, commit, complete));
    }
  }

  private void end(SimTransaction transaction, boolean commit, boolean complete) {
    boolean newEpoch = settings.bumpsEpoch() && !world.has(Bug.NO_EPOCH_BUMP);
    Function<Connection, Endpoint<Producer>> request =
        toCoordinator(new TransactionCall.End(settings.id(), transaction.producer, commit, newEpoch));
    cluster.network.call(() -> transaction + (commit ? " commits" : " aborts"), cluster.attempts(),
        toTransactions, commit ? request.andThen(transaction::committing) : request, reply -> {
          transaction.commitInvalid = commit && reply.error() == ErrorCode.INVALID_TXN_STATE;
          transaction.acknowledged = commit && reply.isOk();
          if (transaction.acknowledged) {
            committed = true;
            cluster.transactions.checkDecided(transaction);
          }
          position = transaction.acknowledged && transaction.input != null ? transaction.input.to() : -1;
          // Without a new epoch, the sequence numbers of an incomplete transaction are unknown.
          if (reply.isOk() && (complete || newEpoch)) {
            adopt(reply.value());
            next();
          } else if (reply.isOk() && keepsEpoch && world.chance(80)) {
            transaction.batches.reversed().stream().filter(batch -> !batch.acknowledged)
                .forEach(batch -> sequences[batch.partition] = batch.sequence);
            next();
          } else {
            recover();
          }
        });
  }

  private void recover() {
    if (world.fault(25)) {
      startSuccessor();
    } else if (world.isFaulty()) {
      world.after(world.about(world.plan.thinkMs()), this::init);
    }
  }
}
