package io.ottla.benchmarks.disks;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Side;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.PreparedLoad;
import io.ottla.benchmarks.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The failover of many written partitions, and the broker's starts after that crash and after a clean stop. */
public final class BrokerRestarts {
  private static final int PARTITIONS = 1_000;
  private static final int BATCH_BYTES = 8_000;

  private record Start(double seconds, double flushesPerReplica) {}

  private record Result(double failoverSeconds, Start afterCrash, Start afterStop) {}

  private BrokerRestarts() {
  }

  public static Table measure(Lab lab) throws Exception {
    List<Side> sides = lab.sides(false);
    new ManyProducers(lab, sides, PARTITIONS, BATCH_BYTES).warmUp();
    sides.forEach(Side::deleteTopic); // Otherwise, the faster side would have more records to recover.
    int partitions = lab.options().size(PARTITIONS);
    SideTable table = new SideTable(sides);
    for (int delay : lab.options().flushDelays(10)) {
      String shape = String.format(Locale.ROOT, ", %,d partitions, flush +%d ms", partitions, delay);
      List<Trial<Result>> trials = new ArrayList<>();
      for (Side side : sides) {
        trials.add(_ -> {
          Topic topic = side.topic(partitions);
          lab.settle(10);
          return side.flushes().delayed(delay, () -> run(side, topic));
        });
      }
      List<List<Result>> results = lab.alternate("Failover" + shape, 0, trials).sides();
      table.add("Failover" + shape + " (s)", results, SideTable.Better.LOWER, Result::failoverSeconds, List.of());
      addStart(table, "Start after a crash" + shape, results, Result::afterCrash);
      addStart(table, "Start after a clean stop" + shape, results, Result::afterStop);
    }
    lab.stopClusters();
    return table.table();
  }

  private static void addStart(SideTable table, String title, List<List<Result>> results,
      Function<Result, Start> start) {
    table.add(title + " (s)", results, SideTable.Better.LOWER, result -> start.apply(result).seconds(), List.of());
    table.add(title + " (flushes per replica)", results, SideTable.Better.NEITHER,
        result -> start.apply(result).flushesPerReplica(), List.of());
  }

  private static Result run(Side side, Topic topic) throws Exception {
    Cluster cluster = side.cluster();
    int victim = cluster.brokerIds().getLast(); // It is the same in every round, so that the other brokers stay warm.
    try (PreparedLoad load = PreparedLoad.of(topic, BATCH_BYTES)) {
      load.writeOnce();
      ProcessHandle crashed = cluster.process(victim);
      long killedAt = System.nanoTime();
      crashed.destroyForcibly();
      load.writeOnce();
      double failoverSeconds = Wait.secondsSince(killedAt);
      Start afterCrash = restart(side, topic, victim, crashed);

      load.writeOnce();
      ProcessHandle stopped = cluster.process(victim);
      stopped.destroy();
      Start afterStop = restart(side, topic, victim, stopped);
      load.verify(topic);
      return new Result(failoverSeconds, afterCrash, afterStop);
    }
  }

  private static Start restart(Side side, Topic topic, int broker, ProcessHandle previous) throws Exception {
    Wait.until("broker " + broker + " has exited and left every ISR", () -> !previous.isAlive() && topic.describe()
        .stream().flatMap(partition -> partition.isr().stream()).noneMatch(node -> node.id() == broker));
    long flushesBefore = side.flushes().count(broker);
    long start = System.nanoTime();
    side.cluster().launch(broker);
    Wait.until("broker " + broker + " is in sync", () -> {
      Wait.millis(450); // Describing many partitions takes CPU time from the broker.
      return topic.describe().stream().allMatch(partition -> partition.isr().size() == side.cluster().replicas());
    });
    Start result = new Start(Wait.secondsSince(start),
        (double) (side.flushes().count(broker) - flushesBefore) / topic.partitions().size());
    side.cluster().awaitReady();
    return result;
  }
}
