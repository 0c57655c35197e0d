package io.ottla.sim.cluster;

import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.sim.InvariantViolation;
import io.ottla.sim.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Adds hung, slow and full disks, unreachable brokers and repeated pauses to the faults, and counts the verdicts. */
final class Degrading {
  static final long AFTER_MS = 150;
  static final String FULL_DISK = "full disk";
  private static final long MS = 1000;
  /** Exceeds the longest recovery period. */
  private static final long LIMIT_MS = 300 * AFTER_MS;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final List<String> reasons = new ArrayList<>();

  Degrading(SimCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  List<String> reasons() {
    return reasons;
  }

  void committed(MetadataDelta delta) {
    if (delta.image().fullDirectories().brokerIds().size() > delta.before().fullDirectories().brokerIds().size()) {
      reasons.add(FULL_DISK);
    }
    Optional<Degradation> verdict = Degradation.of(delta.image());
    if (!verdict.equals(Degradation.of(delta.before()))) {
      verdict.ifPresent(one -> reasons.add(one.reason()));
    }
  }

  void next() {
    SimBroker victim = cluster.brokers().get(random.nextInt(cluster.brokers().size()));
    long durationMs = random.between(300, 2_500);
    int kind = random.nextInt(4);
    cluster.note(victim.id(), "gets degrading fault " + kind + " for " + durationMs + " ms");
    switch (kind) {
      case 0 -> victim.speed().hang(durationMs * MS);
      case 1 -> victim.speed().slowDown(durationMs * MS, 800 * MS);
      case 2 -> {
        cutInbound(victim, true);
        during(durationMs, () -> cutInbound(victim, false));
      }
      default -> {
        for (long atMs = 0; atMs < durationMs; atMs += 500) {
          during(atMs, () -> victim.pause(380 * MS));
        }
      }
    }
    if (random.chance(0.5)) {
      fillDisk(cluster.brokers().get(random.nextInt(cluster.brokers().size())));
    }
    during(random.between(1_000, 4_000), this::next);
  }

  /** Leaves less space than the margin for appends, and more than that for new logs. */
  private void fillDisk(SimBroker broker) {
    cluster.note(broker.id(), "gets a full disk");
    broker.disk().setTotalBytes(1L << 30);
    broker.disk().setRoom(48L << 20);
    during(random.between(1_500, 5_000), () -> freeDisk(broker));
  }

  private static void freeDisk(SimBroker broker) {
    broker.disk().setTotalBytes(0);
    broker.disk().setRoom(Long.MAX_VALUE);
  }

  private void cutInbound(SimBroker victim, boolean cut) {
    cluster.brokers().forEach(peer -> cluster.calls().network().cut(peer.address(), victim.address(), cut));
  }

  private void during(long delayMs, Runnable action) {
    cluster.scheduler().after(delayMs * MS, () -> {
      if (!cluster.healed()) {
        action.run();
      }
    });
  }

  void awaitRecovery() {
    cluster.brokers().forEach(Degrading::freeDisk);
    await("P44", () -> cluster.truth().newest().fullDirectories().brokerIds().stream().findAny());
    await("M42", () -> Degradation.of(cluster.truth().newest()));
  }

  private void await(String rule, Supplier<Optional<?>> state) {
    for (long waitedMs = 0; state.get().isPresent(); waitedMs += AFTER_MS) {
      if (waitedMs > LIMIT_MS) {
        throw new InvariantViolation(rule, "the state does not end: " + state.get());
      }
      cluster.scheduler().runUntil(cluster.scheduler().nowUs() + AFTER_MS * MS);
    }
  }
}
