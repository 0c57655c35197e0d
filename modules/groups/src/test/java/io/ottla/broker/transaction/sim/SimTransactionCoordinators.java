package io.ottla.broker.transaction.sim;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.ProducerKind;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.MarkerWriter;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionCoordinators;
import io.ottla.broker.transaction.TransactionServices;
import io.ottla.broker.transaction.core.StoredTransactions;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The production {@link TransactionCoordinators} and {@link MarkerWriter} on a replicated partition. */
final class SimTransactionCoordinators {
  private static final int TICK_MS = 15;
  private static final int LOAD_MS = 60;
  private static final int FIRST_SERVER = 4;

  final SimPartition partition;

  private final World world;
  private final Network network;
  private final DataLeaders leaders;
  private final SimGroupCoordinators groups;
  private final SimStateTopic<Broker> topic;
  /** Gives each data partition its own leader, so that each gets its own request, which the network then routes. */
  private final MetadataLog metadata = MetadataLog.withBrokers(FIRST_SERVER);
  private final BrokerView view = new FixedView(0, 0, MetadataImage.EMPTY) {
    @Override
    public MetadataImage image() {
      return metadata.image();
    }
  };
  /** The highest serial that any coordinator has decided, and the highest whose markers it has sent, by producer id. */
  private final Map<Long, Long> decided = new HashMap<>();
  private final Map<Long, Long> ended = new HashMap<>();
  private long producerIds;
  /** The id of the only broker that runs atomic writes at the moment. */
  private int server = FIRST_SERVER;

  SimTransactionCoordinators(World world, Network network, DataLeaders leaders, SimGroupCoordinators groups) {
    this.world = world;
    this.network = network;
    this.leaders = leaders;
    this.groups = groups;
    topic = new SimStateTopic<>(world, "transactions", TICK_MS, Broker::new, broker -> broker.coordinators.runtime());
    partition = topic.partition;
    UUID data = DataLeaders.idOf(0).topicId();
    List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicRecord(data, "data")));
    for (int number = 0; number < DataLeaders.PARTITIONS; number++) {
      List<Integer> replicas = List.of(number + 1);
      records.add(new MetadataRecord.PartitionRecord(data, number,
          PartitionState.created(replicas, replicas, List.of(new UUID(2, number + 1)))));
    }
    metadata.add(records.toArray(MetadataRecord[]::new));
  }

  private record Serial(long producerId, long number) {}

  /** The coordinators of one process lifetime of a broker. */
  private final class Broker implements ObservedLeadership.Listener {
    final SimReplica replica;
    final TransactionCoordinators coordinators;
    /** The decisions that the loaded coordinator has made itself, each with a test for its commit. */
    final Map<Serial, BooleanSupplier> decisions = new HashMap<>();
    /** The decisions that it has loaded, and whose markers it has begun to send. */
    final Set<Serial> resumed = new HashSet<>();
    @Nullable
    ObservedLeadership loaded;
    long loadedAtMs;

    Broker(SimReplica replica) {
      this.replica = replica;
      coordinators = start(topic.seenBy(replica, actual -> new ObservedLeadership(world, actual, this)),
          world.scheduler(), (id, marker, partitions, _) -> writeMarker(Objects.requireNonNull(id), marker, partitions),
          end -> send(new Serial(end.producerId(), end.serial()), end::toString, () -> groups.end(end)));
    }

    @Override
    public void onLoad(ObservedLeadership leadership) {
      loaded = leadership;
      loadedAtMs = world.nowMs();
      decisions.clear();
      resumed.clear();
    }

    @Override
    public void onDecision(TransactionMarker marker, BooleanSupplier committed) {
      decisions.put(new Serial(marker.producerId(), marker.serial()), committed);
      decided.merge(marker.producerId(), marker.serial(), Math::max);
      sometimesFailOver();
    }

    private CompletableFuture<MarkerCalls.Written> writeMarker(String id, TransactionMarker marker,
        List<TopicIdPartition> partitions) {
      TopicIdPartition only = partitions.getFirst();
      return send(new Serial(marker.producerId(), marker.serial()), () -> marker + " to data-" + only.partition(),
          () -> leaders.marker(only.partition(), id, marker)).thenApply(_ -> new MarkerCalls.Written(List.of(only)));
    }

    /** Passes one request of the marker writer to the network. */
    private CompletableFuture<Boolean> send(Serial serial, Supplier<String> name, Supplier<Endpoint<Boolean>> request) {
      BooleanSupplier committed = decisions.get(serial);
      if (committed == null && resumed.add(serial)) {
        sometimesFailOver();
      }
      // The second bug concerns only the response, so the markers still wait for the commit.
      if (committed == null ? world.has(Bug.PREPARED_TRANSACTIONS_NOT_RESUMED)
          : world.has(Bug.DECISION_ACKNOWLEDGED_BEFORE_COMMIT) && !committed.getAsBoolean()) {
        return CompletableFuture.failedFuture(ErrorCode.NOT_LEADER.exception("The marker was not sent."));
      }
      ended.merge(serial.producerId(), serial.number(), Math::max);
      return Network.future(respond -> network.call(name, 1, request.get(), reply -> {
        if (!reply.isOk() && !reply.isRetriable()) {
          world.report(Anomaly.FAILURE, name.get() + " is rejected with " + reply);
        }
        respond.accept(reply);
      }));
    }

    <A> CompletableFuture<A> call(TransactionCall<A> call) {
      ObservedLeadership leadership = loaded;
      if (leadership == null) {
        return coordinators.call(call, 0);
      }
      if (world.has(Bug.COORDINATOR_RESPONDS_WHILE_LOADING) && world.isFaulty()
          && world.nowMs() < loadedAtMs + LOAD_MS) {
        return callPartlyLoaded(leadership.partlyLoaded(), call);
      }
      leadership.serving = call.id();
      CompletableFuture<A> response = coordinators.call(call, 0);
      leadership.serving = null;
      return response;
    }

    /** Passes one request to a second runtime, which loads immediately, and has neither timers nor a network. */
    private <A> CompletableFuture<A> callPartlyLoaded(Leadership leadership, TransactionCall<A> call) {
      Scheduler immediate = (delayMs, task) -> {
        if (delayMs == 0) {
          task.run();
        }
      };
      try (TransactionCoordinators partial = start(topic.seenBy(replica, _ -> leadership), immediate,
          (_, _, _, _) -> new CompletableFuture<>(), _ -> new CompletableFuture<>())) {
        partial.runtime().round();
        return partial.call(call, 0);
      }
    }
  }

  private TransactionCoordinators start(StateTopic seen, Scheduler scheduler, MarkerCalls markers,
      Function<GroupCall.EndTransaction, CompletableFuture<Boolean>> ends) {
    return new TransactionCoordinators(seen,
        new TransactionServices(view, new MarkerWriter(view, markers, _ -> markers, ends, world::nowMs),
            () -> OptionalLong.of(producerIds++), TransactionMemory.unlimited(), 900_000, world::now, scheduler));
  }

  private void sometimesFailOver() {
    if (world.fault(5)) {
      world.after(world.random.nextInt(8), partition::failOver);
    }
  }

  long newProducerId(boolean forBroker) {
    return (forBroker ? ProducerKind.BROKER : ProducerKind.CLIENT).idsFrom(() -> OptionalLong.of(producerIds++)).next()
        .orElseThrow();
  }

  /** Returns the epoch of the broker that runs the atomic writes. */
  long server() {
    return metadata.image().broker(server).orElseThrow().brokerEpoch();
  }

  /** Takes the broker that runs the atomic writes out of service. Its writes continue as zombies. */
  void replaceServer() {
    metadata.add(MetadataRecord.BrokerChange.fence(server, server()));
    metadata.register(++server);
  }

  /** Stores an id whose epochs will soon be exhausted. Must be called before the first request. */
  void storeOldProducer(String id) {
    Leadership leadership = Objects.requireNonNull(partition.leader().partition.leadership());
    new LeaderStateLog(leadership, () -> world.now().epochMs()).append(
        List.of(StoredTransactions.withEpochsLeft(id, newProducerId(false), world.about(5), world.now().epochMs())));
  }

  <A> Endpoint<A> endpoint(TransactionCall<A> call) {
    return respond -> network.respond(topic.at(partition.route()).call(call), respond);
  }

  /** Returns the request of a leader or a group coordinator that verifies, or adds, its part in a transaction. */
  Endpoint<Long> verification(String id, Producer producer, Participants participants, boolean add) {
    Endpoint<Long> request = endpoint(new TransactionCall.Join(id, producer, participants, add));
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
    return respond -> network.call(() -> "describe " + id, 3, endpoint(new TransactionCall.Describe(id, true)),
        respond);
  }

  /** Returns the number of open transactions after the faults have ended. */
  int open() {
    return topic.query(broker -> broker.call(new TransactionCall.ListAll(List.of(0), true, false)))
        .map(listing -> listing.transactions().size()).orElse(0);
  }
}
