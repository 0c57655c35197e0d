package io.ottla.broker.queue;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.KeyBacklog;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One queue or subscription at its coordinator. Thread-safe. */
final class RunningQueue {
  /** How long a reject request waits for its dead letters, so that a client usually finds them immediately. */
  private static final long DEAD_LETTER_WAIT_MS = 2_000;
  /** The age of the oldest record is measured in at most this many partitions: those with the largest backlog. */
  private static final int AGE_PARTITIONS = 32;

  private final QueueServices services;
  private final QueueStore store;
  private final Receivers receivers;
  private final DeadLetterWriter deadLetters;
  private final LateLetterLookups lateLetters;
  private final @Nullable PushWorker push;
  private final ReentrantLock redriving = new ReentrantLock();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** @param onFailure called if the state no longer matches the log; it must not block */
  RunningQueue(QueueState state, StatePartition partition, QueueServices services, Runnable onFailure) {
    this.services = services;
    this.store = new QueueStore(state, partition, services, this::onDeliverable, this::onDying, onFailure);
    this.receivers = new Receivers(store, state, services);
    this.deadLetters = new DeadLetterWriter(store, services, state.letters().batchLeases());
    this.lateLetters = new LateLetterLookups(store, services);
    this.push =
        state.definition().webhook() == null ? null : new PushWorker(store, receivers, services, state.lastFailure());
    services.subscriptions().addAndGet(push == null ? 0 : 1);
  }

  private void onDeliverable() {
    receivers.wake();
  }

  private void onDying() {
    deadLetters.wake();
  }

  long bytes() {
    return store.bytes();
  }

  QueueDefinition definition() {
    return store.definition();
  }

  void update(QueueDefinition next) {
    if (next.revision() > definition().revision()) {
      store.change((state, _) -> state.update(next));
    }
  }

  void tick(MetadataImage image) {
    receivers.tick(image);
    lateLetters.tick();
    if (push != null) {
      push.pump();
    }
  }

  @SuppressWarnings("unchecked") // each case returns the type that its request declares
  <A> CompletableFuture<A> call(QueueCall<A> call) {
    return (CompletableFuture<A>) switch (call) {
      case QueueCall.Receive receive -> receivers.receive(receive);
      case QueueCall.Cancel cancel -> receivers.cancel(cancel.holders());
      case QueueCall.Share share -> ShareAcquisition.run(store, receivers, services, share);
      case QueueCall.Settle settle -> settle(settle);
      case QueueCall.Positions _ -> throw new IllegalArgumentException("the request is for several queues");
      case QueueCall.Describe _ -> CompletableFuture.supplyAsync(this::status, services.scheduler());
      case QueueCall.DescribeBacklogs _ -> CompletableFuture.supplyAsync(this::backlogs, services.scheduler());
      case QueueCall.Backup backup -> CompletableFuture
          .supplyAsync(() -> new Checkpoints(store, services).read(backup.from()), services.scheduler());
      case QueueCall.Restore restore ->
          CompletableFuture.supplyAsync(() -> new Checkpoints(store, services).restore(restore), services.scheduler());
      case QueueCall.ListRecords list ->
          CompletableFuture.supplyAsync(() -> new RecordListing(store, services, list).run(), services.scheduler())
              .thenCompose(store::whenCommitted);
      case QueueCall.ChangeRecord change -> CompletableFuture
          .supplyAsync(() -> new RecordChange(store, receivers, services, change).run(), services.scheduler())
          .thenCompose(committed -> committed);
      case QueueCall.Redrive redrive -> CompletableFuture.supplyAsync(() -> redrive(redrive), services.scheduler());
    };
  }

  private CompletableFuture<QueueCall.Settled> settle(QueueCall.Settle call) {
    boolean[] dying = {false};
    CompletableFuture<QueueCall.Settled> settled = store.whenCommitted(store.run((state, now) -> {
      List<Long> results = call.leases().stream().map(lease -> state.settle(lease, call.how(), now)).toList();
      dying[0] = state.hasDying();
      return new QueueCall.Settled(results, !call.how().action().releases() ? 0
          : call.leases().stream().mapToLong(state::ageWhenDueMs).max().orElse(0));
    }));
    boolean mayKill =
        call.how().action() == Settlement.Action.REJECT || call.how().action() == Settlement.Action.RELEASE;
    if (!mayKill || !dying[0]) {
      return settled;
    }
    CompletableFuture<Boolean> copied = deadLetters.wake().copy();
    services.scheduler().schedule(DEAD_LETTER_WAIT_MS, () -> copied.complete(false));
    return settled.thenCombine(copied, (result, _) -> result);
  }

  private QueueCall.Redriven redrive(QueueCall.Redrive call) {
    redriving.lock();
    try {
      return new Redrive(store, services, call).run();
    } finally {
      redriving.unlock();
    }
  }

  /**
   * Lowers the position of each of a topic's partitions to the lowest offset that this queue needs. The caller may
   * reveal the positions only after the future has completed.
   */
  CompletableFuture<Boolean> lowerToPositions(QueueCall.TopicQueues topic, List<QueueCall.Position> lowest) {
    // Compaction would let a dead letter replace another job's, so it waits for a redrive. Retention is intended.
    MetadataImage image = services.view().image();
    boolean compacted = image.topic(topic.topicId()).filter(one -> image.settings(one).compacts()).isPresent();
    return store.whenCommitted(store.change((state, _) -> {
      for (int i = 0; i < lowest.size(); i++) {
        int number = topic.partitions().get(i);
        long offset = topic.topicId().equals(state.definition().topicId()) ? state.start(number)
            : state.lowestLetter(topic.topicId(), number, compacted);
        if (offset < lowest.get(i).offset()) {
          lowest.set(i, new QueueCall.Position(state.definition().name(), offset));
        }
      }
    }));
  }

  /** Counts the queue's records. Blocks while it queries the leaders of the topic. */
  QueueCall.Status status() {
    TopicImage topic = services.topicOf(definition());
    Map<Integer, PartitionOffsets> ranges = services.ranges(topic);
    return store.await(store.run((state, now) -> {
      state.expire(now);
      QueueCounts counts = QueueCounts.ZERO;
      List<Long> positions = new ArrayList<>();
      List<Integer> unavailable = new ArrayList<>();
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionOffsets range = ranges.get(number);
        if (range == null) {
          unavailable.add(number);
        } else if (range.beginning() > state.start(number)) {
          state.partition(number).trim(range.beginning());
        }
        counts = counts.plus(state.counts(number, range == null ? 0 : range.end()));
        positions.add(state.start(number));
      }
      counts = counts.plus(state.copyCounts());
      List<KeyBacklog> backlogs = KeyBacklog.of(state, now);
      String letterError = state.hasDying() ? deadLetters.error() : null;
      return new QueueCall.Status(counts, positions, unavailable, state.lastFailure(),
          letterError != null ? letterError : state.unreadable().deadLetterError(), state.isRestoring(),
          push == null ? null : push.throttledUntilMs(now), state.isHeld(), backlogs.isEmpty() ? null : backlogs,
          state.unreadable().error());
    }));
  }

  /** Blocks while it queries the leaders of the topic. */
  private QueueCall.Backlogs backlogs() {
    TopicImage topic = services.topicOf(definition());
    Map<Integer, PartitionOffsets> ranges = services.ranges(topic);
    return store.await(store.run((state, now) -> {
      state.expire(now);
      List<QueueCall.Backlog> backlogs = new ArrayList<>();
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionOffsets range = ranges.get(number);
        if (range != null && range.beginning() > state.start(number)) {
          state.partition(number).trim(range.beginning());
        }
        QueueCounts counts = state.counts(number, range == null ? 0 : range.end());
        backlogs.add(new QueueCall.Backlog(state.start(number),
            range == null ? -1 : counts.available() + counts.leased() + counts.delayed() + counts.waitingForKey()));
      }
      return new QueueCall.Backlogs(backlogs);
    }));
  }

  /** Returns for how long the oldest available or leased record has been due, or 0 if there is none. Blocks. */
  long oldestAgeMs() {
    TopicImage topic = services.topicOf(definition());
    Map<Integer, PartitionOffsets> ranges = services.ranges(topic);
    Map<Integer, Long> oldest = QueueStore.uncommitted(store
        .run((state, _) -> ranges.keySet().stream().collect(Collectors.toMap(number -> number, state::oldestDue))));
    ToLongFunction<Map.Entry<Integer, Long>> backlog =
        one -> Objects.requireNonNull(ranges.get(one.getKey())).end() - one.getValue();
    return oldest.entrySet().stream().filter(one -> backlog.applyAsLong(one) > 0)
        .sorted(Comparator.comparingLong(backlog).reversed()).limit(AGE_PARTITIONS)
        .mapToLong(one -> ageMs(topic, one.getKey(), one.getValue())).max().orElse(0);
  }

  private long ageMs(TopicImage topic, int partition, long offset) {
    try (HeldMemory held = services.openRead()) {
      return services.records()
          .read(new ReadCommand(topic.name(), partition, new OffsetSpec.At(offset), 1, 1, 1, 0, topic.id()), held)
          .records().stream().filter(record -> record.timestamp() >= 0)
          .mapToLong(record -> Math.max(0,
              services.time().get().epochMs() - Math.max(record.timestamp(), DeliverAt.of(record.headers()))))
          .max().orElse(0);
    }
  }

  /** Closes a deleted queue, and deletes its stored state. */
  void delete() {
    try {
      store.delete();
    } finally {
      close();
    }
  }

  void close() {
    store.close();
    receivers.close();
    if (closed.compareAndSet(false, true) && push != null) {
      services.subscriptions().decrementAndGet();
    }
  }
}
