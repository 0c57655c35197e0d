package io.ottla.broker.runtime;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.remote.read.MemoryTier;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionCountHistory;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One broker with real logs, and gateways whose guarded calls to it can fail. */
public final class SingleBroker implements AutoCloseable {
  public static final String TOPIC = "orders";

  /** The error with which a partition rejects guarded appends and lookups. */
  public final Map<Integer, ErrorCode> failing = new ConcurrentHashMap<>();
  /** How many of the next guarded appends are executed but report an unknown outcome. */
  public final AtomicInteger responsesToLose = new AtomicInteger();
  /** How many of the next guarded appends are rejected. */
  public final AtomicInteger appendsToReject = new AtomicInteger();
  public final AtomicInteger lookups = new AtomicInteger();
  /** Runs when a gateway queries the controller for the latest metadata, and returns whether the query succeeds. */
  public volatile BooleanSupplier onCatchUp = () -> true;
  public final AtomicInteger rejectedBySchema = new AtomicInteger();

  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final TestHost host;
  private final AtomicLong producerIds = new AtomicLong();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile MetadataImage leaderImage = MetadataImage.EMPTY;

  public SingleBroker(Path root) throws IOException, InterruptedException {
    this(root, RemoteRecords.NONE);
  }

  public SingleBroker(Path root, RemoteRecords remote) throws IOException, InterruptedException {
    host = new TestHost(root, 1);
    host.remote = remote;
    Leases.grant(host.session);
    change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)));
  }

  /** Replaces the topic with a new and empty one, and ends all faults. */
  public UUID recreate(int partitions) {
    failing.clear();
    responsesToLose.set(0);
    lookups.set(0);
    if (image.topic(TOPIC).isPresent()) {
      log.delete(TOPIC);
      apply();
    }
    UUID id = log.create(TOPIC, partitions, 1);
    apply();
    return id;
  }

  /** Creates the topic with a given id and one partition, and returns a writer for that partition. */
  public TransactionWriter transactional(UUID id) {
    change(List.of(new MetadataRecord.TopicRecord(id, TOPIC), new MetadataRecord.PartitionRecord(id, 0,
        PartitionState.created(List.of(1), List.of(1), List.of(new UUID(2, 1))))));
    return new TransactionWriter(host.manager, new TopicIdPartition(id, 0));
  }

  /** Makes the topic tiered, uploads the start of partition 0, and deletes the local records below an offset. */
  public void tier(MemoryTier tier, long remoteEnd, long localStart, long objectBytes) {
    TopicIdPartition id = new TopicIdPartition(topic().id(), 0);
    PartitionLog stored = host.store.log(id).orElseThrow();
    change(List.of(new MetadataRecord.RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, MemoryTier.GENERATION,
        MemoryTier.GENERATION, List.of()),
        new MetadataRecord.RemoteRecord.Log(id.topicId(), 0, tier.upload(id, stored, remoteEnd, objectBytes))));
    stored.deletion().raiseLogStart(localStart, remoteEnd);
  }

  /** Adds partitions as the controller does. */
  public void grow(int partitions, long timeMs) {
    TopicImage topic = topic();
    List<MetadataRecord> records = new ArrayList<>();
    for (int number = topic.partitions().size(); number < partitions; number++) {
      records.add(new MetadataRecord.PartitionRecord(topic.id(), number,
          PartitionState.created(List.of(1), List.of(1), List.of(new UUID(2, 1)))));
    }
    records.add(PartitionCountHistory.recordOfGrowth(image, topic, timeMs));
    change(records);
  }

  /** Starts a new leader epoch of the partition. */
  public void elect(int partition) {
    log.change(topic().id(), partition, List.of(1), 1);
    apply();
  }

  public void set(String setting, String value) {
    Map<String, String> settings = new HashMap<>(image.configs(ConfigResource.topic(TOPIC)));
    settings.put(setting, value);
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.topic(TOPIC), setting, value));
    KeyFence.recordOfChange(image, topic(), TopicTyping.of(settings)).ifPresent(records::add);
    change(records);
  }

  public void change(List<MetadataRecord> records) {
    log.add(records.toArray(MetadataRecord[]::new));
    apply();
  }

  /** Changes the metadata of the gateways. The leaders receive the change together with the next one. */
  public void changeAheadOfLeaders(List<MetadataRecord> records) {
    log.add(records.toArray(MetadataRecord[]::new));
    image = log.image();
  }

  private void apply() {
    host.manager.metadata().onDelta(MetadataDelta.between(leaderImage, log.image()));
    image = log.image();
    leaderImage = image;
  }

  public MetadataImage image() {
    return image;
  }

  public TopicImage topic() {
    return image.topic(TOPIC).orElseThrow();
  }

  /** Returns a new gateway, which shares no state with other gateways. */
  public ClusterRecordGateway gateway() {
    return gateway(image);
  }

  /** Returns a gateway that finds registered schemas in other metadata. */
  public ClusterRecordGateway gateway(BrokerView registry) {
    return gateway(image, registry);
  }

  /** Returns a gateway that has this metadata until it waits for newer metadata. */
  public ClusterRecordGateway gateway(MetadataImage first) {
    return gateway(first, null);
  }

  private ClusterRecordGateway gateway(MetadataImage first, @Nullable BrokerView registry) {
    FixedView view = new FixedView(1, 1, first) {
      private volatile boolean current = first.index() == image.index();

      @Override
      public MetadataImage image() {
        return current ? image : first;
      }

      @Override
      public boolean catchUp(Duration timeout) {
        return onCatchUp.getAsBoolean();
      }

      @Override
      public boolean awaitIndex(long index, Duration timeout) {
        current = true;
        return super.awaitIndex(index, timeout);
      }
    };
    PartitionService leader = new Faulty();
    return new ClusterRecordGateway(view, () -> leader, (_, _) -> leader, MonotonicClock.system(),
        new GatewayLimits(2, 100_000, 5_000), () -> OptionalLong.of(producerIds.getAndIncrement()), _ -> {},
        EventLoop.NONE, new RecordValidator(new SchemaValidator((_, records) -> rejectedBySchema.addAndGet(records)),
            RegisteredSchemas.of(registry == null ? view : registry)),
        RecordMemory.UNLIMITED);
  }

  private List<Record> records(int partition) {
    PartitionLog stored = host.store.log(new TopicIdPartition(topic().id(), partition)).orElseThrow();
    return RecordBatches.records(stored.reader().read(0, Integer.MAX_VALUE, Long.MAX_VALUE).readFully(), 0,
        Long.MAX_VALUE);
  }

  /** Returns the records of all partitions. */
  public List<Record> records() {
    return IntStream.range(0, topic().partitions().size()).mapToObj(this::records).flatMap(List::stream).toList();
  }

  public List<String> values(int partition) {
    return records(partition).stream()
        .map(record -> new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8)).toList();
  }

  /** Returns the values of all partitions. */
  public List<String> values() {
    List<String> all = new ArrayList<>();
    for (int partition = 0; partition < topic().partitions().size(); partition++) {
      all.addAll(values(partition));
    }
    return all;
  }

  @Override
  public void close() {
    host.close();
  }

  private final class Faulty implements PartitionService {
    @Override
    public CompletableFuture<GuardedOutcome> appendGuarded(TopicIdPartition partition, ByteBuffer batch,
        GuardOptions options, long timeoutMs) {
      if (appendsToReject.getAndDecrement() > 0) {
        return CompletableFuture.completedFuture(failure(ErrorCode.NOT_AUTHORIZED));
      }
      return unlessFailing(partition, () -> host.manager.appendGuarded(partition, batch, options, timeoutMs)
          .thenApply(outcome -> responsesToLose.getAndDecrement() > 0 ? failure(ErrorCode.INDETERMINATE) : outcome));
    }

    @Override
    public CompletableFuture<GuardedOutcome> lookUp(TopicIdPartition partition, WriteGuard guard, GuardOptions options,
        long timeoutMs) {
      lookups.incrementAndGet();
      return unlessFailing(partition, () -> host.manager.lookUp(partition, guard, options, timeoutMs));
    }

    private CompletableFuture<GuardedOutcome> unlessFailing(TopicIdPartition partition,
        Supplier<CompletableFuture<GuardedOutcome>> call) {
      ErrorCode code = failing.get(partition.partition());
      return code == null ? call.get() : CompletableFuture.completedFuture(failure(code));
    }

    private static GuardedOutcome failure(ErrorCode code) {
      return new GuardedOutcome.Plain(new AppendOutcome.Failed(code, "An injected failure."));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
        long timeoutMs) {
      return host.manager.append(partition, batch, acks, timeoutMs);
    }

    @Override
    public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
        int maxBytes, int minBytes,
        long maxWaitMs, HeldMemory memory) {
      return host.manager.read(partition, from, isolation, maxBytes, minBytes, maxWaitMs, memory);
    }

    @Override
    public CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions,
        Isolation isolation, int maxBytes, HeldMemory memory) {
      return host.manager.readMany(topicId, positions, isolation, maxBytes, memory);
    }

    @Override
    public CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
        long maxWaitMs) {
      return host.manager.awaitRecords(topicId, positions, isolation, maxWaitMs);
    }

    @Override
    public long deleteRecords(TopicIdPartition partition, long offset) {
      return host.manager.deleteRecords(partition, offset);
    }
  }
}
