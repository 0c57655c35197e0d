package io.ottla.broker.runtime;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.lifecycle.DirectoryUse;
import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.broker.lifecycle.ProducerCounts;
import io.ottla.broker.lifecycle.StorageReport;
import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.guard.GuardState;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.maintenance.CheckpointWriter;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.maintenance.MisplacedReplicas;
import io.ottla.broker.maintenance.OfflineReplicas;
import io.ottla.broker.maintenance.StorageFailureHandler;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.GuardedPartition;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.OverdueTransaction;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PartitionContext;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.PartitionReader;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.partition.Pusher;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.partition.ReplicaSnapshot;
import io.ottla.broker.partition.Resignations;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.partition.TransactionCheck;
import io.ottla.broker.partition.VerifiedAppends;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.broker.runtime.FetchServices.FetchSettings;
import io.ottla.common.config.CleanerSettings;
import io.ottla.common.config.NodeConfig.BrokerSettings;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.wire.broker.LostReplica;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages this broker's replicas and their background threads, like Kafka's {@code ReplicaManager}. It routes each
 * request to its partition and reports the status of all replicas. Thread-safe.
 */
public final class ReplicaManager implements PartitionService, BrokerStates, AutoCloseable {
  private final BrokerSession session;
  private final Purgatory purgatory;
  private final List<LogDir> dirs;
  private final OfflineReplicas offline;
  private final StorageFailureHandler failures;
  private final MisplacedReplicas misplaced;
  private final Fetchers fetchers;
  private final IsrLoop isrLoop;
  private final HostedPartitions partitions;
  private final FetchHandler fetchHandler;
  private final LocalReader leaderReads;
  private final LocalReader nearestReads;
  private final BrokerThrottle sending;
  private final CheckpointWriter checkpoints;
  private final LogMaintenance maintenance;
  private final LongAdder duplicates = new LongAdder();
  private final Resignations resignations = new Resignations();
  private final MetadataApplier metadata;
  private final GuardedPartition.Services guardServices;
  private final VerifiedAppends verified;
  private final GuardBudget guardBudget;
  private final ProducerBudget producerBudget;
  private final BrokerClock clock;

  /**
   * The dependencies of the replica manager.
   *
   * @param fatal called when the process must exit: the last log directory has failed or an invariant is violated
   * @param memory the memory budget for requests from clients and other nodes
   * @param observer receives partition events for metrics
   * @param loop the event loop, which runs small appends, fetches and flushes
   * @param cleanerMemory the account for the offset maps of the log cleaners
   */
  public record Parts(List<LogDir> dirs, LogConfig logDefaults, BrokerSettings settings, BrokerSession session,
      ControllerCalls controllers, LeaderFetchCalls leaders, BrokerClock clock,
      RandomSource random, Consumer<Throwable> fatal, MemoryBudget memory,
      PartitionObserver observer, EventLoop loop, TransactionCheck transactions, CleanerSettings cleaner,
      HeapAccount cleanerMemory, RetentionHolds holds, RemoteRecords remote) {}

  /** Creates the manager without starting its threads; see {@link #start}. */
  public ReplicaManager(Parts parts) {
    this(parts, null);
  }

  /** Creates a manager that uses the given workers, if any, instead of threads. Such a manager must not be started. */
  ReplicaManager(Parts parts, @Nullable Workers instead) {
    this.session = parts.session();
    this.dirs = List.copyOf(parts.dirs());
    this.offline = new OfflineReplicas(session.brokerId());
    this.misplaced = new MisplacedReplicas(session.brokerId());
    BrokerSettings settings = parts.settings();
    boolean sync = settings.durability().flushesBeforeAck();
    this.isrLoop = new IsrLoop(parts.controllers(), session, parts.clock(), settings.replicaLagMs(), this::hosted);
    Workers workers = instead == null ? threads(parts, sync) : instead;
    this.failures = new StorageFailureHandler(dirs, offline, this::hosted, workers.background(), parts.fatal());
    this.purgatory = workers.purgatory();
    this.fetchers = workers.fetchers();
    PartitionContext context = new PartitionContext(parts.clock(), session, this, sync, purgatory, workers.flusher(),
        workers.isr(), failures::logFailed, parts.fatal(), duplicates, parts.observer(),
        new LogStartCommitter(parts.controllers(), session, task -> NodeThreads.startVirtual("ottla-log-start", task)),
        parts.remote(), resignations);
    TopicProblems problems = new TopicProblems();
    DirectoryTasks tasks = new DirectoryTasks(workers.disk());
    RecoveredLogs recovered = new RecoveredLogs(session, dirs, offline, failures);
    this.partitions = new HostedPartitions(dirs, offline, parts.logDefaults(),
        new ReplicationSettings(sync, settings.replicaLagMs()), workers.replicas(), context, failures,
        parts.random(), problems, tasks, recovered);
    this.metadata = new MetadataApplier(session, dirs, partitions, offline, misplaced, fetchers, problems,
        tasks, recovered);
    this.guardBudget = parts.logDefaults().budget().guards();
    this.producerBudget = parts.logDefaults().budget().producers();
    this.clock = parts.clock();
    this.verified = new VerifiedAppends(parts.transactions());
    this.guardServices = new GuardedPartition.Services(metadata::image, new LongAdder());
    this.sending = BrokerThrottle.sending(session.brokerId(), metadata::image, parts.clock());
    this.fetchHandler = new FetchHandler(partitions, new Pusher.Services(session.brokerId(), parts.clock(),
        parts.loop(), purgatory, parts.memory(), dirs.size() > 1), sending);
    fetchers.services().calls().receivePushes(new PushReceiver(partitions, fetchers, parts.loop())::accept);
    this.leaderReads = new LocalReader(session.brokerId(), partitions, purgatory, ReplicaChoice.LEADER);
    this.nearestReads = new LocalReader(session.brokerId(), partitions, purgatory, ReplicaChoice.NEAREST);
    this.checkpoints = new CheckpointWriter(dirs, this::hosted, parts.clock()::trustedMs, settings, failures,
        metadata::retryDeferred,
        parts.fatal());
    this.maintenance = new LogMaintenance(parts, this::hosted, this::hostedIn, metadata::image);
  }

  private Workers threads(Parts parts, boolean sync) {
    BrokerSettings settings = parts.settings();
    FetchSettings fetching = new FetchSettings(settings.fetchWaitMs(), settings.fetchMaxBytes(),
        settings.fetchResponseMaxBytes(), sync, parts.dirs().size() > 1,
        Fetchers.count(settings.replicaFetchers(), Runtime.getRuntime().availableProcessors(),
            Runtime.getRuntime().maxMemory()));
    Fetchers threads = new Fetchers(new FetchServices(parts.clock(), session, fetching, parts.leaders(),
        this::internalEndpoint, new AtomicLong(), parts.fatal(), parts.memory(),
        BrokerThrottle.receiving(session.brokerId(), () -> metadata().image(), parts.clock())), FetcherLoop::start);
    return new Workers(new Purgatory(), replica -> replica.dir().flushLoop().request(replica, parts.loop()),
        isrLoop::send,
        threads,
        action -> Thread.ofPlatform().name("ottla-storage-failure").daemon().start(action), DirectoryTasks::onThreads,
        PartitionReplica::new);
  }

  public void start() {
    dirs.forEach(dir -> dir.flushLoop().start());
    isrLoop.start();
    checkpoints.start();
    maintenance.start();
  }

  /** Returns by topic the number of replicas in which retention or compaction waits for a hold. */
  public Map<String, Long> heldReplicas() {
    return maintenance.heldReplicas();
  }

  LogMaintenance maintenance() {
    return maintenance;
  }

  public Collection<LocalReplica> hosted() {
    return partitions.replicas();
  }

  private List<LocalReplica> hostedIn(LogDir dir) {
    return hosted().stream().filter(replica -> replica.dir() == dir).toList();
  }

  /** Registers a callback that runs when the next heartbeat has a new storage failure to report. */
  public void onStorageChange(Runnable action) {
    failures.onFailure(action);
  }

  /** Returns the state of the logs for the next heartbeat. */
  public StorageReport storageReport() {
    List<LostReplica> lost = new ArrayList<>(offline.toReport());
    lost.addAll(resignations.toReport(OfflineReplicas.MAX_REPORTED - lost.size()));
    return new StorageReport(failures.offlineDirectories(), lost, misplaced.toReport(), fullDirectories());
  }

  List<LogDir> onlineDirs() {
    return dirs.stream().filter(LogDir::isOnline).toList();
  }

  // ---- records

  @Override
  public CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
      long timeoutMs) {
    Partition hosted = partitions.get(partition);
    return hosted == null
        ? CompletableFuture.completedFuture(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, notHere(partition)))
        : hosted.append(batch, acks, timeoutMs);
  }

  @Override
  public CompletableFuture<AppendOutcome> appendTransactional(TopicIdPartition partition, String transactionalId,
      ByteBuffer batch, long timeoutMs) {
    Partition hosted = partitions.get(partition);
    return hosted == null
        ? CompletableFuture.completedFuture(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, notHere(partition)))
        : verified.append(hosted, transactionalId, batch, timeoutMs);
  }

  @Override
  public CompletableFuture<GuardedOutcome> appendGuarded(TopicIdPartition partition, ByteBuffer batch,
      GuardOptions options, long timeoutMs) {
    Partition hosted = partitions.get(partition);
    return hosted == null
        ? CompletableFuture.completedFuture(GuardedOutcome.failed(ErrorCode.NOT_LEADER, notHere(partition)))
        : new GuardedPartition(hosted, guardServices).append(batch, options, timeoutMs);
  }

  @Override
  public CompletableFuture<GuardedOutcome> lookUp(TopicIdPartition partition, WriteGuard guard, GuardOptions options,
      long timeoutMs) {
    Partition hosted = partitions.get(partition);
    return hosted == null
        ? CompletableFuture.completedFuture(GuardedOutcome.failed(ErrorCode.NOT_LEADER, notHere(partition)))
        : new GuardedPartition(hosted, guardServices).lookUp(guard, options, timeoutMs);
  }

  @Override
  public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
      int maxBytes, int minBytes, long maxWaitMs, HeldMemory memory) {
    return leaderReads.read(partition, from, isolation, maxBytes, minBytes, maxWaitMs, memory);
  }

  @Override
  public CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes, HeldMemory memory) {
    return leaderReads.readMany(topicId, positions, isolation, maxBytes, memory);
  }

  @Override
  public CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      long maxWaitMs) {
    return leaderReads.awaitRecords(topicId, positions, isolation, maxWaitMs);
  }

  @Override
  public @Nullable PartitionReader nearest(TopicIdPartition partition, OffsetSpec from) {
    Partition hosted = partitions.get(partition);
    return hosted != null && (hosted.replica().leads() || hosted.reads(ReplicaChoice.NEAREST).servesAsFollower(from))
        ? nearestReads
        : null;
  }

  @Override
  public long deleteRecords(TopicIdPartition partition, long offset) {
    Partition hosted = partitions.get(partition);
    if (hosted == null) {
      throw new OttlaException(ErrorCode.NOT_LEADER, notHere(partition));
    }
    try {
      return hosted.deleteRecords(offset, DELETION_TIMEOUT_MS).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof OttlaException failure ? failure : e;
    }
  }

  /** Returns a handle to this broker's current leadership of the partition, or null if the broker is not the leader. */
  public @Nullable Leadership leadership(TopicIdPartition partition) {
    Partition hosted = partitions.get(partition);
    return hosted == null ? null : hosted.leadership();
  }

  /** Returns the operations for clients that connect to the partition's leader, or null if it is not hosted here. */
  public @Nullable DirectPartition direct(TopicIdPartition partition) {
    Partition hosted = partitions.get(partition);
    return hosted == null ? null : hosted.direct();
  }

  private String notHere(TopicIdPartition partition) {
    return "broker " + session.brokerId() + " does not host " + partition;
  }

  /**
   * Handles a follower's fetch within its maximum wait time. Low memory reduces the size of the response, but available
   * records are never withheld entirely.
   *
   * @param sink the request's connection, or null if it takes no pushes
   */
  public CompletableFuture<FetchReply> fetch(FetchRequest request, HeldMemory memory, @Nullable PushSink sink) {
    return fetchHandler.handle(request, memory, metadata.image().level() >= MetadataLevel.RELEASE_0_5 ? sink : null);
  }

  /** Records a follower's progress in its pushes. */
  public void onReport(Report report) {
    fetchHandler.onReport(report);
  }

  // ---- metadata

  public MetadataApplier metadata() {
    return metadata;
  }

  private Optional<Endpoint> internalEndpoint(int brokerId) {
    return metadata.image().broker(brokerId).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL));
  }

  @Override
  public long brokerEpoch(int brokerId) {
    return metadata.image().broker(brokerId).map(BrokerRegistration::brokerEpoch).orElse(UNKNOWN_EPOCH);
  }

  @Override
  public boolean active(int brokerId) {
    return metadata.image().isActive(brokerId);
  }

  @Override
  public boolean isAvoided(int brokerId) {
    return metadata.image().isAvoided(brokerId);
  }

  @Override
  public boolean isFull(int brokerId, PartitionState state) {
    return metadata.image().fullDirectories().holds(brokerId, state);
  }

  @Override
  public boolean isFetching(int followerId) {
    return fetchHandler.isFetching(followerId);
  }

  @Override
  public boolean isResponding(int leaderId) {
    return fetchers.isResponding(leaderId);
  }

  // ---- status

  /** Returns the status of all hosted replicas. Log digests are optional, because they read all committed records. */
  public ReplicaStatusResponse status(boolean withDigests) {
    List<ReplicaStatusResponse.Replica> replicas = new ArrayList<>();
    partitions.replicas().stream().sorted((a, b) -> a.id().compareTo(b.id())).forEach(hosted -> {
      ReplicaSnapshot at = hosted.lock().unlessStalled(DirectoryIo.LONG_STALL_MS, hosted::snapshot,
          () -> stalledSnapshot(hosted));
      // The replicas of a tiered partition have different local starts, but all have the records after the remote end.
      Long digestStart = withDigests && hosted.remote() != null
          ? Long.valueOf(Math.max(hosted.uploadedEnd(), hosted.log().logStartOffset()))
          : null;
      String digest = withDigests && hosted.serves()
          ? digest(hosted, Objects.requireNonNullElse(digestStart, at.logStartOffset()), at.highWatermark())
          : "";
      replicas.add(new ReplicaStatusResponse.Replica(hosted.id().topicId(), hosted.topic(), hosted.id().partition(),
          at.role().name(), at.leaderEpoch(), at.logStartOffset(), at.highWatermark(), at.durableOffset(),
          at.logEndOffset(),
          digest, digestStart));
    });
    return new ReplicaStatusResponse(session.brokerId(), session.brokerEpoch(), metadata.image().index(),
        session.fenced(),
        replicas);
  }

  /** See {@link RecoveredLogs#report(Set)}. */
  public ReportLogsRequest logEnds(Set<UUID> topicIds) {
    return metadata.recovered().report(topicIds);
  }

  /** Returns the digest of a replica's committed records, or an empty string if they are removed meanwhile. */
  private static String digest(LocalReplica hosted, long from, long to) {
    try {
      return Long.toHexString(hosted.log().reader().digest(from, to));
    } catch (LogClosedException | SliceGoneException e) {
      return "";
    }
  }

  /**
   * Returns a snapshot without taking the replica's lock. The role and the high watermark require the lock, so the
   * snapshot reports OFFLINE and uses the log start offset as a lower bound for the high watermark.
   */
  private static ReplicaSnapshot stalledSnapshot(LocalReplica hosted) {
    PartitionLog log = hosted.log();
    long start = hosted.logStart();
    return new ReplicaSnapshot(ReplicaSnapshot.Role.OFFLINE, -1, start, start, log.durableOffset(), log.logEndOffset());
  }

  /** Replica counts for health checks and metrics. Offline replicas are counted separately, in {@code offline}. */
  public record Counts(int replicas, int leaders, int neverInSync, int catchingUp, int offline) {
    /** The value before the broker has started its replicas. */
    public static final Counts NONE = new Counts(0, 0, 0, 0, 0);
  }

  /** Returns whether each log directory is online, by path. */
  public SortedMap<String, Boolean> directories() {
    SortedMap<String, Boolean> online = new TreeMap<>();
    dirs.forEach(dir -> online.put(dir.name(), dir.isOnline()));
    return online;
  }

  /** Returns the paths of the online log directories that are full, by id. */
  public Map<UUID, String> fullDirectories() {
    return onlineDirs().stream().filter(dir -> dir.store().isFull())
        .collect(Collectors.toMap(LogDir::id, LogDir::name));
  }

  /** Returns the paths of the online log directories that are hung. */
  public List<String> hungDirectories() {
    return dirs.stream().filter(dir -> dir.isOnline() && dir.isHung()).map(LogDir::name).toList();
  }

  /** Returns the log directories with the sizes of their replicas. Takes no replica's lock. */
  public List<LogDirReport> logDirReports() {
    return dirs.stream().map(dir -> new LogDirReport(dir.name(), dir.isOnline(), dir.totalBytes(), dir.freeBytes(),
        hostedIn(dir).stream()
            .map(
                hosted -> new LogDirReport.Replica(hosted.topic(), hosted.id().partition(), hosted.log().sizeInBytes()))
            .toList()))
        .toList();
  }

  /** Returns the disk usage of the log directory with the given path. */
  public DirectoryUse use(String path) {
    long data = partitions.replicas().stream().filter(hosted -> hosted.dir().name().equals(path))
        .mapToLong(hosted -> hosted.log().sizeInBytes()).sum();
    return dirs.stream().filter(dir -> dir.name().equals(path)).findFirst()
        .map(dir -> new DirectoryUse(dir.totalBytes(), dir.freeBytes(), data, dir.store().journalCorruptions()))
        .orElse(DirectoryUse.UNKNOWN);
  }

  /** Returns the replicas whose leaders lack their committed records, as sorted {@code TOPIC:PARTITION} names. */
  public List<String> divergedReplicas() {
    return partitions.replicas().stream().filter(hosted -> hosted.following().isDiverged())
        .map(hosted -> hosted.topic() + ":" + hosted.id().partition()).sorted().toList();
  }

  /** Returns the maximum follower lag, in records, over all partitions that this broker leads. */
  public long followerLag() {
    return partitions.replicas().stream().mapToLong(hosted -> hosted.isr().followerLag()).max().orElse(0);
  }

  /** Returns the age of the oldest open transaction in the partitions that this broker leads, or 0 if none is open. */
  public long oldestTransactionAgeMs() {
    long nowMs = clock.now().latestMs();
    long oldestMs = nowMs;
    for (LocalReplica hosted : partitions.replicas()) {
      if (hosted.leads()) {
        oldestMs = Math.min(oldestMs, hosted.log().producers().oldestOpenTransactionMs().orElse(nowMs));
      }
    }
    return nowMs - oldestMs;
  }

  /** Returns the transactions that have been open for longer than an age in the partitions that this broker leads. */
  public List<OverdueTransaction> transactionsOlderThan(long ageMs) {
    long cutoffMs = clock.now().earliestMs() - ageMs;
    return partitions.replicas().stream().filter(LocalReplica::leads).map(hosted -> direct(hosted.id()))
        .filter(Objects::nonNull).flatMap(partition -> partition.transactionsBefore(cutoffMs).stream()).toList();
  }

  public Counts counts() {
    int leaders = 0;
    int never = 0;
    int catchingUp = 0;
    for (LocalReplica hosted : partitions.replicas()) {
      leaders += hosted.leads() ? 1 : 0;
      never += hosted.wasInSync() ? 0 : 1;
      catchingUp += hosted.isCatchingUp() && !hosted.dir().store().isFull() ? 1 : 0;
    }
    return new Counts(partitions.count(), leaders, never, catchingUp, offline.count());
  }

  public ProducerCounts producers() {
    long remembered = 0;
    long keys = 0;
    long sessions = 0;
    long nowMs = clock.now().latestMs();
    long oldestMs = nowMs;
    for (LocalReplica hosted : partitions.replicas()) {
      remembered += hosted.log().producers().states().size();
      GuardState.Stats guards = hosted.log().guards().stats();
      keys += guards.keys();
      sessions += guards.sessions();
      oldestMs = Math.min(oldestMs, guards.oldestKeyMs());
    }
    return new ProducerCounts(remembered, duplicates.sum(), producerBudget.evictions(), producerBudget.delays(),
        new ProducerCounts.Idempotency(keys, sessions, nowMs - oldestMs, guardServices.replays().sum(),
            guardBudget.evictions(), guardBudget.rejections()));
  }

  public ThrottleStats throttleStats() {
    return new ThrottleStats(sending.stats(), fetchers.throttle().stats());
  }

  long nowMs() {
    return clock.millis();
  }

  public CleanerStats cleanerStats() {
    return maintenance.cleanerStats();
  }

  /** Returns the number of delayed appends and reads. */
  public int waiting() {
    return purgatory.waiting();
  }

  /** Returns the number of delayed reads. */
  public int waitingReads() {
    return purgatory.waitingReads();
  }

  /**
   * Stops all leaders and followers, completes their delayed requests, and stops all threads that access the logs. Does
   * not close the logs.
   */
  @Override
  public void close() {
    fetchers.close();
    isrLoop.close();
    maintenance.close();
    partitions.replicas().forEach(LocalReplica::close);
    dirs.forEach(dir -> dir.flushLoop().close());
    checkpoints.close();
    metadata.drain();
    purgatory.close();
  }
}
