package io.ottla.sim.cluster;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.broker.catalog.MetadataSource.MetadataSnapshot;
import io.ottla.broker.catalog.SteppedCatalog;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.LatencyMonitor;
import io.ottla.broker.lifecycle.Registrar;
import io.ottla.broker.lifecycle.Registrar.StartedDirectory;
import io.ottla.broker.lifecycle.SteppedSession;
import io.ottla.broker.lifecycle.StorageReport;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.RecoveryReport;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.runtime.FetcherId;
import io.ottla.broker.runtime.LeaderFetchCalls;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.sim.SeededRandom;
import io.ottla.sim.SimClock;
import io.ottla.sim.SimDisk;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One broker: logs, replicas, metadata follower, registration and heartbeats of production, on a disk that loses what
 * was not forced. Only the threads are this class's: what a thread would do next is an event.
 */
final class SimBroker extends SimProcess {
  static final long WALL_MS = 1_700_000_000_000L;
  private static final long FETCH_MS = 4;
  private static final long ANSWER_MS = 400;
  private static final long ISR_MS = 100;
  private static final long STALL_MS = 500;

  private final SimCluster cluster;
  private final int id;
  private final NodeConfig config;
  private final SimDisk speed;
  private final SeededRandom random;
  private final SeededRandom proposals;
  private final SeededRandom wakeups;
  private MemoryDisk disk;
  private int disks;
  private boolean powerGoes;
  private boolean diskIsBad;
  private long clockIsWrongByMs;
  private @Nullable Life life;
  private @Nullable ImageFile storedImage;

  /** What one process has in memory. */
  private static final class Life {
    private final LogStore store;
    private final SteppedSession session;
    private final SteppedCatalog catalog;
    private @Nullable SteppedBroker turns;
    private final Map<FetcherId, SteppedBroker.Fetch> fetching = new HashMap<>();
    private final Map<Integer, FetchRequest> newestFetches = new HashMap<>();
    private int controller;
    private boolean asksForMetadata;
    private boolean forcing;
    private boolean proposing;
    private @Nullable Runnable heard;
    private boolean heartbeating;
    private boolean over;
    private long actedAtMs;
    private MetadataImage wokeTo = MetadataImage.EMPTY;
    private long deafUntilMs;
    private long isrCheckedAtMs;

    Life(LogStore store, SteppedSession session, SteppedCatalog catalog) {
      this.store = store;
      this.session = session;
      this.catalog = catalog;
    }
  }

  SimBroker(SimCluster cluster, int address, int id, SimClock clock, SimDisk speed, SeededRandom random) {
    super(cluster.scheduler(), address, clock);
    this.cluster = cluster;
    this.id = id;
    this.speed = speed;
    this.random = random;
    this.proposals = random.split("proposals");
    this.wakeups = random.split("wakeups");
    this.disk = cluster.production().disk(random.split("disk0").nextUuid());
    this.config = NodeSettings.read(Map.of("process.roles", "broker", "node.id", Integer.toString(id),
        "controller.quorum.initial.voters", "9@sim:1", "listeners", "CLIENT://sim:1,INTERNAL://sim:2",
        "broker.heartbeat.interval.ms", "100", "broker.session.timeout.ms", Long.toString(SimCluster.SESSION_MS),
        "replica.lag.time.max.ms", "500", "replica.fetch.wait.max.ms", "1"));
  }

  int id() {
    return id;
  }

  MemoryDisk disk() {
    return disk;
  }

  SimDisk speed() {
    return speed;
  }

  /** Its replicas, once it acts on metadata; null before, or while down. */
  @Nullable
  SteppedBroker turns() {
    return life == null ? null : life.turns;
  }

  /** Returns its replica of a partition, or null if that replica is not in service. */
  SteppedBroker.@Nullable Hosted hosted(TopicIdPartition partition) {
    SteppedBroker replicas = turns();
    return replicas == null ? null
        : replicas.hosted().stream().filter(one -> one.id().equals(partition)).findFirst().orElse(null);
  }

  /** What it counts of a follower's fetch. */
  FetchRequest counted(FetchRequest request) {
    FetchRequest newest = life().newestFetches.merge(request.brokerId(), request,
        (before, now) -> before.brokerEpoch() > now.brokerEpoch()
            || (before.brokerEpoch() == now.brokerEpoch() && before.requestSeq() > now.requestSeq()) ? before : now);
    return cluster.production().counted(request, newest);
  }

  /** Returns the connection of a follower's fetch, or null if it takes no pushes. */
  @Nullable
  PushSink sinkFor(FetchRequest request) {
    return cluster.pushes().onFetchArrived(this, request);
  }

  /** The epoch of its registration, or -1. */
  long brokerEpoch() {
    return life == null ? -1 : life.session.session().brokerEpoch();
  }

  /** The metadata it has applied. */
  MetadataImage image() {
    return life == null ? MetadataImage.EMPTY : life.catalog.catalog().image();
  }

  /** The newest metadata that the broker knows: the applied image, or else the file {@code metadata-image}. */
  @Nullable
  ImageFile newestImage() {
    return image().index() == 0 ? storedImage
        : new ImageFile(SimCluster.CLUSTER, image(), life().catalog.catalog().checksumOf(image()));
  }

  private Life life() {
    if (life == null) {
      throw new IllegalStateException("broker " + id + " is down");
    }
    return life;
  }

  // ---- life and death

  @Override
  protected void onStart() {
    act(this::begin);
  }

  private void begin() {
    SeededRandom own = random.split("life" + incarnation());
    LogConfig logs = new LogConfig(cluster.plan().segmentBytes(), 200, AppendLimits.DEFAULT);
    LogStore store = new LogStore(disk, logs, cluster.production().remains(), own.split("salts")::nextLong);
    LogStore.StartReport report = disk.start(store);
    List<TopicIdPartition> found = report.recoveries().stream().map(RecoveryReport::id).toList();
    DirectoryState record = new DirectoryState(disk);
    List<StartedDirectory> started = List.of(new StartedDirectory(disk.directoryId(), record, "",
        report.cleanShutdownEpoch().orElse(-1), record.isComplete(found) && !report.isCorrupt(), !record.isNew()));
    RestartClass restart = Registrar.restartClass(started);
    cluster.note(id, "broker starts as " + restart + " with " + report.recoveries());
    cluster.checker().restarted(this, restart, store.logs());
    SteppedCatalog catalog = new SteppedCatalog(delta -> {
      cluster.applying(this, delta);
      SteppedBroker replicas = turns();
      if (replicas != null) {
        replicas.manager().metadata().onDelta(delta);
        // A page has many entries, and a leader can become one and commit in one and be none in the next.
        cluster.checker().look(this, replicas);
      }
    }, image -> life().session.session().mayActOn(image), () -> life().session.session().clusterId(), this::fail);
    BrokerClock clock = cluster.production().clock(clock(), this::wallMs, record);
    SteppedSession session = new SteppedSession(config, clock, SimCluster.CLUSTER, started, own.nextUuid(),
        restart, catalog.catalog(), this::isReconciled, this::storageReport, this::diskReport);
    Life now = new Life(store, session, catalog);
    now.controller = own.nextInt(cluster.controllers().size());
    life = now;
    SteppedBroker.Parts parts = new SteppedBroker.Parts(
        new LogDir("disk", disk.directoryId(), store, record, found), logs, config, session.session(), clock,
        own, this::timer, cluster.production().replicas(cluster, id),
        cluster.production().followersForce(), cluster.pushes().windowBytes(),
        (sent, leader) -> cluster.pushes().report(this, leader, sent),
        this::fail);
    register(now, parts);
  }

  private StorageReport storageReport() {
    SteppedBroker replicas = turns();
    return replicas == null ? StorageReport.NONE : replicas.manager().storageReport();
  }

  /** The log sizes are real, and the disk has no limit. */
  private @Nullable DiskReport diskReport() {
    SteppedBroker replicas = turns();
    return replicas == null ? null : new DiskReport(0, 0, 0, replicas.hosted().stream()
        .map(one -> new DiskReport.LogSize(one.id().topicId(), one.id().partition(), one.log().sizeInBytes())).toList(),
        0);
  }

  private boolean isReconciled() {
    SteppedBroker replicas = turns();
    return replicas != null && replicas.manager().metadata().isReconciled();
  }

  private long wallMs() {
    return WALL_MS + cluster.scheduler().nowUs() / 1000 + clockIsWrongByMs;
  }

  /** Whether its disk says what time it was. */
  boolean knowsTheTime() {
    return new DirectoryState(disk).checkpointedTime() > 0;
  }

  /** Its wall clock jumps; 0 sets it right. */
  void clockIsWrongBy(long ms) {
    clockIsWrongByMs = ms;
  }

  boolean clockIsWrong() {
    return clockIsWrongByMs != 0;
  }

  private Future<?> timer(long delayMs, Runnable action) {
    CompletableFuture<Boolean> fired = new CompletableFuture<>();
    soon(delayMs, () -> {
      if (fired.complete(true)) {
        action.run();
      }
    });
    return fired;
  }

  private void register(Life now, SteppedBroker.Parts parts) {
    SimController to = cluster.controllers().get(now.controller);
    cluster.calls().call(this, to, ANSWER_MS,
        Requests.register(to,
            now.session.registration(storedImage == null ? null : cluster.production().reported(storedImage))),
        answer -> {
          if (answer != null && answer.error() == null) {
            now.session.registered(answer.value());
            cluster.note(id, "broker registered as " + brokerEpoch());
            now.turns = new SteppedBroker(parts);
            serve(now);
          } else {
            nextController(now);
            soon(random.between(20, 200), () -> register(now, parts));
          }
        });
  }

  private void nextController(Life now) {
    now.controller = (now.controller + 1) % cluster.controllers().size();
  }

  private void serve(Life now) {
    now.isrCheckedAtMs = clock().millis();
    long metadataGap = cluster.plan().metadataGapMs();
    every(() -> random.between(1, cluster.healed() ? 4 : 2 * metadataGap), () -> askForMetadata(now));
    every(() -> config.broker().heartbeatMs(), () -> heartbeat(now));
    every(() -> random.between(1, 2 * FETCH_MS), () -> fetch(now));
    every(() -> ISR_MS, () -> checkIsr(now));
    every(() -> random.between(300, 1_500), () -> {
      turns(now).checkpoint();
      storedImage = newestImage();
    });
    every(() -> random.between(200, 1_500), () -> cluster.production().retain(turns(now)));
    if (cluster.degrades()) {
      LatencyMonitor monitor = new LatencyMonitor(id, clock(), Map.of("disk", this::probeDisk), this::probePeer);
      now.session.reportLatency(monitor);
      every(() -> LatencyMonitor.TICK_MS, () -> monitor.tick(image()));
    }
  }

  private CompletableFuture<?> probeDisk() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    later(speed.forceUs(), () -> act(() -> done.complete(true)));
    return done;
  }

  private CompletableFuture<?> probePeer(BrokerRegistration peer) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    cluster.calls().<Boolean>call(this, cluster.broker(peer.brokerId()), ANSWER_MS, to -> to.accept(true), response -> {
      if (response == null) {
        done.completeExceptionally(Requests.error(ErrorCode.REQUEST_TIMED_OUT));
      } else {
        done.complete(true);
      }
    });
    return done;
  }

  private static SteppedBroker turns(Life now) {
    if (now.turns == null) {
      throw new IllegalStateException("not registered yet");
    }
    return now.turns;
  }

  @Override
  protected void onCrash(boolean powerLost) {
    life = null;
    forget();
    disk.planPowerCut(-1);
    // The page cache outlives a process that ended for a failed force, and shows what is on no disk.
    if (powerLost || (diskIsBad && random.chance(0.2))) {
      disk.losePower(new Random(random.nextLong()));
    }
    if (diskIsBad) {
      disk.repair();
    }
    diskIsBad = false;
  }

  @Override
  protected void onResume() {
    Life now = life;
    if (now != null && !isPaused() && clock().millis() - now.actedAtMs > SimCluster.SESSION_MS) {
      now.wokeTo = cluster.truth().newest();
      // A connection that broke meanwhile is noticed late.
      now.deafUntilMs = clock().millis() + wakeups.between(0, 400);
      cluster.clients().askWhoWokeUp(this);
    }
    super.onResume();
  }

  /** What was committed when it woke up after more than a session, and what it must know before it answers anybody. */
  MetadataImage wokeTo() {
    return life == null ? MetadataImage.EMPTY : life.wokeTo;
  }

  /** Dies inside one of the next steps of its disk. */
  void dieWithin(int steps, boolean powerLost) {
    powerGoes = powerLost;
    disk.planPowerCut(steps);
  }

  /** From now on the disk forces nothing. */
  void breakDisk() {
    diskIsBad = true;
    disk.failForces();
  }

  /** Storage that fails ends the process; elsewhere than in a replica, by what comes out of it. */
  @Override
  protected boolean endsBy(RuntimeException failure) {
    powerGoes = false;
    return diskIsBad && (failure instanceof LogFailedException || failure instanceof UncheckedIOException);
  }

  @Override
  protected void died() {
    cluster.note(id, "broker dies inside a step" + (powerGoes ? ", without power" : ""));
    SteppedBroker replicas = turns();
    if (replicas != null) {
      cluster.checker().lastWords(this, replicas);
    }
    crash(powerGoes);
    cluster.restartSoon(this);
  }

  /** What would end the process; it ends once it has done what it is doing. */
  private void fail(Throwable why) {
    cluster.note(id, "broker fails: " + why);
    if (!diskIsBad) {
      throw new IllegalStateException("broker " + id + " fails though its disk is good", why);
    }
    cluster.checker().diskFailed(this);
    if (life != null) {
      life.over = true;
    }
  }

  /** The machine gets another, empty disk; only while down. */
  void replaceDisk() {
    disks++;
    storedImage = null;
    disk = cluster.production().disk(random.split("disk" + disks).nextUuid());
    cluster.note(id, "broker has an empty disk");
  }

  /** Replaces the disk with an earlier copy of it. The broker must be down. */
  void restoreDisk(MemoryDisk copy) {
    disk = copy;
    cluster.checker().diskFailed(this);
    cluster.note(id, "broker has an earlier copy of its disk");
  }

  /** The directory of one replica is gone, the disk and its id are not; only while down (M13). */
  void loseReplica(TopicIdPartition replica) {
    disk.wipe(replica);
    cluster.checker().diskFailed(this);
    cluster.note(id, "broker has lost its replica of " + replica);
  }

  /** Asks to leave, and ends cleanly once it may. */
  void leave() {
    Life now = life;
    if (now != null && now.turns != null) {
      now.session.leave();
    }
  }

  @Override
  protected void settle() {
    Life now = life;
    if (now == null) {
      return;
    }
    now.actedAtMs = clock().millis();
    if (now.over || now.session.mayShutDown()) {
      end(now);
      return;
    }
    SteppedBroker replicas = now.turns;
    if (replicas != null) {
      replicas.runHandedOff();
      force(now, replicas);
      propose(now, replicas);
      cluster.checker().look(this, replicas);
    }
  }

  private void end(Life now) {
    boolean clean = !now.over;
    storedImage = newestImage();
    if (clean) {
      turns(now).closeCleanly();
    }
    cluster.note(id, clean ? "broker ends cleanly" : "broker ends");
    crash(false);
    cluster.restartSoon(this);
  }

  // ---- turns

  private void force(Life now, SteppedBroker replicas) {
    if (!now.forcing && replicas.forceWaits()) {
      now.forcing = true;
      later(speed.forceUs(), () -> act(() -> {
        now.forcing = false;
        replicas.force();
      }));
    }
  }

  private void askForMetadata(Life now) {
    if (now.asksForMetadata || clock().millis() < now.deafUntilMs) {
      return;
    }
    now.asksForMetadata = true;
    SimController from = cluster.controllers().get(now.controller);
    cluster.calls().call(this, from, ANSWER_MS, Requests.metadata(from, now.catalog.wanted()), answer -> {
      now.asksForMetadata = false;
      boolean useful = answer != null && answer.error() == null;
      if (!useful || (!take(now, answer.value()) && cluster.production().leavesController())) {
        nextController(now);
      }
    });
  }

  private boolean take(Life now, Requests.Metadata said) {
    MetadataPage page = cluster.production().page(said.page());
    MetadataSnapshot snapshot = said.snapshot();
    try {
      return now.catalog.take(page, snapshot);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void heartbeat(Life now) {
    if (now.heartbeating) {
      return;
    }
    now.heartbeating = true;
    SteppedSession.Acknowledged beat = now.session.heartbeat();
    SimController to = cluster.activeOr(now.controller);
    cluster.calls().call(this, to, ANSWER_MS, Requests.heartbeat(to, beat.request()), answer -> {
      now.heartbeating = false;
      if (answer != null && answer.error() == null) {
        beat.answered(cluster.production().heartbeat(answer.value()));
      } else if (answer != null && SteppedSession.isOver(answer.code())) {
        cluster.note(id, "broker has lost its registration: " + answer.code());
        now.over = true;
      } else {
        beat.unanswered();
      }
    });
  }

  private void fetch(Life now) {
    SteppedBroker replicas = turns(now);
    for (FetcherId fetcher : replicas.fetchers()) {
      if (replicas.takeChange(fetcher) && random.chance(0.5)) {
        // The fetch under way is given up, unless its answer is here already.
        now.fetching.remove(fetcher);
      }
      if (!now.fetching.containsKey(fetcher)) {
        SteppedBroker.Fetch fetch = replicas.ask(fetcher);
        if (fetch != null) {
          send(now, replicas, fetcher, fetch);
        }
      }
    }
  }

  private void send(Life now, SteppedBroker replicas, FetcherId fetcher, SteppedBroker.Fetch fetch) {
    now.fetching.put(fetcher, fetch);
    cluster.pushes().onFetchSent(this, fetch.request());
    SimBroker to = cluster.broker(fetcher.peer());
    Consumer<@Nullable Answer<LeaderFetchCalls.Reply>> heard = answer -> {
      if (answer == null || answer.error() != null) {
        now.fetching.remove(fetcher, fetch);
        return;
      }
      // Appending and forcing is one step here; that it takes time comes before it.
      later(speed.forceUs(), () -> act(() -> {
        if (now.fetching.remove(fetcher, fetch)) {
          replicas.apply(fetch, answer.value());
        }
      }));
    };
    if (random.chance(0.3)) {
      // Harder than any connection: the core bears fetches that come twice and overtake each other.
      cluster.calls().call(this, to, ANSWER_MS, Requests.fetch(to, fetch.request()), heard);
    } else {
      cluster.streams().call(this, to, ANSWER_MS, Requests.fetch(to, fetch.request()), answer -> heard.accept(answer),
          failure -> heard.accept(null));
    }
  }

  private void checkIsr(Life now) {
    long nowMs = clock().millis();
    if (nowMs > now.isrCheckedAtMs + ISR_MS + STALL_MS) {
      turns(now).onOwnStall();
    }
    now.isrCheckedAtMs = nowMs;
    turns(now).checkIsr();
  }

  private void propose(Life now, SteppedBroker replicas) {
    SteppedBroker.Proposed proposed = now.proposing ? null : replicas.takeProposals();
    if (proposed == null) {
      return;
    }
    now.proposing = true;
    long heldMs = cluster.faults().onProposal(this, proposed.request());
    if (heldMs == 0) {
      send(now, proposed);
    } else {
      soon(heldMs, () -> send(now, proposed));
    }
  }

  /**
   * Late, repeated, and now and then to two controllers: which production does not do, but its core must not rely on.
   */
  private void send(Life now, SteppedBroker.Proposed proposed) {
    SimController to = cluster.activeOr(now.controller);
    cluster.calls().call(this, to, ANSWER_MS, Requests.alter(to, proposed.request()), answer -> {
      now.proposing = false;
      heard(now, proposed, answer == null ? Answer.failed(Requests.error(ErrorCode.INDETERMINATE)) : answer);
    }, late -> heard(now, proposed, late));
    if (cluster.healed() || !proposals.chance(0.2)) {
      return;
    }
    Runnable earlier = now.heard;
    if (earlier != null) {
      soon(proposals.between(1, 30), earlier);
    }
    SimController other = cluster.controllers().get(proposals.nextInt(cluster.controllers().size()));
    cluster.calls().<Answer<AlterPartitionsResponse>>call(this, other, ANSWER_MS,
        Requests.alter(other, proposed.request()), answer -> {
          if (answer != null) {
            heard(now, proposed, answer);
          }
        });
  }

  private static void heard(Life now, SteppedBroker.Proposed proposed, Answer<AlterPartitionsResponse> answer) {
    OttlaException refusal = answer.error();
    Runnable said = refusal == null ? () -> proposed.answered(answer.value()) : () -> proposed.failed(refusal);
    now.heard = said;
    said.run();
  }
}
