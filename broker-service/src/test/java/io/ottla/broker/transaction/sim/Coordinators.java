package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a coordinator on each replica that regards itself as the leader of a state partition, and sends each result once
 * the records that it depends on are committed.
 *
 * @param <C> the coordinator's state machine
 */
abstract class Coordinators<C> {
  final World world;
  final SimPartition partition;

  private final Map<SimReplica, Instance<C>> instances = new LinkedHashMap<>();

  record Instance<C>(C core, Leadership leadership, long loadedAtMs) {}

  Coordinators(World world, String name) {
    this.world = world;
    LogConfig config = LogConfigs.with(new LogConfig(4_000, 1_000, new AppendLimits(3_000, 3_600_000)),
        new Compaction(0, 86_400_000, 0));
    partition = new SimPartition(world, name, new TopicIdPartition(new UUID(0, 2), 0), config, _ -> {});
  }

  abstract C load(Leadership leadership, StateLog log);

  abstract boolean isClosed(C core);

  abstract void close(C core);

  /** Closes the coordinators whose leadership has ended, loads those of new leaders, and returns the current ones. */
  final List<Instance<C>> refresh() {
    instances.entrySet().removeIf(entry -> {
      Instance<C> instance = entry.getValue();
      boolean ended = !entry.getKey().local.leads()
          || entry.getKey().log.latestEpoch() != instance.leadership().epoch() || isClosed(instance.core());
      if (ended) {
        close(instance.core());
      }
      return ended;
    });
    for (SimReplica replica : partition.replicas()) {
      if (replica.local.leads() && !instances.containsKey(replica)) {
        Leadership leadership = Objects.requireNonNull(replica.partition.leadership());
        StateLog log = new LeaderStateLog(leadership, () -> world.now().epochMs());
        instances.put(replica, new Instance<>(load(leadership, log), leadership, world.nowMs()));
      }
    }
    return List.copyOf(instances.values());
  }

  static List<StateRecord> replay(Leadership leadership) {
    List<StateRecord> records = new ArrayList<>();
    leadership.replay(record -> records.add(new StateRecord(Objects.requireNonNull(record.key()), record.value())));
    return records;
  }

  final C current() {
    refresh();
    return Objects.requireNonNull(instances.get(partition.leader())).core();
  }

  /** Passes a request to the coordinator at which it arrives, or rejects it if that replica has none. */
  final <A> void route(Consumer<Reply<A>> respond, Consumer<Instance<C>> request) {
    refresh();
    Instance<C> instance = instances.get(partition.route());
    if (instance == null) {
      respond.accept(Reply.failed(ErrorCode.NOT_COORDINATOR));
    } else {
      request.accept(instance);
    }
  }

  /** Runs an operation, and responds once its result is committed. */
  final <A> void execute(Instance<C> instance, Function<C, CoordinatorResult<A>> operation,
      Consumer<Reply<A>> respond) {
    CoordinatorResult<A> result;
    try {
      result = operation.apply(instance.core());
    } catch (OttlaException e) {
      respond.accept(Reply.failed(e.code()));
      return;
    }
    whenCommitted(instance, result.offset(), committed -> respond.accept(
        committed && (result.appended() || instance.leadership().isCertain()) ? replyOf(result)
            : Reply.failed(result.appended() ? ErrorCode.INDETERMINATE : ErrorCode.NOT_COORDINATOR)));
  }

  final void whenCommitted(Instance<C> instance, long offset, Consumer<Boolean> then) {
    var _ = instance.leadership().committed(offset).thenAccept(done -> world.after(0, () -> then.accept(done)));
  }

  static <A> Reply<A> replyOf(CoordinatorResult<A> result) {
    return switch (result.result()) {
      case CoordinatorResult.Accepted<A>(A value) -> Reply.of(value);
      case CoordinatorResult.Rejected<A>(ErrorCode error, String _) -> Reply.failed(error);
    };
  }
}
