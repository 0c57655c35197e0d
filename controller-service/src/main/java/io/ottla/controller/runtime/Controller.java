package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.controller.control.AlterPartitionCommand;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.HeartbeatCommand;
import io.ottla.controller.control.RegisterBrokerCommand;
import io.ottla.controller.raft.HardState;
import io.ottla.controller.raft.RaftConfig;
import io.ottla.controller.raft.RaftCore;
import io.ottla.controller.raft.RaftIdentity;
import io.ottla.controller.raft.RaftInput;
import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterChange;
import io.ottla.controller.raft.port.QuorumStateStore;
import io.ottla.controller.raft.port.RaftLog;
import io.ottla.controller.raft.port.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running controller. All methods may be called from any thread and return at once; futures complete exceptionally
 * with an {@link OttlaException} only: NOT_CONTROLLER and BUSY have had no effect, INDETERMINATE may have.
 */
public final class Controller implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

  private final RaftDriver driver;
  private final RuntimeObserver observer;
  private final ControllerLoop loop;
  private final MetadataPublisher publisher = new MetadataPublisher();
  private final SnapshotLoop snapshotLoop;
  private final Thread snapshotThread;
  private final SnapshotStore snapshotStore;
  private final MonotonicClock clock;
  private final RaftConfig timings;
  private final RaftTransport transport;
  private final RaftIdentity identity;

  /**
   * What a controller works with on disk, recovered.
   *
   * @param housekeeping run on the storage thread about once a second
   */
  public record Storage(RaftLog log, SnapshotStore snapshots, QuorumStateStore hardStates, Runnable housekeeping) {}

  /**
   * How it decides and behaves.
   *
   * @param address where this controller answers, for a leader that does not know it as a voter
   */
  public record Settings(Voter address, RaftConfig raft, ControlSettings control, SnapshotPolicy snapshots) {}

  /** Makes a controller from recovered storage, loading the newest snapshot; {@link #start} starts its threads. */
  public Controller(RaftIdentity identity, Settings settings, Storage storage, RaftTransport transport,
      RuntimeObserver observer, RandomSource random, MonotonicClock clock, FatalHandler fatal) {
    this(identity, settings, storage, transport, observer, random, clock, fatal,
        new ClusterControl(settings.control(), random));
  }

  /** With a control of the caller's: simulations plant bugs in one. */
  Controller(RaftIdentity identity, Settings settings, Storage storage, RaftTransport transport,
      RuntimeObserver observer, RandomSource random, MonotonicClock clock, FatalHandler fatal,
      ClusterControl control) {
    this.identity = identity;
    this.observer = observer;
    this.transport = transport;
    this.timings = settings.raft();
    FatalHandler end = (thread, cause) -> {
      publisher.close();
      fatal.fatal(thread, cause);
    };
    storage.snapshots().newest().ifPresent(snapshot -> {
      control.load(SnapshotLoop.load(storage.snapshots(), snapshot));
      publisher.reset(snapshot.id().lastIndex());
    });
    this.snapshotLoop = new SnapshotLoop(storage.snapshots(), clock, end);
    this.snapshotThread = NodeThreads.loop("raft-snapshot", snapshotLoop);
    this.snapshotStore = storage.snapshots();
    this.clock = clock;
    this.loop = new ControllerLoop(control, publisher, snapshotLoop, settings.snapshots(), observer,
        settings.raft().electionMinMs() / 2);
    HardState hardState = storage.hardStates().load().orElse(HardState.INITIAL);
    RaftCore core = new RaftCore(identity, settings.address(), settings.raft(), hardState, storage.log(),
        storage.snapshots(), random, clock.millis());
    this.driver = new RaftDriver(core, settings.raft().electionMaxMs(), storage.log(),
        storage.snapshots(), storage.housekeeping(), storage.hardStates(), transport, loop, observer, clock, end);
    loop.connect(driver::post);
  }

  /** Starts the threads. */
  public void start() {
    snapshotThread.start();
    driver.start();
  }

  /** The Raft and the storage thread, for simulations that run them step by step. */
  RaftDriver driver() {
    return driver;
  }

  /** The snapshot thread, for simulations that run it step by step. */
  SnapshotLoop snapshotLoop() {
    return snapshotLoop;
  }

  /** This controller's identity. */
  public RaftIdentity identity() {
    return identity;
  }

  /** Timings and limits of its quorum. */
  public RaftConfig timings() {
    return timings;
  }

  /** A peer's request; empty when it gets no answer. */
  public CompletableFuture<Optional<RaftMessage.Reply>> receive(RaftMessage.Request request) {
    return driver.receive(request);
  }

  /** The latest status, at most a tick old; null before the first tick. */
  public @Nullable ControllerStatus status() {
    return loop.status();
  }

  /** Committed entries for brokers that follow the metadata. */
  public MetadataPublisher metadata() {
    return publisher;
  }

  /** When the threads last ran. */
  public List<LoopBeat> beats() {
    List<LoopBeat> beats = new ArrayList<>(driver.beats());
    beats.add(new LoopBeat(snapshotThread.getName(), clock.millis() - snapshotLoop.lastBeatMs()));
    return beats;
  }

  /** Committed images of late, by index. */
  public RecentImages recentImages() {
    return loop.recentImages();
  }

  /** Snapshots on disk. */
  public SnapshotStore snapshots() {
    return snapshotStore;
  }

  /**
   * The committed metadata at some moment after this call, proven to be current by a majority. NOT_CONTROLLER on
   * others.
   */
  public CompletableFuture<MetadataImage> read() {
    CompletableFuture<MetadataImage> answer = new CompletableFuture<>();
    return submit(answer, raft -> loop.read(raft, answer));
  }

  /** Adds or removes one voter; completes with the index of the committed change. */
  public CompletableFuture<Long> changeVoters(VoterChange change) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    return submit(answer, raft -> loop.changeVoters(raft, change, answer));
  }

  /** Transfers leadership to a voter, or to the one that has most of the log; success shows in the status. */
  public void transferLeadership(@Nullable ReplicaKey target) {
    driver.post(new RaftInput.TransferLeadership(target));
  }

  /** Writes a snapshot now. */
  public CompletableFuture<WrittenSnapshot> snapshot() {
    CompletableFuture<WrittenSnapshot> answer = new CompletableFuture<>();
    return submit(answer, raft -> loop.snapshot(raft, answer));
  }

  /**
   * A snapshot on disk.
   *
   * @param millis what it took to write
   */
  public record WrittenSnapshot(Snapshot snapshot, long millis) {}

  /** A hint that a peer's process has ended; see {@link RaftInput.PeerGone}. */
  public void peerGone(ReplicaKey peer) {
    driver.post(new RaftInput.PeerGone(peer));
  }

  /** A broker asks to be registered. */
  public CompletableFuture<RegisterBrokerCommand.Registered> register(RegisterBrokerCommand command) {
    return submit((control, nowMs) -> control.register(command, nowMs));
  }

  /**
   * A broker's heartbeat.
   *
   * @param arrivedMs monotonic time at which the request arrived
   */
  public CompletableFuture<HeartbeatCommand.Acknowledged> heartbeat(HeartbeatCommand command, long arrivedMs) {
    if (!command.wantShutdown()) {
      loop.contact(command.brokerId(), command.brokerEpoch(), arrivedMs);
    }
    return submit((control, _) -> control.heartbeat(command, arrivedMs));
  }

  /**
   * A hint that a broker's process has ended; see {@link ClusterControl#brokerGone}. It may be lost, since the watcher
   * repeats it.
   *
   * @param observedMs monotonic time of the observation
   */
  public void brokerGone(int brokerId, long brokerEpoch, long observedMs) {
    driver.submit(new Mailbox.Command(raft -> loop.brokerGone(raft, brokerId, brokerEpoch, observedMs), () -> {}));
  }

  /**
   * Passes each new status, about one a tick, to a consumer that must be quick; on the Raft thread. To be called before
   * the start.
   */
  public void onStatus(Consumer<ControllerStatus> follower) {
    loop.onStatus(follower);
  }

  /** A partition leader proposes ISR changes. */
  public CompletableFuture<List<AlterPartitionCommand.Answer>> alterPartitions(AlterPartitionCommand command) {
    return submit((control, _) -> control.alterPartitions(command));
  }

  /** Gives a broker a block of producer ids. */
  public CompletableFuture<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
    return submit((control, _) -> control.allocateProducerIds(request));
  }

  /** Decides an administrator's request that nobody needs a right for. */
  public <R extends AdminResponse> CompletableFuture<R> administer(AdminRequest<R> request) {
    return administer(request, _ -> {});
  }

  /**
   * Decides an administrator's request.
   *
   * @param check refuses by an {@link OttlaException} who may not ask for it, by the metadata that decide
   */
  public <R extends AdminResponse> CompletableFuture<R> administer(AdminRequest<R> request,
      Consumer<MetadataImage> check) {
    return submit((control, _) -> {
      check.accept(control.speculative());
      return control.administer(request);
    });
  }

  private <R> CompletableFuture<R> submit(ControllerLoop.Call<R> call) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    return submit(answer, raft -> loop.execute(raft, call, answer));
  }

  private <R> CompletableFuture<R> submit(CompletableFuture<R> answer, Mailbox.Work work) {
    long submittedNanos = System.nanoTime();
    Mailbox.Work timed = raft -> {
      long begunNanos = System.nanoTime();
      work.run(raft);
      observer.executed(begunNanos - submittedNanos, System.nanoTime() - begunNanos);
    };
    if (!driver.submit(new Mailbox.Command(timed, () -> answer.completeExceptionally(stopping())))) {
      answer.completeExceptionally(driver.isStopping()
          ? stopping()
          : new OttlaException(ErrorCode.BUSY, "this controller is busy; try again"));
    }
    return answer;
  }

  /** A stopping controller has transferred leadership or will not act again: the caller has to try another one. */
  private static OttlaException stopping() {
    return new OttlaException(ErrorCode.NOT_CONTROLLER,
        "this controller is stopping, and not the active one any more");
  }

  /** Transfers leadership if it has it, makes durable what waits, and ends the threads. */
  @Override
  public void close() {
    transferBeforeStop();
    publisher.close();
    driver.close();
    snapshotLoop.stop();
    RaftDriver.join(snapshotThread);
    loop.abandon();
    transport.close();
  }

  private void transferBeforeStop() {
    long maxWaitMs = 2L * timings.electionMinMs();
    try {
      driver.transferLeadership().get(maxWaitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.info("event=hand_over_unfinished waitedMs={}", maxWaitMs);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * When a controller writes a snapshot by itself.
   *
   * @param logBytes after so many bytes of entries since the last one
   * @param intervalMs after so many milliseconds, if anything was applied since
   */
  public record SnapshotPolicy(long logBytes, long intervalMs) {
    /** 20 MiB of log, or an hour. */
    public static final SnapshotPolicy DEFAULT = new SnapshotPolicy(20L << 20, 3_600_000);

    boolean isDue(long bytesSince, long msSince, boolean anythingNew) {
      return anythingNew && (bytesSince >= logBytes || msSince >= intervalMs);
    }
  }
}
