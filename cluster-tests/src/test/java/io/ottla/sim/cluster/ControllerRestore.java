package io.ottla.sim.cluster;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.controller.raft.RaftInvariantException;
import io.ottla.controller.raft.Role;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.sim.InvariantViolation;
import io.ottla.sim.SeededRandom;
import io.ottla.sim.cluster.SimCluster.SimulationFailure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The fault in which one controller's disk returns to an earlier state (F31), and the checks of M44. The copy is taken
 * from a running or a stopped controller, and restored to a stopped one.
 *
 * <p>If the metadata gets a second history, the reference model stays with the first, and all checks of logs and
 * clients continue. They fail if a broker discards a committed record.
 */
final class ControllerRestore {
  private static final long MS = 1000;
  private static final long VERDICT_MS = 3_000;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final MetadataHistories histories = new MetadataHistories();
  /** By term, the address and the incarnation of each process that has led it. */
  private final Map<Long, Set<List<Integer>>> leaderships = new HashMap<>();
  private final SimController victim;
  private boolean restored;
  /** Whether a controller has exited after the repair, because the restored one contradicts it. */
  private boolean contradicted;

  enum Outcome {
    /** No committed entry was lost, and the cluster has kept every invariant. */
    HARMLESS,
    /** The controllers have stopped to accept changes. */
    DETECTED,
    /** A node without detectable evidence has acted on the second history, or no broker has such evidence. */
    UNDETECTABLE
  }

  /** Ends a run whose cluster cannot converge on the reference model. */
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;

    Ended(Outcome outcome) {
      super(outcome.name());
      this.outcome = outcome;
    }
  }

  ControllerRestore(SimCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.victim = cluster.controllers().get(random.nextInt(cluster.controllers().size()));
  }

  /** Runs the cluster with this fault. */
  Outcome run() {
    long copyMs = SimCluster.WARM_UP_MS + random.between(0, cluster.plan().faultMs() / 2);
    cluster.scheduler().after(copyMs * MS, this::copy);
    try {
      cluster.run();
      return Outcome.HARMLESS;
    } catch (SimulationFailure failure) {
      if (failure.getCause() instanceof Ended ended) {
        return ended.outcome;
      }
      // A broker exits instead of loading a contradicting snapshot, which also hides its entry from the controllers.
      if (histories.isForked() && failure.getCause() instanceof MetadataReplayException replay
          && String.valueOf(replay.getMessage()).matches("MetadataImage.* does not follow .*")) {
        return Outcome.UNDETECTABLE;
      }
      throw failure;
    }
  }

  private void copy() {
    if (random.chance(0.3)) {
      stop(victim);
    }
    cluster.note(victim.address(), "controller's disk is copied");
    ControllerDisk copy = victim.disk().copy();
    // Raft repairs a single follower, unless the entries that it has lost were needed for a majority.
    boolean onBareMajority = cluster.controllers().size() > 1 && random.chance(0.5);
    long ageMs = random.between(1, cluster.plan().faultMs() / 2 - 1);
    if (onBareMajority) {
      connect(other(1), false);
    }
    cluster.scheduler().after(ageMs * MS, () -> {
      if (onBareMajority) {
        connect(other(1), true);
        stop(other(2));
      }
      restore(copy);
    });
  }

  private void restore(ControllerDisk copy) {
    stop(victim);
    cluster.note(victim.address(), "controller's disk is restored");
    victim.disk().restore(copy);
    restored = true;
    if (random.chance(0.3)) {
      cluster.brokers().forEach(this::stop); // only their stored images remain
    }
  }

  private SimController other(int distance) {
    return cluster.controllers().get((victim.address() + distance) % cluster.controllers().size());
  }

  private void connect(SimController node, boolean connected) {
    for (SimController peer : cluster.controllers()) {
      cluster.calls().network().cut(node.address(), peer.address(), !connected);
      cluster.calls().network().cut(peer.address(), node.address(), !connected);
    }
  }

  private void stop(SimProcess process) {
    if (process.isUp()) {
      process.crash(false);
      cluster.restartSoon(process);
    }
  }

  /** Learns a controller's entries, and returns whether all controllers have applied the same entries so far. */
  boolean hasOneHistoryAfter(SimController node) {
    ControllerStatus status = node.controller().status();
    if (status != null && status.quorum().role() == Role.LEADER) {
      leaderships.computeIfAbsent(status.quorum().term(), _ -> new HashSet<>())
          .add(List.of(node.address(), node.incarnation()));
    }
    histories.learnFrom(node, restored && hasReusedATerm());
    if (histories.isForked() && !restored) {
      throw new InvariantViolation("I6", "controller " + node.address() + " has applied another entry");
    }
    return !histories.isForked();
  }

  /** A controller exits if it sees that another one has forgotten its vote or a committed entry. */
  boolean explains(RuntimeException failure) {
    if (restored && failure instanceof MetadataReplayException && hasReusedATerm()) {
      throw new Ended(Outcome.UNDETECTABLE);
    }
    boolean explained = restored && failure instanceof RaftInvariantException;
    contradicted |= explained && cluster.healed();
    return explained;
  }

  /** If a forgotten vote has elected a second leader of one term, a follower's log can mix both histories. */
  private boolean hasReusedATerm() {
    return leaderships.values().stream().anyMatch(processes -> processes.size() > 1);
  }

  /** Checks a change before a broker's replicas receive it. */
  void applying(SimBroker broker, MetadataDelta delta) {
    if (!histories.isForked()) {
      return;
    }
    ImageFile known = broker.newestImage();
    if (known != null && histories.detectablyLacks(delta.image(), known)) {
      throw new InvariantViolation("M44",
          "broker " + broker.id() + " applies " + delta.image() + ", whose history lacks " + known.image());
    }
    boolean affectsReplicas = !delta.changedPartitions().isEmpty() || !delta.deletedTopics().isEmpty()
        || !delta.changedBrokers().isEmpty() || delta.changedConfigs().stream()
            .anyMatch(resource -> resource.type() == ConfigResource.Type.TOPIC);
    if (affectsReplicas && !cluster.truth().contains(delta.image())) {
      throw new Ended(Outcome.UNDETECTABLE);
    }
  }

  /** Runs the repaired cluster until it must have detected a loss, and ends the run if an entry was lost. */
  void awaitVerdict() {
    cluster.scheduler().runUntil(cluster.scheduler().nowUs() + VERDICT_MS * MS);
    Optional<MetadataImage> active = cluster.controllers().stream().filter(SimCluster::isActive)
        .map(node -> Objects.requireNonNull(node.controller().status()).image())
        .max(Comparator.comparingLong(MetadataImage::term));
    boolean complete = cluster.controllers().stream().filter(SimController::isUp)
        .anyMatch(node -> node.controller().metadata().endIndex() >= cluster.truth().newest().index());
    if (!histories.isForked() && complete) {
      return;
    }
    if (active.isEmpty() && contradicted) {
      throw new Ended(Outcome.DETECTED); // the restored controller has no majority without the one that exits
    }
    MetadataImage image = active.orElseThrow(() -> new InvariantViolation("I14", "no controller is active"));
    if (LostHistory.isMarked(image)) {
      throw new Ended(Outcome.DETECTED);
    }
    for (SimBroker broker : cluster.brokers()) {
      ImageFile known = broker.newestImage();
      if (known != null && histories.detectablyLacks(image, known)) {
        throw new InvariantViolation("M44",
            "the controllers continue with " + image + ", although broker " + broker.id() + " has " + known.image());
      }
    }
    throw new Ended(Outcome.UNDETECTABLE);
  }
}
