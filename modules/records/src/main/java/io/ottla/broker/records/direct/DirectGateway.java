package io.ottla.broker.records.direct;

import io.ottla.broker.coordinator.ProducerIdSource;
import io.ottla.broker.coordinator.ProducerKind;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.FetchWait;
import io.ottla.broker.partition.OffsetQuery;
import io.ottla.broker.partition.ReplicaSelector;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.registry.RegistryAccess;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.Access;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the partitions that this broker leads, addressed by topic name. Its in-sync followers also serve the fetches
 * of consumers in its rack. Any other request fails with NOT_LEADER, so that the client refreshes its metadata. This
 * class performs no authorization. Thread-safe; all methods but {@link #produce} block.
 */
public final class DirectGateway {
  private static final long PRODUCER_ID_WAIT_MS = 5_000;
  private static final long PRODUCER_ID_RETRY_MS = 50;
  /** A waiting fetch holds memory, which a user must not keep after its ACL has been removed. */
  private static final long RECHECK_MS = 1_000;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

  private final BrokerView view;
  private final Function<TopicIdPartition, @Nullable DirectPartition> hosted;
  private final ProducerIdSource producerIds;
  private final MonotonicClock clock;
  private final ProduceQueue.Threads threads;
  private final RecordValidator schemas;
  private final DecompressionLimit appends = DecompressionLimit.rejecting();
  /** A lookup holds its permit during file I/O, so it must not share the permits of the appends. */
  private final DecompressionLimit lookups = DecompressionLimit.rejecting();

  /** @param hosted returns a partition of which this broker has a replica, or null */
  public DirectGateway(BrokerView view, Function<TopicIdPartition, @Nullable DirectPartition> hosted,
      ProducerIdSource producerIds, MonotonicClock clock, EventLoop loop, RecordValidator schemas) {
    this(view, hosted, producerIds, clock, loop, schemas,
        new AppendWorkers(2 * Runtime.getRuntime().availableProcessors()),
        (task, delayMs) -> NodeThreads.startVirtual("ottla-held", () -> {
          Futures.sleep(delayMs);
          task.run();
        }));
  }

  /**
   * @param workers runs the appends that are too expensive for the event loop
   * @param timer repeats the appends of held requests
   */
  public DirectGateway(BrokerView view, Function<TopicIdPartition, @Nullable DirectPartition> hosted,
      ProducerIdSource producerIds, MonotonicClock clock, EventLoop loop, RecordValidator schemas,
      Executor workers, ProduceQueue.Timer timer) {
    this.schemas = schemas;
    this.view = view;
    this.hosted = hosted;
    this.producerIds = ProducerKind.CLIENT.idsFrom(producerIds);
    this.clock = clock;
    this.threads = new ProduceQueue.Threads(loop, workers, timer);
  }

  /** Returns a new producer id, or empty if the controllers have not allocated any within a few seconds. */
  public OptionalLong newProducerId() {
    long deadlineMs = clock.millis() + PRODUCER_ID_WAIT_MS;
    OptionalLong id = producerIds.next();
    while (id.isEmpty() && clock.millis() < deadlineMs) {
      Futures.sleep(PRODUCER_ID_RETRY_MS);
      id = producerIds.next();
    }
    return id;
  }

  /** Returns the authorizer for the schemas against which this gateway validates batches. */
  public RegistryAccess registryAccess(Access access) {
    return new RegistryAccess(access, view);
  }

  /** Creates the queue for the produce requests of one connection. */
  public ProduceQueue newProduceQueue(ProducerConnection connection) {
    return new ProduceQueue(threads, appends, clock, new ProduceOrder(view, connection, clock));
  }

  /**
   * Appends the batches after those of the queue's earlier requests. The future completes with the outcomes in the
   * order of the batches, never exceptionally. The broker's own threads complete it, so callbacks must be short.
   *
   * @param mayReadSchema returns whether the client may read the schema with an id, which errors may then quote
   * @param check throws {@link OttlaException} to reject a batch. Every batch of the connection must be passed to this
   *     method, even if the caller rejects it, because the queue tracks the order of retries.
   */
  public CompletableFuture<List<AppendOutcome>> produce(ProduceQueue queue, List<PartitionBatch> batches,
      DirectPartition.AppendOptions options, IntPredicate mayReadSchema, Consumer<PartitionBatch> check) {
    return enqueue(queue, batches, options, null, mayReadSchema, check);
  }

  /** Like the other {@code produce}, for a request that may have transactional batches. */
  public CompletableFuture<List<AppendOutcome>> produce(ProduceQueue queue, List<PartitionBatch> batches,
      DirectPartition.AppendOptions options, ProduceTransaction transaction, TransactionVerifier verifier,
      IntPredicate mayReadSchema, Consumer<PartitionBatch> check) {
    return enqueue(queue, batches, options, new Verification(transaction, verifier, this::catchUp), mayReadSchema,
        check);
  }

  private CompletableFuture<Boolean> catchUp() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    threads.timer().schedule(() -> {
      try {
        result.complete(view.catchUp(CATCH_UP_TIMEOUT));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        result.complete(false);
      }
    }, 0);
    return result;
  }

  private CompletableFuture<List<AppendOutcome>> enqueue(ProduceQueue queue, List<PartitionBatch> batches,
      DirectPartition.AppendOptions options, @Nullable Verification verification, IntPredicate mayReadSchema,
      Consumer<PartitionBatch> check) {
    QueuedProduce request = new QueuedProduce(batches, options, schemas, mayReadSchema, verification, batch -> {
      MetadataImage image = view.image();
      check.accept(batch);
      TopicImage topic = writableTopic(image, batch.topic());
      requireClientProducerId(image, batch.batch());
      if (verification == null && batch.isTransactional()) {
        throw ErrorCode.INVALID_REQUEST.exception("A transactional batch requires a transactional id in the request.");
      }
      return new QueuedProduce.Target(topic, partition(topic, batch.partition()));
    });
    queue.add(request);
    return request.result();
  }

  /**
   * Rejects an id that is reserved for brokers or that the controllers have not allocated. Once evicted, an unallocated
   * id would make the log reject all lower ids of the brokers' own producers. That error is retriable, because this
   * broker's metadata may lag behind.
   */
  private static void requireClientProducerId(MetadataImage image, ByteBuffer batch) {
    long id = batch.remaining() < BatchFormat.RECORDS ? -1 : BatchFormat.producerId(batch, batch.position());
    if (id >= image.nextProducerId()) {
      throw new OttlaException(ErrorCode.BUSY, "Producer id " + id
          + " is not among the ids that this cluster has allocated. If retries fail, restart the producer.");
    }
    if (id >= 0 && ProducerKind.of(id) != ProducerKind.CLIENT) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "Producer id " + id + " is reserved for brokers. Restart the producer, so that it requests a new id.");
    }
  }

  /**
   * Fetches committed batches, and returns the results in the order of the positions.
   *
   * @param authorize throws {@link OttlaException} to deny access to a topic; it is called again at least once a second
   * @param cancelled ends the wait when it completes
   */
  public List<FetchResult> fetch(FetchCommand command, Consumer<String> authorize, HeldMemory memory,
      CompletableFuture<?> cancelled) {
    long deadlineMs = clock.millis() + command.maxWaitMs();
    FetchWait wait = new FetchWait();
    cancelled.thenRun(wait::cancel);
    while (true) {
      FetchAttempt attempt = attempt(command, authorize);
      long leftMs = deadlineMs - clock.millis();
      boolean last = leftMs <= 0 || wait.isCancelled();
      if (last || attempt.isReady(command.minBytes())) {
        List<FetchResult> results = attempt.read(command.maxBytes(), memory);
        if (last || !attempt.isWaitingForBucket()) {
          return withLeaders(command, results);
        }
      }
      wait.await(attempt, Math.min(leftMs, RECHECK_MS));
    }
  }

  private FetchAttempt attempt(FetchCommand command, Consumer<String> authorize) {
    MetadataImage image = view.image();
    FetchAttempt attempt = new FetchAttempt(command.positions().size(),
        ReplicaSelector.of(image, view.brokerId(), command.rack(), command.listener()));
    TopicImage topic = null;
    for (FetchPosition position : command.positions()) {
      try {
        if (topic == null || !topic.name().equals(position.topic())) {
          authorize.accept(position.topic());
          topic = topic(image, position.topic());
        }
        attempt.add(partition(topic, position.partition()), position);
      } catch (OttlaException e) {
        attempt.addFailed(e.code());
      }
    }
    return attempt;
  }

  /** Adds the leader's id to each NOT_LEADER error for a consumer that may have been redirected to this broker. */
  private List<FetchResult> withLeaders(FetchCommand command, List<FetchResult> results) {
    MetadataImage image = view.image();
    if (!ReplicaSelector.mayHaveRedirectedTo(image, view.brokerId(), command.rack())) {
      return results;
    }
    List<FetchResult> withLeaders = new ArrayList<>(results);
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof FetchResult.Failed(ErrorCode code) && code == ErrorCode.NOT_LEADER) {
        FetchPosition position = command.positions().get(i);
        Optional<PartitionState> state =
            image.topic(position.topic()).flatMap(topic -> image.partition(topic.id(), position.partition()));
        if (state.isPresent() && state.get().hasLeader() && state.get().leader() != view.brokerId()) {
          withLeaders.set(i, new FetchResult.NotLeader(state.get().leader()));
        }
      }
    }
    return withLeaders;
  }

  /** See {@link CoveringBatches#read}. */
  public CoveringBatches readCovering(TopicIdPartition id, List<CoveringBatches.Range> ranges, int maxBytes,
      boolean atLeastOne, HeldMemory memory) {
    DirectPartition partition = hosted.apply(id);
    if (partition == null) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "Broker " + view.brokerId() + " does not host the partition.");
    }
    return CoveringBatches.read(partition, ranges, maxBytes, atLeastOne, memory);
  }

  /** See {@link DirectPartition#lookUp}. */
  public Optional<LogPosition> lookUp(String topic, int partition, OffsetQuery query, int leaderEpoch,
      boolean readCommitted) {
    return partition(topic(view.image(), topic), partition).lookUp(query, leaderEpoch, readCommitted, lookups)
        .map(found -> new LogPosition(found.offset(), found.timestamp(), found.leaderEpoch()));
  }

  /** See {@link DirectPartition#endOfEpoch(int, int)}. */
  public Optional<LogPosition> endOfEpoch(String topic, int partition, int epoch, int leaderEpoch) {
    return partition(topic(view.image(), topic), partition).endOfEpoch(epoch, leaderEpoch)
        .map(end -> new LogPosition(end.endOffset(), TimestampRules.NONE, end.epoch()));
  }

  public List<ActiveProducer> producers(String topic, int partition) {
    List<ActiveProducer> producers = new ArrayList<>();
    partition(topic(view.image(), topic), partition).producers().forEach((id, entry) -> producers
        .add(new ActiveProducer(id, entry.epoch(), entry.lastSequence(), entry.lastTimestamp(), entry.openOffset(),
            entry.marker() == null ? -1 : entry.marker().coordinatorEpoch())));
    producers.sort(Comparator.comparingLong(ActiveProducer::id));
    return producers;
  }

  /**
   * Deletes the records below an offset, or below the high watermark if the offset is -1. See {@link
   * DirectPartition#deleteRecords}.
   *
   * @throws OttlaException WOULD_LOSE_DATA if the topic's cleanup policy does not include deletion
   */
  public CompletableFuture<Long> deleteRecords(String topicName, int partition, long offset, long timeoutMs) {
    MetadataImage image = view.image();
    TopicImage topic = writableTopic(image, topicName);
    DirectPartition target = partition(topic, partition);
    if (!image.settings(topic).deletes()) {
      throw new OttlaException(ErrorCode.WOULD_LOSE_DATA,
          "The cleanup.policy of topic " + topicName + " does not allow deleting records.");
    }
    return target.deleteRecords(offset, timeoutMs);
  }

  /** A partition of which this broker has a replica. */
  public record Hosted(TopicIdPartition id, DirectPartition partition) {}

  /** Returns a partition to which clients may write, for an operation that another feature implements. */
  public Hosted writablePartition(String topicName, int partition) {
    TopicImage topic = writableTopic(view.image(), topicName);
    return new Hosted(new TopicIdPartition(topic.id(), partition), partition(topic, partition));
  }

  private static TopicImage writableTopic(MetadataImage image, String name) {
    TopicImage topic = topic(image, name);
    if (image.isInternal(topic)) {
      throw new OttlaException(ErrorCode.INVALID_TOPIC_NAME,
          "Topic " + name + " is internal: only the cluster writes to it.");
    }
    return topic;
  }

  private static TopicImage topic(MetadataImage image, String name) {
    return image.topic(name).orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "The topic does not "
        + "exist."));
  }

  private DirectPartition partition(TopicImage topic, int number) {
    if (number < 0 || number >= topic.partitions().size()) {
      throw new OttlaException(ErrorCode.UNKNOWN_PARTITION, "The topic has no partition " + number + ".");
    }
    DirectPartition partition = hosted.apply(new TopicIdPartition(topic.id(), number));
    if (partition == null) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "Broker " + view.brokerId() + " does not host the partition.");
    }
    return partition;
  }
}
