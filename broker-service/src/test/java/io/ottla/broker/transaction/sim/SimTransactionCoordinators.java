package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.broker.transaction.core.StoredTransactions;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The production {@link TransactionCoordinator} on a replicated partition, with the sender of its markers. */
final class SimTransactionCoordinators extends Coordinators<TransactionCoordinator> {
  private static final int TICK_MS = 15;
  private static final int LOAD_MS = 60;

  private final Network network;
  private final DataLeaders leaders;
  private final SimGroupCoordinators groups;
  /** The highest serial that any coordinator has decided, and the highest whose markers it has sent, by producer id. */
  private final Map<Long, Long> decided = new HashMap<>();
  private final Map<Long, Long> ended = new HashMap<>();
  private long producerIds;
  /** The epoch of the only broker that runs atomic writes at the moment. */
  private long server = 1;

  SimTransactionCoordinators(World world, Network network, DataLeaders leaders, SimGroupCoordinators groups) {
    super(world, "transactions");
    this.network = network;
    this.leaders = leaders;
    this.groups = groups;
    world.every(TICK_MS, () -> refresh().forEach(this::tick));
  }

  long newProducerId(boolean forBroker) {
    return 2 * producerIds++ + (forBroker ? 0 : 1);
  }

  long server() {
    return server;
  }

  /** Takes the broker that runs the atomic writes out of service. Its writes continue as zombies. */
  void replaceServer() {
    server++;
  }

  /** Stores an id whose epochs will soon be exhausted. Must be called before the first request. */
  void storeOldProducer(String id) {
    Leadership leadership = Objects.requireNonNull(partition.leader().partition.leadership());
    new LeaderStateLog(leadership, () -> world.now().epochMs()).append(
        List.of(StoredTransactions.withEpochsLeft(id, newProducerId(false), world.about(5), world.now().epochMs())));
  }

  @Override
  TransactionCoordinator load(Leadership leadership, StateLog log) {
    TransactionCoordinator core = load(leadership,
        world.has(Bug.COORDINATOR_TRUSTS_ITS_LEASE) ? withoutConfirmations(leadership, log) : log, replay(leadership));
    if (world.has(Bug.PREPARED_TRANSACTIONS_NOT_RESUMED)) {
      core.takeDecisions();
    }
    return core;
  }

  /** Returns a log that omits the record of a confirmation while the broker has its lease. */
  private static StateLog withoutConfirmations(Leadership leadership, StateLog log) {
    return new StateLog() {
      private long endOffset = leadership.start();

      @Override
      public long append(List<StateRecord> records) {
        if (!isConfirmation(records) || !leadership.isCertain()) {
          endOffset = log.append(records);
        }
        return endOffset;
      }

      @Override
      public long highWatermark() {
        return log.highWatermark();
      }
    };
  }

  /** No id expires during a run, so only a confirmation has a tombstone. */
  private static boolean isConfirmation(List<StateRecord> records) {
    return records.getFirst().value() == null;
  }

  private TransactionCoordinator load(Leadership leadership, StateLog log, List<StateRecord> records) {
    Map<ByteBuffer, StateRecord> latest = new LinkedHashMap<>();
    records.forEach(record -> latest.put(ByteBuffer.wrap(record.key()), record));
    latest.values().removeIf(record -> record.value() == null);
    return new TransactionCoordinator(new TransactionCoordinator.Log(log, leadership.start(), leadership.epoch(), 1),
        latest.values(), this::newProducerId, TransactionMemory.unlimited(), 900_000, world.now());
  }

  @Override
  boolean isClosed(TransactionCoordinator core) {
    return core.isClosed();
  }

  @Override
  void close(TransactionCoordinator core) {
    core.close();
  }

  <A> Endpoint<A> endpoint(Function<TransactionCoordinator, CoordinatorResult<A>> operation) {
    return respond -> route(respond, instance -> {
      if (world.has(Bug.COORDINATOR_RESPONDS_WHILE_LOADING) && world.isFaulty()
          && world.nowMs() < instance.loadedAtMs() + LOAD_MS) {
        respond.accept(replyOf(operation.apply(partlyLoaded(instance.leadership()))));
      } else if (world.has(Bug.DECISION_ACKNOWLEDGED_BEFORE_COMMIT)) {
        respond.accept(replyOf(operation.apply(instance.core())));
      } else {
        execute(instance, operation, respond);
      }
      sendMarkers(instance);
    });
  }

  /** Like {@link #endpoint}. If the injected bug omits the confirmation, the result depends only on the id's record. */
  <A> Endpoint<A> confirming(String id, Function<TransactionCoordinator, CoordinatorResult<A>> operation) {
    return endpoint(core -> {
      CoordinatorResult<A> result = operation.apply(core);
      return world.has(Bug.COORDINATOR_TRUSTS_ITS_LEASE) && !result.appended()
          ? new CoordinatorResult<>(result.result(), core.describe(id).offset(), false) : result;
    });
  }

  /** Returns a coordinator that lacks the last records of its log, confirms nothing, and cannot append yet. */
  private TransactionCoordinator partlyLoaded(Leadership leadership) {
    List<StateRecord> records = replay(leadership);
    return load(leadership, new StateLog() {
      @Override
      public long append(List<StateRecord> more) {
        if (isConfirmation(more)) {
          return leadership.start();
        }
        throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("The coordinator is loading.");
      }

      @Override
      public long highWatermark() {
        return leadership.highWatermark();
      }
    }, records.subList(0, Math.max(0, records.size() - world.random.nextInt(15))));
  }

  /** Returns the request of a leader or a group coordinator that verifies, or adds, its part in a transaction. */
  Endpoint<Long> verification(String id, Producer producer, Participants participants, boolean add) {
    Endpoint<Long> request = confirming(id, core -> add ? core.clients().add(id, producer, participants, world.now())
        : core.clients().verify(id, producer, participants));
    Endpoint<Long> checked = respond -> {
      long endedSerial = ended.getOrDefault(producer.id(), 0L);
      request.serve(reply -> {
        if (reply.isOk() && reply.value() <= endedSerial) {
          world.report(Anomaly.STALE_VERIFICATION, producer + " is verified with the ended serial " + reply.value());
        }
        respond.accept(reply);
      });
    };
    return respond -> network.call(() -> (add ? "add " : "verify ") + producer + " " + participants, 3, checked,
        respond);
  }

  /** Checks an acknowledged commit immediately, because the producer's next commit could hide that it had no effect. */
  void checkDecided(SimTransaction transaction) {
    if (transaction.serial > decided.getOrDefault(transaction.producer.id(), 0L)) {
      world.report(Anomaly.UNDECIDED_COMMIT, transaction + " is acknowledged, but is still ongoing");
    }
  }

  /** Returns the request of a leader that confirms a marker. */
  Endpoint<TransactionDescription> description(String id) {
    return respond -> network.call(() -> "describe " + id, 3,
        confirming(id, core -> core.confirm(core.describe(id))), respond);
  }

  private void tick(Instance<TransactionCoordinator> instance) {
    instance.core().tick(world.now(), epoch -> epoch == server);
    sendMarkers(instance);
  }

  private void sendMarkers(Instance<TransactionCoordinator> instance) {
    for (Decision decision : instance.core().takeDecisions()) {
      decided.merge(decision.marker().producerId(), decision.marker().serial(), Math::max);
      if (world.fault(5)) {
        world.after(world.random.nextInt(8), partition::failOver);
      }
      whenCommitted(instance, decision.offset(), committed -> {
        if (committed) {
          sendMarkers(instance, decision);
        } else {
          instance.core().close();
        }
      });
    }
  }

  private void sendMarkers(Instance<TransactionCoordinator> instance, Decision decision) {
    ended.merge(decision.marker().producerId(), decision.marker().serial(), Math::max);
    Participants participants = decision.participants();
    AtomicInteger left = new AtomicInteger(participants.partitions().size() + participants.groups().size());
    Runnable written = () -> {
      refresh();
      if (left.decrementAndGet() == 0) {
        instance.core().complete(decision, world.now());
      }
    };
    participants.partitions().forEach(id -> send(instance, decision, "data-" + id.partition(),
        leaders.marker(id.partition(), decision.id(), decision.marker()), written));
    participants.groups().forEach(group -> send(instance, decision, group, groups.end(decision.marker()), written));
  }

  private <A> void send(Instance<TransactionCoordinator> instance, Decision decision, String participant,
      Endpoint<A> marker, Runnable written) {
    network.call(() -> decision.marker() + " to " + participant, Network.UNTIL_DONE, () -> !instance.core().isClosed(),
        marker, reply -> {
          if (reply.isOk()) {
            written.run();
          } else {
            world.report(Anomaly.FAILURE, participant + " has rejected " + decision.marker() + " with " + reply);
          }
        });
  }
}
