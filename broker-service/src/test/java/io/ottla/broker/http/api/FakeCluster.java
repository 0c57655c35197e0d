package io.ottla.broker.http.api;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.admin.monitor.FakeNodes;
import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.group.FakeGroups;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCoordinators.ReadAuthorizer;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.queue.FakeQueues;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.AccessCheck;
import io.ottla.broker.transaction.AtomicWriteCommand;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.AtomicWriteResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Record;
import io.ottla.common.registry.RegistryChange;
import io.ottla.common.registry.RegistryRules;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaResponse;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreatePartitionsResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DecommissionBrokerResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicResponse;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.common.wire.admin.RemoteRequest;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UnregisterBrokerResponse;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Everything below the API, by hand: brokers 1, 2, 3 in service, and 4 fenced and drained; topic {@code orders} with
 * partitions 0 (led by 1, replica 3 out of sync) and 1 (without a leader), topic {@code __internal} whose partition
 * moves from broker 3 to 1. Records are kept in one list, whatever the topic, except for those of {@link
 * #DEAD_LETTERS}.
 */
final class FakeCluster
    implements
      BrokerView,
      RecordGateway,
      AdminGateway,
      GroupGateway,
      RecordGatewayFactory,
      AdminGatewayFactory,
      GroupGatewayFactory {
  static final String CLUSTER_ID = "c1";
  static final long ARRIVAL = 1_700_000_000_000L;
  /** A topic with a log of its own, for tests that create it. */
  static final String DEAD_LETTERS = "dead";

  final List<ProduceCommand> produced = new CopyOnWriteArrayList<>();
  final List<AtomicWriteCommand> atomicWrites = new CopyOnWriteArrayList<>();
  final List<ReadCommand> reads = new CopyOnWriteArrayList<>();
  final List<TopicReadCommand> topicReads = new CopyOnWriteArrayList<>();
  final List<CreateTopicRequest> created = new CopyOnWriteArrayList<>();
  final List<String> deleted = new CopyOnWriteArrayList<>();
  /** Other changes than creations and deletions of topics. */
  final List<AdminRequest<?>> changes = new CopyOnWriteArrayList<>();
  volatile List<BalanceResponse.Obstacle> obstacles = List.of();
  final List<GroupCall.CommitForGroup> commits = new CopyOnWriteArrayList<>();
  final List<Record> log = new CopyOnWriteArrayList<>();
  final List<Record> deadLetters = new CopyOnWriteArrayList<>();
  volatile FakeQueues queues = new FakeQueues(this, this, this, this::change);
  /** Receives the produce requests instead of this fake, if it is set. */
  volatile @Nullable RecordGateway producer;
  /** Receives the atomic writes instead of this fake, if it is set. */
  volatile @Nullable AtomicWriteGateway atomicWriter;
  /** Receives all record operations and their callers instead of this fake, if it is set. */
  volatile @Nullable ClusterRecordGateway gateway;
  volatile FakeTransactions transactions = new FakeTransactions();
  final FakeNodes nodes = new FakeNodes();
  volatile MetadataListener listener = _ -> {};
  volatile long logStart;
  volatile boolean stopping;
  /** Whether a read with a timeout waits while the log is empty. */
  volatile boolean readsWait;
  volatile @Nullable RuntimeException failure;
  /** Of each partition in a request for many. */
  volatile @Nullable ErrorCode refusal;

  private static final MetadataImage IMAGE = build();

  private final ReadAuthorizer rights;
  private volatile MetadataImage image = IMAGE;
  private volatile FakeGroups groups;

  FakeCluster() {
    this((_, _, _) -> true);
  }

  /** @param rights of consumers */
  FakeCluster(ReadAuthorizer rights) {
    this.rights = rights;
    groups = new FakeGroups(IMAGE, rights);
  }

  private long lastIndex;

  void reset() {
    nodes.reset();
    produced.clear();
    atomicWrites.clear();
    reads.clear();
    topicReads.clear();
    created.clear();
    deleted.clear();
    changes.clear();
    obstacles = List.of();
    commits.clear();
    refusal = null;
    producer = null;
    atomicWriter = null;
    gateway = null;
    log.clear();
    deadLetters.clear();
    transactions = new FakeTransactions();
    queues.close();
    queues = new FakeQueues(this, this, this, this::change);
    logStart = 0;
    stopping = false;
    readsWait = false;
    failure = null;
    image = IMAGE;
    groups = new FakeGroups(IMAGE, rights);
  }

  /** Changes the metadata. No index occurs twice, also after a reset: what was derived from an image goes by it. */
  void change(List<MetadataRecord> records) {
    lastIndex = Math.max(lastIndex, image.index()) + 1;
    MetadataDelta delta = MetadataDelta.of(image, lastIndex, 1, records);
    listener.onDelta(delta);
    image = delta.image();
    groups.learn(delta);
  }

  /** Replaces the groups' coordinator with an empty one that has just loaded. */
  void reloadGroups() {
    groups = new FakeGroups(image, rights);
    groups.skip(0);
  }

  /** Lets time pass at the groups' coordinator. */
  void skip(long ms) {
    groups.skip(ms);
  }

  /** Whether no call that could change or read anything has arrived. */
  boolean untouched() {
    return produced.isEmpty() && reads.isEmpty() && created.isEmpty() && deleted.isEmpty()
        && changes.isEmpty();
  }

  /** Empties the metadata, as on a broker that has just started. */
  void clearMetadata() {
    image = MetadataImage.EMPTY;
  }

  private static MetadataImage build() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= 4; id++) {
      records.add(new MetadataRecord.RegisterBroker(id, new UUID(0, id), List.of(new UUID(1, id)),
          List.of(new Endpoint(Endpoint.CLIENT, "broker-" + id, 8080 + id)), id == 2 ? "rack-b" : null,
          new TreeMap<>()));
    }
    for (int id = 1; id <= 3; id++) {
      records.add(MetadataRecord.BrokerChange.unfence(id, 1));
    }
    UUID orders = new UUID(7, 7);
    records.add(new MetadataRecord.TopicRecord(orders, "orders"));
    List<UUID> directories = List.of(new UUID(1, 1), new UUID(1, 2), new UUID(1, 3));
    PartitionState led = PartitionState.created(List.of(1, 2, 3), List.of(1, 2), directories);
    records.add(new MetadataRecord.PartitionRecord(orders, 0, led));
    records.add(new MetadataRecord.PartitionRecord(orders, 1,
        new PartitionState(List.of(2, 3, 1), List.of(2), List.of(), PartitionState.NO_LEADER, List.of(), List.of(),
            PartitionState.NO_LEADER, led.leaderRecoveryState(), 0, 0, directories)));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "retention.ms", "1000"));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "min.insync.replicas", "2"));
    UUID internal = new UUID(8, 8);
    records.add(new MetadataRecord.TopicRecord(internal, "__internal"));
    records.add(new MetadataRecord.PartitionRecord(internal, 0,
        new PartitionState(List.of(1, 3), List.of(3), List.of(), PartitionState.NO_LEADER, List.of(1), List.of(3), 3,
            led.leaderRecoveryState(), 0, 0, List.of(new UUID(1, 1), new UUID(1, 3)))));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.broker(4), BrokerConfigs.DECOMMISSION, "true"));
    records.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    records.add(new MetadataRecord.UserRecord(new User("alice", "none", true)));
    records.add(new MetadataRecord.ApiKeyRecord(
        new ApiKey("5f1d9a20c4e83b77", "alice", ApiKey.hashOf("secret"), "nightly import", 0, ApiKey.NEVER)));
    records.add(new MetadataRecord.AclRecord(new Acl(ResourceType.TOPIC, "orders", PatternType.LITERAL, "User:zoe",
        Acl.ANY, AclOperation.READ, Permission.ALLOW)));
    records.add(new MetadataRecord.AclRecord(new Acl(ResourceType.TOPIC, "or", PatternType.PREFIXED, "User:*",
        "10.0.0.1", AclOperation.WRITE, Permission.DENY)));
    records.add(new MetadataRecord.QuotaRecord(new QuotaEntity("alice", null, null), "request_rate", 5.0));
    return MetadataDelta.of(MetadataImage.EMPTY, 1, 1, records).image();
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    produced.add(command);
    failIfAsked();
    RecordGateway real = producer;
    if (real != null) {
      return real.produce(command, memory);
    }
    if (image.topic(command.topic()).isEmpty()) {
      throw new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic " + command.topic() + " not found.");
    }
    List<RecordResult> results = new ArrayList<>();
    for (ProducerRecord produced : command.records()) {
      results.add(append(logOf(command.topic()), produced));
    }
    return results;
  }

  /** Appends the records, and reports a replay if an earlier write had the same key and fingerprint. */
  AtomicWriteResult write(AtomicWriteCommand command) {
    failIfAsked();
    boolean replayed = command.key() != null && atomicWrites.stream().anyMatch(one -> command.key().equals(one.key()));
    atomicWrites.add(command);
    return new AtomicWriteResult(RecordResults.of(IntStream.range(0, command.records().size())
        .mapToObj(i -> append(logOf(command.topics().get(i)), command.records().get(i))).toList()), replayed, 90_000);
  }

  private void requireId(String topic, @Nullable UUID expected) {
    if (expected != null && !expected.equals(image.topicIdsByName().get(topic))) {
      throw ErrorCode.UNKNOWN_TOPIC_ID.exception("Topic " + topic + " has another id.");
    }
  }

  private List<Record> logOf(String topic) {
    return topic.equals(DEAD_LETTERS) ? deadLetters : log;
  }

  private static synchronized RecordResult append(List<Record> log, ProducerRecord produced) {
    int partition = produced.partition() == null ? 0 : produced.partition();
    if (partition != 0) {
      return new RecordResult.Failed(null, ErrorCode.UNKNOWN_PARTITION, "Partition " + partition + " not found.");
    }
    long timestamp = produced.timestamp() == null ? ARRIVAL : produced.timestamp();
    log.add(new Record(log.size(), timestamp, produced.key(), produced.value(), produced.headers()));
    return new RecordResult.Written(partition, log.size() - 1, timestamp);
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    reads.add(command.checkedBy(AccessCheck.NONE));
    awaitRecords(command);
    failIfAsked();
    List<Record> log = List.copyOf(logOf(command.topic()));
    long logStart = command.topic().equals(DEAD_LETTERS) ? 0 : this.logStart;
    if (command.from() instanceof OffsetSpec.At at && at.offset() < logStart) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "Offset " + command.from() + " was removed.");
    }
    long from = switch (command.from()) {
      case OffsetSpec.At at -> at.offset();
      case OffsetSpec.Earliest _ -> logStart;
      case OffsetSpec.BeforeEnd end -> Math.max(logStart, log.size() - end.count());
      case OffsetSpec.AtTime time -> firstAt(time.timestamp());
    };
    if (from > log.size()) {
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "Offset " + from + " is beyond the end.");
    }
    int to = (int) Math.min(log.size(), from + command.maxRecords());
    List<Record> found = log.subList((int) from, to);
    return new ReadResult(List.copyOf(found), to, new PartitionOffsets(logStart, log.size()),
        image().topic(command.topic())
            .orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic " + command.topic() + " not found."))
            .id());
  }

  private void awaitRecords(ReadCommand command) {
    while (readsWait && command.timeoutMs() > 0 && log.isEmpty() && !command.check().isClientGone()) {
      LockSupport.parkNanos(5_000_000);
      command.check().run();
    }
  }

  /** One batch with the records that {@link #read} finds. */
  @Override
  public BatchPage readBatches(ReadCommand command, HeldMemory memory) {
    ReadResult found = read(command, memory);
    long start = found.nextOffset() - found.records().size();
    ByteBuffer batch = ByteBuffer.allocate(0);
    if (!found.records().isEmpty()) {
      BatchBuilder builder = new BatchBuilder(1024);
      found.records()
          .forEach(record -> builder.add(record.timestamp(), record.key(), record.value(), record.headers()));
      batch = builder.build();
      BatchFormat.stamp(batch, batch.position(), start, 0);
    }
    return new BatchPage(batch, start, found.nextOffset(), found.range(),
        found.topicId());
  }

  /** Partition 0 has the records, partition 1 no leader. */
  @Override
  public TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory) {
    topicReads.add(command.checkedBy(AccessCheck.NONE));
    List<ReadPosition> next = new ArrayList<>(command.positions());
    for (int partition = next.size(); partition < 2; partition++) {
      next.add(new ReadPosition(partition, command.start()));
    }
    int led = next.getFirst().partition() == 0 ? 0 : 1;
    ReadCommand one = new ReadCommand(command.topic(), 0, next.get(led).from(), command.maxBytes(),
        command.minBytes(), command.maxRecords(), command.timeoutMs(), command.topicId(), command.check(),
        Isolation.READ_COMMITTED);
    UUID id = new UUID(7, 7);
    try {
      ReadResult found = read(one, memory);
      next.set(led, new ReadPosition(0, new OffsetSpec.At(found.nextOffset())));
      return new TopicReadResult(id, List.of(new PartitionRecords(0, found.records())), next, List.of(1), null);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.OFFSET_TRIMMED) {
        throw e;
      }
      next.set(led, new ReadPosition(0, new OffsetSpec.At(logStart)));
      return new TopicReadResult(id, List.of(), next, List.of(), e);
    }
  }

  @Override
  public boolean isWritten(String topic, ProduceGuard.IdempotencyKey key) {
    throw new UnsupportedOperationException();
  }

  /** Partition 0 has the records, the others no leader. */
  @Override
  public TopicReadResult readNow(TopicReadCommand command, HeldMemory memory) {
    memory.expect(1);
    List<ReadPosition> next = new ArrayList<>();
    List<PartitionRecords> found = new ArrayList<>();
    List<Integer> unavailable = new ArrayList<>();
    OttlaException lost = null;
    for (ReadPosition at : command.positions()) {
      if (at.partition() != 0) {
        unavailable.add(at.partition());
        next.add(at);
        continue;
      }
      try {
        ReadResult result = read(new ReadCommand(command.topic(), 0, at.from(), command.maxBytes(), command.minBytes(),
            command.maxRecords(), 0, null), memory);
        next.add(new ReadPosition(0, new OffsetSpec.At(result.nextOffset())));
        if (!result.records().isEmpty()) {
          found.add(new PartitionRecords(0, result.records()));
        }
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.OFFSET_TRIMMED && e.code() != ErrorCode.OFFSET_OUT_OF_RANGE) {
          throw e;
        }
        lost = e;
        next.add(new ReadPosition(0, new OffsetSpec.At(e.code() == ErrorCode.OFFSET_TRIMMED ? logStart : log.size())));
      }
    }
    UUID topicId = image().topic(command.topic())
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + command.topic() + " not found.")).id();
    return new TopicReadResult(topicId, lost == null ? found : List.of(),
        next,
        unavailable, lost);
  }

  @Override
  public <A> A call(GroupCall<A> call) {
    failIfAsked();
    if (call instanceof GroupCall.CommitForGroup commit) {
      commits.add(commit);
    }
    return groups.call(call);
  }

  @Override
  public <A> CompletableFuture<A> begin(GroupCall<A> call) {
    return groups.begin(call);
  }

  @Override
  public RecordGateway records(List<Caller> callers) {
    ClusterRecordGateway real = gateway;
    return real == null ? this : real.forCallers(callers);
  }

  @Override
  public GroupGateway groups(List<Caller> callers, BooleanSupplier connected) {
    return this;
  }

  @Override
  public AdminGateway admin(List<Caller> callers) {
    return this;
  }

  @Override
  public List<GroupDescription.Summary> groups() {
    failIfAsked();
    return groups.groups();
  }

  @Override
  public PartitionOffsets offsets(String topic, int partition) {
    if (partition == 1) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "Partition 1 of orders has no leader.");
    }
    return new PartitionOffsets(topic.equals(DEAD_LETTERS) ? 0 : logStart, logOf(topic).size());
  }

  @Override
  public long deleteRecords(String topic, int partition, long offset, @Nullable UUID topicId) {
    failIfAsked();
    requireId(topic, topicId);
    if (offset > log.size()) {
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "Beyond the end.");
    }
    logStart = Math.max(logStart, offset < 0 ? log.size() : offset);
    return logStart;
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> partitions, HeldMemory memory) {
    Map<Integer, PartitionOffsets> ranges = new HashMap<>();
    for (int partition : partitions) {
      try {
        ranges.put(partition, offsets(topic, partition));
      } catch (OttlaException e) {
        // left out
      }
    }
    return ranges;
  }

  @Override
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs) {
    return new CompletableFuture<>().completeOnTimeout(true, Math.min(maxWaitMs, PartitionService.POLL_INTERVAL_MS),
        TimeUnit.MILLISECONDS);
  }

  @Override
  public boolean pollsEnded() {
    return stopping;
  }

  private long firstAt(long timestamp) {
    return log.stream().filter(record -> record.offset() >= logStart && record.timestamp() >= timestamp)
        .mapToLong(Record::offset).findFirst()
        .orElse(log.size());
  }

  @Override
  public OffsetLookup offsetAt(String topic, int partition, long timestamp) {
    long offset = firstAt(timestamp);
    return new OffsetLookup(offsets(topic, partition), offset,
        offset == log.size() ? null : log.get((int) offset).timestamp());
  }

  @Override
  @SuppressWarnings("unchecked") // each case answers with the type that its request declares
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    switch (request) {
      case CreateTopicRequest create -> created.add(create);
      case DeleteTopicRequest delete -> {
        requireId(delete.name(), delete.topicId());
        deleted.add(delete.name());
      }
      default -> changes.add(request);
    }
    failIfAsked();
    return (R) switch (request) {
      case CreateTopicRequest create -> create(create);
      case CreateTransactionTopicRequest _ -> new CreateTopicResponse(new UUID(9, 7), "__transaction_state", 12, 3, 5);
      case CreateOffsetsTopicRequest _ -> new CreateTopicResponse(new UUID(9, 8), "__consumer_offsets", 50, 3, 5);
      case DeleteTopicRequest delete -> new DeleteTopicResponse(image.topic(delete.name()).orElseThrow(
          () -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic " + delete.name() + " not found.")).id(), 5);
      case AlterTopicConfigsRequest _,AlterClusterConfigsRequest _,AlterSecurityRequest _ ->
          new AlterTopicConfigsResponse(5);
      case AlterResourceConfigsRequest _,RemoteRequest<?> _,MirrorRequest _ -> new AlterTopicConfigsResponse(5);
      case EndSessionsRequest end -> {
        change(List.of(new MetadataRecord.EndSessions(EndedSessions.keyOf(end.user()), image.index() + 1)));
        yield new AlterTopicConfigsResponse(image.index());
      }
      case AlterTopicSchemaRequest alter -> alterSchema(alter);
      case BalanceRequest balance -> new BalanceResponse("auto", balance.execute() && obstacles.isEmpty(), 0, 1, 700,
          List.of(new BalanceResponse.Move("orders", 0, List.of(1, 2, 3), List.of(1, 2, 4), 700,
              BalanceResponse.Reason.LOST_BROKER)),
          obstacles,
          List.of(new BalanceResponse.BrokerLoad(4, null, BalanceResponse.State.IN_SERVICE, 0, 1, null, null)),
          0);
      case UpdateFeaturesRequest _ -> new UpdateFeaturesResponse(5, 5, List.of(), 0);
      case CreatePartitionsRequest create -> new CreatePartitionsResponse(create.partitions(), 3, 5);
      case RaiseReplicationFactorRequest _ -> new AlterTopicConfigsResponse(5);
      case ElectLeadersRequest elect -> elect(elect);
      case ReassignPartitionsRequest reassign -> new ReassignPartitionsResponse(reassign.targets().stream()
          .map(target -> new ReassignPartitionsResponse.PartitionResult(target.topic(), target.partition(), refusal,
              refusal == null ? null : "Not now."))
          .toList(), 5);
      case DecommissionBrokerRequest _ -> new DecommissionBrokerResponse(0, 5);
      case UnregisterBrokerRequest _ -> new UnregisterBrokerResponse(5);
      case RegistryRequest<?> registry -> alterRegistry(registry);
      case AlterQueueRequest alter -> {
        queues.alter(alter);
        yield new AlterTopicConfigsResponse(image.index());
      }
    };
  }

  private synchronized AdminResponse alterRegistry(RegistryRequest<?> request) {
    RegistryChange<? extends AdminResponse> decided = RegistryRules.decide(image, request);
    if (!decided.records().isEmpty()) {
      change(decided.records());
    }
    return decided.response();
  }

  private AlterTopicSchemaResponse alterSchema(AlterTopicSchemaRequest request) {
    TopicImage topic = image.topic(request.topic()).orElseThrow();
    boolean changed = !Objects.equals(topic.schema().document(), request.document());
    int version = topic.schema().version() + (changed && request.document() != null ? 1 : 0);
    if (changed) {
      change(List.of(new MetadataRecord.SchemaRecord(topic.id(), version, request.document())));
    }
    return new AlterTopicSchemaResponse(version, !topic.hasSchema(), 5);
  }

  private static CreateTopicResponse create(CreateTopicRequest request) {
    Integer partitions = request.partitions();
    Integer replicas = request.replicationFactor();
    return new CreateTopicResponse(request.validateOnly() ? null : new UUID(9, 9), request.name(),
        partitions == null ? 1 : partitions, replicas == null ? 3 : replicas, request.validateOnly() ? 0 : 5);
  }

  private ElectLeadersResponse elect(ElectLeadersRequest request) {
    String topic = request.topic() == null ? "orders" : request.topic();
    int partition = request.partition() == null ? 0 : request.partition();
    ErrorCode refused = refusal;
    return refused == null
        ? new ElectLeadersResponse(List.of(new ElectLeadersResponse.Elected(topic, partition, 2,
            request.type() == ElectLeadersRequest.Type.UNCLEAN)), List.of(), false, 5)
        : new ElectLeadersResponse(List.of(),
            List.of(new ElectLeadersResponse.Failure(topic, partition, refused, "Not now.")), false, 5);
  }

  private void failIfAsked() {
    RuntimeException asked = failure;
    if (asked != null) {
      throw asked;
    }
  }

  @Override
  public int brokerId() {
    return 1;
  }

  @Override
  public long brokerEpoch() {
    return image.broker(1).map(BrokerRegistration::brokerEpoch).orElse(-1L);
  }

  @Override
  public String clusterId() {
    return CLUSTER_ID;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    return index <= image.index();
  }

  @Override
  public MetadataImage image() {
    return image;
  }
}
