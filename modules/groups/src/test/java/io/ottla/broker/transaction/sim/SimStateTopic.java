package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An internal topic with one replicated partition. Each process lifetime of a replica has its own production
 * coordinators, whose runtime gets a round after each metadata change and at random intervals.
 *
 * @param <C> the coordinators of one broker
 */
final class SimStateTopic<C> {
  /** After the faults, the rounds are no more frequent than in production. */
  private static final int QUIET_ROUND_MS = 100;
  /** A runtime that requests a longer pause has no partition, so only new metadata concerns it. */
  private static final long IDLE_MS = 1_000;

  final SimPartition partition;

  private final World world;
  private final Function<SimReplica, C> start;
  private final Function<C, CoordinatorRuntime<?>> runtime;
  private final Map<SimReplica, C> brokers = new LinkedHashMap<>();
  private final Set<SimReplica> idle = new HashSet<>();

  /** @param roundMs the mean time between two regular rounds during the faults */
  SimStateTopic(World world, String name, int roundMs, Function<SimReplica, C> start,
      Function<C, CoordinatorRuntime<?>> runtime) {
    this.world = world;
    this.start = start;
    this.runtime = runtime;
    LogConfig config = LogConfigs.with(new LogConfig(4_000, 1_000, new AppendLimits(3_000, 3_600_000)),
        new Compaction(0, 86_400_000, 0));
    partition = new SimPartition(world, name, new TopicIdPartition(new UUID(0, 2), 0), config, _ -> {});
    partition.onMetadata = replica -> world.after(0, () -> round(replica));
    partition.replicas().forEach(partition.onMetadata);
    scheduleRounds(roundMs);
  }

  private void scheduleRounds(int roundMs) {
    world.after(world.about(world.isFaulty() ? roundMs : Math.max(roundMs, QUIET_ROUND_MS)), () -> {
      partition.replicas().stream().filter(replica -> !idle.contains(replica)).forEach(this::round);
      scheduleRounds(roundMs);
    });
  }

  private void round(SimReplica replica) {
    for (SimReplica ended : brokers.keySet().stream().filter(one -> !partition.replicas().contains(one)).toList()) {
      runtime.apply(Objects.requireNonNull(brokers.remove(ended))).close();
    }
    if (partition.replicas().contains(replica) && runtime.apply(at(replica)).round() <= IDLE_MS) {
      idle.remove(replica);
    } else {
      idle.add(replica);
    }
  }

  C at(SimReplica replica) {
    return brokers.computeIfAbsent(replica, start);
  }

  /** Returns the topic as the broker of a replica sees it, with an injection point around each leadership. */
  StateTopic seenBy(SimReplica replica, UnaryOperator<Leadership> inject) {
    return new StateTopic() {
      @Override
      public String name() {
        return partition.name;
      }

      @Override
      public int partitions() {
        return 1;
      }

      @Override
      public boolean isAssigned(int number) {
        return replica.local.leads();
      }

      @Override
      public @Nullable StatePartition lead(int number) {
        Leadership leadership = replica.local.leads() ? replica.partition.leadership() : null;
        return leadership == null ? null
            : new StatePartition(partition.id, 1, replica.broker, inject.apply(leadership));
      }
    };
  }

  /** Returns the response of the leader's coordinators while there are no faults, and reports it if there is none. */
  <A> Optional<A> query(Function<C, CompletableFuture<A>> request) {
    CompletableFuture<A> response = request.apply(at(partition.leader()));
    if (!response.isDone()) {
      world.run(20); // the latest record may be uncommitted
    }
    if (response.state() != Future.State.SUCCESS) {
      world.report(Anomaly.NO_PROGRESS, "the coordinator of " + partition.name + " has responded with " + response);
      return Optional.empty();
    }
    return Optional.of(response.resultNow());
  }
}
