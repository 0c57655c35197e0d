package io.ottla.broker.lifecycle;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.Registrar.StartedDirectory;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.broker.StoredCopy;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A broker's registration and heartbeats, production code, without the threads that would wait for answers. */
public final class SteppedSession {
  /** Controllers without a network: requests and answers are carried by the code that takes the turns. */
  public static final ControllerCalls NOBODY = new ControllerCalls() {
    @Override
    public RegisterBrokerResponse register(RegisterBrokerRequest request) {
      throw nobody();
    }

    @Override
    public HeartbeatResponse heartbeat(HeartbeatRequest request) {
      throw nobody();
    }

    @Override
    public AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request) {
      throw nobody();
    }

    @Override
    public <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients) {
      throw nobody();
    }

    @Override
    public List<AdminResponse> administerAll(List<AdminRequest<?>> all, @Nullable List<Caller> clients) {
      throw new AssertionError("No test sends a batch.");
    }

    @Override
    public AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request) {
      throw nobody();
    }

    private OttlaException nobody() {
      return new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "nobody is called here");
    }
  };

  private final NodeConfig config;
  private final BrokerClock clock;
  private final BrokerSession session;
  private final List<StartedDirectory> directories;
  private final String clusterId;
  private final RestartClass restartClass;
  private final Registrar registrar;
  private final HeartbeatLoop heartbeats;

  /** A process that starts with this directory. */
  public SteppedSession(NodeConfig config, BrokerClock clock, String clusterId,
      List<StartedDirectory> directories, UUID incarnation, RestartClass restartClass, MetadataCatalog catalog,
      BooleanSupplier ready, Supplier<StorageReport> storage, Supplier<@Nullable DiskReport> disk) {
    this.config = config;
    this.clock = clock;
    this.session = new BrokerSession(config.nodeId(), config.broker().sessionMs(), clock, clock::wallMs, catalog);
    this.directories = List.copyOf(directories);
    this.clusterId = clusterId;
    this.restartClass = restartClass;
    this.registrar = new Registrar(config, NOBODY, session, incarnation);
    this.heartbeats = new HeartbeatLoop(session, NOBODY, clock, config.broker().heartbeatMs(),
        () -> catalog.image().index(), ready,
        storage, disk, failure -> {
          throw new IllegalStateException("heartbeats failed", failure);
        });
  }

  /** The standing with the controllers. */
  public BrokerSession session() {
    return session;
  }

  public void reportLatency(LatencyMonitor monitor) {
    heartbeats.reportLatency(monitor::report);
  }

  /** The registration to ask for. */
  public RegisterBrokerRequest registration(@Nullable StoredCopy copy) {
    return registrar.request(directories, clusterId, restartClass, MetadataLevel.FEATURES, copy);
  }

  /** A controller took it. */
  public void registered(RegisterBrokerResponse response) {
    registrar.accepted(directories, clusterId, restartClass, response);
  }

  /** Milliseconds between heartbeats. */
  public long heartbeatMs() {
    return config.broker().heartbeatMs();
  }

  /** A heartbeat on its way. */
  public final class Acknowledged {
    private final BrokerSession.Moment sentAt = session.now();
    private final HeartbeatRequest request = heartbeats.request();

    private Acknowledged() {
    }

    /** What to send. */
    public HeartbeatRequest request() {
      return request;
    }

    /** It was acknowledged. */
    public void answered(HeartbeatResponse answer) {
      heartbeats.onResponse(sentAt, answer);
    }

    /** No controller acknowledged it in time. */
    public void unanswered() {
      session.onHeartbeatFailed(sentAt);
    }
  }

  /** The next heartbeat, sent now. */
  public Acknowledged heartbeat() {
    return new Acknowledged();
  }

  /** Whether this error ends the process: its identity is another one's. */
  public static boolean isOver(ErrorCode code) {
    return code == ErrorCode.STALE_BROKER_EPOCH || code == ErrorCode.UNKNOWN_BROKER;
  }

  /** Asks to leave from the next heartbeat on (M19). */
  public void leave() {
    heartbeats.requestShutdown();
  }

  /** Whether it may go. */
  public boolean mayShutDown() {
    return heartbeats.mayShutDown();
  }
}
