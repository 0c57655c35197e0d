package io.ottla.broker.queue;

import io.ottla.broker.coordinator.Coordinator;
import io.ottla.broker.coordinator.LatestRecords;
import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.queue.core.QueueRecordFormat;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.StoredSeeks;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queues of one partition of the queue state topic, for one leader epoch of this broker. Thread-safe. */
final class QueueShard implements Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(QueueShard.class);

  private final StatePartition partition;
  private final QueueServices services;
  private final LatestRecords replayed;
  private final Map<UUID, RunningQueue> queues = new ConcurrentHashMap<>();
  /** The queues whose stored state this version cannot read. They reject all requests until they are deleted. */
  private final Set<UUID> unreadable = ConcurrentHashMap.newKeySet();
  private final ReentrantLock definitions = new ReentrantLock();
  private volatile MetadataImage applied = MetadataImage.EMPTY;
  private volatile long unloadedBytes;
  private volatile boolean closed;

  QueueShard(StatePartition partition, QueueServices services) {
    this.partition = partition;
    this.services = services;
    this.replayed = new LatestRecords(services.memory().account());
  }

  @Override
  public void replay(StateRecord record) {
    replayed.add(record);
  }

  /**
   * Restores the queues, and deletes the state of queues that no longer exist. During a quorum recovery that state
   * stays, because the operator may repeat the recovery with a newer copy of the metadata.
   */
  @Override
  public void open() {
    Map<UUID, List<StateRecord>> stored = byQueue(replayed.take());
    MetadataImage image = services.view().image();
    apply(image, stored);
    List<StateRecord> orphans = new ArrayList<>();
    stored.forEach((id, records) -> orphans.addAll(
        StoredSeeks.deletion(id, records.stream().map(record -> new StateRecord(record.key(), null)).toList())));
    if (!orphans.isEmpty() && !QuorumRecovery.inProgress(image)) {
      new LeaderStateLog(partition.leadership(), () -> services.time().get().epochMs()).append(orphans);
    }
  }

  /** A record whose key has no queue id is not part of any queue's state. It disables no queue, and stays stored. */
  private Map<UUID, List<StateRecord>> byQueue(Collection<StateRecord> records) {
    Map<UUID, List<StateRecord>> stored = new LinkedHashMap<>();
    int ignored = 0;
    for (StateRecord record : records) {
      try {
        stored.computeIfAbsent(QueueRecordFormat.queueId(record.key()), _ -> new ArrayList<>()).add(record);
      } catch (RecordReader.MalformedStateException e) {
        ignored++;
      }
    }
    if (ignored > 0) {
      LOG.error("event=queue_records_ignored partition={} records={} reason=\"their keys have no queue id\"",
          partition.id().partition(), ignored);
    }
    return stored;
  }

  /**
   * Creates, updates and deletes queues to match an image.
   *
   * @param stored the stored records by queue; those of the queues that exist are removed from the map
   */
  private void apply(MetadataImage image, Map<UUID, List<StateRecord>> stored) {
    if (closed || !partition.isLedIn(image)) {
      throw StatePartition.notCoordinator();
    }
    if (image.index() <= applied.index()) {
      return;
    }
    definitions.lock();
    try {
      if (closed) {
        throw StatePartition.notCoordinator();
      }
      if (image.index() > applied.index()) {
        if (!image.queues().equals(applied.queues())) {
          reconcile(image, stored);
        }
        applied = image;
      }
    } finally {
      definitions.unlock();
    }
  }

  private void reconcile(MetadataImage image, Map<UUID, List<StateRecord>> stored) {
    Set<UUID> deleted = new HashSet<>(queues.keySet());
    for (QueueDefinition definition : image.queues().values()) {
      UUID id = definition.queueId();
      RunningQueue running = queues.get(id);
      if (running != null) {
        deleted.remove(id);
        running.update(definition);
      } else if (partition.owns(definition.name()) && !unreadable.contains(id)) {
        restore(definition, Objects.requireNonNullElse(stored.remove(id), List.of()));
      }
    }
    deleted.forEach(id -> Objects.requireNonNull(queues.remove(id)).delete());
  }

  private void restore(QueueDefinition definition, List<StateRecord> records) {
    QueueState state = new QueueState(definition, services.memory(), services.rules(),
        queue -> RecordLifetime.shortestMs(services.view().image(), queue));
    try {
      state.restore(records, services.time().get());
      if (state.isHeld()) {
        LOG.warn("event=queue_blocked queue={} reason=\"{}\"", QueueNames.logged(definition),
            QueueCall.Status.HELD_REASON);
      }
      queues.put(definition.queueId(), new RunningQueue(state, partition, services, () -> closed = true));
    } catch (RuntimeException e) {
      state.close();
      unreadable.add(definition.queueId());
      LOG.error("event=queue_unreadable queue={} remedy=\"upgrade this broker, or delete the queue\"",
          QueueNames.logged(definition), e);
    }
  }

  /** Executes a request. The future fails only with an {@link OttlaException}. */
  @SuppressWarnings("unchecked") // the request for positions declares the type of its response
  <A> CompletableFuture<A> call(QueueCall<A> call) {
    if (call instanceof QueueCall.Positions positions) {
      return (CompletableFuture<A>) positions(positions);
    }
    apply(services.view().image(), new HashMap<>());
    QueueCall.Target target = call.queue();
    if (unreadable.contains(target.queueId())) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The coordinator cannot read the stored state of " + target.name()
          + ". If a newer version wrote it, upgrade the brokers; otherwise delete the queue.");
    }
    RunningQueue queue = find(target);
    if (queue == null) {
      throw StatePartition.notCoordinator(); // the sender's metadata or this broker's is behind
    }
    return queue.call(call);
  }

  /** Returns a queue, or null unless this coordinator runs it in at least the sender's revision. */
  private @Nullable RunningQueue find(QueueCall.Target target) {
    RunningQueue queue = queues.get(target.queueId());
    return queue == null || queue.definition().revision() < target.revision() ? null : queue;
  }

  /** Runs as a task, because a hung disk can block the lock of a queue, and must not block the caller. */
  private CompletableFuture<QueueCall.Lowest> positions(QueueCall.Positions call) {
    return CompletableFuture.supplyAsync(() -> {
      apply(services.view().image(), new HashMap<>());
      return call.topics().stream().map(this::lowest).toList();
    }, services.scheduler()).thenCompose(topics -> CompletableFuture.allOf(topics.toArray(CompletableFuture[]::new))
        .thenApply(_ -> new QueueCall.Lowest(topics.stream().map(CompletableFuture::resultNow).toList())));
  }

  /** Returns the lowest position in each partition, once the state of every queue is committed. */
  private CompletableFuture<List<QueueCall.Position>> lowest(QueueCall.TopicQueues topic) {
    List<QueueCall.Position> lowest =
        new ArrayList<>(Collections.nCopies(topic.partitions().size(), QueueCall.Position.NONE));
    List<CompletableFuture<Boolean>> commits = new ArrayList<>();
    for (QueueCall.Target target : topic.queues()) {
      RunningQueue queue = find(target);
      if (queue == null) {
        return CompletableFuture
            .completedFuture(Collections.nCopies(lowest.size(), QueueCall.Position.unknown(target.name())));
      }
      commits.add(queue.lowerToPositions(topic, lowest));
    }
    return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new)).thenApply(_ -> lowest);
  }

  Collection<RunningQueue> queues() {
    return queues.values();
  }

  @Override
  public void tick() {
    try {
      MetadataImage image = services.view().image();
      apply(image, new HashMap<>());
      queues.values().forEach(queue -> queue.tick(image));
    } catch (OttlaException e) {
      LOG.debug("event=queue_tick_failed partition={} reason=\"{}\"", partition.id(), e.getMessage());
    }
  }

  @Override
  public long bytes() {
    return unloadedBytes + queues.values().stream().mapToLong(RunningQueue::bytes).sum();
  }

  @Override
  public boolean unload() {
    long bytes = bytes();
    close();
    unloadedBytes = bytes;
    if (bytes > 0) {
      LOG.warn("event=queues_unloaded partition={} bytes={} remedy=\"give this broker a larger heap\"",
          partition.id().partition(), bytes);
    }
    return true;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    replayed.take(); // releases the memory of a load that has not ended
    definitions.lock();
    try {
      queues.values().forEach(RunningQueue::close);
      queues.clear();
    } finally {
      definitions.unlock();
    }
  }
}
