package io.ottla.broker.records;

import io.ottla.broker.coordinator.ProducerIdSource;
import io.ottla.broker.coordinator.ProducerKind;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.fetch.Backlogs;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.FetchedBatches;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.RecordPage;
import io.ottla.broker.records.fetch.TopicRead;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.BatchSender;
import io.ottla.broker.records.produce.EncodedRecords;
import io.ottla.broker.records.produce.GuardedRequest;
import io.ottla.broker.records.produce.InFlightBatch;
import io.ottla.broker.records.produce.KeyChanges;
import io.ottla.broker.records.produce.MovableKeys;
import io.ottla.broker.records.produce.PartitionBatcher;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducePath;
import io.ottla.broker.records.produce.ProduceRequest;
import io.ottla.broker.records.produce.ProduceRules;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.SchemaCheck;
import io.ottla.broker.records.produce.TypedProduce;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.records.routing.LeaderWaits;
import io.ottla.broker.records.routing.PollWaits;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the produce and fetch requests that this broker receives. Produced records are assigned to partitions
 * ({@link ProduceRequest}), batched per partition ({@link PartitionBatcher}) and sent to the local or remote leader
 * ({@link InFlightBatch}). Thread-safe; methods block.
 */
public final class ClusterRecordGateway implements RecordGateway {
  private static final int KEY_LOOKUP_MS = 10_000;
  /** How often a read whose offset is beyond the log end is retried while it waits for the log to reach that offset. */
  private static final long BEYOND_END_POLL_MS = 50;
  private static final int NO_LEADER_EPOCH = -1;

  private final BrokerView view;
  private final LeaderRouter router;
  private final ReplicaChoice replica;
  private final LeaderWaits leaderWaits;
  private final Backlogs backlogs;
  private final BatchSender sender;
  private final Map<UUID, ProduceRules> rules;
  private final KeyChanges keyChanges;
  private final MonotonicClock clock;
  private final GatewayLimits limits;
  private final ProducerIdSource producerIds;
  private final LongConsumer queued;
  private final RecordValidator schemas;
  private final RecordMemory lookups;
  private final Map<TopicIdPartition, PartitionBatcher> batchers;

  /** Creates a gateway with its own cache of compiled schemas. */
  public ClusterRecordGateway(BrokerView view, Supplier<@Nullable PartitionService> local,
      BiFunction<Endpoint, List<Caller>, PartitionService> peers, MonotonicClock clock, GatewayLimits limits,
      ProducerIdSource producerIds, LongConsumer queued, EventLoop loop) {
    this(view, local, peers, clock, limits, producerIds, queued, loop, RecordValidator.withoutMetrics(view),
        RecordMemory.UNLIMITED);
  }

  /**
   * @param local supplies the partitions that this broker leads, or null while the broker starts
   * @param peers returns the partitions of the broker at an INTERNAL endpoint, for requests on behalf of the given
   *     callers
   * @param producerIds the source of the producer ids that make batch retries idempotent
   * @param queued receives each batch's queue time in nanoseconds
   * @param loop the event loop that sends small batches
   * @param lookups the memory for the large batches that lookups by timestamp read
   */
  public ClusterRecordGateway(BrokerView view, Supplier<@Nullable PartitionService> local,
      BiFunction<Endpoint, List<Caller>, PartitionService> peers,
      MonotonicClock clock, GatewayLimits limits, ProducerIdSource producerIds, LongConsumer queued, EventLoop loop,
      RecordValidator schemas, RecordMemory lookups) {
    this.lookups = lookups;
    this.schemas = schemas;
    this.sender = new BatchSender(loop);
    this.view = view;
    this.router = new LeaderRouter(view, local, peers, clock, new PollWaits(), List.of());
    this.replica = ReplicaChoice.LEADER;
    this.leaderWaits = new LeaderWaits();
    this.backlogs = new Backlogs();
    this.rules = new ConcurrentHashMap<>();
    this.keyChanges = new KeyChanges(clock);
    this.batchers = new ConcurrentHashMap<>();
    this.clock = clock;
    this.limits = limits;
    this.producerIds = ProducerKind.BROKER.idsFrom(producerIds);
    this.queued = queued;
  }

  private ClusterRecordGateway(ClusterRecordGateway shared, List<Caller> callers, ReplicaChoice replica) {
    this.lookups = shared.lookups;
    this.sender = shared.sender;
    this.view = shared.view;
    this.router = shared.router.forCallers(callers);
    this.replica = replica;
    this.leaderWaits = shared.leaderWaits;
    this.backlogs = shared.backlogs;
    this.rules = shared.rules;
    this.keyChanges = shared.keyChanges;
    this.batchers = shared.batchers;
    this.clock = shared.clock;
    this.limits = shared.limits;
    this.producerIds = shared.producerIds;
    this.queued = shared.queued;
    this.schemas = shared.schemas;
  }

  /** Returns a gateway that forwards requests on behalf of these callers and shares this gateway's produce batches. */
  public RecordGateway forCallers(List<Caller> callers) {
    return new ClusterRecordGateway(this, callers, replica);
  }

  @Override
  public RecordGateway readingFrom(ReplicaChoice choice) {
    return choice == replica ? this : new ClusterRecordGateway(this, router.callers(), choice);
  }

  /** Ends all waiting reads with an empty response, so that clients move to another broker before this one stops. */
  public void endPolls() {
    router.endPolls();
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    MetadataImage image = view.image();
    TopicImage topic = ProduceRules.writableTopic(image, command.topic());
    if (command.validation() == Validation.WITHOUT_SCHEMA) {
      return write(command, null, _ -> SchemaCheck.PASSED, image, topic, memory);
    }
    MovableKeys keys = MovableKeys.of(command);
    if (topic.isTyped() || command.encodings().namesSchemas() || (keys != null && keys.mayBeEncoded(image, topic))) {
      TypedProduce request =
          new TypedProduce(schemas.registry(), topic, command, new TopicLog(image, topic, memory), memory);
      return SchemaCheck.countingRejections(schemas.topicSchemas(), command,
          () -> request.run(image, keys, keyChanges));
    }
    KeyFence fence = keys == null ? null : KeyFence.ofPlainKeys(image, topic);
    return topic.hasSchema()
        ? SchemaCheck.countingRejections(schemas.topicSchemas(), command,
            () -> new TopicLog(image, topic, memory).write(command, EncodedRecords.unchanged(command.records()), fence))
        : write(command, fence, _ -> SchemaCheck.PASSED, image, topic, memory);
  }

  @Override
  public boolean isWritten(String topic, ProduceGuard.IdempotencyKey key) {
    MetadataImage image = view.image();
    ProduceCommand lookup = new ProduceCommand(topic, List.of(), Acks.ALL, KEY_LOOKUP_MS, Validation.WITHOUT_SCHEMA)
        .guardedBy(new ProduceGuard(key, null));
    return guarded(lookup, null, image, ProduceRules.writableTopic(image, topic)).isWritten();
  }

  private List<RecordResult> write(ProduceCommand command, @Nullable KeyFence fence,
      Function<ProduceCommand, SchemaCheck> check, MetadataImage image, TopicImage topic, HeldMemory memory) {
    if (command.guard() != null) {
      return guarded(command, fence, image, topic).run(check, memory);
    }
    return new ProduceRequest(command, router.callers(), topic, rules(image, topic), clock, this::batcher, sender)
        .run(check.apply(command), view.recordTimeMs(), memory);
  }

  private GuardedRequest guarded(ProduceCommand command, @Nullable KeyFence fence, MetadataImage image,
      TopicImage topic) {
    return new GuardedRequest(command, fence, topic.id(), rules(image, topic), router, sender, view.recordTimeMs());
  }

  /** The topic of one produce request whose records are validated. */
  private final class TopicLog implements TypedProduce.Log {
    private static final int PAGE_BYTES = 256 * 1024;

    private final MetadataImage image;
    private final TopicImage topic;
    private final HeldMemory memory;

    TopicLog(MetadataImage image, TopicImage topic, HeldMemory memory) {
      this.image = image;
      this.topic = topic;
      this.memory = memory;
    }

    @Override
    public MetadataImage image() {
      return view.image();
    }

    @Override
    public GuardedRequest guarded(ProduceCommand stored, KeyFence fence) {
      return ClusterRecordGateway.this.guarded(stored, fence, image, topic);
    }

    @Override
    public List<RecordResult> write(ProduceCommand stored, EncodedRecords encoded, @Nullable KeyFence fence) {
      return ClusterRecordGateway.this.write(stored, fence,
          checked -> SchemaCheck.run(schemas.topicSchemas(), topic, checked, encoded, memory), image, topic, memory);
    }

    @Override
    public List<Record> read(int partition, long offset, int maxRecords) {
      long before = memory.bytes();
      try {
        // The broker reads in its own name, because the producer may lack the permission.
        return forCallers(List.of())
            .read(new ReadCommand(topic.name(), partition, new OffsetSpec.At(offset), maxRecords == 1 ? 1 : PAGE_BYTES,
                0, maxRecords, 0, topic.id()).with(Isolation.READ_UNCOMMITTED), memory)
            .records();
      } catch (OttlaException e) {
        return List.of();
      } finally {
        memory.tryHold(before);
      }
    }
  }

  /** Returns the path that this gateway's batches take to the leaders, for a writer that builds its own batches. */
  public ProducePath producePath(List<Caller> callers) {
    return new ProducePath(router.forCallers(callers), sender, schemas);
  }

  private ProduceRules rules(MetadataImage image, TopicImage topic) {
    ProduceRules known = rules.get(topic.id());
    if (known == null) {
      // A new topic is rare, so this is a cheap moment to evict deleted ones.
      evictDeletedTopics(view.image());
    }
    if (known == null || known.imageIndex() != image.index()) {
      known = ProduceRules.of(image, topic);
      rules.put(topic.id(), known);
    }
    return known;
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    TopicIdPartition partition = partition(command.topic(), command.partition());
    requireId(command.topic(), command.topicId(), partition.topicId());
    long waitUntilMs = clock.millis() + command.timeoutMs();
    long skipUntilMs = clock.millis() + Math.max(command.timeoutMs(), TopicRead.MAX_SKIP_MS);
    OffsetSpec from = command.from();
    long before = memory.bytes();
    while (true) {
      ReadOutcome.Ok found = fetch(command, partition, from, waitUntilMs, memory);
      ReadResult result = page(command, partition.topicId(), found, before, memory);
      if (!result.records().isEmpty() || !found.batches().hasRemaining() || clock.millis() > skipUntilMs
          || command.check().isClientGone()) {
        return result;
      }
      // These offsets hold markers or aborted records, or compaction has emptied them. The read continues after them.
      command.check().run();
      from = new OffsetSpec.At(result.nextOffset());
      memory.hold(before);
    }
  }

  @Override
  public BatchPage readBatches(ReadCommand command, HeldMemory memory) {
    TopicIdPartition partition = partition(command.topic(), command.partition());
    requireId(command.topic(), command.topicId(), partition.topicId());
    ReadOutcome.Ok found = fetch(command, partition, command.from(), clock.millis() + command.timeoutMs(), memory);
    try {
      return BatchPage.of(found, command.maxRecords(), partition.topicId());
    } catch (MalformedBatchException e) {
      throw FetchedBatches.corruptedInTransit(found);
    }
  }

  /**
   * Fetches batches from a replica of the partition; the result is empty if the timeout expires. A wait can consist
   * of several requests, because of access checks, a leader change or a shutdown. A relative position such as
   * {@code latest} is therefore resolved once, before the wait.
   */
  private ReadOutcome.Ok fetch(ReadCommand command, TopicIdPartition partition, OffsetSpec start, long waitUntilMs,
      HeldMemory memory) {
    long before = memory.bytes();
    OffsetSpec from = start;
    for (boolean retry = false;; retry = true) {
      if (retry) {
        command.check().run();
      }
      long beganMs = clock.millis();
      long leftMs = router.pollsEnded() || (retry && command.check().isClientGone()) ? 0
          : Math.max(0, waitUntilMs - beganMs);
      long waitMs = from instanceof OffsetSpec.At ? command.check().untilNextMs(leftMs) : 0;
      switch (router.read(partition, replica, from, command.isolation(), command.maxBytes(), command.minBytes(), waitMs,
          beganMs + Math.max(leftMs, limits.leaderWaitMs()), memory, command.check())) {
        case ReadOutcome.Ok found -> {
          // The leader responds early with fewer than minBytes when the page is full.
          boolean enough = found.batches().remaining() >= Math.max(1, command.minBytes())
              || clock.millis() - beganMs < waitMs / 2;
          if (enough || waitMs == leftMs) {
            return found;
          }
          from = new OffsetSpec.At(found.startOffset());
          memory.hold(before);
        }
        case ReadOutcome.Failed failed -> {
          boolean mayStillCome = failed.code() == ErrorCode.OFFSET_OUT_OF_RANGE && command.timeoutMs() > 0;
          if (!mayStillCome) {
            throw new OttlaException(failed.code(), failed.message());
          }
          if (leftMs == 0) {
            PartitionOffsets range = offsets(command.topic(), command.partition());
            long next = from instanceof OffsetSpec.At(long offset) ? offset : range.end(command.isolation());
            return new ReadOutcome.Ok(next, ByteBuffer.allocate(0), range.highWatermark(), range.end(),
                range.beginning(), NO_LEADER_EPOCH);
          }
          Futures.sleep(Math.min(leftMs, BEYOND_END_POLL_MS));
        }
      }
    }
  }

  private static void requireId(String topic, @Nullable UUID wanted, UUID id) {
    if (wanted != null && !wanted.equals(id)) {
      throw new OttlaException(ErrorCode.UNKNOWN_TOPIC_ID, "Topic " + topic + " with id " + wanted
          + " was deleted. The new topic of that name has different offsets; read it from offset=earliest, with "
          + "topic_id="
          + id + ".");
    }
  }

  @Override
  public TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory) {
    return topicRead(command, !command.listedOnly(), replica, memory).run(command.timeoutMs(), limits.leaderWaitMs())
        .unlessCorrupt();
  }

  @Override
  public TopicReadResult readNow(TopicReadCommand command, HeldMemory memory) {
    return topicRead(command, false, replica, memory).run(0, 0);
  }

  /** Returns the readable offset ranges of these partitions, with one request to each leader. */
  @Override
  public Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> numbers, HeldMemory memory) {
    List<ReadPosition> latest = numbers.stream().map(one -> new ReadPosition(one, OffsetSpec.latest())).toList();
    try {
      return topicRead(new TopicReadCommand(topic, latest, OffsetSpec.latest(), 1, 1, 1, 0, null), false,
          ReplicaChoice.LEADER, memory)
          .ranges();
    } catch (OttlaException e) {
      return Map.of(); // no leader responds, or the topic is gone
    }
  }

  @Override
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs) {
    return topicRead(command, false, replica, HeldMemory.unlimited()).newRecords(maxWaitMs);
  }

  @Override
  public boolean pollsEnded() {
    return router.pollsEnded();
  }

  /**
   * @param all whether to also read the partitions that the command does not list
   */
  private TopicRead topicRead(TopicReadCommand command, boolean all, ReplicaChoice from, HeldMemory memory) {
    TopicImage topic = topic(view.image(), command.topic());
    requireId(command.topic(), command.topicId(), topic.id());
    return new TopicRead(command, topic.id(), all ? topic.partitions().size() : 0, router, from, leaderWaits, backlogs,
        partition -> offsets(command.topic(), partition), memory);
  }

  @Override
  public PartitionOffsets offsets(String topic, int partition) {
    return PartitionOffsets.of(firstBatch(topic, partition, OffsetSpec.latest()));
  }

  @Override
  public OffsetLookup offsetAt(String topic, int partition, long timestamp) {
    long skipUntilMs = clock.millis() + TopicRead.MAX_SKIP_MS;
    OffsetSpec from = new OffsetSpec.AtTime(timestamp);
    while (true) {
      ReadOutcome.Ok found = firstBatch(topic, partition, from);
      List<OffsetLookup> first = new ArrayList<>(1);
      FetchedBatches.visit(found, lookups,
          one -> !first.add(new OffsetLookup(PartitionOffsets.of(found), one.offset(), one.timestamp())));
      if (!first.isEmpty()) {
        return first.getFirst();
      }
      if (!found.batches().hasRemaining() || clock.millis() > skipUntilMs) {
        return new OffsetLookup(PartitionOffsets.of(found), found.nextOffset(), null);
      }
      from = new OffsetSpec.At(found.nextOffset()); // the timestamp has matched an aborted record
    }
  }

  private ReadOutcome.Ok firstBatch(String topic, int partition, OffsetSpec from) {
    return switch (router.read(partition(topic, partition), ReplicaChoice.LEADER, from, Isolation.READ_COMMITTED, 1, 0,
        0,
        clock.millis() + limits.leaderWaitMs(),
        HeldMemory.unlimited(), AccessCheck.NONE)) {
      case ReadOutcome.Failed failed -> throw new OttlaException(failed.code(), failed.message());
      case ReadOutcome.Ok found -> found;
    };
  }

  @Override
  public long deleteRecords(String topic, int partition, long offset, @Nullable UUID topicId) {
    TopicIdPartition id = partition(topic, partition);
    if (topicId != null && !topicId.equals(id.topicId())) {
      throw ErrorCode.UNKNOWN_TOPIC_ID.exception("Topic " + topic + " with id " + topicId
          + " does not exist. A topic that was re-created has a new id.");
    }
    MetadataImage image = view.image();
    image.topic(id.topicId()).ifPresent(known -> ProduceRules.requireNotInternal(image, known));
    // The offset is resolved once, so that a retry deletes no more than the first attempt.
    long keepFrom = offset < 0 ? offsets(topic, partition).end() : offset;
    return router.deleteRecords(id, keepFrom, clock.millis() + limits.leaderWaitMs());
  }

  private TopicIdPartition partition(String topicName, int partition) {
    TopicImage topic = topic(view.image(), topicName);
    if (topic.partition(partition).isEmpty()) {
      throw new OttlaException(ErrorCode.UNKNOWN_PARTITION, "Partition " + partition + " not found.");
    }
    return new TopicIdPartition(topic.id(), partition);
  }

  private static TopicImage topic(MetadataImage image, String name) {
    return image.topic(name)
        .orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic " + name + " not found."));
  }

  /**
   * @param before the bytes that {@code memory} held before the fetch; the memory of the fetched batches is released
   */
  private static ReadResult page(ReadCommand command, UUID topicId, ReadOutcome.Ok found, long before,
      HeldMemory memory) {
    RecordPage page = new RecordPage(command.maxBytes(), command.maxRecords(), memory);
    long[] firstOmitted = {-1};
    FetchedBatches.visit(found, LargeBatchMemory.of(memory), record -> {
      boolean taken = page.add(record);
      firstOmitted[0] = taken ? -1 : record.offset();
      return taken;
    });
    memory.hold(before + page.sizeInMemory());
    return new ReadResult(page.records(), firstOmitted[0] >= 0 ? firstOmitted[0] : found.nextOffset(),
        PartitionOffsets.of(found), topicId);
  }

  private PartitionBatcher batcher(TopicIdPartition partition) {
    return batchers.computeIfAbsent(partition,
        key -> new PartitionBatcher(key, router, sender, producerIds, limits, queued));
  }

  /** Returns whether at least {@code count} requests are queued for the partition. Visible for testing. */
  boolean waiting(TopicIdPartition partition, int count) {
    PartitionBatcher batcher = batchers.get(partition);
    return batcher != null && batcher.waiting() >= count;
  }

  private void evictDeletedTopics(MetadataImage image) {
    if (rules.keySet().removeIf(topic -> image.topic(topic).isEmpty())) {
      keyChanges.evictDeletedTopics(image);
      batchers.keySet().removeIf(partition -> image.topic(partition.topicId()).isEmpty());
    }
  }
}
