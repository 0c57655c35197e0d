package io.ottla.broker.group;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.coordinator.PartitionTasks;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.TransactionalOffsets;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.SecurityImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group coordinator for each partition of the offsets topic that this broker leads. A coordinator starts shortly
 * after the leadership begins and stops when it ends. One background thread applies metadata changes and expires
 * sessions. That thread never takes a partition's lock, because a hung disk can block the lock's holder; it delegates
 * the work to {@link PartitionTasks}. Thread-safe.
 */
public final class GroupCoordinatorService implements GroupCalls, MetadataListener, AutoCloseable {
  private static final long TICK_MS = 1_000;
  /** How often the background thread runs, and thus the precision of the timeouts of waiting requests. */
  private static final long CHECK_INTERVAL_MS = 250;
  /** The shortest wait for a session to expire, so that sessions which end at almost the same time share one tick. */
  private static final long EXPIRY_PRECISION_MS = 25;
  private static final long MINUTE_MS = 60_000;
  /** Limits memory use, because each load holds one page of the log in memory. */
  private static final int CONCURRENT_LOADS = 8;
  /** After this wait a partition loads without a permit, so that a hung disk cannot block loads from other disks. */
  private static final long LOAD_PERMIT_SECONDS = 30;
  /** The pseudo partition number under which the {@link PartitionSwapper} task runs, as it spans all partitions. */
  private static final int SWAPPER = -1;
  private static final long NEVER_USED = Long.MIN_VALUE;

  private final Function<TopicIdPartition, @Nullable Leadership> leaderships;
  private final Supplier<Now> time;
  private final GroupMemory memory;
  private final PartitionSwapper swapper;
  private final TransactionVerifier verifier;
  private final Executor loader;
  private final PartitionTasks tasks;
  /** The partitions that this broker led when each was last checked. */
  private final Set<Integer> led = ConcurrentHashMap.newKeySet();
  private final Semaphore loads = new Semaphore(CONCURRENT_LOADS);
  private final Map<Integer, OffsetsPartition> partitions = new ConcurrentHashMap<>();
  private final Semaphore wakeups = new Semaphore(0);
  private final LongAdder rebalances = new LongAdder();
  private final Thread thread = NodeThreads.loop("ottla-groups", this::run);
  private volatile KnownTopics known;
  private volatile boolean closed;
  private long tickedMs;
  private long reconciledMs;

  /**
   * Creates the service without starting its thread.
   *
   * @param leaderships returns this broker's leadership of a partition, or null if the broker is not the leader
   * @param memory the budget for the state of all groups that this broker coordinates
   */
  public GroupCoordinatorService(Function<TopicIdPartition, @Nullable Leadership> leaderships, Supplier<Now> time,
      ReadAuthorizer authorizer, GroupMemory memory, TransactionVerifier verifier) {
    this(leaderships, time, authorizer, memory, verifier, load -> NodeThreads.startVirtual("ottla-groups-load", load),
        task -> NodeThreads.startVirtual("ottla-groups-task", task));
  }

  GroupCoordinatorService(Function<TopicIdPartition, @Nullable Leadership> leaderships, Supplier<Now> time,
      ReadAuthorizer authorizer, GroupMemory memory, TransactionVerifier verifier, Executor loader, Executor upkeep) {
    this.verifier = verifier;
    this.memory = memory;
    this.swapper = new PartitionSwapper(memory);
    this.loader = loader;
    this.tasks = new PartitionTasks(upkeep);
    this.known = KnownTopics.none(authorizer);
    this.leaderships = leaderships;
    this.time = time;
    this.tickedMs = time.get().monotonicMs();
    this.reconciledMs = tickedMs;
  }

  public void start() {
    thread.start();
  }

  /** Must be called after the replicas have applied the delta, so that they already have their new roles. */
  @Override
  public void onDelta(MetadataDelta delta) {
    known = known.after(delta);
    wakeups.release();
  }

  private void run() {
    while (!closed) {
      try {
        if (wakeups.tryAcquire(waitMs(), TimeUnit.MILLISECONDS)) {
          wakeups.drainPermits();
        }
        reconcile();
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /**
   * Returns how long the background thread may wait. It wakes up early only for a member that is about to time out. An
   * expiry that was already due at the last run belongs to a blocked partition, and is ignored.
   */
  long waitMs() {
    long nowMs = time.get().monotonicMs();
    long nextMs = nowMs + CHECK_INTERVAL_MS;
    for (OffsetsPartition partition : partitions.values()) {
      long expiryMs = partition.nextExpiryMs();
      if (expiryMs > reconciledMs) {
        nextMs = Math.min(nextMs, expiryMs);
      }
    }
    return Math.max(EXPIRY_PRECISION_MS, nextMs - nowMs);
  }

  /** Starts and stops coordinators to match this broker's leaderships, and passes the latest metadata to each one. */
  void reconcile() {
    KnownTopics now = known;
    TopicImage topic = now.image().offsetsTopic().orElse(null);
    if (topic == null) {
      return;
    }
    long nowMs = time.get().monotonicMs();
    reconciledMs = nowMs;
    boolean tick = nowMs - tickedMs >= TICK_MS;
    tickedMs = tick ? nowMs : tickedMs;
    tasks.run(IntStream.range(0, topic.partitions().size()).boxed().toList(), number -> {
      followLeadership(new TopicIdPartition(topic.id(), number));
      update(number, tick);
    });
    memory.lead(led.size(), topic.partitions().size());
    tasks.run(led.stream().filter(number -> !partitions.containsKey(number)).sorted().toList(), number -> {
      if (!partitions.containsKey(number)) {
        load(new TopicIdPartition(topic.id(), number), known.image(), () -> memory.canKeepLoaded(0));
        update(number, tick);
      }
    });
    tasks.run(List.of(SWAPPER), _ -> swapper.swap(partitions)
        .ifPresent(next -> tasks.run(List.of(next), number -> reload(new TopicIdPartition(topic.id(), number)))));
  }

  /** Closes the coordinator of a partition if its leadership has ended or it has failed. */
  private void followLeadership(TopicIdPartition id) {
    Leadership leadership = leaderships.apply(id);
    OffsetsPartition partition = partitions.get(id.partition());
    if (partition != null && (leadership == null || leadership.epoch() != partition.epoch() || partition.hasFailed())) {
      partitions.remove(id.partition());
      partition.close();
    }
    if (leadership == null) {
      led.remove(id.partition());
    } else {
      led.add(id.partition());
    }
  }

  private void update(int number, boolean tick) {
    OffsetsPartition partition = partitions.get(number);
    if (partition != null) {
      partition.update(known, tick);
    }
  }

  /** Loads a partition that {@link PartitionSwapper} has chosen, unless another task has already started to load it. */
  private void reload(TopicIdPartition id) {
    OffsetsPartition partition = partitions.get(id.partition());
    if (partition != null && partition.isUnloaded() && !partition.isLoading()) {
      load(id, known.image(), () -> true);
    }
  }

  /** Starts to load a partition that has no coordinator in memory. */
  private void load(TopicIdPartition id, MetadataImage image, BooleanSupplier fits) {
    // Read the leadership again, now that the old coordinator has stopped writing.
    Leadership leadership = leaderships.apply(id);
    if (leadership == null || closed) {
      return;
    }
    OffsetsPartition before = partitions.get(id.partition());
    GroupMemory.Account account = memory.open();
    OffsetsPartition next = new OffsetsPartition(leadership,
        new CoordinatorShard(leadership, settings(image), time, rebalances, account, verifier), account,
        before != null && before.isRequested() ? time.get().monotonicMs() : NEVER_USED);
    partitions.put(id.partition(), next);
    loader.execute(() -> {
      boolean permitted = acquireLoadPermit();
      try {
        next.load(fits);
      } finally {
        loads.release(permitted ? 1 : 0);
      }
      if (before != null) {
        before.close(); // closed after the load, so that its bytes count toward the limits until then
      }
      wakeups.release();
    });
  }

  private boolean acquireLoadPermit() {
    try {
      return loads.tryAcquire(LOAD_PERMIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns how many partitions of the offsets topic are not in memory because their groups do not fit. */
  public int unloadedPartitions() {
    return (int) partitions.values().stream().filter(OffsetsPartition::isUnloaded).count();
  }

  /** Returns the transactions whose offsets have been pending for long on this broker. Never blocks. */
  public List<TransactionalOffsets.Staged> overdueTransactions() {
    return partitions.values().stream().flatMap(partition -> partition.overdue().stream()).toList();
  }

  /** Returns a view for monitoring. Its requests neither load a partition nor keep it in memory. */
  public GroupCalls forMonitoring() {
    return new GroupCalls() {
      @Override
      public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
        return route(call, false);
      }
    };
  }

  /** Returns how often a member of a group on this broker has joined, left, or had its assignment changed. */
  public long rebalances() {
    return rebalances.sum();
  }

  private static GroupSettings settings(MetadataImage image) {
    GroupSettings standard = GroupSettings.DEFAULT;
    return new GroupSettings(
        number(image, ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, standard.sessionTimeoutMs()),
        number(image, ClusterConfigs.CONSUMER_INSTANCE_TIMEOUT_MS, standard.memberTimeoutMs()),
        number(image, ClusterConfigs.OFFSETS_RETENTION_MINUTES, standard.offsetsRetentionMs() / MINUTE_MS) * MINUTE_MS,
        standard.maxMembers(), standard.maxBytes());
  }

  private static long number(MetadataImage image, String setting, long standard) {
    return image.clusterConfig(setting).map(Long::parseLong).orElse(standard);
  }

  @Override
  public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
    return route(call, true);
  }

  @SuppressWarnings("unchecked") // each response has the type that its request declares
  private <A> CompletableFuture<A> route(GroupCall<A> call, boolean fromClient) {
    KnownTopics now = known;
    if (call instanceof GroupCall.ListGroups list) {
      return (CompletableFuture<A>) list(list, now);
    }
    return (CompletableFuture<A>) now.image().offsetsTopic()
        .map(topic -> call(call, StatePartition.partitionOf(call.group(), topic.partitions().size()), now,
            fromClient))
        .orElseGet(GroupCoordinatorService::notCoordinator);
  }

  private static CompletableFuture<Object> notCoordinator() {
    return CompletableFuture.failedFuture(
        new OttlaException(ErrorCode.NOT_COORDINATOR, "This broker does not coordinate the group."));
  }

  @SuppressWarnings("unchecked") // the result has the type that the request declares
  private CompletableFuture<List<Object>> list(GroupCall.ListGroups call, KnownTopics now) {
    List<CompletableFuture<Object>> parts = call.partitions().stream().map(one -> call(call, one, now, false)).toList();
    CompletableFuture<List<Object>> all = new CompletableFuture<>();
    CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).whenComplete((_, failure) -> {
      if (failure == null) {
        all.complete(parts.stream().flatMap(part -> ((List<Object>) part.join()).stream()).toList());
      } else {
        all.completeExceptionally(failure.getCause());
      }
    });
    return all;
  }

  private CompletableFuture<Object> call(GroupCall<?> call, int number, KnownTopics now, boolean fromClient) {
    OffsetsPartition partition = partitions.get(number);
    if (partition == null) {
      return notCoordinator();
    }
    if (fromClient) {
      partition.touch(time.get().monotonicMs());
      wakeups.release(partition.isUnloaded() ? 1 : 0);
    }
    try {
      return partition.call(call, now);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CompletableFuture
          .failedFuture(new OttlaException(ErrorCode.NOT_COORDINATOR, "This broker is stopping."));
    }
  }

  @Override
  public void close() {
    closed = true;
    wakeups.release();
    NodeThreads.join(thread);
    partitions.values().forEach(OffsetsPartition::close);
  }

  @FunctionalInterface
  public interface ReadAuthorizer {
    /**
     * Returns whether the consumer may read the topic.
     *
     * @param image the current security metadata, including the ACLs
     * @param consumer the consumer's settings, which identify its owner
     */
    boolean allow(SecurityImage image, MemberSettings consumer, String topic);
  }
}
