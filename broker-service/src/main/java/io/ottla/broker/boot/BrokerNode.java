package io.ottla.broker.boot;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataFollower;
import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.MemberOwner;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.http.internal.AppliedEndpoint;
import io.ottla.broker.http.internal.ReplicaEndpoints;
import io.ottla.broker.http.internal.UsageEndpoint;
import io.ottla.broker.http.outbound.ActiveController;
import io.ottla.broker.http.outbound.ControllerClient;
import io.ottla.broker.http.outbound.ControllerResilience;
import io.ottla.broker.http.outbound.HttpMetadataSource;
import io.ottla.broker.http.outbound.PeerFetchCalls;
import io.ottla.broker.http.outbound.StreamOpener;
import io.ottla.broker.lifecycle.BrokerActivity;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.lifecycle.DirectoryUse;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.lifecycle.HeartbeatLoop;
import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.broker.lifecycle.ProducerCounts;
import io.ottla.broker.lifecycle.Registrar;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.LiveBrokerView;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker server without its client API, comparable to Kafka's {@code BrokerServer}. It owns the log directories,
 * the registration, the metadata, the replicas and the broker's endpoints on the internal server. It is a plain object
 * that both the broker-only and the combined application use.
 *
 * <p>On start-up, the broker opens and recovers its logs, registers, applies the metadata up to its own registration,
 * and is unfenced. On shutdown, it transfers its leaderships, flushes and closes the logs, and writes the
 * clean-shutdown marker last.
 *
 * <p>{@link #start} must be called only once, and only the first call of {@link #close} has an effect. All other
 * methods are thread-safe.
 */
public final class BrokerNode implements HealthSource, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);

  private final NodeConfig config;
  private final InternalServer server;
  private final MonotonicClock clock;
  private final LongSupplier wallClock;
  private final RandomSource random;
  private final Consumer<Throwable> onFatal;
  private final NodeFaults faults;
  private final HeapLedger heap;
  private final MemoryBudget memory;
  private final AclEnforcer aclEnforcer;
  private final BrokerSession session;
  private final ActiveController activeController = new ActiveController();
  private final ControllerClient controllers;
  private final StreamLoop peers;
  private final PartitionObserver observer;
  private final HttpMetadataSource metadataSource;
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Object startLock = new Object();
  private final List<Consumer<StreamServer>> otherRoutes = new CopyOnWriteArrayList<>();

  private final List<MetadataListener> metadataListeners = new CopyOnWriteArrayList<>();
  private volatile BrokerState state = BrokerState.RECOVERING;
  private volatile int logsFound;
  private volatile int logsRecovered;
  private volatile List<LogDir> logDirs = List.of();
  private volatile @Nullable ReplicaManager replicas;
  private final GroupMemory groupMemory;
  private volatile @Nullable GroupCoordinators groups;
  private volatile TransactionVerifier verifier =
      _ -> CompletableFuture.failedFuture(ErrorCode.NOT_COORDINATOR.exception("This broker is starting."));
  private volatile @Nullable BrokerClock brokerClock;
  private volatile @Nullable HeartbeatLoop heartbeats;
  private volatile @Nullable MetadataFollower follower;
  private @Nullable Thread starter;

  /**
   * @param server the running internal server; the broker adds its routes once the logs are ready
   * @param wallClock epoch milliseconds, for record timestamps and to detect that the machine was suspended
   * @param onFatal called once with an unrecoverable failure; it should stop the process
   * @param faults the faults that tests inject into this node
   * @param heap the accounts of all shares of the heap
   * @param memory the memory budget for requests from clients and other nodes
   * @param peers the connections to other brokers
   * @param observer receives partition events for metrics
   * @param resilience the circuit breakers and the retry policy for requests to the controllers
   */
  public BrokerNode(NodeConfig config, InternalServer server, MonotonicClock clock, LongSupplier wallClock,
      RandomSource random, Consumer<Throwable> onFatal, NodeFaults faults, HeapLedger heap, MemoryBudget memory,
      StreamLoop peers, PartitionObserver observer, ControllerResilience resilience) {
    this.config = config;
    this.server = server;
    this.clock = clock;
    this.wallClock = wallClock;
    this.random = random;
    this.onFatal = onFatal;
    this.faults = faults;
    this.heap = heap;
    this.groupMemory = new GroupMemory(heap.account(HeapShare.GROUP_OFFSETS), heap.account(HeapShare.GROUP_CONSUMERS));
    this.memory = memory;
    this.aclEnforcer = new AclEnforcer(config.security(), _ -> {});
    this.session = new BrokerSession(config.nodeId(), config.broker().sessionMs(), clock, wallClock, catalog);
    this.controllers = new ControllerClient(config.bootstrapServers(), config.broker().sessionMs(), clock,
        activeController, faults, server.credentials(), resilience);
    this.peers = peers;
    this.observer = observer;
    this.metadataSource = new HttpMetadataSource(config.bootstrapServers(), config.nodeId(), activeController, faults,
        server.credentials());
  }

  /** Starts the broker on a separate thread, so that the web servers can respond during log recovery. */
  public void start() {
    synchronized (startLock) {
      starter = NodeThreads.loop("ottla-broker-start", this::run);
      starter.start();
    }
  }

  private void run() {
    try {
      bringUp();
    } catch (InterruptedException e) {
      LOG.info("event=start_given_up reason=\"the broker is stopping\"");
    } catch (IOException | RuntimeException e) {
      fail(e);
    }
  }

  private void bringUp() throws IOException, InterruptedException {
    String known = LogDirectories.clusterIdOf(config.logDirs());
    String clusterId = known == null ? awaitClusterId() : known;
    requireConfiguredCluster(clusterId);
    server.credentials().belongTo(clusterId);
    GuardBudget guards = new GuardBudget(heap.account(HeapShare.IDEMPOTENCY_KEYS), config.idempotency().minWindowMs(),
        clock::millis, () -> now().earliestMs());
    LogBudget budget = new LogBudget(heap.account(HeapShare.SEGMENTS), clock::millis).withGuards(guards)
        .withProducers(producerBudget()).withSearches(LargeBatchMemory.of(memory, MemoryUse.READ));
    LogConfig logConfig = new LogConfig(config.broker().segmentBytes(), config.broker().indexIntervalBytes(),
        AppendLimits.DEFAULT).within(budget);
    LogDirectories directories = new LogDirectories(clusterId, config.nodeId(), random, logConfig,
        config.broker().durability(), faults);
    directories.open(config.logDirs());
    logDirs = directories.dirs();
    logsFound = logDirs.stream().mapToInt(dir -> dir.found().size()).sum();
    logsRecovered = logsFound;
    state = BrokerState.REGISTERING;
    new Registrar(config, controllers, session, random.nextUuid()).register(directories.evidence(), clusterId);
    beginService(logConfig);
  }

  /** Idle times follow the monotonic clock. The wall clock only gives them an origin that survives a restart. */
  private ProducerBudget producerBudget() {
    long originMs = wallClock.getAsLong() - clock.millis();
    return new ProducerBudget(heap.account(HeapShare.PRODUCERS), config.broker().producerExpirationMs(),
        () -> originMs + clock.millis());
  }

  private void beginService(LogConfig logConfig) {
    synchronized (startLock) {
      if (session.stopping()) {
        return;
      }
      BrokerClock time = new BrokerClock(clock, wallClock, logDirs.stream().map(LogDir::manifest).toList());
      brokerClock = time;
      TransactionVerifier transactions = call -> verifier.join(call);
      ReplicaManager manager = new ReplicaManager(new ReplicaManager.Parts(logDirs, logConfig, config.broker(),
          session, controllers, new PeerFetchCalls(peers), time, random, this::fail, memory, observer,
          peers.eventLoop(), transactions, config.cleaner(), heap.account(HeapShare.COMPACTION)));
      replicas = manager;
      manager.start();
      HostedStateTopic offsets = new HostedStateTopic(InternalTopic.OFFSETS, view(), manager::leadership);
      GroupCoordinators coordinators = new GroupCoordinators(offsets, Scheduler.THREADS,
          this::now, MemberOwner.readAuthorizer(aclEnforcer), groupMemory, transactions);
      groups = coordinators;
      offsets.drive(coordinators.runtime());
      ForwardedAuthorizer authorizer = new ForwardedAuthorizer(aclEnforcer, view());
      new ReplicaEndpoints(manager,
          GroupCallCodec.endpoint(coordinators, new CoordinatorEndpoint.Context(view(), authorizer, memory)), session,
          config.http().maxBodyBytes() + 1024 * 1024, memory, authorizer, peers)
          .addTo(server, routes -> otherRoutes.forEach(add -> add.accept(routes)));
      UsageEndpoint.addTo(server, manager, session);
      new AppliedEndpoint(catalog).addTo(server);
      HeartbeatLoop beat = new HeartbeatLoop(session, controllers, time, config.broker().heartbeatMs(),
          () -> catalog.image().index(), manager.metadata()::isReconciled, manager::storageReport, this::fail);
      heartbeats = beat;
      manager.onStorageChange(beat::sendNow);
      StreamOpener streams = new StreamOpener(config.nodeId(), session::brokerEpoch, peer -> peers.to(peer).open());
      MetadataFollower following = new MetadataFollower(metadataSource, catalog, delta -> {
        boolean before = manager.metadata().isReconciled();
        manager.metadata().onDelta(delta);
        coordinators.onDelta(delta);
        streams.onDelta(delta);
        metadataListeners.forEach(listener -> listener.onDelta(delta));
        if (!before && manager.metadata().isReconciled()) {
          beat.sendNow();
        }
      }, session::clusterId, this::fail);
      follower = following;
      state = BrokerState.FENCED;
      beat.start();
      following.start();
    }
  }

  /** Returns the configured cluster id, or waits for the controllers' id. Used if all log directories are new. */
  private String awaitClusterId() throws InterruptedException {
    String configured = config.clusterId();
    if (configured != null) {
      return configured;
    }
    while (!session.stopping()) {
      try {
        return metadataSource.fetch(1, 1, 0, () -> false).clusterId();
      } catch (IOException e) {
        LOG.debug("event=cluster_id_unknown reason=\"{}\"", e.getMessage());
        metadataSource.next();
        session.pause(100);
      }
    }
    throw new InterruptedException("stopping");
  }

  private void requireConfiguredCluster(String clusterId) throws IOException {
    String configured = config.clusterId();
    if (configured != null && !configured.equals(clusterId)) {
      throw new IOException("cluster.id=" + configured + ", but the data in " + config.logDirs()
          + " belongs to cluster " + clusterId);
    }
  }

  /**
   * Handles an unrecoverable failure: a storage failure, a violated invariant, or another process that has registered
   * with this broker's id.
   */
  private void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      state = BrokerState.FAILED;
      if (cause instanceof OttlaException rejection) {
        LOG.error("event=broker_failed broker={} code={} reason=\"{}\"", config.nodeId(), rejection.code(),
            rejection.getMessage());
      } else {
        LOG.error("event=broker_failed broker={}", config.nodeId(), cause);
      }
      onFatal.accept(cause);
    }
  }

  /** Returns a live view of this broker's registration and of the cluster metadata. */
  public BrokerView view() {
    return new LiveBrokerView(session, catalog, this::recordTimeMs, maxWaitMs -> {
      HeartbeatLoop beat = heartbeats;
      return beat == null ? HeartbeatLoop.NO_RESPONSE : beat.fetchCommitIndex(maxWaitMs);
    });
  }

  public HeapLedger heap() {
    return heap;
  }

  /** Returns the clock readings for an operation of a coordinator. */
  public Now now() {
    BrokerClock time = brokerClock;
    return time == null ? new Now(clock.millis(), wallClock.getAsLong())
        : new Now(time.millis(), time.forRecords(), time.now().earliestMs());
  }

  /** Sets how the leaders and group coordinators on this broker reach the transaction coordinators. */
  public void verifyTransactionsWith(TransactionVerifier transactions) {
    verifier = transactions;
  }

  /** Adds routes for requests from other brokers. Must be called before {@link #start}. */
  public void addRoutes(Consumer<StreamServer> routes) {
    otherRoutes.add(routes);
  }

  /** Adds a listener that runs after the replicas have processed a change. Must be called before {@link #start}. */
  public void addMetadataListener(MetadataListener listener) {
    metadataListeners.add(listener);
  }

  /** Sets the callback for the Raft leaders that the controllers name in their responses. */
  public void observeLeaders(Consumer<LeaderAddress> observer) {
    activeController.observe(observer);
  }

  /** Returns this broker's leadership of a partition, or null if the broker is not the leader. */
  public @Nullable Leadership leadership(TopicIdPartition id) {
    ReplicaManager manager = replicas;
    return manager == null ? null : manager.leadership(id);
  }

  private long recordTimeMs() {
    BrokerClock time = brokerClock;
    return time == null ? wallClock.getAsLong() : time.forRecords();
  }

  /** Returns the ACL enforcer for client requests that are forwarded between nodes. */
  public AclEnforcer aclEnforcer() {
    return aclEnforcer;
  }

  public ControllerCalls controllers() {
    return controllers;
  }

  /** Queries the active controller for its view of the quorum. */
  public QuorumStatusResponse quorumStatus() {
    return controllers.quorumStatus();
  }

  /** Returns the contents of the log directories, or an empty list before the broker has started. */
  public List<LogDirReport> logDirReports() {
    ReplicaManager manager = replicas;
    return manager == null ? List.of() : manager.logDirReports();
  }

  public CleanerStats cleanerStats() {
    ReplicaManager manager = replicas;
    return manager == null ? CleanerStats.NONE : manager.cleanerStats();
  }

  /** Returns the service for the partitions that this broker leads, or null before the broker has started. */
  public @Nullable PartitionService partitions() {
    return replicas;
  }

  /** Returns a partition that this broker hosts, or null if it does not host the partition or has not started. */
  public @Nullable DirectPartition partition(TopicIdPartition id) {
    ReplicaManager manager = replicas;
    return manager == null ? null : manager.direct(id);
  }

  /** Returns this broker's group coordinators, or null before the broker has started. */
  public @Nullable GroupCoordinators groups() {
    return groups;
  }

  public GroupMemory groupMemory() {
    return groupMemory;
  }

  @Override
  public BrokerStatus status() {
    ReplicaManager manager = replicas;
    ReplicaManager.Counts counts = manager == null ? ReplicaManager.Counts.NONE : manager.counts();
    SortedMap<String, Boolean> directories = manager == null ? new TreeMap<>() : manager.directories();
    return new BrokerStatus(currentState(), session.brokerEpoch(), session.fenced(), session.leaseValid(),
        logsRecovered,
        logsFound, catalog.image().index(), catalog.commitIndex(), counts.replicas(), counts.neverInSync(),
        counts.catchingUp(), counts.leaders(), counts.offline(), directories);
  }

  @Override
  public SortedMap<String, String> topicProblems() {
    ReplicaManager manager = replicas;
    return manager == null ? new TreeMap<>() : manager.metadata().topicProblems();
  }

  @Override
  public ProducerCounts producers() {
    ReplicaManager manager = replicas;
    return manager == null ? ProducerCounts.NONE : manager.producers();
  }

  @Override
  public DirectoryUse use(String logDir) {
    ReplicaManager manager = replicas;
    return manager == null ? DirectoryUse.UNKNOWN : manager.use(logDir);
  }

  @Override
  public long followerLag() {
    ReplicaManager manager = replicas;
    return manager == null ? 0 : manager.followerLag();
  }

  @Override
  public long oldestTransactionAgeMs() {
    ReplicaManager manager = replicas;
    return manager == null ? 0 : manager.oldestTransactionAgeMs();
  }

  @Override
  public BrokerActivity activity() {
    ReplicaManager manager = replicas;
    GroupCoordinators coordinators = groups;
    BrokerClock time = brokerClock;
    if (manager == null || coordinators == null || time == null) {
      return BrokerActivity.NONE;
    }
    int reads = manager.waitingReads();
    return new BrokerActivity(reads, Math.max(0, manager.waiting() - reads), coordinators.rebalances(), time.aheadMs());
  }

  @Override
  public OptionalLong heartbeatAgeMs() {
    HeartbeatLoop beat = heartbeats;
    return beat == null ? OptionalLong.empty() : OptionalLong.of(clock.millis() - beat.lastBeatMs());
  }

  private BrokerState currentState() {
    BrokerState now = state;
    return now == BrokerState.FENCED && !session.fenced() ? BrokerState.RUNNING : now;
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    session.stop();
    Thread starting;
    synchronized (startLock) {
      starting = starter;
      if (state != BrokerState.FAILED) {
        state = BrokerState.STOPPING;
      }
    }
    join(starting);
    controlledShutdown();
    closeAll();
    LOG.info("event=broker_stopped broker={}", config.nodeId());
  }

  private static void join(@Nullable Thread thread) {
    if (thread == null) {
      return;
    }
    try {
      thread.join(10_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Performs the controlled shutdown: requests that the controller move all leaderships to other brokers. Followers
   * continue to fetch in the meantime.
   */
  private void controlledShutdown() {
    HeartbeatLoop beat = heartbeats;
    if (beat == null || failure.get() != null) {
      return;
    }
    try {
      boolean released = beat.awaitControlledShutdown(config.broker().shutdownMaxWaitMs());
      LOG.info("event=controlled_shutdown released={}", released);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeAll() {
    HeartbeatLoop beat = heartbeats;
    if (beat != null) {
      beat.close();
    }
    MetadataFollower following = follower;
    if (following != null) {
      following.close();
    }
    GroupCoordinators coordinators = groups;
    if (coordinators != null) {
      coordinators.close();
    }
    ReplicaManager manager = replicas;
    if (manager != null) {
      manager.close();
    }
    closeLogs();
    metadataSource.close();
    controllers.close();
  }

  private void closeLogs() {
    boolean orderly = failure.get() == null && session.brokerEpoch() != BrokerSession.NO_EPOCH;
    for (LogDir dir : logDirs) {
      try {
        if (orderly && dir.isOnline()) {
          dir.store().closeCleanly(session.brokerEpoch());
        } else {
          dir.store().close();
        }
      } catch (LogFailedException e) {
        // The clean-shutdown marker is not written, so the next start recovers the logs.
        LOG.error("event=close_failed directory={}", dir.name(), e);
      }
    }
  }
}
