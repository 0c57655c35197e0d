package io.ottla.broker.transaction.sim;

import io.ottla.broker.transaction.sim.Network.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The servers of one run and the network to them. */
final class Cluster {
  final World world;
  final Network network;
  final History history;
  final DataLeaders leaders;
  final SimGroupCoordinators groups;
  final SimTransactionCoordinators transactions;

  Cluster(World world) {
    this.world = world;
    network = new Network(world);
    history = new History(world, DataLeaders.PARTITIONS);
    leaders = new DataLeaders(world, history, this::coordinators);
    groups = new SimGroupCoordinators(world, network, history, this::coordinators);
    transactions = new SimTransactionCoordinators(world, network, leaders, groups);
  }

  private SimTransactionCoordinators coordinators() {
    return transactions;
  }

  List<SimPartition> partitions() {
    return Stream.concat(leaders.partitions().stream(), Stream.of(transactions.partition, groups.partition)).toList();
  }

  /** Returns how often a client sends a request before it gives up. */
  int attempts() {
    return !world.isFaulty() ? 100 : world.chance(12) ? 1 : 5;
  }

  /** Sends a batch, checks its acknowledgement, and reports whether it has succeeded. */
  void write(SimBatch batch, Endpoint<Long> append, Consumer<Boolean> done) {
    network.call(batch::toString, attempts(), append, acknowledging(batch, done));
  }

  /** Returns a callback that checks a batch's acknowledgement, and reports whether the batch has succeeded. */
  Consumer<Reply<Long>> acknowledging(SimBatch batch, Consumer<Boolean> done) {
    return reply -> {
      if (reply.isOk()) {
        history.onAcknowledged(batch, reply.value());
      }
      done.accept(reply.isOk());
    };
  }

  /** A step of a client, which reports whether it has succeeded. */
  interface Step {
    void run(Consumer<Boolean> done);

    /** Returns a step that runs {@code next} only if this one succeeds. */
    default Step then(Step next) {
      return done -> run(ok -> {
        if (ok) {
          next.run(done);
        } else {
          done.accept(false);
        }
      });
    }

    /** Returns a step that runs the steps concurrently, and fails as soon as one fails. */
    static Step all(Collection<Step> steps) {
      return done -> {
        AtomicInteger left = new AtomicInteger(steps.size());
        steps.forEach(step -> step.run(ok -> {
          if (ok ? left.decrementAndGet() == 0 : left.getAndSet(-1) > 0) {
            done.accept(ok);
          }
        }));
      };
    }
  }

  /** Returns a step for each partition that sends the partition's batches one after the other. */
  static List<Step> inOrder(List<SimBatch> batches, Function<SimBatch, Step> send) {
    Map<Integer, Step> byPartition = new TreeMap<>();
    batches.forEach(batch -> byPartition.merge(batch.partition, send.apply(batch), Step::then));
    return new ArrayList<>(byPartition.values());
  }
}
