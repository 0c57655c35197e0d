package io.ottla.controller.boot;

import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.QuorumMember;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.HttpAppliedCalls;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel.UnsupportedLevelException;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.process.ProcessWatch;
import io.ottla.common.process.ProcessWatcher;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.common.wire.replica.LogEndsRequest;
import io.ottla.controller.formation.Formation;
import io.ottla.controller.formation.PeerIdentity;
import io.ottla.controller.http.inbound.ControllerHost;
import io.ottla.controller.http.inbound.ControllerRoutes;
import io.ottla.controller.http.inbound.LeaderWarmUp;
import io.ottla.controller.http.inbound.Migrator;
import io.ottla.controller.http.inbound.UncleanElector;
import io.ottla.controller.http.outbound.FormationHttpPeers;
import io.ottla.controller.http.outbound.RaftHttpTransport;
import io.ottla.controller.raft.RaftConfig;
import io.ottla.controller.raft.RaftIdentity;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.port.SnapshotStore;
import io.ottla.controller.runtime.BrokerWatch;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.FatalHandler;
import io.ottla.controller.runtime.FormationRunner;
import io.ottla.controller.runtime.InboundWatch;
import io.ottla.controller.runtime.LeaderWatch;
import io.ottla.controller.runtime.LoopBeat;
import io.ottla.controller.runtime.NodeState;
import io.ottla.controller.runtime.RuntimeObserver;
import io.ottla.controller.storage.ControllerDirectory;
import io.ottla.controller.storage.FileRaftLog;
import io.ottla.controller.storage.StorageCorruptionException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of a node's controller role, independent of Spring. It opens the metadata directory, bootstraps or
 * rejoins the quorum, and serves requests on the node's internal server. A process with both roles runs one instance in
 * addition to its broker.
 */
public final class ControllerNode implements ControllerHost, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);
  private static final Duration FORMATION_TIMEOUT = Duration.ofSeconds(2);
  private static final long JOIN_MS = 10_000;

  private final NodeConfig config;
  private final RaftConfig raftConfig;
  private final RuntimeObserver observer;
  private final MonotonicClock clock;
  private final ProcessWatcher.Factory watchers;
  private final FatalHandler fatal;
  private final @Nullable ControllerDirectory directory;
  private final NodeFaults faults;
  private final NodeCredentials credentials;
  private final FormationHttpPeers peers;
  private final HttpAppliedCalls appliedCalls;
  private final @Nullable FormationRunner formation;
  private final Thread starter = NodeThreads.loop("controller-start", this::bringUp);
  private volatile NodeState state;
  private volatile Consumer<MetadataImage> metadataListener = _ -> {};
  private volatile @Nullable Controller controller;
  private @Nullable FileRaftLog log;
  private List<Runnable> watchClosers = List.of();
  private boolean closing;
  private @Nullable Thread quarantine;

  private ControllerNode(NodeConfig config, NodeCredentials credentials, RuntimeObserver observer, MonotonicClock clock,
      FatalHandler fatal, NodeFaults faults) {
    this.credentials = credentials;
    this.faults = faults;
    this.peers = new FormationHttpPeers(FORMATION_TIMEOUT, faults, credentials);
    this.appliedCalls = new HttpAppliedCalls(faults, credentials);
    this.config = config;
    this.raftConfig = ControllerSettings.raft(config.quorum(), config.metadataLog());
    this.observer = observer;
    this.clock = clock;
    this.watchers = new ProcessWatcher.Factory() {
      @Override
      public <K> ProcessWatcher<K> create(ProcessWatcher.Listener<K> listener) {
        return new ProcessWatch<>(clock, listener);
      }
    };
    this.fatal = fatal;
    ControllerDirectory opened = null;
    FormationRunner runner = null;
    NodeState first = new NodeState(NodeState.Stage.STARTING, "");
    try {
      opened = ControllerDirectory.open(config.metadataDir(), config.nodeId(), config.clusterId(),
          config.metadataLog().segmentBytes(), faults);
      Optional<String> supersededBy = opened.supersededBy();
      if (supersededBy.isPresent()) {
        first = quarantined(supersededError(supersededBy.get()));
      } else {
        Listener advertised = config.advertised(Listener.INTERNAL);
        opened.completeRecoveredAddress(advertised.host(), advertised.port());
        runner = new FormationRunner(
            new Formation(config.nodeId(), config.clusterId(), config.formingVoters(), contacts(),
                opened, new SecureRandomSource()),
            peers, this::fail);
      }
    } catch (StorageCorruptionException e) {
      first = quarantined(e);
    }
    this.directory = opened;
    this.formation = runner;
    this.state = first;
  }

  /** Returns the bootstrap servers to query for an existing cluster. They default to the initial voters. */
  private List<QuorumMember> contacts() {
    return config.bootstrapServers().stream().map(one -> new QuorumMember(0, one.host(), one.port())).toList();
  }

  /**
   * Logs the cause and returns the quarantined state, in which the process keeps running to report the problem but does
   * not participate in the quorum.
   */
  private static NodeState quarantined(Throwable cause) {
    LOG.error("event=controller_quarantined remedy=\"{}\"", cause.getMessage(), cause);
    return new NodeState(NodeState.Stage.QUARANTINED, String.valueOf(cause.getMessage()));
  }

  /**
   * Starts the controller and returns immediately. Cluster bootstrap and log recovery continue in the background.
   *
   * @param server the node's internal server, to which the controller's routes are added
   * @param fatal called at most once, on a fatal error; the process should then exit immediately
   * @param faults the faults to inject in tests
   * @throws io.ottla.common.config.ConfigException if the settings do not match the metadata directory
   */
  public static ControllerNode start(NodeConfig config, InternalServer server, RuntimeObserver observer,
      MonotonicClock clock, FatalHandler fatal, NodeFaults faults) {
    ControllerNode node = new ControllerNode(config, server.credentials(), observer, clock, fatal, faults);
    ControllerRoutes.addTo(server, node, clock, new AclEnforcer(config.security(), _ -> {}));
    node.starter.start();
    return node;
  }

  private void bringUp() {
    ControllerDirectory opened = directory;
    FormationRunner runner = formation;
    if (opened == null || runner == null) {
      return;
    }
    try {
      state = new NodeState(NodeState.Stage.FORMING, "");
      Optional<RaftIdentity> identity = runner.run(progress -> state = progress);
      if (identity.isPresent()) {
        recover(opened, identity.get());
      }
    } catch (Throwable e) { // after any error, this node cannot participate in the quorum
      fail(Thread.currentThread().getName(), e);
    }
  }

  private void recover(ControllerDirectory disk, RaftIdentity identity) {
    state = new NodeState(NodeState.Stage.RECOVERING, "");
    credentials.belongTo(identity.clusterId());
    LeaderWarmUp.run();
    FileRaftLog opened = disk.openLog();
    SnapshotStore snapshots = disk.snapshots();
    LOG.info("event=metadata_log_recovered cluster_id={} directory_id={} last_index={} voters={}",
        identity.clusterId(), identity.self().directoryId(), opened.lastIndex(), identity.voters().size());
    RaftHttpTransport transport = new RaftHttpTransport(identity.self(), configuredAddresses(),
        Duration.ofMillis(config.quorum().requestTimeoutMs()), clock, faults, credentials);
    transport.onSuperseded(this::superseded);
    Controller.Storage storage = new Controller.Storage(opened, snapshots, disk.quorumState(),
        opened::updateRecoveryPoint);
    Controller.Settings settings = new Controller.Settings(address(identity.self()), raftConfig,
        ControllerSettings.control(config, identity.clusterId(),
            opened.lastIndex() > 0 || !identity.voters().contains(identity.self())),
        ControllerSettings.snapshots(config.metadataLog()));
    Controller created =
        new Controller(identity, settings, storage, transport, observer, new SecureRandomSource(), clock,
            this::fail);
    if (identity.recoveryEpoch() > 0) {
      LOG.info("event=recovered_quorum_joined recovery_epoch={}", identity.recoveryEpoch());
    }
    LeaderWatch leaders = new LeaderWatch(watchers, voter -> internal(transport.address(voter)), leader -> {
      transport.peerGone(leader);
      created.peerGone(leader);
    });
    BrokerWatch brokers =
        new BrokerWatch(config.nodeId(), ControllerSettings.quietMs(config.broker()), watchers, created::brokerGone);
    InboundWatch inbound = new InboundWatch(config.nodeId(), settings.control());
    UncleanElector elector = new UncleanElector(this);
    Migrator migrator = new Migrator(this);
    created.onStatus(status -> {
      leaders.follow(status);
      brokers.follow(status);
      elector.follow(created, status, clock.millis());
      migrator.follow(created, status, clock.millis());
      if (status.quorum().leader() != null && status.image().term() == status.quorum().term()) {
        metadataListener.accept(status.image());
      }
      if (inbound.shouldResign(status.active(), status.image(), created.remoteHeartbeatMs(), clock.millis())
          && status.quorum().voters().voters().size() > 1) {
        LOG.warn("event=controller_unreachable reason=\"no heartbeat arrives from other nodes\" "
            + "effect=\"the leadership is transferred\"");
        created.transferLeadership(null);
      }
    });
    synchronized (this) {
      watchClosers = List.of(leaders::close, brokers::close);
      log = opened;
      if (closing) {
        transport.close();
        return;
      }
      created.start();
      controller = created;
      state = new NodeState(NodeState.Stage.RUNNING, "");
    }
  }

  private static Endpoint internal(InetSocketAddress address) {
    return new Endpoint(Endpoint.INTERNAL, address.getHostString(), address.getPort());
  }

  /** Returns the configured addresses by node id. They take precedence over the addresses stored in the voter set. */
  private Map<Integer, InetSocketAddress> configuredAddresses() {
    Map<Integer, InetSocketAddress> addresses = new TreeMap<>();
    for (QuorumMember member : config.initialVoters()) {
      addresses.put(member.nodeId(), InetSocketAddress.createUnresolved(member.host(), member.port()));
    }
    return addresses;
  }

  /** Returns this controller as a voter, with the advertised address of its internal listener. */
  private Voter address(ReplicaKey self) {
    Listener advertised = config.advertised(Listener.INTERNAL);
    return new Voter(self, advertised.host(), advertised.port());
  }

  private void fail(String thread, Throwable cause) {
    boolean unsupportedLevel = cause instanceof UnsupportedLevelException;
    if (!unsupportedLevel
        && (cause instanceof StorageCorruptionException || cause instanceof MetadataReplayException)) {
      quarantine(cause);
      return;
    }
    state = new NodeState(NodeState.Stage.FAILED, String.valueOf(cause.getMessage()));
    if (unsupportedLevel) {
      LOG.error("event=controller_failed remedy=\"{}\"", cause.getMessage());
    } else {
      LOG.error("event=controller_failed thread={} remedy=\"see the cause; the process exits\"", thread, cause);
    }
    fatal.fatal(thread, cause);
  }

  /**
   * Takes the controller out of the quorum after it found corruption, or metadata that this version cannot apply. The
   * process keeps running, but neither acknowledges entries nor votes.
   */
  private synchronized void quarantine(Throwable cause) {
    if (state.stage() == NodeState.Stage.QUARANTINED) {
      return;
    }
    state = quarantined(cause);
    Controller running = controller;
    controller = null;
    // Close on a new thread, because the current thread may be one of those that must stop.
    quarantine = NodeThreads.start("controller-quarantine", () -> {
      closeWatches(); // no controller is left to notify when a watched process exits
      if (running != null) {
        running.close();
      }
    });
  }

  /**
   * The quarantine is stored, because two old voters would otherwise form a majority again after a restart. A
   * controller that is still starting ignores the call, and learns the epoch again from a later message.
   */
  @Override
  public synchronized void superseded(long recoveryEpoch) {
    if (controller != null && directory != null && !closing) {
      quarantine(supersededError(Long.toString(recoveryEpoch)));
      try {
        directory.storeSuperseded(recoveryEpoch);
      } catch (UncheckedIOException e) {
        LOG.warn("event=recovery_epoch_not_stored directory={} reason=\"{}\"", config.metadataDir(), e.toString());
      }
    }
  }

  private IllegalStateException supersededError(String recoveryEpoch) {
    return new IllegalStateException("A quorum recovery with epoch " + recoveryEpoch + " has replaced this "
        + "controller's quorum. Stop the controller, keep a copy of " + config.metadataDir() + ", empty that "
        + "directory, start the controller, and run `ottla quorum add-voter " + config.nodeId() + "` (see "
        + "docs/guides/recovery.md).");
  }

  @Override
  public int nodeId() {
    return config.nodeId();
  }

  @Override
  public NodeState state() {
    return state;
  }

  @Override
  public @Nullable FormationRunner formation() {
    return formation;
  }

  @Override
  public Optional<PeerIdentity> identity(Voter peer) {
    int id = peer.key().nodeId();
    InetSocketAddress address = configuredAddresses().getOrDefault(id,
        InetSocketAddress.createUnresolved(peer.host(), peer.port()));
    return peers.identity(new QuorumMember(id, address.getHostString(), address.getPort()))
        .filter(identity -> identity.nodeId() == id);
  }

  @Override
  public CompletableFuture<Optional<String>> verifyAddress(Endpoint address, BrokerIdentity expected) {
    return appliedCalls.verifyAddress(address, expected);
  }

  @Override
  public CompletableFuture<Optional<ReportLogsRequest>> logEnds(Endpoint at, LogEndsRequest query, Duration timeout) {
    return appliedCalls.logEnds(at, query, timeout);
  }

  @Override
  public CompletableFuture<Boolean> hasApplied(Endpoint broker, long index, long maxWaitMs) {
    return appliedCalls.haveApplied(broker, index, maxWaitMs);
  }

  @Override
  public @Nullable Controller controller() {
    return controller;
  }

  /** Sets a listener that receives the metadata at each tick, once it has an entry of the current term. */
  void onCurrentMetadata(Consumer<MetadataImage> listener) {
    metadataListener = listener;
  }

  /** Returns the latest status, or null if the controller is not running. */
  public @Nullable ControllerStatus status() {
    Controller running = controller;
    return running == null ? null : running.status();
  }

  /** Returns when each controller thread last made progress, or an empty list if the controller is not running. */
  public List<LoopBeat> beats() {
    Controller running = controller;
    return running == null ? List.of() : running.beats();
  }

  /** Resigns leadership, flushes pending log entries, and releases the metadata directory. */
  @Override
  public void close() {
    synchronized (this) {
      closing = true;
      if (state.stage() != NodeState.Stage.FAILED && state.stage() != NodeState.Stage.QUARANTINED) {
        state = new NodeState(NodeState.Stage.STOPPING, "");
      }
    }
    FormationRunner runner = formation;
    if (runner != null) {
      runner.close();
    }
    join(starter);
    Controller running;
    Thread quarantineThread;
    synchronized (this) {
      running = controller;
      quarantineThread = quarantine;
    }
    if (quarantineThread != null) {
      join(quarantineThread); // the quarantine thread may still use the files that are closed below
    }
    if (running != null) {
      running.close();
    }
    closeWatches();
    peers.close();
    appliedCalls.close();
    FileRaftLog opened = log;
    if (opened != null) {
      opened.close();
    }
    ControllerDirectory disk = directory;
    if (disk != null) {
      disk.close();
    }
    LOG.info("event=controller_stopped node_id={}", config.nodeId());
  }

  private synchronized void closeWatches() {
    watchClosers.forEach(Runnable::run);
    watchClosers = List.of();
  }

  private static void join(Thread other) {
    try {
      if (Thread.currentThread() != other) {
        other.join(JOIN_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
