package io.ottla.sim.cluster;

import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.sim.SeededRandom;
import java.util.Optional;
import java.util.Random;

/**
 * The fault in which one broker's disk repeatedly returns to an earlier state (F31). The copy is taken from the running
 * or the stopped broker, and is restored while the broker is stopped.
 *
 * <p>If the restored broker registers as an eligible leader of a partition, the partition can fork: its clients can see
 * two histories. {@link ForkChecker} takes over such a partition. All invariants still apply to the other partitions.
 */
final class BrokerRestores {
  private static final long MS = 1000;
  private static final long POLL_MS = 5;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final SimBroker broker;
  private boolean awaitsRegistration;

  BrokerRestores(SimCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.broker = cluster.brokers().get(random.nextInt(cluster.brokers().size()));
  }

  /** Schedules the next copy and its restore. */
  void next() {
    after(random.between(300, 1_500), () -> {
      if (random.chance(0.2)) {
        broker.leave();
        onceStopped(this::copy);
      } else {
        copy();
      }
    });
  }

  private void copy() {
    MemoryDisk copy = broker.disk().snapshot(new Random(random.nextLong()));
    cluster.note(broker.id(), "disk is copied while the broker is " + (broker.isUp() ? "running" : "stopped"));
    after(random.between(20, 400), () -> stop(copy));
  }

  /** The broker is electable afterwards only if the ISR is too small without it, so the others usually stop too. */
  private void stop(MemoryDisk copy) {
    boolean clean = random.chance(0.5);
    if (random.chance(0.8)) {
      cluster.brokers().stream().filter(other -> other != broker).forEach(other -> stop(other, clean));
    }
    after(random.between(1, 100), () -> {
      stop(broker, clean);
      onceStopped(() -> restore(copy));
    });
  }

  private void stop(SimBroker one, boolean clean) {
    SteppedBroker replicas = one.turns();
    if (clean) {
      one.leave();
    } else if (replicas != null && random.chance(0.8)) {
      one.act(replicas::checkpoint); // a follower defends only the records below its stored high watermark
    }
    if (!clean && one.isUp()) {
      one.crash(false);
      cluster.restartSoon(one);
    }
  }

  private void restore(MemoryDisk copy) {
    if (copy.directoryId().equals(broker.disk().directoryId())) {
      broker.restoreDisk(copy);
      awaitsRegistration = true;
      if (random.chance(0.8)) {
        broker.start(); // the first ELR member to return is elected
      }
    }
    next();
  }

  private void onceStopped(Runnable action) {
    if (broker.isUp()) {
      after(POLL_MS, () -> onceStopped(action));
    } else {
      action.run();
    }
  }

  private void after(long ms, Runnable action) {
    cluster.scheduler().after(ms * MS, () -> {
      if (!cluster.healed()) {
        action.run();
      }
    });
  }

  /** A registration removes the broker from all ISRs, so it can lead with its restored logs only through an ELR. */
  void committed(MetadataDelta delta) {
    Optional<Long> epoch = delta.image().broker(broker.id()).map(BrokerRegistration::brokerEpoch);
    if (awaitsRegistration && !epoch.equals(delta.before().broker(broker.id()).map(BrokerRegistration::brokerEpoch))) {
      awaitsRegistration = false;
      delta.image().forEachPartition((topic, number, state) -> {
        if (state.elr().contains(broker.id())) {
          cluster.checker().history(new TopicIdPartition(topic.id(), number)).allowFork();
        }
      });
    }
  }
}
