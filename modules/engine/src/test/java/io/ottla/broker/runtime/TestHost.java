package io.ottla.broker.runtime;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Registrar;
import io.ottla.broker.lifecycle.Registrar.StartedDirectory;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.RecoveryReport;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.storage.IsolatedLogDirectory;
import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.config.Durability;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.EventLoop;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.RestartClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A broker with real logs and threads, registered under a given epoch; no controller answers it, nor any other broker
 * unless a test has them.
 */
final class TestHost implements AutoCloseable {
  static final int ID = 1;
  static final LeaderFetchCalls NOBODY = (leader, request, timeout) -> CompletableFuture
      .failedFuture(new IOException("nobody there"));
  private static final LogConfig LOGS = new LogConfig(1 << 20, 4096, AppendLimits.DEFAULT);

  final LogStore store;
  final List<UUID> registeredTopics = new ArrayList<>();
  /** Each element responds to one administrative request. Without an element, the controllers are unavailable. */
  final Queue<Function<AdminRequest<?>, AdminResponse>> adminResponses = new ConcurrentLinkedQueue<>();
  final List<LogDir> dirs = new ArrayList<>();
  /** Advances the clock that measures stalls of the first log directory. */
  final AtomicLong firstDirectoryAheadMs = new AtomicLong();
  final RestartClass restartClass;
  final MetadataCatalog catalog = new MetadataCatalog();
  final BrokerClock clock;
  final BrokerSession session;
  final ReplicaManager manager;
  /** The fetchers of a {@link #stepped} broker. */
  final @Nullable Fetchers fetchers;
  /** One permit for every time there was something new to tell the controllers about the logs. */
  final Semaphore news = new Semaphore(0);
  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  /** The coordinator's response to every verification of a transaction. */
  final CompletableFuture<Long> verification = new CompletableFuture<>();
  volatile RemoteRecords remote = RemoteRecords.NONE;

  /** Broker 1, alone. */
  TestHost(Path root, long brokerEpoch) throws IOException, InterruptedException {
    this(root, ID, brokerEpoch, NOBODY);
  }

  TestHost(Path root, int id, long brokerEpoch, LeaderFetchCalls leaders) throws IOException, InterruptedException {
    this(config(root, id, "sync"), brokerEpoch, leaders, EventLoop.NONE,
        List.of(NioLogDirectory.open(root, MetadataLog.CLUSTER, id, new UUID(2, id))));
  }

  /** Broker 1, with an event loop. */
  TestHost(Path root, LeaderFetchCalls leaders, EventLoop loop, LogDirectory directory) throws InterruptedException {
    this(config(root, ID, "sync"), 1, leaders, loop, List.of(directory));
  }

  /** Broker 1, alone, in another durability mode than {@code sync}. */
  TestHost(Path root, long brokerEpoch, String durability) throws IOException, InterruptedException {
    this(config(root, ID, durability), brokerEpoch, NOBODY, EventLoop.NONE,
        List.of(NioLogDirectory.open(root, MetadataLog.CLUSTER, ID, new UUID(2, ID))));
  }

  /** Broker 1, alone, with these log directories. */
  TestHost(Path root, long brokerEpoch, List<? extends LogDirectory> directories) throws InterruptedException {
    this(config(root, ID, "sync"), brokerEpoch, NOBODY, EventLoop.NONE, directories);
  }

  /** A broker with these log directories that can fetch from other brokers. */
  TestHost(Path root, int id, long brokerEpoch, LeaderFetchCalls leaders, List<? extends LogDirectory> directories)
      throws InterruptedException {
    this(config(root, id, "sync"), brokerEpoch, leaders, EventLoop.NONE, directories);
  }

  /** Broker 1, whose cleaners compact in the background. With the other constructors, a test runs its own cleaner. */
  static TestHost withCleaners(Path root, LeaderFetchCalls leaders, List<? extends LogDirectory> directories)
      throws InterruptedException {
    return new TestHost(config(root, ID, "sync", 500), 1, leaders, EventLoop.NONE, directories);
  }

  private TestHost(NodeConfig config, long brokerEpoch, LeaderFetchCalls leaders, EventLoop loop,
      List<? extends LogDirectory> directories) throws InterruptedException {
    this(config, brokerEpoch, leaders, loop, directories, null, 0);
  }

  /** A broker without threads, whose fetchers the test drives. Close its {@link #store} instead of the host. */
  static TestHost stepped(int id, long brokerEpoch, LogDirectory directory, MonotonicClock clock)
      throws InterruptedException {
    return stepped(id, brokerEpoch, List.of(directory), clock);
  }

  static TestHost stepped(int id, long brokerEpoch, List<LogDirectory> directories, MonotonicClock clock)
      throws InterruptedException {
    return stepped(id, brokerEpoch, directories, clock, "sync", 1);
  }

  static TestHost stepped(int id, long brokerEpoch, List<LogDirectory> directories, MonotonicClock clock,
      String durability, int fetchersOfEachKind) throws InterruptedException {
    return new TestHost(config(Path.of("unused"), id, durability), brokerEpoch, NOBODY, EventLoop.NONE, directories,
        clock, fetchersOfEachKind);
  }

  /** Like {@link #stepped}, but the test also carries the pushes and reports, and runs the requested flushes. */
  static TestHost pushing(int id, long brokerEpoch, List<LogDirectory> directories, MonotonicClock clock,
      String durability, Steps steps) throws InterruptedException {
    return new TestHost(config(Path.of("unused"), id, durability), brokerEpoch, steps, steps.loop(), directories, clock,
        1);
  }

  /** The work of a stepped broker that its test delays. */
  interface Steps extends LeaderFetchCalls {
    EventLoop loop();

    void requestFlush(LocalReplica replica);

    void setTimer(long delayMs, Runnable task);
  }

  private TestHost(NodeConfig config, long brokerEpoch, LeaderFetchCalls leaders, EventLoop loop,
      List<? extends LogDirectory> directories, @Nullable MonotonicClock stepped, int fetchersOfEachKind)
      throws InterruptedException {
    LogConfig logConfig = stepped == null ? LOGS
        : LOGS.within(LogBudget.UNLIMITED.withGuards(new GuardBudget(HeapAccount.unlimited(),
            config.idempotency().minWindowMs(), stepped::millis, System::currentTimeMillis)));
    List<StartedDirectory> evidence = new ArrayList<>();
    for (LogDirectory files : directories) {
      AtomicLong aheadMs = dirs.isEmpty() ? firstDirectoryAheadMs : new AtomicLong();
      MonotonicClock system = MonotonicClock.system();
      DirectoryIo io = new DirectoryIo("dir" + dirs.size(), () -> system.millis() + aheadMs.get());
      LogDirectory directory = new IsolatedLogDirectory(files, io);
      LogStore logs = new LogStore(directory, logConfig);
      LogStore.StartReport report = logs.start();
      DirectoryState manifest = new DirectoryState(directory);
      List<TopicIdPartition> found = report.recoveries().stream().map(RecoveryReport::id).toList();
      dirs.add(new LogDir("dir" + dirs.size(), directory.directoryId(), logs, manifest, found, io, "disk"));
      evidence.add(new StartedDirectory(directory.directoryId(), manifest, "", report.cleanShutdownEpoch().orElse(-1),
          manifest.isComplete(found) && !report.isCorrupt(), !manifest.isNew()));
    }
    store = dirs.getFirst().store();
    restartClass = Registrar.restartClass(evidence);
    clock = new BrokerClock(stepped == null ? MonotonicClock.system() : stepped, System::currentTimeMillis,
        dirs.stream().map(LogDir::manifest).toList());
    session = new BrokerSession(config.nodeId(), config.broker().sessionMs(), clock, System::currentTimeMillis,
        catalog);
    ControllerCalls controllers = new AbsentControllers(brokerEpoch, registeredTopics, adminResponses);
    new Registrar(config, controllers, session, new UUID(3, brokerEpoch)).register(evidence, MetadataLog.CLUSTER, null);
    fetchers = stepped == null ? null
        : steppedFetchers(config.broker().durability() == Durability.SYNC, fetchersOfEachKind, leaders);
    manager = new ReplicaManager(new ReplicaManager.Parts(dirs, logConfig, config.broker(), session, controllers,
        leaders, clock, new SecureRandomSource(), failures::add, MemoryBudget.unlimited(), PartitionObserver.NONE, loop,
        (_, _, _, _) -> verification, config.cleaner(), HeapAccount.unlimited(), RetentionHolds.NONE,
        manifest -> this.remote.open(manifest)),
        fetchers == null ? null : steppedWorkers(fetchers, leaders instanceof Steps steps ? steps : null));
    manager.onStorageChange(news::release);
    if (stepped == null) {
      manager.start();
    }
  }

  private Fetchers steppedFetchers(boolean flushBeforeAck, int count, LeaderFetchCalls leaders) {
    return new Fetchers(new FetchServices(clock, session,
        new FetchServices.FetchSettings(500, 1 << 20, 10 << 20, flushBeforeAck, false, count), leaders,
        leader -> image().broker(leader).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL)),
        new AtomicLong(), failures::add, MemoryBudget.unlimited(),
        BrokerThrottle.receiving(session.brokerId(), this::image, clock)), _ -> {});
  }

  private MetadataImage image() {
    return manager.metadata().image();
  }

  private static Workers steppedWorkers(Fetchers fetchers, @Nullable Steps steps) {
    Purgatory purgatory = new Purgatory() {
      @Override
      public Future<?> after(long delayMs, Runnable expire) {
        if (steps != null) {
          steps.setTimer(delayMs, expire);
        }
        return new CompletableFuture<>();
      }
    };
    return new Workers(purgatory,
        steps == null ? replica -> GroupCommit.flush(List.of(replica)) : steps::requestFlush, (_, _) -> {}, fetchers,
        Runnable::run, (_, actions) -> {
          actions.forEach(Runnable::run);
          return CompletableFuture.completedFuture(true);
        }, PartitionReplica::new);
  }

  private static NodeConfig config(Path root, int id, String durability) {
    return config(root, id, durability, 600_000);
  }

  private static NodeConfig config(Path root, int id, String durability, int cleanerBackoffMs) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("process.roles", "broker");
    values.put("node.id", Integer.toString(id));
    values.put("controller.quorum.initial.voters", "9@127.0.0.1:1");
    values.put("listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2");
    values.put("log.dirs", root.toString());
    values.put("durability", durability);
    values.put("broker.session.timeout.ms", "600000"); // nobody sends heartbeats here
    values.put("log.cleaner.backoff.ms", Integer.toString(cleanerBackoffMs));
    return NodeSettings.read(values);
  }

  @Override
  public void close() {
    manager.close();
    dirs.forEach(dir -> dir.store().close());
  }

  private record AbsentControllers(long brokerEpoch, List<UUID> registeredTopics,
      Queue<Function<AdminRequest<?>, AdminResponse>> adminResponses) implements ControllerCalls {
    @Override
    public RegisterBrokerResponse register(RegisterBrokerRequest request) {
      registeredTopics.addAll(Objects.requireNonNull(request.topicIds()));
      return new RegisterBrokerResponse(MetadataLog.CLUSTER, brokerEpoch);
    }

    @Override
    public HeartbeatResponse heartbeat(HeartbeatRequest request) {
      throw absent();
    }

    @Override
    public AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request) {
      throw absent();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients) {
      Function<AdminRequest<?>, AdminResponse> responder = adminResponses.poll();
      if (responder == null) {
        throw absent();
      }
      return (R) responder.apply(request);
    }

    @Override
    public List<AdminResponse> administerAll(List<AdminRequest<?>> all, @Nullable List<Caller> clients) {
      throw new AssertionError("No test sends a batch.");
    }

    @Override
    public AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request) {
      throw absent();
    }

    private static OttlaException absent() {
      return new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "nobody there");
    }
  }
}
