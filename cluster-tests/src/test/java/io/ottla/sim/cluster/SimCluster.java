package io.ottla.sim.cluster;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.settings.BalanceConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.raft.RaftIdentity;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.sim.EventScheduler;
import io.ottla.sim.InvariantViolation;
import io.ottla.sim.SeededRandom;
import io.ottla.sim.SimClock;
import io.ottla.sim.SimDisk;
import io.ottla.sim.Transcript;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A whole cluster under one seed: warm up; faults under load, with every safety invariant looked at after every single
 * act; then everything is repaired, and all has to come together ({@link Healing}).
 */
final class SimCluster {
  static final String CLUSTER = "sim";
  static final long SESSION_MS = 600;
  private static final long MS = 1000;
  static final long WARM_UP_MS = 1_500;

  private final long seed;
  private final ClusterPlan plan;
  private final Production production;
  private final EventScheduler scheduler = new EventScheduler();
  private final Transcript transcript;
  private final SeededRandom random;
  private final Calls calls;
  private final Streams streams;
  private final Pushes pushes;
  private final List<SimController> controllers = new ArrayList<>();
  private final List<SimBroker> brokers = new ArrayList<>();
  private final ClusterChecker checker = new ClusterChecker(this);
  private final MetadataTruth truth;
  private final Clients clients;
  private final ClusterFaults faults;
  private final Administrator administrator;
  private final @Nullable Scaling scaling;
  private boolean healed;
  private @Nullable Degrading degrading;
  private @Nullable BrokerRestores brokerRestores;
  private @Nullable ControllerRestore controllerRestore;
  private @Nullable InvariantViolation finding;

  SimCluster(long seed, Production production, boolean verbose) {
    this(seed, production, verbose, false);
  }

  /** @param scales whether brokers are added and destroyed, and the timers of the balancer are short */
  SimCluster(long seed, Production production, boolean verbose, boolean scales) {
    var all = new SeededRandom(SeededRandom.mix(seed + 77));
    this.seed = seed;
    this.production = production;
    ClusterPlan drawn = ClusterPlan.draw(all.split("plan"));
    this.plan = scales ? drawn.scaled() : drawn;
    this.scaling = scales ? new Scaling(this, all.split("scaling")) : null;
    this.transcript = new Transcript(scheduler, verbose);
    this.random = all.split("cluster");
    this.calls = new Calls(scheduler, all.split("calls"), plan.controllers() + plan.brokers() + 1);
    this.streams = new Streams(scheduler, all.split("streams"), calls.network(), production);
    this.pushes = new Pushes(this, all.split("pushes"));
    this.truth = new MetadataTruth(delta -> {
      note(-1, delta.image().index() + " " + truth().records(delta.image().index()));
      if (brokerRestores != null) {
        brokerRestores.committed(delta);
      }
      checker.committed(delta);
      if (degrading != null) {
        degrading.committed(delta);
      }
      if (scaling != null) {
        scaling.committed(delta);
      }
    });
    addNodes(all);
    this.clients = new Clients(this, plan.controllers() + plan.brokers(), clock(all.split("client clock")),
        all.split("clients"));
    this.faults = new ClusterFaults(this, all.split("faults"));
    this.administrator = new Administrator(this, all.split("administrator"));
  }

  /** Adds degraded brokers to the faults. Must be called before {@link #run}. */
  Degrading degrade() {
    degrading = new Degrading(this, random.split("degrading"));
    return degrading;
  }

  /** Adds restores of one broker's disk to the faults. Must be called before {@link #run}. */
  void restoreBrokerDisks() {
    brokerRestores = new BrokerRestores(this, random.split("broker restores"));
  }

  boolean degrades() {
    return degrading != null;
  }

  /** Adds the restore of a controller's disk to the faults. Must be called before {@link #run}. */
  ControllerRestore restoreController() {
    controllerRestore = new ControllerRestore(this, random.split("controller restore"));
    return controllerRestore;
  }

  /** Takes over the entries that a controller has applied, unless the metadata has a second history. */
  void learnFrom(SimController node) {
    if (controllerRestore == null || controllerRestore.hasOneHistoryAfter(node)) {
      truth.learnFrom(node);
    }
  }

  void applying(SimBroker broker, MetadataDelta delta) {
    if (controllerRestore != null) {
      controllerRestore.applying(broker, delta);
    }
  }

  /** Returns whether an injected fault explains why a controller has failed. */
  boolean explainsFailure(RuntimeException failure) {
    return controllerRestore != null && controllerRestore.explains(failure);
  }

  private void addNodes(SeededRandom all) {
    SeededRandom identities = all.split("identities");
    List<Voter> voters = new ArrayList<>();
    for (int number = 0; number < plan.controllers(); number++) {
      voters.add(new Voter(new ReplicaKey(number, identities.nextUuid()), "sim", 1 + number));
    }
    VoterSet quorum = new VoterSet(voters);
    for (Voter voter : voters) {
      SeededRandom own = all.split("controller " + voter.key().nodeId());
      controllers.add(new SimController(this, voter.key().nodeId(), new RaftIdentity(CLUSTER, voter.key(), quorum),
          clock(own), disk(own), own));
    }
    for (int number = 1; number <= plan.brokers(); number++) {
      SeededRandom own = all.split("broker " + number);
      brokers.add(new SimBroker(this, plan.controllers() + number - 1, number, clock(own), disk(own), own));
    }
  }

  private SimClock clock(SeededRandom own) {
    return new SimClock(scheduler, own.between(0, 1_000_000), 1 + plan.clockSkew() * (2 * own.fraction() - 1));
  }

  private SimDisk disk(SeededRandom own) {
    return new SimDisk(scheduler, own.split("disk"), 200, own.between(300, 8_000));
  }

  /** Runs all phases; a broken invariant is thrown with everything needed to see it again. */
  Result run() {
    try {
      controllers.forEach(SimController::start);
      if (scaling == null) {
        brokers.forEach(SimBroker::start);
      } else {
        scaling.startBrokers();
      }
      clients.start();
      administrator.begin();
      scheduler.runUntil(WARM_UP_MS * MS);
      faults.begin();
      if (brokerRestores != null) {
        brokerRestores.next();
      }
      if (degrading != null) {
        degrading.next();
      }
      scheduler.runUntil((WARM_UP_MS + plan.faultMs()) * MS);
      heal();
      if (controllerRestore != null) {
        controllerRestore.awaitVerdict();
      }
      if (degrading != null) {
        degrading.awaitRecovery();
      }
      if (scaling != null) {
        scaling.destroyBrokerAndAwaitBalance();
      }
      new Healing(this).comeTogether();
      if (finding != null) {
        throw finding;
      }
      return new Result(transcript.hash() * 31 + scheduler.executed(), scheduler.executed(), truth.newest().index(),
          checker.elections(), clients.acknowledged(), clients.unknown(), clients.refused(), clients.recordsRead(),
          pushes.reports(), Map.copyOf(faults.done()));
    } catch (RuntimeException broken) {
      throw new SimulationFailure(describe(broken), broken);
    }
  }

  private void heal() {
    note(-1, "everything is repaired");
    healed = true;
    administrator.end();
    faults.end();
    controllers.stream().filter(one -> !one.isUp()).forEach(SimController::start);
    brokers.stream().filter(one -> !one.isUp()).forEach(SimBroker::start);
  }

  private String describe(RuntimeException broken) {
    return "seed " + seed + " breaks " + broken + "\n  after event " + scheduler.executed() + " at "
        + scheduler.nowUs() / MS + " ms\n  " + plan + "\n" + transcript.newest()
        + "replay: mvn -q -pl cluster-tests -am test -Dtest="
        + (brokerRestores != null ? "RestoredBroker"
            : controllerRestore != null ? "RestoredController"
                : degrades() ? "Degradation" : scaling == null ? "Cluster" : "Balance")
        + "SimulationTest "
        + "-Dsurefire.failIfNoSpecifiedTests=false -Dottla.sim.seed="
        + seed;
  }

  // ---- what is where

  long seed() {
    return seed;
  }

  ClusterPlan plan() {
    return plan;
  }

  Production production() {
    return production;
  }

  EventScheduler scheduler() {
    return scheduler;
  }

  Calls calls() {
    return calls;
  }

  Streams streams() {
    return streams;
  }

  Pushes pushes() {
    return pushes;
  }

  List<SimController> controllers() {
    return controllers;
  }

  List<SimBroker> brokers() {
    return brokers;
  }

  SimBroker broker(int id) {
    return brokers.get(id - 1);
  }

  ClusterChecker checker() {
    return checker;
  }

  MetadataTruth truth() {
    return truth;
  }

  Clients clients() {
    return clients;
  }

  ClusterFaults faults() {
    return faults;
  }

  Administrator administrator() {
    return administrator;
  }

  long automaticMoves() {
    return scaling == null ? 0 : scaling.moves();
  }

  boolean healed() {
    return healed;
  }

  ControlSettings controlSettings() {
    TreeMap<String, String> configs =
        new TreeMap<>(Map.of(ClusterConfigs.MIN_INSYNC_REPLICAS, "2", ClusterConfigs.DURABILITY, "sync"));
    if (scaling != null) {
      configs.put(BalanceConfigs.BROKER_LOST_MS.name(), Long.toString(Scaling.LOST_MS));
    }
    return new ControlSettings(CLUSTER, configs, SESSION_MS,
        SESSION_MS / 5,
        SESSION_MS / 6, plan.balanceMs(), 0, 500, scaling == null ? 60_000 : Scaling.STABLE_MS, Degrading.AFTER_MS,
        null);
  }

  /** A controller that takes itself for the active one, or that one if there is none. */
  SimController activeOr(int otherwise) {
    List<SimController> active = controllers.stream().filter(SimCluster::isActive).toList();
    return active.isEmpty() ? controllers.get(otherwise) : active.get(random.nextInt(active.size()));
  }

  static boolean isActive(SimController node) {
    ControllerStatus status = node.isUp() ? node.controller().status() : null;
    return status != null && status.active();
  }

  /** Something happened, for the transcript. */
  void note(int node, Object what) {
    transcript.add(node, what, what.toString().hashCode());
  }

  /** Something is wrong where an exception would be swallowed; the run fails by it in the end. */
  void finding(InvariantViolation what) {
    note(-1, what);
    finding = what;
  }

  /** A process comes back after a while. */
  void restartSoon(SimProcess process) {
    long downMs = healed ? 20 : random.between(1, plan.maxDownMs());
    scheduler.after(downMs * MS, () -> {
      if (!process.isUp() && (scaling == null || !scaling.isDestroyed(process))) {
        process.start();
      }
    });
  }

  /** Figures of a run that kept every invariant. */
  record Result(long hash, long events, long entries, long elections, long acknowledged, long unknown, long refused,
      long recordsRead, long reports, Map<ClusterFaults.Kind, Long> faults) {}

  /** A run that broke an invariant. */
  static final class SimulationFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SimulationFailure(String message, RuntimeException cause) {
      super(message, cause);
    }
  }
}
