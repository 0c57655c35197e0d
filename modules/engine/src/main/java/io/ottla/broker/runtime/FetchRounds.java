package io.ottla.broker.runtime;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.ReplicaCopy;
import io.ottla.broker.runtime.FetchServices.FetchSettings;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of the fetch protocol with one leader. Each round sends a request, appends the returned records
 * and flushes them; the next request reports the new durable offsets. A partition with an error backs off individually
 * and does not delay the other partitions.
 *
 * <p>Any thread may add and remove partitions. The other methods must be called by one thread at a time.
 */
final class FetchRounds {

  private static final Logger LOG = LoggerFactory.getLogger(FetchRounds.class);
  /** The initial back-off if the leader does not know of its leadership yet; short, as it is about to learn of it. */
  private static final long NEW_LEADER_BACKOFF_MS = 5;
  /** How often the fetcher checks whether a stalled log directory has recovered. */
  private static final long STALLED_RETRY_MS = 100;

  private final int leaderId;
  private final FetchServices services;
  private final Map<TopicIdPartition, Followed> partitions = new ConcurrentHashMap<>();
  /**
   * The partitions to include in a coming request of this fetch session. Idle partitions are absent and cost nothing.
   */
  private final SortedSet<TopicIdPartition> toSend = new TreeSet<>();
  private final Queue<TopicIdPartition> added = new ConcurrentLinkedQueue<>();
  /** The partitions whose last requested position was within a throttled copy. */
  private final SequencedSet<Followed> copying = new LinkedHashSet<>();
  /** The log directories of all partitions that were ever added. */
  private final Set<LogDir> dirs = ConcurrentHashMap.newKeySet();
  private FetchRequest.Session session = new FetchRequest.Session(0, 0);
  private boolean sessionContinues;
  /** The time of the leader's last response, or of the last added partition if that is later. */
  private volatile long respondedMs;
  private final DirectoryWrites writes = new DirectoryWrites();

  /** One partition of a response, with the position that the request had specified. */
  private record Received(Followed followed, FollowerReplica.Position requested, FetchResponse.Partition part,
      ByteBuffer records) {}

  FetchRounds(int leaderId, FetchServices services) {
    this.leaderId = leaderId;
    this.services = services;
    this.respondedMs = services.clock().millis();
  }

  /**
   * Returns whether the leader responds on time. The limit is longer than the leader's for requests, so the leader does
   * not send back the consumers that this follower has rejected. Thread-safe.
   */
  boolean isResponding() {
    return services.clock().millis() - respondedMs < services.settings().maxWaitMs() + 2 * FetchHandler.OVERDUE_MS;
  }

  void add(LocalReplica replica) {
    respondedMs = services.clock().millis();
    dirs.add(replica.dir());
    partitions.put(replica.id(), new Followed(replica));
    added.add(replica.id());
  }

  void remove(TopicIdPartition id) {
    partitions.remove(id);
  }

  /**
   * Builds the next request, or returns null if no partition is due. Within a session, the leader remembers the
   * partitions for which it has not responded yet. If the last request got no response, a new session is started,
   * because updates from the leader may have been lost.
   */
  @Nullable
  FetchRequest next(long nowMs) {
    boolean newSession = !sessionContinues;
    if (newSession) {
      partitions.values().forEach(one -> one.requested = null);
      toSend.addAll(partitions.keySet());
    }
    for (TopicIdPartition id = added.poll(); id != null; id = added.poll()) {
      toSend.add(id);
    }
    List<FetchRequest.Partition> parts = new ArrayList<>();
    toSend.removeIf(id -> addIfDue(id, nowMs, parts));
    boolean waits = !newSession && partitions.size() > toSend.size();
    return parts.isEmpty() && !waits ? null : request(parts, newSession, nowMs);
  }

  /**
   * Adds a partition to the request unless it is backing off or its disk is stalled. Returns true if the partition need
   * not be sent again until the leader has responded for it.
   */
  private boolean addIfDue(TopicIdPartition id, long nowMs, List<FetchRequest.Partition> parts) {
    Followed followed = partitions.get(id);
    if (followed == null || followed.isKnownToBeDurable()) {
      return true;
    }
    if (followed.dueMs > nowMs) {
      return false;
    }
    Supplier<Boolean> retryLater = () -> {
      followed.dueMs = nowMs + STALLED_RETRY_MS;
      return false;
    };
    return writes.isWriting(followed.replica.dir())
        ? retryLater.get()
        : followed.replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> addToRequest(followed, parts),
            retryLater);
  }

  private boolean addToRequest(Followed followed, List<FetchRequest.Partition> parts) {
    TopicIdPartition id = followed.replica.id();
    FollowerReplica.Position at = followed.replica.positionFor(leaderId);
    if (at == null) {
      partitions.remove(id, followed);
      return true;
    }
    followed.requested = at;
    ProducerCursor page = at.producers();
    Long copyEnd = followed.replica.copyEnd();
    if (copyEnd != null && copyEnd == ReplicaCopy.UNASSIGNED && !services.throttle().isSupported()) {
      copyEnd = null;
    }
    if (copyEnd != null && at.fetchOffset() < copyEnd) {
      copying.add(followed);
    } else {
      copying.remove(followed);
    }
    parts.add(new FetchRequest.Partition(id.topicId(), id.partition(), at.incarnation(), at.leaderEpoch(),
        at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.highWatermark(), at.logStartOffset(),
        services.settings().maxPartitionBytes(), at.leaderHorizon(),
        page == null ? null : new FetchRequest.Producers(page.startOffset(), page.sinceOffset(), page.afterId()),
        followed.replica.hasReaders(), copyEnd));
    return followed.isKnownToBeDurable();
  }

  private FetchRequest request(List<FetchRequest.Partition> parts, boolean newSession, long nowMs) {
    FetchSettings settings = services.settings();
    long seq = services.nextRequestSeq();
    session = newSession ? new FetchRequest.Session(seq, 0)
        : new FetchRequest.Session(session.id(), session.round() + 1);
    sessionContinues = false;
    // Limit the wait, so that a partition that is backing off or throttled continues on time.
    long throttleMs = isCopying() ? services.throttle().acquire(leaderId) : Long.MAX_VALUE;
    int waitMs = (int) Math.min(Math.min(settings.maxWaitMs(), nextDueMs(nowMs) - nowMs),
        throttleMs == 0 ? Long.MAX_VALUE : throttleMs);
    return new FetchRequest(services.session().clusterId(), services.session().brokerId(),
        services.session().brokerEpoch(), seq, waitMs, 1,
        services.memory().open(MemoryUse.REPLICATION).page(settings.maxBytes()), parts, session,
        throttleMs == 0 ? services.throttle().grant() : null, declinesConsumers());
  }

  /**
   * Returns whether this broker would send consumers back to the leader, now or soon. A stall counts long before the
   * follower rejects reads, so the leader has stopped redirecting by then.
   */
  private boolean declinesConsumers() {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && dir.io().isStalled(DirectoryIo.SHORT_STALL_MS)) {
        return true;
      }
    }
    return !services.session().leaseValid();
  }

  private boolean isCopying() {
    while (!copying.isEmpty() && partitions.get(copying.getFirst().replica.id()) != copying.getFirst()) {
      copying.removeFirst(); // the partition has another leader or was removed
    }
    return !copying.isEmpty();
  }

  /** Returns the earliest time at which a partition's back-off ends. */
  long nextDueMs(long nowMs) {
    long due = nowMs + Backoff.MAX_MS;
    for (TopicIdPartition id : toSend) {
      Followed followed = partitions.get(id);
      due = followed != null && followed.dueMs > nowMs ? Math.min(due, followed.dueMs) : due;
    }
    return due;
  }

  /**
   * Applies the response to the last request and returns the replicas that received records. The caller must pass them
   * to {@link #flush} before the next request.
   */
  List<LocalReplica> append(LeaderFetchCalls.Reply reply) {
    return appendAll(receive(reply));
  }

  /**
   * Appends and flushes a response on the threads of its log directories. Records for a directory that is still writing
   * an earlier response are dropped, and fetched again later.
   */
  void writeByDirectory(LeaderFetchCalls.Reply reply) {
    Map<LogDir, List<Received>> byDir = new LinkedHashMap<>();
    for (Received one : receive(reply)) {
      byDir.computeIfAbsent(one.followed().replica.dir(), _ -> new ArrayList<>()).add(one);
    }
    Map<LogDir, Runnable> tasks = new LinkedHashMap<>();
    byDir.forEach((dir, received) -> {
      if (!writes.isWriting(dir)) {
        tasks.put(dir, () -> flush(appendAll(received)));
      }
    });
    writes.run(tasks);
  }

  private List<LocalReplica> appendAll(List<Received> received) {
    List<LocalReplica> appended = new ArrayList<>();
    for (Received one : received) {
      if (applyPart(one.followed(), one.requested(), one.part(), one.records()) == FollowerStep.APPENDED) {
        appended.add(one.followed().replica);
      }
    }
    return appended;
  }

  /** Splits a response into its partitions, and marks each of them for inclusion in a later request. */
  private List<Received> receive(LeaderFetchCalls.Reply reply) {
    respondedMs = services.clock().millis();
    Integer copyBytes = reply.header().copyBytes();
    if (copyBytes != null) {
      services.throttle().charge(leaderId, copyBytes);
    }
    ByteBuffer batches = reply.batches();
    List<Received> received = new ArrayList<>();
    for (FetchResponse.Partition part : reply.header().partitions()) {
      if (part.recordsLength() < 0 || part.recordsLength() > batches.remaining()) {
        LOG.error("event=fetch_answer_malformed leader={} partition={}-{} length={} left={}", leaderId, part.topicId(),
            part.partition(), part.recordsLength(), batches.remaining());
        partitions.values().forEach(one -> one.backOff(services.clock().millis(), Backoff.FIRST_MS));
        return List.of();
      }
      ByteBuffer records = batches.slice(batches.position(), part.recordsLength());
      batches.position(batches.position() + part.recordsLength());
      Followed followed = partitions.get(new TopicIdPartition(part.topicId(), Math.max(0, part.partition())));
      FollowerReplica.Position requested = followed == null ? null : followed.requested;
      if (followed != null && requested != null) {
        followed.requested = null;
        toSend.add(followed.replica.id());
        received.add(new Received(followed, requested, part, records));
      }
    }
    sessionContinues = reply.header().sessionGoesOn();
    return received;
  }

  /**
   * Flushes the replicas unless they are already durable, so that the next request can report the records as durable.
   * If acknowledgements do not wait for flushes, this method only triggers the flushes that are due.
   */
  void flush(List<LocalReplica> appended) {
    if (services.settings().flushBeforeAck()) {
      GroupCommit.flush(appended);
    } else {
      appended.forEach(LocalReplica::flushIfDue);
    }
  }

  private FollowerStep applyPart(Followed followed, FollowerReplica.Position requested, FetchResponse.Partition part,
      ByteBuffer records) {
    ErrorCode error = part.error();
    if (error != null && error != ErrorCode.OFFSET_TRIMMED) {
      LOG.debug("event=fetch_refused partition={} leader={} code={}", followed.replica.id(), leaderId, error);
      boolean newLeader = error == ErrorCode.NOT_LEADER || error == ErrorCode.UNKNOWN_LEADER_EPOCH;
      followed.backOff(services.clock().millis(), newLeader ? NEW_LEADER_BACKOFF_MS : Backoff.FIRST_MS);
      return FollowerStep.BACK_OFF;
    }
    FetchResponse.Diverging diverging = part.diverging();
    FollowerStep step = followed.replica.onFetchResponse(new LeaderResponse(requested.leaderEpoch(),
        requested.fetchOffset(), requested.lastFetchedEpoch(), part.highWatermark(), part.logStartOffset(),
        diverging == null ? null : new EpochEnd(diverging.epoch(), diverging.endOffset()), error != null, records,
        Objects.requireNonNullElse(part.removalHorizon(), requested.leaderHorizon()),
        services.session().metadataLevel() >= MetadataLevel.RELEASE_0_3, requested.producers()));
    Long copyEnd = part.copyEnd();
    if (copyEnd != null && step != FollowerStep.STALE) {
      followed.replica.onCopyEndAssigned(copyEnd);
    }
    if (step == FollowerStep.BACK_OFF) {
      followed.backOff(services.clock().millis(), Backoff.FIRST_MS);
    } else {
      followed.backoff.reset();
    }
    return step;
  }

  /** The fetch state of one partition, including its own back-off. */
  private static final class Followed {
    private final LocalReplica replica;
    private final Backoff backoff = new Backoff();
    private volatile long dueMs = Long.MIN_VALUE;
    /** The position last sent to the leader, or null once the leader has responded for this partition. */
    private FollowerReplica.@Nullable Position requested;

    Followed(LocalReplica replica) {
      this.replica = replica;
    }

    /**
     * Returns whether the position sent to the leader reports the whole log as durable. If so, the position cannot
     * change until the leader responds.
     */
    boolean isKnownToBeDurable() {
      FollowerReplica.Position at = requested;
      return at != null && at.durableOffset() >= at.fetchOffset();
    }

    void backOff(long nowMs, long firstMs) {
      dueMs = nowMs + backoff.next(firstMs);
    }
  }

  /**
   * The writes that one fetcher has in flight, at most one for each log directory. Each write runs on a thread of its
   * directory, and the fetcher waits only briefly, so a hung disk does not stop replication to the other directories.
   * One thread at a time.
   */
  static final class DirectoryWrites {
    private final Map<LogDir, CompletableFuture<Boolean>> inFlight = new HashMap<>();

    /**
     * Starts the writes and waits for them, at most {@link DirectoryIo#SHORT_STALL_MS}. {@link #isWriting} must be
     * false for each of the directories.
     */
    void run(Map<LogDir, Runnable> writes) {
      CompletableFuture<?>[] started = writes.entrySet().stream().map(write -> start(write.getKey(), write.getValue()))
          .toArray(CompletableFuture[]::new);
      CompletableFuture.allOf(started).thenApply(_ -> true)
          .completeOnTimeout(false, DirectoryIo.SHORT_STALL_MS, TimeUnit.MILLISECONDS).join();
    }

    private CompletableFuture<Boolean> start(LogDir dir, Runnable write) {
      CompletableFuture<Boolean> done = dir.io().start(() -> {
        write.run();
        return true;
      });
      inFlight.put(dir, done);
      return done;
    }

    /** Returns whether the last write to the directory is still running, or throws its exception if it has failed. */
    boolean isWriting(LogDir dir) {
      CompletableFuture<Boolean> write = inFlight.get(dir);
      if (write == null) {
        return false;
      }
      if (!write.isDone()) {
        return true;
      }
      inFlight.remove(dir);
      write.join();
      return false;
    }
  }
}
