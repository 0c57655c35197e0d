package io.ottla.cluster.faults.kinds;

import io.ottla.broker.log.journal.CheckpointPolicy;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.InternalApi;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The faults of the nodes' disks. */
final class DiskFaults {
  private static final String FILLER = "filler";
  private static final long MOST_FILLER_BYTES = 64L << 20;

  private DiskFaults() {
  }

  /** Delays every flush. */
  static final class SlowDisk implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      StorageFaults slow = new StorageFaults(false, 0, 50 + context.random().nextInt(1_450), false, false);
      return hold(context, apply(context, context.several(1), slow), node -> repair(context, node));
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  /** Leaves no disk space. A controller may exit, but a broker must not. */
  static final class DiskFull implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      List<Node> victims = oneReady(context);
      victims.stream().filter(Node::isController).forEach(Node::mayEnd);
      fill(context, victims);
      return hold(context, victims, node -> {
        freeDisk(node);
        if (node.isController()) {
          restart(node);
        } else {
          repair(context, node);
        }
      });
    }
  }

  /** Fills the disk of a leader in a healthy cluster, and checks that the writes to its partition continue. */
  static final class LeaderDiskFull implements Fault {
    private static final String TOPIC = "orders";
    private static final Duration LIMIT = Duration.ofSeconds(10);

    @Override
    public Optional<Active> inject(FaultContext context) {
      if (!context.active().isEmpty()) {
        return Optional.empty();
      }
      context.run().awaitHealthy();
      BrokerApi api = context.cluster().api(context.run().broker(context.random()));
      var topic = Waiting.until("the leaders", CheckedRun.DEADLINE, () -> api.describe(TOPIC), () -> "");
      for (var partition : context.shuffled(topic.partitions())) {
        List<Node> victims = context.one(node -> !node.isController() && node.id() == partition.leader());
        if (!victims.isEmpty()) {
          fill(context, victims);
          awaitWrites(api, partition.number(), victims.getFirst());
          return hold(context, victims, node -> {
            freeDisk(node);
            repair(context, node);
          });
        }
      }
      return Optional.empty();
    }

    /** Waits until another leader has committed a record of the workloads. */
    private static void awaitWrites(BrokerApi api, int partition, Node full) {
      long startNanos = System.nanoTime();
      AtomicLong firstEnd = new AtomicLong(Long.MAX_VALUE);
      if (!Waiting.holdsWithin(LIMIT, () -> {
        if (api.describe(TOPIC).partitions().stream()
            .anyMatch(one -> one.number() == partition && one.leader() == full.id())) {
          return false;
        }
        long end = api.endOffset(TOPIC, partition);
        return end > firstEnd.accumulateAndGet(end, Math::min);
      })) {
        throw new AssertionError("writes to " + TOPIC + "-" + partition + " did not continue within "
            + LIMIT.toSeconds() + " s after the disk of " + full + " had filled");
      }
      CheckedRun.log("writes continued " + (System.nanoTime() - startNanos) / 1_000_000 + " ms after the disk filled");
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return run.cluster().nodes().stream().anyMatch(node -> !node.isController());
    }
  }

  /** Fails every flush, which stops the node. */
  static final class ForceFails implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      List<Node> victims = oneReady(context);
      victims.forEach(Node::mayEnd);
      apply(context, victims, new StorageFaults(false, 0, 0, true, false));
      return hold(context, victims, DiskFaults::restart);
    }
  }

  /** Kills one node, several or all, which lose some or all of their unflushed writes. */
  static final class PowerCut implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      Random random = context.random();
      List<Node> victims = CheckedRun.any(List.of(context.one(), context.several(1), context.all()), random);
      if (apply(context, victims, new StorageFaults(true, random.nextBoolean() ? 0 : 30, 0, false, false)).isEmpty()) {
        return Optional.empty();
      }
      Waiting.pause(journalRoundMs(context, victims) + random.nextInt(1_500));
      context.run().threads().surge();
      return ProcessFaults.kill(context, victims);
    }

    /**
     * Returns the longest journal round of the victims, assuming that all their logs are written. Segments stay
     * unflushed for a round, and a node can lose only the writes that follow the injection.
     */
    private static long journalRoundMs(FaultContext context, List<Node> victims) {
      int logs = victims.stream().filter(Node::isBroker).mapToInt(node -> replicas(context, node)).max().orElse(0);
      long roundMs = 0;
      while (!CheckpointPolicy.isDue(logs, roundMs, 0)) {
        roundMs += 100;
      }
      CheckedRun.log("the power cut follows a journal round of " + roundMs + " ms for " + logs + " logs");
      return roundMs;
    }

    private static int replicas(FaultContext context, Node broker) {
      InternalApi api = context.cluster().internal();
      try {
        return (int) (api.metric(broker, "ottla_replicas{", "state=\"leader\"")
            + api.metric(broker, "ottla_replicas{", "state=\"follower\""));
      } catch (UnansweredException e) {
        return 0; // the broker is still starting
      }
    }
  }

  /** Replaces a broker's disk with an empty one, but only while the other two brokers have all records. */
  static final class Wipe implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      if (!context.active().isEmpty()) {
        return Optional.empty();
      }
      context.run().awaitHealthy();
      Node victim = context.one(node -> !node.isController()).getFirst();
      context.run().threads().surge();
      victim.kill();
      victim.wipe();
      return Optional.of(new Active(List.of(victim), context.random().nextInt(6_000), () -> {
        victim.start();
        context.run().awaitHealthy();
      }));
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return run.cluster().nodes().stream().anyMatch(node -> !node.isController());
    }
  }

  private static List<Node> oneReady(FaultContext context) {
    return context.one().stream().filter(context.cluster().internal()::isReady).toList();
  }

  /** Returns the nodes that have accepted the faults. A node that is still starting does not. */
  private static List<Node> apply(FaultContext context, List<Node> nodes, StorageFaults faults) {
    return nodes.stream().filter(node -> context.cluster().internal().tell(node, FaultEndpoints.STORAGE, faults))
        .toList();
  }

  private static Optional<Fault.Active> hold(FaultContext context, List<Node> victims, Consumer<Node> heal) {
    return victims.isEmpty() ? Optional.empty()
        : Optional.of(new Fault.Active(victims, 1_000 + context.random().nextInt(8_000), () -> victims.forEach(heal)));
  }

  private static void repair(FaultContext context, Node node) {
    context.run().await("the disk of " + node + " is repaired",
        () -> !apply(context, List.of(node), StorageFaults.NONE).isEmpty());
  }

  private static void restart(Node node) {
    node.kill();
    node.start();
  }

  private static void fill(FaultContext context, List<Node> victims) {
    if (context.run().options().smallDisks) {
      victims.forEach(DiskFaults::fillDisk);
    } else {
      apply(context, victims, new StorageFaults(false, 0, 0, false, true));
    }
  }

  private static void fillDisk(Node node) {
    Path filler = node.data().resolve(FILLER);
    try {
      long room = Files.getFileStore(node.data()).getUsableSpace();
      new ProcessBuilder("fallocate", "-l", Long.toString(room), filler.toString()).inheritIO().start().waitFor();
      try (OutputStream rest = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        byte[] block = new byte[4096];
        for (long written = 0; written < MOST_FILLER_BYTES; written += block.length) {
          rest.write(block);
        }
      }
    } catch (IOException e) {
      // The disk is full.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static void freeDisk(Node node) {
    try {
      Files.deleteIfExists(node.data().resolve(FILLER));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
