package io.ottla.cluster.faults;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Injects one fault after the other, sometimes two at once, and takes each back. Choices follow from the seed. One
 * thread.
 */
final class FaultInjector {
  private static final int SECOND_FAULT_PERCENT = 30;
  private static final int WAIT_FOR_HEALTH_PERCENT = 30;
  private static final Duration HEALTH = Duration.ofSeconds(60);
  private static final Duration ENDING = Duration.ofSeconds(2);
  private static final String FILLER = "filler";
  private static final long MOST_FILLER_BYTES = 64L << 20;

  private final ClusterHarness cluster;
  private final HistoryWriter history;
  private final List<FaultKind> kinds;
  private final boolean smallDisks;
  private final Random random;
  private final NetworkFaults network;
  private final Set<Node> busy = new HashSet<>();

  /** A fault in force, and how it ends. */
  private record Fault(FaultKind kind, Collection<Node> victims, String target, long holdMs, Runnable heal) {
    Fault(FaultKind kind, Collection<Node> victims, long holdMs, Runnable heal) {
      this(kind, victims, victims.toString(), holdMs, heal);
    }
  }

  /** @param smallDisks whether each node has a disk of its own that can be filled */
  FaultInjector(ClusterHarness cluster, HistoryWriter history, List<FaultKind> kinds, boolean smallDisks,
      Random random) {
    this.smallDisks = smallDisks;
    this.cluster = cluster;
    this.history = history;
    this.kinds = List.copyOf(kinds);
    this.random = random;
    this.network = new NetworkFaults(cluster);
  }

  /** One fault, alone or with another within it; returns when both are over. */
  void round() {
    inject(true);
    Waiting.pause(random.nextInt(5_000));
    if (random.nextInt(100) < WAIT_FOR_HEALTH_PERCENT) {
      Waiting.holdsWithin(HEALTH, this::isHealthy);
    }
    restartWhatEnded();
  }

  private boolean isHealthy() {
    return Workload.TOPICS.keySet().stream().allMatch(cluster::isInSync);
  }

  private void inject(boolean mayNest) {
    FaultKind kind = any(kinds, random);
    long start = System.nanoTime();
    Fault fault = begin(kind);
    if (fault == null) {
      return; // not possible now
    }
    CheckedRun.say(kind + " " + fault.target() + " for " + fault.holdMs() + " ms");
    busy.addAll(fault.victims());
    long until = System.nanoTime() + Duration.ofMillis(fault.holdMs()).toNanos();
    if (mayNest && random.nextInt(100) < SECOND_FAULT_PERCENT) {
      Waiting.pause(random.nextInt(1_000));
      inject(false);
    }
    Waiting.pause(Math.max(0, Duration.ofNanos(until - System.nanoTime()).toMillis()));
    fault.heal().run();
    busy.removeAll(fault.victims());
    history.add(new Event.Fault(kind.name(), fault.target(), start, System.nanoTime()));
  }

  private @Nullable Fault begin(FaultKind kind) {
    return switch (kind) {
      case KILL -> kill(kind, one(cluster.nodes()));
      case KILL_LEADER -> kill(kind, one(maybe(cluster.leader("orders", random.nextInt(6)))));
      case KILL_ACTIVE -> kill(kind, one(maybe(cluster.activeController())));
      case KILL_MANY -> kill(kind, several(2));
      case KILL_ALL -> kill(kind, free(cluster.nodes()));
      case STOP -> stop(one(cluster.nodes()));
      case TERM -> term(kind, one(cluster.nodes()));
      case RESTART_ALL -> term(kind, free(cluster.nodes()));
      case CUT -> cut();
      case LATE -> late();
      case SLOW_DISK -> disk(kind, several(1), new StorageFaults(false, 0, 50 + random.nextInt(1_450), false, false));
      case DISK_FULL -> smallDisks
          ? fill(one(cluster.nodes()))
          : disk(kind, one(cluster.nodes()), new StorageFaults(false, 0, 0, false, true));
      case FORCE_FAILS -> disk(kind, one(cluster.nodes()), new StorageFaults(false, 0, 0, true, false));
      case POWER_CUT -> powerCut();
      case WIPE -> wipe();
    };
  }

  private static List<Node> maybe(@Nullable Node node) {
    return node == null ? List.of() : List.of(node);
  }

  private List<Node> free(List<Node> from) {
    return from.stream().filter(node -> !busy.contains(node) && node.isRunning()).toList();
  }

  private List<Node> one(List<Node> from) {
    List<Node> free = free(from);
    return free.isEmpty() ? List.of() : List.of(any(free, random));
  }

  private List<Node> several(int least) {
    List<Node> free = new ArrayList<>(free(cluster.nodes()));
    if (free.size() < least) {
      return List.of();
    }
    Collections.shuffle(free, random);
    return free.subList(0, least + random.nextInt(free.size() - least + 1));
  }

  private @Nullable Fault kill(FaultKind kind, List<Node> victims) {
    if (victims.isEmpty()) {
      return null;
    }
    victims.forEach(Node::signalKill);
    victims.forEach(Node::awaitDeath);
    return new Fault(kind, victims, random.nextInt(6_000), () -> startAgain(victims));
  }

  private void startAgain(Collection<Node> nodes) {
    List<Node> order = new ArrayList<>(nodes);
    Collections.shuffle(order, random);
    for (Node node : order) {
      node.start();
      if (random.nextInt(3) == 0) {
        Waiting.pause(random.nextInt(1_500));
      }
    }
  }

  private @Nullable Fault stop(List<Node> victims) {
    if (victims.isEmpty()) {
      return null;
    }
    victims.forEach(node -> node.pause());
    long holdMs = random.nextBoolean() ? 100 + random.nextInt(1_000) : random.nextInt(12_000);
    return new Fault(FaultKind.STOP, victims, holdMs, () -> victims.forEach(node -> node.resume()));
  }

  private @Nullable Fault term(FaultKind kind, List<Node> victims) {
    if (victims.isEmpty()) {
      return null;
    }
    victims.forEach(Node::signalTerm);
    return new Fault(kind, victims, random.nextInt(4_000), () -> {
      victims.forEach(this::seeItStop);
      startAgain(victims);
    });
  }

  private void seeItStop(Node node) {
    if (!node.awaitStop()) {
      node.dumpThreads();
      history.add(new Event.Observation("a node stops when told to", false, node + ", see " + node.logFile()));
      node.signalKill();
      node.awaitDeath();
    }
  }

  private Fault cut() {
    String ways = network.cut(random);
    return new Fault(FaultKind.CUT, List.of(), ways, 500 + random.nextInt(12_000), network::heal);
  }

  private Fault late() {
    String ways = network.delay(random);
    return new Fault(FaultKind.LATE, List.of(), ways, 500 + random.nextInt(8_000), network::heal);
  }

  private @Nullable Fault disk(FaultKind kind, List<Node> victims, StorageFaults faults) {
    if (victims.isEmpty()) {
      return null;
    }
    boolean fatal = faults.failForces() || faults.full();
    if (fatal) {
      victims.forEach(Node::mayEnd);
    }
    victims.forEach(node -> tell(node, faults));
    return new Fault(kind, victims, 1_000 + random.nextInt(8_000), () -> victims.forEach(node -> {
      if (fatal && faults.failForces()) {
        node.signalKill();
        node.awaitDeath();
      }
      tell(node, StorageFaults.NONE);
      if (faults.full()) {
        letItEnd(node);
      }
      node.start();
    }));
  }

  /** Not pretended: there really is no room. */
  private @Nullable Fault fill(List<Node> victims) {
    if (victims.isEmpty()) {
      return null;
    }
    victims.forEach(Node::mayEnd);
    victims.forEach(FaultInjector::fillDisk);
    return new Fault(FaultKind.DISK_FULL, victims, 1_000 + random.nextInt(8_000), () -> victims.forEach(node -> {
      freeDisk(node);
      letItEnd(node);
      node.start();
    }));
  }

  /** A controller that found no room in the last moment is still ending, and would not be started. */
  private static void letItEnd(Node node) {
    if (node.isController()) {
      Waiting.holdsWithin(ENDING, () -> !node.isRunning());
    }
  }

  private void tell(Node node, StorageFaults faults) {
    cluster.internal().tell(node, FaultEndpoints.STORAGE, faults);
  }

  private @Nullable Fault powerCut() {
    List<Node> victims = switch (random.nextInt(3)) {
      case 0 -> one(cluster.nodes());
      case 1 -> several(1);
      default -> free(cluster.nodes());
    };
    int writeBackPercent = random.nextBoolean() ? 0 : 30;
    victims.forEach(node -> tell(node, new StorageFaults(true, writeBackPercent, 0, false, false)));
    Waiting.pause(300 + random.nextInt(1_500));
    return kill(FaultKind.POWER_CUT, victims);
  }

  /** A copy of everything is on two other disks then; a second disk must not go before the first is full again. */
  private @Nullable Fault wipe() {
    if (!busy.isEmpty() || !Waiting.holdsWithin(HEALTH, this::isHealthy)) {
      return null;
    }
    List<Node> brokers = cluster.brokers().stream().filter(node -> !node.isController()).toList();
    List<Node> victims = one(brokers);
    victims.forEach(Node::signalKill);
    victims.forEach(Node::awaitDeath);
    victims.forEach(Node::wipe);
    return victims.isEmpty() ? null : new Fault(FaultKind.WIPE, victims, random.nextInt(6_000), () -> {
      startAgain(victims);
      Waiting.holdsWithin(HEALTH, this::isHealthy);
    });
  }

  /** A node that ended without being told to is a finding, and comes back. */
  private void restartWhatEnded() {
    for (Node node : cluster.nodes()) {
      if (node.endedByItself()) {
        CheckedRun.say(node + " ended by itself");
        history.add(new Event.Observation("a process ended by itself", false,
            node + ", see " + node.logFile()));
        node.start();
      }
    }
  }

  /** Takes everything back: all nodes run, reach each other, and have disks as they should be. */
  void healAll() {
    cluster.nodes().forEach(node -> node.resume());
    restartWhatEnded();
    cluster.nodes().forEach(Node::start);
    network.heal();
    cluster.nodes().forEach(node -> tell(node, StorageFaults.NONE));
    restartWhatEnded();
  }

  /** Takes all room that is left on its disk. */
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
      // It is full.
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

  static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }
}
