package io.ottla.broker.runtime;

import io.ottla.broker.log.EpochEnd;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.replica.FollowerAnswer;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.FetchRequest;
import io.ottla.common.wire.FetchResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies all partitions that one broker leads, with one request at a time: ask, append, force, ask again; the next request tells the leader
 * what is durable here. A partition in trouble is left out for a while and does not hold up the others. One named platform
 * thread per leader.
 */
final class FetcherLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FetcherLoop.class);
  private static final long FIRST_BACKOFF_MS = 100;
  /** For a leader that does not know yet that it leads: it is about to read the same metadata. */
  private static final long FIRST_BACKOFF_OF_A_NEW_LEADER_MS = 10;
  private static final long MAX_BACKOFF_MS = 1_000;
  private static final int ANSWER_GRACE_MS = 1_500;

  private final int leaderId;
  private final FetchServices services;
  private final Map<TopicIdPartition, Followed> partitions = new ConcurrentHashMap<>();
  /** Those that a request of this session still has to name. A round looks at no others, so idle partitions cost it nothing. Of the loop's thread. */
  private final SortedSet<TopicIdPartition> toAsk = new TreeSet<>();
  private final Queue<TopicIdPartition> added = new ConcurrentLinkedQueue<>();
  private final Backoff leaderBackoff = new Backoff();
  private final Thread thread;
  private final Semaphore wakeups = new Semaphore(0);
  private final Object monitor = new Object();
  private boolean changed;
  private boolean stopping;
  private FetchRequest.Session session = new FetchRequest.Session(0, 0);
  private boolean sessionGoesOn;
  private @Nullable Call call;

  /** A request under way. */
  private record Call(Endpoint leader, FetchRequest request, CompletableFuture<LeaderFetchCalls.Reply> reply) {}

  FetcherLoop(int leaderId, FetchServices services) {
    this.leaderId = leaderId;
    this.services = services;
    this.thread = new Thread(this::run, "ottla-fetcher-" + leaderId);
  }

  void start() {
    thread.start();
  }

  /** Begins to copy partitions, which do not wait for the request under way. */
  void add(Collection<LocalReplica> replicas) {
    for (LocalReplica replica : replicas) {
      partitions.put(replica.id(), new Followed(replica));
      added.add(replica.id());
    }
    wake();
  }

  void remove(TopicIdPartition id) {
    partitions.remove(id);
    wakeups.release(); // the loop may just have counted it, and found nothing else to wait for
  }

  private void wake() {
    synchronized (monitor) {
      if (call != null && (stopping || !changed)) {
        hurry(call);
      }
      changed = true;
    }
    wakeups.release();
  }

  /**
   * Ends the wait for an answer. A leader that has answered in this session before answers at once, and the session goes on; another may not know
   * how, so its answer is given up.
   */
  private void hurry(Call current) {
    FetchRequest request = current.request();
    FetchRequest.Session asked = request.session();
    if (stopping || asked == null || asked.round() == 0) {
      current.reply().cancel(false);
      return;
    }
    services.calls().fetch(current.leader(), new FetchRequest(request.clusterId(), request.brokerId(),
        request.brokerEpoch(), services.nextRequestSeq(), 0, 1, request.maxBytes(), List.of(),
        new FetchRequest.Session(asked.id(), FetchRequest.Session.HURRY)), Duration.ofMillis(ANSWER_GRACE_MS));
  }

  @Override
  public void close() {
    synchronized (monitor) {
      stopping = true;
    }
    wake();
    NodeThreads.join(thread);
  }

  private void run() {
    while (!isStopping()) {
      try {
        long waitMs = round();
        pause(waitMs);
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.error("event=fetcher_failed leader={}", leaderId, e);
        services.fatal().accept(e);
        return;
      }
    }
  }

  private boolean isStopping() {
    synchronized (monitor) {
      return stopping;
    }
  }

  private void pause(long waitMs) throws InterruptedException {
    if (waitMs > 0) {
      wakeups.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
    }
    wakeups.drainPermits();
    takeChange();
  }

  /** Whether partitions were added since the last call: the request under way is not waited for then. */
  boolean takeChange() {
    synchronized (monitor) {
      boolean before = changed;
      changed = false;
      return before;
    }
  }

  /** One request and its answer; returns how long to pause, 0 for not at all. */
  private long round() throws InterruptedException {
    long nowMs = services.clock().millis();
    FetchRequest request = next(nowMs);
    if (request == null) {
      return Math.max(1, nextDueMs(nowMs) - nowMs);
    }
    Optional<Endpoint> leader = services.endpoints().apply(leaderId);
    if (leader.isEmpty()) {
      return leaderBackoff.next(FIRST_BACKOFF_MS);
    }
    try (HeldMemory memory = services.memory().open(MemoryUse.REPLICATION)) {
      LeaderFetchCalls.Reply reply = exchange(leader.get(), request);
      if (reply == null) {
        return isChanged() ? 0 : leaderBackoff.next(FIRST_BACKOFF_MS);
      }
      memory.holdAnyway(reply.batches().capacity());
      leaderBackoff.reset();
      apply(reply);
      return 0;
    }
  }

  /**
   * The next request, null when nothing is due. In a session the leader remembers what it has not answered yet. A session whose last request was
   * not answered is over: what the leader had to say may be lost.
   */
  @Nullable
  FetchRequest next(long nowMs) {
    boolean anew = !sessionGoesOn;
    if (anew) {
      partitions.values().forEach(one -> one.asked = null);
      toAsk.addAll(partitions.keySet());
    }
    for (TopicIdPartition id = added.poll(); id != null; id = added.poll()) {
      toAsk.add(id);
    }
    List<FetchRequest.Partition> parts = new ArrayList<>();
    toAsk.removeIf(id -> ask(id, nowMs, parts));
    boolean waits = !anew && partitions.size() > toAsk.size();
    return parts.isEmpty() && !waits ? null : request(parts, anew, nowMs);
  }

  /** Names a partition if it is due; true when there is nothing more to say of it until the leader has answered. */
  private boolean ask(TopicIdPartition id, long nowMs, List<FetchRequest.Partition> parts) {
    Followed followed = partitions.get(id);
    if (followed == null || followed.isKnownToBeDurable()) {
      return true;
    }
    if (followed.dueMs > nowMs) {
      return false;
    }
    FollowerReplica.Position at = followed.replica.positionFor(leaderId);
    if (at == null) {
      partitions.remove(id, followed);
      return true;
    }
    followed.asked = at;
    parts.add(new FetchRequest.Partition(id.topicId(), id.partition(), at.incarnation(), at.leaderEpoch(),
        at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.highWatermark(), at.logStartOffset(),
        services.settings().maxPartitionBytes()));
    return followed.isKnownToBeDurable();
  }

  private FetchRequest request(List<FetchRequest.Partition> parts, boolean anew, long nowMs) {
    FetchSettings settings = services.settings();
    long seq = services.nextRequestSeq();
    session = anew ? new FetchRequest.Session(seq, 0)
        : new FetchRequest.Session(session.id(), session.round() + 1);
    sessionGoesOn = false;
    // One that is left out for a while is not to wait for the others.
    int waitMs = (int) Math.min(settings.maxWaitMs(), nextDueMs(nowMs) - nowMs);
    return new FetchRequest(services.session().clusterId(), services.session().brokerId(),
        services.session().brokerEpoch(), seq, waitMs, 1,
        services.memory().open(MemoryUse.REPLICATION).page(settings.maxBytes()), parts, session);
  }

  /** When the next partition is due that is left out now. */
  private long nextDueMs(long nowMs) {
    long due = nowMs + MAX_BACKOFF_MS;
    for (TopicIdPartition id : toAsk) {
      Followed followed = partitions.get(id);
      due = followed != null && followed.dueMs > nowMs ? Math.min(due, followed.dueMs) : due;
    }
    return due;
  }

  private LeaderFetchCalls.@Nullable Reply exchange(Endpoint leader, FetchRequest request)
      throws InterruptedException {
    CompletableFuture<LeaderFetchCalls.Reply> current = services.calls().fetch(leader, request,
        Duration.ofMillis((long) request.maxWaitMs() + ANSWER_GRACE_MS));
    synchronized (monitor) {
      call = new Call(leader, request, current);
      if (changed) {
        hurry(call);
      }
    }
    try {
      return current.get();
    } catch (CancellationException e) {
      return null;
    } catch (ExecutionException e) {
      LOG.debug("event=fetch_failed leader={} reason=\"{}\"", leaderId,
          e.getCause() == null ? e : e.getCause().getMessage());
      return null;
    } finally {
      synchronized (monitor) {
        call = null;
      }
    }
  }

  private boolean isChanged() {
    synchronized (monitor) {
      return changed;
    }
  }

  /** Appends what came in answer to the last request, forces it, and only then goes on to the next, which counts it as durable. */
  void apply(LeaderFetchCalls.Reply reply) {
    ByteBuffer batches = reply.batches();
    List<LocalReplica> appended = new ArrayList<>();
    for (FetchResponse.Partition part : reply.header().partitions()) {
      if (part.recordsLength() < 0 || part.recordsLength() > batches.remaining()) {
        LOG.error("event=fetch_answer_malformed leader={} partition={}-{} length={} left={}", leaderId, part.topicId(),
            part.partition(), part.recordsLength(), batches.remaining());
        partitions.values().forEach(one -> one.backOff(services.clock().millis(), FIRST_BACKOFF_MS));
        return;
      }
      ByteBuffer records = batches.slice(batches.position(), part.recordsLength());
      batches.position(batches.position() + part.recordsLength());
      Followed followed = partitions.get(new TopicIdPartition(part.topicId(), Math.max(0, part.partition())));
      FollowerReplica.Position asked = followed == null ? null : followed.asked;
      if (followed != null && asked != null) {
        followed.asked = null;
        toAsk.add(followed.replica.id());
        if (applyPart(followed, asked, part, records) == FollowerStep.APPENDED) {
          appended.add(followed.replica);
        }
      }
    }
    if (services.settings().forceBeforeAck()) {
      GroupCommit.force(appended);
    } else {
      appended.forEach(LocalReplica::forceIfDue);
    }
    sessionGoesOn = reply.header().sessionGoesOn();
  }

  private FollowerStep applyPart(Followed followed, FollowerReplica.Position asked, FetchResponse.Partition part,
      ByteBuffer records) {
    ErrorCode error = part.error();
    if (error != null && error != ErrorCode.OFFSET_TRIMMED) {
      LOG.debug("event=fetch_refused partition={} leader={} code={}", followed.replica.id(), leaderId, error);
      boolean newLeader = error == ErrorCode.NOT_LEADER || error == ErrorCode.UNKNOWN_LEADER_EPOCH;
      followed.backOff(services.clock().millis(), newLeader ? FIRST_BACKOFF_OF_A_NEW_LEADER_MS : FIRST_BACKOFF_MS);
      return FollowerStep.BACK_OFF;
    }
    FetchResponse.Diverging diverging = part.diverging();
    FollowerStep step = followed.replica.onAnswer(new FollowerAnswer(asked.leaderEpoch(),
        asked.fetchOffset(), asked.lastFetchedEpoch(), part.highWatermark(), part.logStartOffset(),
        diverging == null ? null : new EpochEnd(diverging.epoch(), diverging.endOffset()), error != null, records));
    if (step == FollowerStep.BACK_OFF) {
      followed.backOff(services.clock().millis(), FIRST_BACKOFF_MS);
    } else {
      followed.backoff.reset();
    }
    return step;
  }

  /** A partition with its own patience. Used by the loop's thread, but for being made. */
  static final class Followed {
    private final LocalReplica replica;
    private final Backoff backoff = new Backoff();
    private volatile long dueMs = Long.MIN_VALUE;
    /** Where it stood when the leader was asked for it; null when the leader has answered. */
    private FollowerReplica.@Nullable Position asked;

    Followed(LocalReplica replica) {
      this.replica = replica;
    }

    /** Whether the leader was asked, and told that all there is here is durable: nothing changes then before its answer. */
    boolean isKnownToBeDurable() {
      FollowerReplica.Position at = asked;
      return at != null && at.durableOffset() >= at.fetchOffset();
    }

    void backOff(long nowMs, long firstMs) {
      dueMs = nowMs + backoff.next(firstMs);
    }
  }

  /** A first pause, doubling to 1 s. */
  private static final class Backoff {
    private long nextMs;

    long next(long firstMs) {
      long now = nextMs == 0 ? firstMs : nextMs;
      nextMs = Math.min(MAX_BACKOFF_MS, 2 * now);
      return now;
    }

    void reset() {
      nextMs = 0;
    }
  }
}
