package io.ottla.broker.runtime;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.runtime.FetchServices.FetchSettings;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of the fetch protocol with one leader. Each round sends a request, appends the returned records
 * and flushes them; the next request reports the new durable offsets. A partition with an error backs off individually
 * and does not delay the other partitions. A partition whose records the leader pushes is in no response.
 *
 * <p>A partition can move to another fetcher of the same leader at any time. A fetcher therefore reads or changes a
 * replica only after it has checked, under the replica's lock, that it still has the partition. All requests that carry
 * the old fetcher's position have lower sequence numbers than those with the new fetcher's position.
 *
 * <p>Any thread may add and remove partitions. The other methods must be called by one thread at a time.
 */
final class FetchRounds {

  private static final Logger LOG = LoggerFactory.getLogger(FetchRounds.class);
  /** The initial back-off if the leader does not know of its leadership yet; short, as it is about to learn of it. */
  private static final long NEW_LEADER_BACKOFF_MS = 5;
  /** How often the fetcher checks whether a stalled log directory has recovered. */
  private static final long STALLED_RETRY_MS = 100;
  /** The initial interval at which the fetcher reports a log again that another thread is flushing. */
  private static final long UNFLUSHED_RETRY_MS = 5;
  private static final int MIN_RESPONSE_BYTES = 64 * 1024;

  private final FetcherId fetcher;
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
  private final FetchHealth health;
  /** Returns the number of leaders for which this broker has fetchers. */
  private final IntSupplier leaderCount;
  private final AtomicBoolean sessionEnded = new AtomicBoolean();
  /** The longest wait that the partitions in the request under construction allow. */
  private long maxWaitMs;
  private FetchRequest.Session session = new FetchRequest.Session(0, 0);
  private boolean sessionContinues;
  /** The time of the leader's last response, or of the last added partition if that is later. */
  private volatile long respondedMs;
  private final DirectoryWrites writes = new DirectoryWrites();

  /** One partition of a response. */
  record Received(Followed followed, LeaderResponse response, @Nullable Long copyEnd) {
    boolean needsOwnFlush() {
      return followed.replica.following().needsOwnFlush(response);
    }
  }

  FetchRounds(FetcherId fetcher, FetchServices services, FetchHealth health, IntSupplier leaderCount) {
    this.leaderCount = leaderCount;
    this.fetcher = fetcher;
    this.leaderId = fetcher.peer();
    this.health = health;
    this.services = services;
    this.respondedMs = services.clock().millis();
  }

  /** Returns whether partitions have waited this much longer for a response than the leader may wait. Thread-safe. */
  boolean isOverdueBy(long ms) {
    return !isEmpty() && services.clock().millis() - respondedMs >= services.settings().maxWaitMs() + ms;
  }

  boolean isEmpty() {
    return partitions.isEmpty();
  }

  void add(LocalReplica replica) {
    respondedMs = services.clock().millis();
    health.watch(replica.dir());
    partitions.put(replica.id(), new Followed(replica, services.requestSeq().get()));
    added.add(replica.id());
  }

  void remove(TopicIdPartition id) {
    partitions.remove(id);
  }

  /** Includes a partition in the next request, although the leader has not responded for it. Thread-safe. */
  void fetchAgain(TopicIdPartition id) {
    Followed followed = partitions.get(id);
    if (followed != null) {
      followed.rejectedPush = true;
      added.add(id);
    }
  }

  /**
   * Makes the next request start a new session. Must be called between removing a partition and adding it to another
   * fetcher of the same leader, which would otherwise take the position in this session for current. Thread-safe.
   */
  void endSession() {
    sessionEnded.set(true);
  }

  private boolean has(Followed followed) {
    return partitions.get(followed.replica.id()) == followed;
  }

  /**
   * Builds the next request, or returns null if no partition is due. Within a session, the leader remembers the
   * partitions for which it has not responded yet. If the last request got no response, a new session is started,
   * because updates from the leader may have been lost.
   */
  @Nullable
  FetchRequest next(long nowMs) {
    long seq = services.nextRequestSeq(); // first, so that it precedes any move that this request does not reflect
    boolean ended = sessionEnded.getAndSet(false);
    boolean newSession = ended || !sessionContinues;
    maxWaitMs = services.settings().maxWaitMs();
    if (newSession) {
      partitions.values().forEach(one -> one.requested = null);
      toSend.addAll(partitions.keySet());
    }
    for (TopicIdPartition id = added.poll(); id != null; id = added.poll()) {
      toSend.add(id);
    }
    List<FetchRequest.Partition> parts = new ArrayList<>();
    toSend.removeIf(id -> addIfDue(id, seq, nowMs, parts));
    boolean waits = !newSession && partitions.size() > toSend.size();
    return parts.isEmpty() && !waits && !ended ? null : request(parts, seq, newSession, nowMs);
  }

  /**
   * Adds a partition to the request unless it is backing off or its disk is stalled. Returns true if the partition need
   * not be sent again until the leader has responded for it.
   */
  private boolean addIfDue(TopicIdPartition id, long seq, long nowMs, List<FetchRequest.Partition> parts) {
    Followed followed = partitions.get(id);
    if (followed == null || (followed.isKnownToBeDurable() && !followed.rejectedPush)) {
      return true;
    }
    if (followed.dueMs > nowMs || seq <= followed.addedAtSeq) {
      return false;
    }
    Supplier<Boolean> retryLater = () -> {
      followed.dueMs = nowMs + STALLED_RETRY_MS;
      return false;
    };
    return writes.isWriting(followed.replica.dir())
        ? retryLater.get()
        : followed.replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> addToRequest(followed, seq, parts),
            retryLater);
  }

  private boolean addToRequest(Followed followed, long seq, List<FetchRequest.Partition> parts) {
    TopicIdPartition id = followed.replica.id();
    FollowerReplica.Position at = has(followed) ? followed.replica.following().positionFor(leaderId) : null;
    if (at == null) {
      partitions.remove(id, followed);
      return true;
    }
    followed.requested = at;
    followed.rejectedPush = false;
    followed.replica.following().onFetchSent(seq);
    ProducerCursor page = at.producers();
    Long copyEnd = followed.replica.following().copyEnd();
    if (copyEnd != null && at.fetchOffset() < copyEnd) {
      copying.add(followed);
    } else {
      copying.remove(followed);
    }
    parts.add(new FetchRequest.Partition(id.topicId(), id.partition(), at.incarnation(), at.leaderEpoch(),
        at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.highWatermark(), at.logStartOffset(),
        services.settings().maxPartitionBytes(), at.leaderHorizon(),
        page == null ? null : new FetchRequest.Producers(page.startOffset(), page.sinceOffset(), page.afterId()),
        followed.replica.following().hasReaders(), copyEnd, followed.replica.following().matchingEnd()));
    if (!followed.isKnownToBeDurable()) {
      maxWaitMs = Math.min(maxWaitMs, followed.backoff.next(UNFLUSHED_RETRY_MS));
    }
    return followed.isKnownToBeDurable();
  }

  private FetchRequest request(List<FetchRequest.Partition> parts, long seq, boolean newSession, long nowMs) {
    session = newSession ? new FetchRequest.Session(seq, 0, fetcher.number())
        : new FetchRequest.Session(session.id(), session.round() + 1, fetcher.number());
    sessionContinues = false;
    // Limit the wait, so that a partition that is backing off or throttled continues on time.
    long throttleMs = isCopying() ? services.throttle().acquire(fetcher) : Long.MAX_VALUE;
    int waitMs = (int) Math.min(Math.min(maxWaitMs, nextDueMs(nowMs) - nowMs),
        throttleMs == 0 ? Long.MAX_VALUE : throttleMs);
    return new FetchRequest(services.session().clusterId(), services.session().brokerId(),
        services.session().brokerEpoch(), seq, waitMs, 1, maxResponseBytes(), parts, session,
        throttleMs == 0 ? services.throttle().grant() : null, declinesConsumers());
  }

  /**
   * Returns the size limit of a response. The budget does not count responses in transit, so the limits of all fetchers
   * add up to at most four pages, which is half of the available memory.
   */
  private int maxResponseBytes() {
    FetchSettings settings = services.settings();
    int page = services.memory().open(MemoryUse.REPLICATION).page(Integer.MAX_VALUE);
    int share = page / settings.fetchers() / Math.ceilDiv(leaderCount.getAsInt(), 2);
    return Math.min(settings.maxBytes(), Math.max(MIN_RESPONSE_BYTES, share));
  }

  /** Returns whether this broker would send consumers back to the leader, now or soon. */
  private boolean declinesConsumers() {
    return health.hasStall(this) || !services.session().leaseValid();
  }

  private boolean isCopying() {
    while (!copying.isEmpty() && !has(copying.getFirst())) {
      copying.removeFirst(); // the partition has another leader or was removed
    }
    return !copying.isEmpty();
  }

  /** Returns the earliest time at which a partition's back-off ends. */
  long nextDueMs(long nowMs) {
    long due = nowMs + FetchBackoff.MAX_MS;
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
    return append(receive(reply));
  }

  /** Applies the result of {@link #receive}. The partitions that flush their own files are applied concurrently. */
  List<LocalReplica> append(List<Received> received) {
    List<LocalReplica> appended = Collections.synchronizedList(new ArrayList<>());
    List<Received> flushing = new ArrayList<>();
    for (Received one : received) {
      if (one.needsOwnFlush()) {
        flushing.add(one);
      } else {
        apply(one, appended);
      }
    }
    if (!flushing.isEmpty()) {
      flushing.getFirst().followed().replica.dir().store().concurrently(flushing, one -> apply(one, appended));
    }
    return appended;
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
        tasks.put(dir, () -> flush(append(received)));
      }
    });
    writes.run(tasks);
  }

  /** Splits a response into its partitions, and marks each of them for inclusion in a later request. */
  List<Received> receive(LeaderFetchCalls.Reply reply) {
    respondedMs = services.clock().millis();
    Integer copyBytes = reply.header().copyBytes();
    if (copyBytes != null) {
      services.throttle().charge(fetcher, copyBytes);
    }
    ByteBuffer batches = reply.batches();
    List<Received> received = new ArrayList<>();
    for (FetchResponse.Partition part : reply.header().partitions()) {
      if (part.recordsLength() < 0 || part.recordsLength() > batches.remaining()) {
        LOG.error("event=fetch_answer_malformed leader={} partition={}-{} length={} left={}", leaderId, part.topicId(),
            part.partition(), part.recordsLength(), batches.remaining());
        partitions.values().forEach(one -> one.backOff(services.clock().millis(), FetchBackoff.FIRST_MS));
        return List.of();
      }
      ByteBuffer records = batches.slice(batches.position(), part.recordsLength());
      batches.position(batches.position() + part.recordsLength());
      Followed followed = partitions.get(new TopicIdPartition(part.topicId(), Math.max(0, part.partition())));
      FollowerReplica.Position requested = followed == null ? null : followed.requested;
      if (followed != null && requested != null) {
        followed.requested = null;
        toSend.add(followed.replica.id());
        ErrorCode error = part.error();
        if (error == null || error == ErrorCode.OFFSET_TRIMMED) {
          received.add(new Received(followed, response(requested, part, records), part.copyEnd()));
        } else {
          onRejected(followed, error);
        }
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
      appended.forEach(replica -> replica.flusher().flushIfDue());
    }
  }

  private void onRejected(Followed followed, ErrorCode error) {
    LOG.debug("event=fetch_refused partition={} leader={} code={}", followed.replica.id(), leaderId, error);
    boolean newLeader = error == ErrorCode.NOT_LEADER || error == ErrorCode.UNKNOWN_LEADER_EPOCH;
    followed.backOff(services.clock().millis(), newLeader ? NEW_LEADER_BACKOFF_MS : FetchBackoff.FIRST_MS);
  }

  private LeaderResponse response(FollowerReplica.Position requested, FetchResponse.Partition part,
      ByteBuffer records) {
    FetchResponse.Diverging diverging = part.diverging();
    return new LeaderResponse(requested.leaderEpoch(), requested.fetchOffset(), requested.lastFetchedEpoch(),
        part.highWatermark(), part.logStartOffset(),
        diverging == null ? null : new EpochEnd(diverging.epoch(), diverging.endOffset()), part.error() != null,
        records, Objects.requireNonNullElse(part.removalHorizon(), requested.leaderHorizon()), requested.producers());
  }

  private void apply(Received part, List<LocalReplica> appended) {
    Followed followed = part.followed();
    followed.replica.lock().run(() -> {
      FollowerStep step =
          has(followed) ? followed.replica.following().onFetchResponse(part.response()) : FollowerStep.STALE;
      Long copyEnd = part.copyEnd();
      if (copyEnd != null && step != FollowerStep.STALE) {
        followed.replica.following().onCopyEndAssigned(copyEnd);
      }
      if (step == FollowerStep.BACK_OFF) {
        followed.backOff(services.clock().millis(), FetchBackoff.FIRST_MS);
      } else {
        followed.backoff.reset();
      }
      if (step == FollowerStep.APPENDED) {
        appended.add(followed.replica);
      }
    });
  }

  /** The fetch state of one partition, including its own back-off. */
  private static final class Followed {
    private final LocalReplica replica;
    /** The last sequence number that any fetcher had taken when the partition was added. */
    private final long addedAtSeq;
    private final FetchBackoff backoff = new FetchBackoff();
    private volatile long dueMs = Long.MIN_VALUE;
    private volatile boolean rejectedPush;
    /** The position last sent to the leader, or null once the leader has responded for this partition. */
    private FollowerReplica.@Nullable Position requested;

    Followed(LocalReplica replica, long addedAtSeq) {
      this.addedAtSeq = addedAtSeq;
      this.replica = replica;
    }

    /**
     * Returns whether the position sent to the leader reports the whole log as durable. If so, only pushes change the
     * position until the leader responds, and they have their own reports.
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
