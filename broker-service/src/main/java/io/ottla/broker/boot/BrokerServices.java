package io.ottla.broker.boot;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataFollower;
import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.catalog.MetadataSource;
import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.http.internal.AppliedEndpoint;
import io.ottla.broker.http.internal.ReplicaEndpoints;
import io.ottla.broker.http.internal.UsageEndpoint;
import io.ottla.broker.http.outbound.ControllerClient;
import io.ottla.broker.http.outbound.PeerFetchCalls;
import io.ottla.broker.http.outbound.StreamOpener;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.HeartbeatLoop;
import io.ottla.broker.lifecycle.LevelWarning;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.runtime.DiskReporter;
import io.ottla.broker.runtime.LogReporter;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The services that run on a registered broker: the replicas, the coordinators, the endpoints for other nodes, the
 * heartbeats and the metadata follower. This class defines the order in which they start, receive a metadata change and
 * stop. {@link #start} and {@link #connect} must be called only once; all other methods are thread-safe.
 */
final class BrokerServices {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerServices.class);

  private final NodeResources node;
  private final BrokerSession session;
  private final MetadataCatalog catalog;
  private final ControllerClient controllers;
  private final MetadataSource metadataSource;
  private final Consumer<Throwable> onFailure;
  private final List<Coordinators> coordinators = new CopyOnWriteArrayList<>();
  private final List<Consumer<StreamServer>> otherRoutes = new CopyOnWriteArrayList<>();
  private final List<MetadataListener> metadataListeners = new CopyOnWriteArrayList<>();

  private volatile @Nullable BrokerClock brokerClock;
  private volatile @Nullable ReplicaManager replicas;
  private volatile @Nullable HeartbeatLoop heartbeats;
  private volatile @Nullable LatencyProbes probes;
  private volatile @Nullable MetadataFollower follower;

  /** The coordinators of one feature. */
  record Coordinators(HostedStateTopic topic, CoordinatorRuntime<?> runtime, MetadataListener listener) {}

  /** @param onFailure receives an unrecoverable failure of a service */
  BrokerServices(NodeResources node, BrokerSession session, MetadataCatalog catalog, ControllerClient controllers,
      MetadataSource metadataSource, Consumer<Throwable> onFailure) {
    this.node = node;
    this.session = session;
    this.catalog = catalog;
    this.controllers = controllers;
    this.metadataSource = metadataSource;
    this.onFailure = onFailure;
  }

  void add(Coordinators feature) {
    coordinators.add(feature);
  }

  void addRoutes(Consumer<StreamServer> routes) {
    otherRoutes.add(routes);
  }

  void addMetadataListener(MetadataListener listener) {
    metadataListeners.add(listener);
  }

  /**
   * Creates the replicas, the coordinators and the endpoints. They are idle, and write nothing to the log directories,
   * until the first metadata image is published.
   */
  void start(List<LogDir> logDirs, LogConfig logConfig, BrokerNode.Ports ports, ForwardedAuthorizer authorizer) {
    NodeConfig config = node.config();
    StreamLoop peers = node.peers();
    BrokerClock time = new BrokerClock(node.clock(), node.wallClock(), logDirs.stream().map(LogDir::manifest).toList());
    brokerClock = time;
    ReplicaManager manager = new ReplicaManager(new ReplicaManager.Parts(logDirs, logConfig, config.broker(), session,
        controllers, new PeerFetchCalls(peers), time, node.random(), onFailure, node.memory(), node.observer(),
        peers.eventLoop(), ports.transactions(), config.cleaner(), node.heap().account(HeapShare.COMPACTION),
        ports.holds(), ports.remote()));
    replicas = manager;
    coordinators.forEach(feature -> feature.topic().drive(feature.runtime()));
    new ReplicaEndpoints(manager, ports.embedded(), session, config.http().maxBodyBytes() + 1024 * 1024, node.memory(),
        authorizer, peers).addTo(node.server(), routes -> otherRoutes.forEach(add -> add.accept(routes)));
    UsageEndpoint.addTo(node.server(), manager, session);
    new AppliedEndpoint(catalog).addTo(node.server());
    HeartbeatLoop beat = new HeartbeatLoop(session, controllers, time, config.broker().heartbeatMs(),
        () -> catalog.image().index(), manager.metadata()::isReconciled, manager::storageReport,
        () -> DiskReporter.report(manager), onFailure);
    heartbeats = beat;
    probes = new LatencyProbes(node, logDirs,
        () -> manager.metadata().isReconciled() ? manager.metadata().image() : MetadataImage.EMPTY);
    beat.reportLatency(this::latency);
    manager.onStorageChange(beat::sendNow);
    LogReporter reporter = new LogReporter(manager.metadata(), controllers::reportLogs, ports.bucket(),
        work -> NodeThreads.start("ottla-log-report", work));
    LevelWarning levelWarning = new LevelWarning(session);
    beat.observe(response -> {
      reporter.onHeartbeat(response.reportLogs());
      levelWarning.poll(time.millis())
          .ifPresent(problem -> LOG.warn("event=metadata_level_too_low remedy=\"{}\"", problem));
    });
    follower = new MetadataFollower(metadataSource, catalog, listeners(manager, beat), session::mayActOn,
        session::clusterId, onFailure);
  }

  private MetadataListener listeners(ReplicaManager manager, HeartbeatLoop beat) {
    StreamOpener streams =
        new StreamOpener(node.config().nodeId(), session::brokerEpoch, peer -> node.peers().to(peer).open());
    return new MetadataListener() {
      @Override
      public void onDelta(MetadataDelta delta) {
        onEntries(delta, List.of(delta));
      }

      @Override
      public void onEntries(MetadataDelta delta, List<MetadataDelta> entries) {
        if (delta.before().index() == 0) {
          manager.start();
        }
        boolean before = manager.metadata().isReconciled();
        manager.metadata().recovered().knownBrokers().onDelta(delta);
        manager.metadata().onDelta(delta);
        coordinators.forEach(feature -> feature.listener().onDelta(delta));
        streams.onDelta(delta);
        metadataListeners.forEach(listener -> listener.onEntries(delta, entries));
        if (!before && manager.metadata().isReconciled()) {
          beat.sendNow();
        }
      }
    };
  }

  /** Starts to send heartbeats to the controllers and to follow their metadata. */
  void connect() {
    Objects.requireNonNull(heartbeats).start();
    Objects.requireNonNull(follower).start();
    Objects.requireNonNull(probes).start();
  }

  /** Stops the services that have started. The logs stay open. */
  void close() {
    HeartbeatLoop beat = heartbeats;
    if (beat != null) {
      beat.close();
    }
    MetadataFollower following = follower;
    if (following != null) {
      following.close();
    }
    coordinators.forEach(feature -> feature.runtime().close());
    ReplicaManager manager = replicas;
    if (manager != null) {
      manager.close();
    }
    LatencyProbes probing = probes;
    if (probing != null) {
      probing.close();
    }
  }

  /** Returns the replicas, or null before the broker has started. */
  @Nullable
  ReplicaManager replicas() {
    return replicas;
  }

  /** Returns the current latencies, or null if nothing is measured yet. */
  @Nullable
  LatencyReport latency() {
    LatencyProbes probing = probes;
    return probing == null ? null : probing.report();
  }

  /** Returns the heartbeat loop, or null before the broker has started. */
  @Nullable
  HeartbeatLoop heartbeats() {
    return heartbeats;
  }

  /** Returns the clock that the cluster corrects, or null before the broker has started. */
  @Nullable
  BrokerClock clock() {
    return brokerClock;
  }
}
