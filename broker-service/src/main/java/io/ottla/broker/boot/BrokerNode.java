package io.ottla.broker.boot;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.http.outbound.ActiveController;
import io.ottla.broker.http.outbound.ControllerClient;
import io.ottla.broker.http.outbound.ControllerResilience;
import io.ottla.broker.http.outbound.HttpMetadataSource;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.lifecycle.HeartbeatLoop;
import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.broker.lifecycle.Registrar;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.OverdueTransaction;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.partition.TransactionCheck;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.BucketCheck;
import io.ottla.broker.runtime.LiveBrokerView;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.broker.runtime.ThrottleStats;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker server without its client API, comparable to Kafka's {@code BrokerServer}. It owns the registration, the
 * metadata, the {@link BrokerLogs} and the {@link BrokerServices}, and knows no feature. It is a plain object that both
 * the broker-only and the combined application use.
 *
 * <p>On start-up, the broker opens and recovers its logs, registers, applies the metadata up to its own registration,
 * and is unfenced. While the metadata level is too low, it stays fenced and acts on no metadata. On shutdown, it
 * transfers its leaderships, flushes and closes the logs, and writes the clean-shutdown marker last.
 *
 * <p>{@link #start} must be called only once, and only the first call of {@link #close} has an effect. All other
 * methods are thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);

  private final NodeResources resources;
  private final NodeConfig config;
  private final Consumer<Throwable> onFatal;
  private final AclEnforcer aclEnforcer;
  private final BrokerSession session;
  private final ActiveController activeController = new ActiveController();
  private final ControllerClient controllers;
  private final HttpMetadataSource metadataSource;
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final BrokerLogs logs;
  private final BrokerServices services;
  private final RecoverySupport recovery;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Object startLock = new Object();

  private volatile BrokerState state = BrokerState.RECOVERING;
  private @Nullable Thread starter;

  /**
   * The ports of the replicas that features implement. Those features need the node, so it receives them at its start.
   *
   * @param transactions lets the leaders on this broker reach the transaction coordinators
   * @param embedded serves the coordinator requests that use a partition read as their envelope
   * @param holds lets retention and compaction wait for records that are still needed
   * @param remote reads the records that are only in the bucket
   * @param bucket finds the tiering that a quorum recovery has lost; null if the broker has no bucket
   */
  public record Ports(TransactionCheck transactions, CoordinatorEndpoint<ForwardReadRequest, ?> embedded,
      RetentionHolds holds, RemoteRecords remote, @Nullable BucketCheck bucket) {}

  /**
   * @param onFatal called once with an unrecoverable failure; it should stop the process
   * @param resilience the circuit breakers and the retry policy for requests to the controllers
   */
  public BrokerNode(NodeResources resources, Consumer<Throwable> onFatal, ControllerResilience resilience) {
    this.resources = resources;
    this.config = resources.config();
    this.onFatal = onFatal;
    this.aclEnforcer = new AclEnforcer(config.security(), _ -> {});
    this.session = new BrokerSession(config.nodeId(), config.broker().sessionMs(), resources.clock(),
        resources.wallClock(), catalog);
    RecoveryFence fence = resources.peers().fence();
    this.recovery = new RecoverySupport(fence, session, catalog, resources.clock(), this::fail);
    this.controllers = new ControllerClient(config.bootstrapServers(), config.broker().sessionMs(), resources.clock(),
        activeController, resources.faults(), resources.server().credentials(), fence, resilience);
    this.metadataSource = new HttpMetadataSource(config.bootstrapServers(), config.nodeId(), activeController,
        resources.faults(), resources.server().credentials(), fence);
    this.logs = new BrokerLogs(resources);
    this.services = new BrokerServices(resources, session, catalog, controllers, metadataSource, this::fail);
  }

  /** Starts the broker on a separate thread, so that the web servers can respond during log recovery. */
  public void start(Ports ports) {
    synchronized (startLock) {
      starter = NodeThreads.loop("ottla-broker-start", () -> run(ports));
      starter.start();
    }
  }

  private void run(Ports ports) {
    try {
      bringUp(ports);
    } catch (InterruptedException e) {
      LOG.info("event=start_given_up reason=\"the broker is stopping\"");
    } catch (IOException | RuntimeException e) {
      fail(e);
    }
  }

  private void bringUp(Ports ports) throws IOException, InterruptedException {
    String known = LogDirectories.clusterIdOf(config.logDirs());
    String clusterId = known == null ? awaitClusterId() : known;
    requireConfiguredCluster(clusterId);
    resources.server().credentials().belongTo(clusterId);
    LogConfig logConfig = logs.newConfig(this::now);
    LogDirectories directories = logs.open(clusterId, logConfig);
    state = BrokerState.REGISTERING;
    recovery.load(clusterId, directories.dirs());
    controllers.exchangeRecoveryEpochs();
    new Registrar(config, controllers, session, resources.random().nextUuid()).register(directories.evidence(),
        clusterId, RecoverySupport.newestCopy(clusterId, directories.dirs()));
    synchronized (startLock) {
      if (!session.stopping()) {
        recovery.start(directories.dirs());
        services.start(directories.dirs(), logConfig, ports, new ForwardedAuthorizer(aclEnforcer, view()));
        state = BrokerState.FENCED;
        services.connect();
      }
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
    return new LiveBrokerView(session, catalog, this::recordTimeMs, () -> now().scheduleMs(), maxWaitMs -> {
      HeartbeatLoop beat = services.heartbeats();
      return beat == null ? HeartbeatLoop.NO_RESPONSE : beat.fetchCommitIndex(maxWaitMs);
    });
  }

  public HeapLedger heap() {
    return resources.heap();
  }

  /** Returns the clock readings for an operation of a coordinator. */
  public Now now() {
    BrokerClock time = services.clock();
    return time == null ? new Now(resources.clock().millis(), resources.wallClock().getAsLong())
        : new Now(time.millis(), time.forRecords(), time.now().earliestMs(), time.forSchedules());
  }

  /** Returns an internal topic, as the coordinators of this broker see it. */
  public HostedStateTopic stateTopic(InternalTopic topic) {
    return new HostedStateTopic(topic, view(), this::leadership);
  }

  /**
   * Adds the coordinators of a feature. They start after the replicas and stop before them. Must be called before
   * {@link #start}.
   *
   * @param listener receives every metadata change directly after the replicas
   */
  public void addCoordinators(HostedStateTopic topic, CoordinatorRuntime<?> runtime, MetadataListener listener) {
    services.add(new BrokerServices.Coordinators(topic, runtime, listener));
  }

  /** Returns the services that the endpoint of a feature's coordinators needs. */
  public CoordinatorEndpoint.Context endpointContext() {
    return new CoordinatorEndpoint.Context(view(), new ForwardedAuthorizer(aclEnforcer, view()), resources.memory());
  }

  /** Adds routes for requests from other brokers. Must be called before {@link #start}. */
  public void addRoutes(Consumer<StreamServer> routes) {
    services.addRoutes(routes);
  }

  /** Adds a listener that runs after the replicas have processed a change. Must be called before {@link #start}. */
  public void addMetadataListener(MetadataListener listener) {
    services.addMetadataListener(listener);
  }

  /** Sets the callback for the Raft leaders that the controllers name in their responses. */
  public void observeLeaders(Consumer<LeaderAddress> observer) {
    activeController.observe(observer);
  }

  /** Returns this broker's leadership of a partition, or null if the broker is not the leader. */
  private @Nullable Leadership leadership(TopicIdPartition id) {
    ReplicaManager manager = services.replicas();
    return manager == null ? null : manager.leadership(id);
  }

  private long recordTimeMs() {
    BrokerClock time = services.clock();
    return time == null ? resources.wallClock().getAsLong() : time.forRecords();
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
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.logDirReports();
  }

  /** Returns by topic the number of replicas in which retention or compaction waits for a hold. */
  public Map<String, Long> heldReplicas() {
    ReplicaManager manager = services.replicas();
    return manager == null ? Map.of() : manager.heldReplicas();
  }

  public ThrottleStats throttleStats() {
    ReplicaManager manager = services.replicas();
    return manager == null ? ThrottleStats.NONE : manager.throttleStats();
  }

  public CleanerStats cleanerStats() {
    ReplicaManager manager = services.replicas();
    return manager == null ? CleanerStats.NONE : manager.cleanerStats();
  }

  /** Returns the service for the partitions that this broker leads, or null before the broker has started. */
  public @Nullable PartitionService partitions() {
    return services.replicas();
  }

  /** Returns a partition that this broker hosts, or null if it does not host the partition or has not started. */
  public @Nullable DirectPartition partition(TopicIdPartition id) {
    ReplicaManager manager = services.replicas();
    return manager == null ? null : manager.direct(id);
  }

  /** Returns this broker's replicas, or none before the broker has started. */
  public Collection<LocalReplica> hostedReplicas() {
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.hosted();
  }

  /** See {@link ReplicaManager#transactionsOlderThan}. Returns none before the broker has started. */
  public List<OverdueTransaction> transactionsOlderThan(long ageMs) {
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.transactionsOlderThan(ageMs);
  }

  public HealthSource health() {
    return new NodeHealth(this::currentState, session, catalog, logs, services, recovery, resources.clock());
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
    services.close();
    recovery.close();
    logs.close(failure.get() == null ? session.brokerEpoch() : BrokerSession.NO_EPOCH);
    metadataSource.close();
    controllers.close();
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
    HeartbeatLoop beat = services.heartbeats();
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
}
