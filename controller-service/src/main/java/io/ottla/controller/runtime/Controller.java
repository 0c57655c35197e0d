package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.RecoveryStatus;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsResponse;
import io.ottla.common.wire.broker.StoredCopy;
import io.ottla.controller.control.AlterPartitionCommand;
import io.ottla.controller.control.BalanceQuery;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.HeartbeatCommand;
import io.ottla.controller.control.HistoryControl;
import io.ottla.controller.control.LogSurvey;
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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The facade of a running controller. All methods are thread-safe and return immediately. The returned futures fail
 * only with an {@link OttlaException}: after NOT_CONTROLLER or BUSY the request had no effect, and after INDETERMINATE
 * it may have taken effect.
 */
public final class Controller implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  private static final int MAX_PLAN_REQUESTS = 8;

  private final RaftDriver driver;
  private final RuntimeObserver observer;
  private final ControllerLoop loop;
  private final MetadataPublisher publisher = new MetadataPublisher();
  private final SnapshotLoop snapshotLoop;
  private final Thread snapshotThread;
  private final PlannerLoop plannerLoop = new PlannerLoop();
  private final Thread plannerThread = NodeThreads.loop("balance-planner", plannerLoop);
  private final Semaphore planRequests = new Semaphore(MAX_PLAN_REQUESTS);
  private final SnapshotStore snapshotStore;
  private final MonotonicClock clock;
  private final RaftConfig timings;
  private final RaftTransport transport;
  private final RaftIdentity identity;
  private volatile long remoteHeartbeatMs = Long.MIN_VALUE;

  /**
   * The controller's recovered storage.
   *
   * @param housekeeping a task that the storage thread runs about once a second
   */
  public record Storage(RaftLog log, SnapshotStore snapshots, QuorumStateStore hardStates, Runnable housekeeping) {}

  /**
   * The controller's configuration.
   *
   * @param address the address that this controller announces to a leader that does not know it as a voter
   */
  public record Settings(Voter address, RaftConfig raft, ControlSettings control, SnapshotPolicy snapshots) {}

  /** Creates a controller from recovered storage and loads the newest snapshot. {@link #start} starts its threads. */
  public Controller(RaftIdentity identity, Settings settings, Storage storage, RaftTransport transport,
      RuntimeObserver observer, RandomSource random, MonotonicClock clock, FatalHandler fatal) {
    this(identity, settings, storage, transport, observer, random, clock, fatal,
        new ClusterControl(settings.control(), random));
  }

  /** Creates a controller with the given {@link ClusterControl}, so that simulations can inject bugs. */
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
      publisher.reset(EntryId.of(control.committed()));
    });
    this.snapshotLoop = new SnapshotLoop(storage.snapshots(), clock, end);
    this.snapshotThread = NodeThreads.loop("raft-snapshot", snapshotLoop);
    this.snapshotStore = storage.snapshots();
    this.clock = clock;
    this.loop = new ControllerLoop(control, publisher, snapshotLoop, plannerLoop, settings.snapshots(), observer,
        settings.raft().voteRoundMs());
    HardState hardState = storage.hardStates().load().orElse(HardState.INITIAL);
    RaftCore core = new RaftCore(identity, settings.address(), settings.raft(), hardState, storage.log(),
        storage.snapshots(), random, clock.millis());
    this.driver = new RaftDriver(core, settings.raft().electionMaxMs(), storage.log(),
        storage.snapshots(), storage.housekeeping(), storage.hardStates(), transport, loop, observer, clock, end);
    loop.connect(driver::post);
  }

  public void start() {
    snapshotThread.start();
    plannerThread.start();
    driver.start();
  }

  /** Returns the driver of the Raft and storage threads, for simulations that run them step by step. */
  RaftDriver driver() {
    return driver;
  }

  /** Returns the snapshot thread's loop, for simulations that run it step by step. */
  SnapshotLoop snapshotLoop() {
    return snapshotLoop;
  }

  /** Returns the planner thread's loop, for simulations that run it step by step. */
  PlannerLoop plannerLoop() {
    return plannerLoop;
  }

  public RaftIdentity identity() {
    return identity;
  }

  public RaftConfig timings() {
    return timings;
  }

  /** Handles a peer's Raft request. The future completes with the reply, or empty if there is none. */
  public CompletableFuture<Optional<RaftMessage.Reply>> receive(RaftMessage.Request request) {
    return driver.receive(request);
  }

  /** Returns the latest status, which is at most one tick old, or null before the first tick. */
  public @Nullable ControllerStatus status() {
    return loop.status();
  }

  /** Returns the publisher from which brokers fetch committed metadata entries. */
  public MetadataPublisher metadata() {
    return publisher;
  }

  /** Returns the time since each of the controller's threads last ran its loop. */
  public List<LoopBeat> beats() {
    List<LoopBeat> beats = new ArrayList<>(driver.beats());
    beats.add(new LoopBeat(snapshotThread.getName(), clock.millis() - snapshotLoop.lastBeatMs()));
    return beats;
  }

  /** Returns the most recent committed metadata images, by log index. */
  public RecentImages recentImages() {
    return loop.recentImages();
  }

  public SnapshotStore snapshots() {
    return snapshotStore;
  }

  /**
   * Performs a linearizable read: returns the committed metadata as of some point after this call, once a majority has
   * confirmed this controller's leadership. Fails with NOT_CONTROLLER if this controller is not active.
   */
  public CompletableFuture<MetadataImage> read() {
    CompletableFuture<MetadataImage> future = new CompletableFuture<>();
    return submit(future, raft -> loop.read(raft, future));
  }

  /**
   * Returns an index after which no applied entry has removed a leadership from the broker. After a {@link #read}, the
   * result covers every entry that was committed before that read.
   */
  public long demotionIndex(int brokerId) {
    return loop.demotions().lastIndex(brokerId);
  }

  /** Adds or removes one voter; completes with the index of the committed change. */
  public CompletableFuture<Long> changeVoters(VoterChange change) {
    CompletableFuture<Long> future = new CompletableFuture<>();
    return submit(future, raft -> loop.changeVoters(raft, change, future));
  }

  /**
   * Starts a leadership transfer to the given voter or, if it is null, to the most up-to-date voter. The outcome is
   * visible in {@link #status}.
   */
  public void transferLeadership(@Nullable ReplicaKey target) {
    driver.post(new RaftInput.TransferLeadership(target));
  }

  public CompletableFuture<WrittenSnapshot> snapshot() {
    CompletableFuture<WrittenSnapshot> future = new CompletableFuture<>();
    return submit(future, raft -> loop.snapshot(raft, future));
  }

  /** A snapshot and the time that it took to write. */
  public record WrittenSnapshot(Snapshot snapshot, long millis) {}

  /** Reports that a peer's process appears to have exited; see {@link RaftInput.PeerGone}. */
  public void peerGone(ReplicaKey peer) {
    driver.post(new RaftInput.PeerGone(peer));
  }

  /** Compares a starting broker's stored metadata with the log. Must succeed before the broker is registered. */
  public CompletableFuture<Boolean> checkHistory(RegisterBrokerCommand command, @Nullable StoredCopy copy) {
    return checkHistory(command.brokerId(), copy == null ? null : copy.lastEntry(),
        image -> HistoryControl.belongsTo(image, command));
  }

  /**
   * Compares a running broker's last entry with the log. Must succeed before its heartbeat is handled. A broker with an
   * unknown id is not compared, because it exits and is checked at its next start.
   */
  public CompletableFuture<Boolean> checkHistory(HeartbeatRequest request) {
    return checkHistory(request.brokerId(), request.lastEntry(), image -> image.broker(request.brokerId()).isPresent());
  }

  /**
   * A controller that lags or has been deposed also lacks entries. After a linearizable read that began after the
   * report, however, this controller has applied every entry that the broker can have received from this quorum.
   */
  private CompletableFuture<Boolean> checkHistory(int brokerId, @Nullable EntryId reported,
      Predicate<MetadataImage> isMember) {
    if (reported == null || !publisher.lacks(reported)) {
      return CompletableFuture.completedFuture(true);
    }
    return read().thenCompose(image -> isMember.test(image) && publisher.lacks(reported)
        ? submit((control, _) -> control.markLostHistory(brokerId, reported))
        : CompletableFuture.completedFuture(true));
  }

  public CompletableFuture<RegisterBrokerCommand.Registered> register(RegisterBrokerCommand command) {
    return submit((control, nowMs) -> control.register(command, nowMs));
  }

  /**
   * Handles a broker's heartbeat.
   *
   * @param arrivedMs the monotonic time at which the request arrived
   */
  public CompletableFuture<HeartbeatCommand.Acknowledged> heartbeat(HeartbeatCommand command, long arrivedMs) {
    if (command.brokerId() != identity.self().nodeId()) {
      remoteHeartbeatMs = arrivedMs;
    }
    if (!command.wantShutdown()) {
      loop.contact(command.brokerId(), command.brokerEpoch(), arrivedMs);
    }
    return submit((control, _) -> control.heartbeat(command, arrivedMs));
  }

  /** Returns when the last heartbeat from a broker in another process has arrived. */
  public long remoteHeartbeatMs() {
    return remoteHeartbeatMs;
  }

  /**
   * Reports that a broker's process appears to have exited; see {@link ClusterControl#brokerGone}. The report may be
   * dropped, which is safe because the watcher repeats it.
   *
   * @param observedMs the monotonic time of the observation
   */
  public void brokerGone(int brokerId, long brokerEpoch, long observedMs) {
    driver.submit(new Mailbox.Command(raft -> loop.brokerGone(raft, brokerId, brokerEpoch, observedMs), () -> {}));
  }

  /**
   * Registers a listener that receives each new status, about once per tick. The listener runs on the Raft thread and
   * must return quickly. Must be called before {@link #start}.
   */
  public void onStatus(Consumer<ControllerStatus> follower) {
    loop.onStatus(follower);
  }

  /** Handles the ISR changes that a partition leader proposes. */
  public CompletableFuture<List<AlterPartitionCommand.ProposalResult>> alterPartitions(AlterPartitionCommand command) {
    return submit((control, _) -> control.alterPartitions(command));
  }

  public CompletableFuture<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
    return submit((control, _) -> control.allocateProducerIds(request));
  }

  /** Handles a broker's report of its logs during a quorum recovery. */
  public CompletableFuture<ReportLogsResponse> reportLogs(ReportLogsRequest request) {
    return submit((control, _) -> control.reportLogs(request));
  }

  /** See {@link ClusterControl#checkCopy}. */
  public CompletableFuture<Boolean> checkCopy(int brokerId, @Nullable StoredCopy copy) {
    return submit((control, nowMs) -> control.checkCopy(brokerId, copy, nowMs));
  }

  public CompletableFuture<RecoveryStatus> recoveryStatus() {
    return submit((control, _) -> control.recoveryStatus());
  }

  public CompletableFuture<RecoveryStatus> finishRecovery() {
    return submit((control, _) -> control.finishRecovery());
  }

  /** Executes an admin request without an authorization check. */
  public <R extends AdminResponse> CompletableFuture<R> administer(AdminRequest<R> request) {
    return administer(request, _ -> {});
  }

  /**
   * Executes an admin request after an authorization check.
   *
   * @param check throws an {@link OttlaException} if the caller is not authorized; it receives the same metadata image
   *     that the request is executed against
   */
  @SuppressWarnings("unchecked") // a BalanceRequest declares the response type BalanceResponse
  public <R extends AdminResponse> CompletableFuture<R> administer(AdminRequest<R> request,
      Consumer<MetadataImage> check) {
    if (request instanceof BalanceRequest balance) {
      return (CompletableFuture<R>) balance(balance, check);
    }
    return submit((control, _) -> {
      check.accept(control.speculative());
      return control.administer(request);
    });
  }

  /** Like {@link #administer(AdminRequest, Consumer)}, for requests that succeed or fail together. */
  public CompletableFuture<List<AdminResponse>> administerAll(List<AdminRequest<?>> requests,
      Consumer<MetadataImage> check) {
    return submit((control, _) -> {
      check.accept(control.speculative());
      return control.administerAll(requests);
    });
  }

  /** Like {@link #administer(AdminRequest, Consumer)}, for unclean elections that compare logs. */
  public CompletableFuture<ElectLeadersResponse> elect(ElectLeadersRequest request, LogSurvey survey,
      Consumer<MetadataImage> check) {
    return submit((control, _) -> {
      check.accept(control.speculative());
      return control.elect(request, survey);
    });
  }

  /** See {@link ClusterControl#electAutomatically}. */
  public CompletableFuture<Integer> electAutomatically(LogSurvey survey) {
    return submit((control, nowMs) -> control.electAutomatically(survey, nowMs));
  }

  /** See {@link ClusterControl#migrate}. */
  public CompletableFuture<Boolean> migrate(List<Node> voters) {
    return submit((control, _) -> control.migrate(voters));
  }

  private CompletableFuture<BalanceResponse> balance(BalanceRequest request, Consumer<MetadataImage> check) {
    if (!planRequests.tryAcquire()) {
      return CompletableFuture
          .failedFuture(new OttlaException(ErrorCode.BUSY, "too many plans are being computed; retry the request"));
    }
    CompletableFuture<BalanceQuery> accepted = submit((control, nowMs) -> {
      check.accept(control.speculative());
      return control.balance(request, nowMs);
    });
    return accepted.thenCompose(query -> plannerLoop.submit(query::respond))
        .whenComplete((_, _) -> planRequests.release());
  }

  /** Passes on the sizes from a broker's heartbeat. They may be dropped, because the broker sends them again. */
  public void reportDisk(int brokerId, long brokerEpoch, DiskReport disk) {
    driver.submit(new Mailbox.Command(_ -> loop.reportDisk(brokerId, brokerEpoch, disk), () -> {}));
  }

  private <R> CompletableFuture<R> submit(ControllerLoop.Call<R> call) {
    CompletableFuture<R> future = new CompletableFuture<>();
    return submit(future, raft -> loop.execute(raft, call, future));
  }

  private <R> CompletableFuture<R> submit(CompletableFuture<R> future, Mailbox.Work work) {
    long submittedNanos = System.nanoTime();
    Mailbox.Work timed = raft -> {
      long startNanos = System.nanoTime();
      work.run(raft);
      observer.executed(startNanos - submittedNanos, System.nanoTime() - startNanos);
    };
    if (!driver.submit(new Mailbox.Command(timed, () -> future.completeExceptionally(stopping())))) {
      future.completeExceptionally(driver.isStopping()
          ? stopping()
          : new OttlaException(ErrorCode.BUSY, "this controller is busy; retry the request"));
    }
    return future;
  }

  /** Returns the error that redirects a caller. A stopping controller has given up leadership or will not act again. */
  private static OttlaException stopping() {
    return new OttlaException(ErrorCode.NOT_CONTROLLER,
        "this controller is shutting down and is no longer the active controller");
  }

  /** Transfers leadership if this controller is the leader, flushes pending log writes, and stops the threads. */
  @Override
  public void close() {
    transferBeforeStop();
    publisher.close();
    driver.close();
    snapshotLoop.stop();
    plannerLoop.stop();
    RaftDriver.join(plannerThread);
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
   * The thresholds at which a controller automatically writes a snapshot.
   *
   * @param logBytes the bytes of entries applied since the last snapshot
   * @param intervalMs the time since the last snapshot, provided that an entry has been applied since
   */
  public record SnapshotPolicy(long logBytes, long intervalMs) {
    /** Writes a snapshot after 20 MiB of log or after one hour. */
    public static final SnapshotPolicy DEFAULT = new SnapshotPolicy(20L << 20, 3_600_000);

    boolean isDue(long bytesSince, long msSince, boolean anythingNew) {
      return anythingNew && (bytesSince >= logBytes || msSince >= intervalMs);
    }
  }
}
