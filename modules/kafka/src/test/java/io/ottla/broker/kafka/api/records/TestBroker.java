package io.ottla.broker.kafka.api.records;

import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.group.GroupApis;
import io.ottla.broker.kafka.api.transaction.TransactionApis;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.partition.DelayedFetch;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.LogStartCommits;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PartitionContext;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.PendingFetchUpdates;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.Resignations;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.direct.ProduceQueue;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.security.Access;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.replica.FetchRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Broker 1 with real logs on a disk in memory. The test runs the event loop, so small produce requests stay queued
 * until it calls {@link #runLoop}. Clients are the user alice, who may do everything until the test changes the ACLs.
 */
final class TestBroker implements BrokerView, BrokerStates, AutoCloseable {
  static final long NOW = Batches.NOW;
  /** The producer ids below this one are allocated. */
  static final long ALLOCATED_IDS = 1_000;
  static final Caller ALICE = Caller.user("alice", "127.0.0.1");
  private static final int SESSION_MS = 3_000;

  final MemoryDisk disk = new MemoryDisk();
  final MetadataLog metadata = MetadataLog.withBrokers(2);
  final HeapAccount producerMemory = HeapAccount.fixed(1 << 20);
  final Purgatory purgatory = new Purgatory();
  final AtomicInteger flushes = new AtomicInteger();
  final AtomicInteger rejectedBySchema = new AtomicInteger();
  volatile Runnable onCatchUp = () -> {};
  final Queue<OptionalLong> producerIds = new ArrayDeque<>();
  final List<KafkaApi> apis = new ArrayList<>();
  final ScriptedTransactions transactions = new ScriptedTransactions();
  /** Whether the broker has lost contact with the controllers, so that it cannot authorize requests. */
  volatile boolean aclsOutdated;
  volatile boolean reachesController = true;
  /** Repeats the appends of held requests. By default, their time passes immediately. */
  volatile ProduceQueue.Timer timer = (task, _) -> task.run();
  /** The gateway's clock. Each reading advances it. */
  final AtomicLong ticks = new AtomicLong();
  /** The monotonic clock of the replicas. */
  final AtomicLong nowMs = new AtomicLong();
  /** The clock that measures stalls of the disk. Only the operations that a test runs through {@link #io} count. */
  final AtomicLong diskMs = new AtomicLong();
  final DirectoryIo io = new DirectoryIo("dir", diskMs::get);
  final AtomicInteger followerBytes = new AtomicInteger();
  final AtomicInteger redirects = new AtomicInteger();
  /** Whether fetch requests and responses pass between this broker and the others. */
  volatile boolean connected = true;
  final BrokerSession session;
  final RecordFacade recordFacade;
  final TransactionFacade transactionFacade;
  /** Whether the appends of the event loop share a flush, which another thread takes over on a slow machine. */
  volatile boolean sharesFlushes = true;

  private final EventLoop loop = new EventLoop(() -> 0, new EventLoop.Driver() {});
  private final Map<TopicIdPartition, Partition> hosted = new ConcurrentHashMap<>();
  private final LogStore store = new LogStore(disk, LogConfig.DEFAULT.within(
      LogBudget.UNLIMITED
          .withProducers(new ProducerBudget(producerMemory, ProducerBudget.DEFAULT_EXPIRY_MS, () -> NOW))));
  private final AtomicLong pausedMs = new AtomicLong();
  private final LogDir dir;
  private final PartitionContext context;
  private volatile SecurityImage security = SecurityImage.EMPTY;
  private long followerRequests;

  TestBroker() {
    this(RemoteRecords.NONE);
  }

  TestBroker(RemoteRecords remote) {
    store.start();
    dir = new LogDir("dir", new UUID(2, 1), store, new DirectoryState(disk), List.of(), io, "disk");
    dir.flushLoop().start();
    BrokerClock clock = new BrokerClock(nowMs::get, () -> NOW, List.of());
    session = new BrokerSession(1, SESSION_MS, pausedMs::get, () -> NOW, new MetadataCatalog());
    Leases.grant(session);
    context = new PartitionContext(clock, session, this, true, purgatory,
        this::flush, (_, _) -> {}, (_, _) -> {}, _ -> {}, new LongAdder(),
        new PartitionObserver() {
          @Override
          public void flushed(String logDir, long nanos) {
            flushes.incrementAndGet();
          }

          @Override
          public void readFromFollower(int bytes) {
            followerBytes.addAndGet(bytes);
          }

          @Override
          public void redirected() {
            redirects.incrementAndGet();
          }
        }, LogStartCommits.NONE, remote, new Resignations());
    metadata.add(new MetadataRecord.ProducerIds(1, brokerEpoch(1), ALLOCATED_IDS));
    acls(acl(Permission.ALLOW, AclOperation.ALL, PatternType.LITERAL, Acl.ANY));
    DirectGateway direct = direct();
    Access access = access();
    AdminGatewayFactory admin = mock(AdminGatewayFactory.class);
    recordFacade = new RecordFacade(mock(RecordGatewayFactory.class), direct, transactions,
        new AdminFacade(admin, this, access), access);
    GroupFacade groupFacade = new GroupFacade(mock(GroupGatewayFactory.class), admin, this, access);
    transactionFacade = new TransactionFacade(transactions, mock(AtomicWriteGateway.class), direct,
        new AdminFacade(admin, this, access), groupFacade, this, access);
    Stream
        .of(new ProduceApis(recordFacade), new FetchApi(recordFacade), new LogApis(recordFacade),
            new TransactionApis(recordFacade, transactionFacade, () -> 0, () -> NOW),
            new GroupApis(groupFacade, transactionFacade, mock(QueueAdmins.class),
                new KafkaGroupSettings(0, 6_000, 60_000, 5_000), () -> 0))
        .forEach(family -> apis.addAll(family.apis()));
  }

  /** Flushes synchronously outside the event loop, so that no flush happens at an arbitrary later time. */
  private void flush(LocalReplica replica) {
    if (loop.inEventLoop() && sharesFlushes) {
      dir.flushLoop().request(replica, loop);
    } else {
      GroupCommit.flush(List.of(replica));
    }
  }

  private DirectGateway direct() {
    return new DirectGateway(this, id -> {
      Partition partition = hosted.get(id);
      return partition == null ? null : partition.direct();
    }, () -> {
      // Without an id, the gateway's deadline passes after two attempts.
      ticks.addAndGet(3_000);
      return producerIds.isEmpty() ? OptionalLong.empty() : producerIds.remove();
    }, ticks::incrementAndGet, loop, new RecordValidator(
        new SchemaValidator((_, records) -> rejectedBySchema.addAndGet(records)), RegisteredSchemas.of(this)),
        TestBroker::runOnWorker, (task, delayMs) -> timer.schedule(task, delayMs));
  }

  /** Waits for the worker, which could otherwise take the test's next request away from the event loop. */
  private static void runOnWorker(Runnable task) {
    CompletableFuture.runAsync(task, Thread.ofPlatform().name("ottla-append")::start).join();
  }

  private Access access() {
    return new Access(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,"
            + "INTERNAL://127.0.0.1:2",
        "authentication.mechanisms", "basic", "super.users", "User:admin", "authorizer", "acl")).security(), () -> {
          if (aclsOutdated) {
            throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "outdated");
          }
          return security;
        }, new SimpleMeterRegistry());
  }

  static Acl acl(Permission permission, AclOperation operation, PatternType pattern, String topic) {
    return new Acl(ResourceType.TOPIC, topic, pattern, "User:alice", Acl.ANY, operation, permission);
  }

  void acls(Acl... acls) {
    security = new SecurityImage(security.changedAt() + 1, TreePMap.empty(), TreePMap.empty(),
        TreePSet.from(List.of(acls)), TreePMap.empty());
  }

  /** Creates a topic whose only replica is this broker. */
  void create(String topic, int partitions) {
    metadata.create(topic, partitions, 1);
    host(topic);
  }

  /** Opens the replicas of a topic that is in the metadata. */
  void host(String topic) {
    for (int number = 0; number < image().topic(topic).orElseThrow().partitions().size(); number++) {
      TopicIdPartition id = id(topic, number);
      PartitionLog log = store.create(new PartitionMetadata(id, topic, new UUID(3, hosted.size())));
      hosted.put(id, new Partition(new LocalReplica(id, topic, dir, log,
          new PartitionReplica(1, log, 0, new ReplicationSettings(true, 10_000), (_, _) -> {}), context), context));
      apply(id, 1);
    }
  }

  /** Changes the ISR of partition 0, and its leader unless that is null. */
  void change(String topic, List<Integer> isr, @Nullable Integer leader, int minIsr) {
    metadata.change(id(topic, 0).topicId(), 0, isr, leader);
    apply(id(topic, 0), minIsr);
  }

  /** Applies the committed remote log of partition 0. */
  void tier(String topic, RemoteLog remote) {
    TopicIdPartition id = id(topic, 0);
    partition(id).replica().apply(new PartitionView(image().partition(id.topicId(), 0).orElseThrow(), 1, remote, true));
  }

  private void apply(TopicIdPartition id, int minIsr) {
    partition(id).replica()
        .apply(new PartitionView(image().partition(id.topicId(), id.partition()).orElseThrow(), minIsr));
  }

  /** Reports that broker 2 has received and flushed partition 0 up to these offsets, in leader epoch 0. */
  void followerHas(String topic, long received, long flushed) {
    followerHas(topic, 0, received, flushed);
  }

  void followerHas(String topic, long logStart, long received, long flushed) {
    TopicIdPartition id = id(topic, 0);
    FetchRequest.Partition position =
        new FetchRequest.Partition(id.topicId(), 0, new UUID(2, 2), 0, received, 0, flushed, 0, logStart, 1_000);
    partition(id).followers().fetch(
        new FetchRequest(MetadataLog.CLUSTER, 2, brokerEpoch(2), ++followerRequests, 0, 1, 1_000, List.of(position),
            null),
        new DelayedFetch(2, position, new PendingFetchUpdates(EventLoop.NONE)), null);
  }

  /** Changes the settings of partition 0. */
  void configure(String topic, int segmentBytes, AppendLimits limits, @Nullable Compression codec) {
    LogConfig before = log(topic).config();
    log(topic).updateConfig(new LogConfig(segmentBytes, before.indexIntervalBytes(), limits, before.segmentMs(),
        before.segmentIndexBytes(), before.retention(), codec, limits.keysRequired() ? new Compaction(0, 0, 0) : null,
        0,
        before.flushPolicy()));
  }

  /** Compacts the inactive segments of partition 0. */
  void compact(String topic) {
    Cleaning cleaning = Cleaning.begin(log(topic), log(topic).logEndOffset(), TimeInterval.exactly(NOW + 1),
        new CleaningLimits(1 << 20, _ -> true)).orElseThrow();
    while (cleaning.hasNext()) {
      cleaning.swap(cleaning.next().orElseThrow());
    }
    cleaning.finish();
  }

  /** Returns the log of partition 0. */
  PartitionLog log(String topic) {
    return partition(id(topic, 0)).replica().log();
  }

  /** Returns the values in partition 0, whether or not they are committed. */
  List<String> values(String topic) {
    PartitionLog log = log(topic);
    return RecordBatches
        .records(log.reader().verified(log.reader().read(0, Integer.MAX_VALUE, Long.MAX_VALUE)), 0, Long.MAX_VALUE)
        .stream()
        .map(one -> new String(Objects.requireNonNull(one.value()), StandardCharsets.UTF_8)).toList();
  }

  /** Acts as if the process had been paused. The metadata is outdated until the session gets a new lease. */
  void pause() {
    pausedMs.addAndGet(SESSION_MS);
  }

  @Override
  public boolean outdated() {
    return session.outdated();
  }

  /** Runs the event loop until it has no tasks. */
  synchronized void runLoop() {
    while (!loop.maySleep()) {
      loop.runIteration();
    }
  }

  Partition partition(TopicIdPartition id) {
    return Objects.requireNonNull(hosted.get(id));
  }

  TopicIdPartition id(String topic, int partition) {
    return new TopicIdPartition(image().topic(topic).orElseThrow().id(), partition);
  }

  @Override
  public int brokerId() {
    return 1;
  }

  @Override
  public long brokerEpoch() {
    return brokerEpoch(1);
  }

  @Override
  public long brokerEpoch(int brokerId) {
    return image().broker(brokerId).orElseThrow().brokerEpoch();
  }

  @Override
  public boolean active(int brokerId) {
    return true;
  }

  @Override
  public boolean isFetching(int followerId) {
    return connected;
  }

  @Override
  public boolean isResponding(int leaderId) {
    return connected;
  }

  @Override
  public String clusterId() {
    return MetadataLog.CLUSTER;
  }

  @Override
  public MetadataImage image() {
    return metadata.image();
  }

  @Override
  public boolean catchUp(Duration timeout) {
    onCatchUp.run();
    return reachesController;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    return true;
  }

  @Override
  public void close() {
    dir.flushLoop().close();
    purgatory.close();
  }
}
