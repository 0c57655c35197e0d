package io.ottla.broker.runtime;

import io.ottla.broker.partition.DelayedFetch;
import io.ottla.broker.partition.FetchRotation;
import io.ottla.broker.partition.FetchedPartition;
import io.ottla.broker.partition.FollowerRequests;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PendingFetchUpdates;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.partition.Pusher;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.FetchRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of an incremental fetch session with one fetcher, similar to KIP-227. The session holds the
 * partitions that the follower has requested and that have had no update yet. Requests and responses list only the
 * partitions that have changed, so idle partitions do not slow down busy ones.
 *
 * <p>A partition that waits for the replication throttle stays in the session and is omitted from responses. The
 * throttle only shortens a request's wait, so it never delays the other partitions.
 *
 * <p>A partition whose follower keeps up also stays in the session, while the {@link Pusher} sends its records. After
 * its pushes have ended, it gets one ordinary response, which resolves whatever has ended them.
 *
 * <p>The session handles one request at a time, but may be closed concurrently.
 */
final class FetchSession {
  private static final long REFRESH_MS = 30_000;
  /** After reading for this time, the leader responds with the records that it has, before the follower gives up. */
  private static final long MAX_READ_MS = 500;

  private final HostedPartitions partitions;
  private final MonotonicClock clock;
  private final AtomicLong served;
  private final Map<TopicIdPartition, DelayedFetch> waiting = new HashMap<>();
  private final PendingFetchUpdates updates;
  private final EventLoop loop;
  private final BrokerThrottle throttle;
  /** The subset of {@link #waiting} that waits for the throttle. */
  private final ThrottledPartitions throttled = new ThrottledPartitions();
  /** The partitions whose pushes have ended, until the follower requests them again. */
  private final Set<TopicIdPartition> pushesEnded = new HashSet<>();
  private final @Nullable Pusher pusher;
  private long refreshedMs;
  private long brokerEpoch;
  private int nextRound = 1;
  private boolean closed;

  private enum Records {
    AVAILABLE,
    THROTTLED,
    PUSHED
  }

  private record PartitionResult(FetchRequest.Partition requested, FetchedPartition part, Records records) {
    boolean throttled() {
      return records == Records.THROTTLED;
    }

    boolean mayHaveRecords() {
      return part.error() == null && records != Records.PUSHED;
    }
  }

  private record Sent(FollowerRequests partition, int bytes) {}

  private record Ranked(PartitionResult result, FetchRotation.Rank rank) {}

  /**
   * @param served the counter, shared by all sessions, that assigns the sequence numbers for {@link FetchRotation}
   * @param pusher null if the session does not push
   */
  FetchSession(HostedPartitions partitions, MonotonicClock clock, AtomicLong served, EventLoop loop,
      BrokerThrottle throttle, @Nullable Pusher pusher) {
    this.pusher = pusher;
    this.throttle = throttle;
    this.loop = loop;
    this.updates = new PendingFetchUpdates(loop);
    this.served = served;
    this.partitions = partitions;
    this.clock = clock;
    this.refreshedMs = clock.millis();
  }

  /** Returns whether the session is open and {@code round} is the expected request number, and advances that number. */
  synchronized boolean isNext(int round) {
    return !closed && round == nextRound++;
  }

  /**
   * Prepares the pushes for the next request, whose size limit is their window.
   *
   * @param sink the request's connection, or null if it takes no pushes
   * @return false if the follower must start a new session, because this one cannot push as it should
   */
  boolean continuePushes(FetchRequest request, @Nullable PushSink sink) {
    if (pusher == null || sink == null) {
      return pusher == null && sink == null;
    }
    pusher.onRequest(sink, request);
    return !pusher.isStalled();
  }

  /** Returns the response to a request whose session does not exist or has been closed. */
  static CompletableFuture<FetchReply> sessionEnded() {
    return CompletableFuture.completedFuture(new FetchReply(List.of(), false));
  }

  /**
   * Records the follower's progress and returns the response, which completes immediately or when a partition has an
   * update. No thread blocks during the wait.
   */
  CompletableFuture<FetchReply> handle(FetchRequest request, boolean sessionContinues, HeldMemory memory) {
    if (loop.inEventLoop() && isLong(request)) {
      return outside(loop, () -> handle(request, sessionContinues, memory));
    }
    long nowNanos = System.nanoTime();
    List<PartitionResult> results = new ArrayList<>();
    begin(request, results);
    long waitMs = results.isEmpty() ? Math.min(request.maxWaitMs(), throttleWaitMs(request)) : 0;
    return updates.dueBy(nowNanos + waitMs * 1_000_000L).thenCompose(
        _ -> addUpdates(request, results) ? reply(request, results, sessionContinues, memory) : sessionEnded());
  }

  /** Returns the time until this request's response may have throttled records, or the maximum if it cannot. */
  private synchronized long throttleWaitMs(FetchRequest request) {
    return request.copyBytes() == null || throttled.isEmpty() ? Long.MAX_VALUE
        : throttle.acquire(FetcherId.of(request));
  }

  /** Returns how many bytes of throttled records both brokers allow in one response. */
  private int copyLimit(FetchRequest request) {
    Integer accepted = request.copyBytes();
    return accepted == null ? 0 : Math.min(Math.min(accepted, request.maxBytes()), throttle.grant());
  }

  /** Runs work on a worker thread because it would take too long in the event loop. */
  static CompletableFuture<FetchReply> outside(EventLoop loop, Supplier<CompletableFuture<FetchReply>> work) {
    return CompletableFuture.supplyAsync(work, loop.workers()).thenCompose(reply -> reply);
  }

  private synchronized boolean isLong(FetchRequest request) {
    return request.partitions().size() > EventLoop.MAX_TASKS || isRefreshDue(request, clock.millis());
  }

  private boolean isRefreshDue(FetchRequest request, long nowMs) {
    return nowMs - refreshedMs >= REFRESH_MS || request.brokerEpoch() != brokerEpoch;
  }

  /** Adds the results of the delayed partitions that have an update. Returns false if the session has been closed. */
  private synchronized boolean addUpdates(FetchRequest request, List<PartitionResult> results) {
    for (DelayedFetch fetch : updates.take()) {
      if (waiting.remove(id(fetch.requested()), fetch)) {
        throttled.remove(id(fetch.requested()));
        results.add(new PartitionResult(fetch.requested(), collect(fetch),
            fetch.isPushed() ? Records.PUSHED : Records.AVAILABLE));
        if (fetch.isPushed()) {
          pushesEnded.add(id(fetch.requested()));
        }
      }
    }
    if (!closed && throttleWaitMs(request) == 0) {
      addThrottled(copyLimit(request), results);
    }
    return !closed;
  }

  /** Adds the next throttled partitions, as many as may be needed to reach the size limit. */
  private void addThrottled(int maxBytes, List<PartitionResult> results) {
    for (long left = maxBytes; left > 0 && !throttled.isEmpty();) {
      DelayedFetch fetch = Objects.requireNonNull(waiting.remove(throttled.removeFirst()));
      FollowerRequests hosted = hosted(fetch.requested());
      left -= hosted == null ? 0 : Math.min(fetch.requested().maxBytes(), hosted.replica().log().sizeInBytes());
      results.add(new PartitionResult(fetch.requested(), collect(fetch), Records.THROTTLED));
    }
  }

  /**
   * Returns the partitions to validate for this request. The partitions that wait for new records are included if the
   * follower has a new broker epoch, and also periodically, because the follower may no longer be a replica.
   */
  private List<FetchRequest.Partition> requested(FetchRequest request) {
    long nowMs = clock.millis();
    if (!isRefreshDue(request, nowMs)) {
      return request.partitions();
    }
    refreshedMs = nowMs;
    brokerEpoch = request.brokerEpoch();
    pushesEnded.clear(); // it may have deleted partitions
    if (waiting.isEmpty()) {
      return request.partitions();
    }
    Map<TopicIdPartition, FetchRequest.Partition> all = new LinkedHashMap<>();
    waiting.forEach((id, fetch) -> {
      FollowerRequests hosted = fetch.isPushed() ? hosted(fetch.requested()) : null;
      if (hosted == null) {
        all.put(id, fetch.requested());
      } else {
        hosted.revalidate(fetch, request.brokerEpoch()); // the stored position is outdated
      }
    });
    request.partitions().forEach(requested -> all.put(id(requested), requested));
    return new ArrayList<>(all.values());
  }

  private synchronized void begin(FetchRequest request, List<PartitionResult> results) {
    updates.onRequest(clock.millis());
    for (FetchRequest.Partition requested : requested(request)) {
      FetchedPartition part = begin(request, requested);
      if (part != null) {
        results.add(new PartitionResult(requested, part, Records.AVAILABLE));
      }
    }
  }

  private @Nullable FetchedPartition begin(FetchRequest request, FetchRequest.Partition requested) {
    if (requested.partition() < 0) {
      return unknown(requested);
    }
    DelayedFetch before = waiting.remove(id(requested));
    if (before != null) {
      throttled.remove(id(requested));
    }
    FollowerRequests hosted = hosted(requested);
    if (hosted == null) {
      return unknown(requested);
    }
    if (before != null) {
      hosted.remove(before);
    }
    DelayedFetch fetch = new DelayedFetch(request.brokerId(), requested, updates);
    // A follower requests a waiting partition again if it has rejected a push or has unflushed records.
    boolean mayPush = !pushesEnded.remove(id(requested)) && before == null;
    FetchedPartition part = closed ? unknown(requested) : hosted.fetch(request, fetch, mayPush ? pusher : null);
    if (part == null) {
      waiting.put(id(requested), fetch);
      if (fetch.isThrottled()) {
        throttled.add(id(requested), hosted.rotation().rank(request.brokerId()).lastServed());
      }
    }
    return part;
  }

  private FetchedPartition collect(DelayedFetch fetch) {
    FollowerRequests hosted = hosted(fetch.requested());
    if (hosted == null) {
      return unknown(fetch.requested());
    }
    hosted.remove(fetch);
    return hosted.collect(fetch.requested());
  }

  /**
   * Reads the records and builds the response. A virtual thread must not read files, and the event loop reads only
   * small amounts. Both hand the reads of all partitions to one I/O thread, whereas a worker reads them itself.
   */
  private CompletableFuture<FetchReply> reply(FetchRequest request, List<PartitionResult> results,
      boolean sessionContinues,
      HeldMemory memory) {
    FollowerRequests first = firstWithRecords(results);
    if (first == null) {
      return CompletableFuture
          .completedFuture(new FetchReply(results.stream().map(PartitionResult::part).toList(), sessionContinues));
    }
    int abortAboveBytes = loop.inEventLoop() ? EventLoop.MAX_BYTES : Integer.MAX_VALUE;
    FetchReply read =
        Thread.currentThread().isVirtual() ? null : read(request, results, sessionContinues, memory, abortAboveBytes);
    return read == null
        ? first.replica().dir().io().start(() -> reply(request, results, sessionContinues, memory))
            .thenCompose(reply -> reply)
        : CompletableFuture.completedFuture(read);
  }

  private @Nullable FollowerRequests firstWithRecords(List<PartitionResult> results) {
    for (PartitionResult result : results) {
      FollowerRequests hosted = result.mayHaveRecords() ? hosted(result.requested()) : null;
      if (hosted != null && hosted.hasRecords(result.part(), result.requested().fetchOffset())) {
        return hosted;
      }
    }
    return null;
  }

  /** Returns the response with the records, or null if the records exceed {@code abortAboveBytes}. */
  private @Nullable FetchReply read(FetchRequest request, List<PartitionResult> results, boolean sessionContinues,
      HeldMemory memory, int abortAboveBytes) {
    List<FetchedPartition> parts = new ArrayList<>(results.size());
    int limit = memory.page(request.maxBytes());
    long heldBefore = memory.bytes();
    int bytes = 0;
    int copyLimit = copyLimit(request);
    int copyBytes = 0;
    long readUntilMs = clock.millis() + MAX_READ_MS;
    List<Sent> withRecords = new ArrayList<>();
    for (PartitionResult result : inRotation(request.brokerId(), results)) {
      FetchRequest.Partition requested = result.requested();
      FetchedPartition part = result.part();
      FollowerRequests hosted = result.mayHaveRecords() ? hosted(requested) : null;
      int left = result.throttled() ? Math.min(limit - bytes, copyLimit - copyBytes) : limit - bytes;
      if (hosted != null && left > 0 && (bytes == 0 || clock.millis() < readUntilMs)) {
        long upTo = result.throttled() ? Objects.requireNonNull(requested.copyEnd()) : Long.MAX_VALUE;
        part = hosted.withRecords(part, requested.fetchOffset(), upTo, Math.min(left, requested.maxBytes()),
            abortAboveBytes - bytes);
        if (part == null) {
          memory.holdAnyway(heldBefore); // release the memory, because the records will be read again
          return null;
        }
        bytes += part.sizeInBytes();
        copyBytes += result.throttled() ? part.sizeInBytes() : 0;
        memory.holdAnyway(memory.bytes() + part.sizeInBytes());
        if (part.sizeInBytes() > 0) {
          withRecords.add(new Sent(hosted, part.sizeInBytes()));
        }
      }
      parts.add(part);
    }
    withRecords.forEach(one -> one.partition().served(request.brokerId(), served.incrementAndGet(), one.bytes()));
    if (copyBytes > 0) {
      throttle.charge(FetcherId.of(request), copyBytes);
    }
    return new FetchReply(parts, sessionContinues, copyBytes);
  }

  /** Sorts the partitions by their priority for the limited space in a response; see {@link FetchRotation}. */
  private List<PartitionResult> inRotation(int follower, List<PartitionResult> results) {
    if (results.size() < 2) {
      return results;
    }
    return results.stream().map(result -> {
      FollowerRequests hosted = result.part().error() == null ? hosted(result.requested()) : null;
      return new Ranked(result, hosted == null ? FetchRotation.Rank.NO_RECORDS : hosted.rotation().rank(follower));
    }).sorted(Comparator.comparing(Ranked::rank)).map(Ranked::result).toList();
  }

  /** Completes the current request, or else the next one, without waiting for updates. Thread-safe. */
  void hurry() {
    updates.wake();
  }

  /** Closes the session because the follower has stopped fetching or has started another session. */
  synchronized void close() {
    closed = true;
    waiting.values().forEach(fetch -> {
      FollowerRequests hosted = hosted(fetch.requested());
      if (hosted != null) {
        hosted.remove(fetch);
      }
    });
    waiting.clear();
    updates.wake();
  }

  private @Nullable FollowerRequests hosted(FetchRequest.Partition requested) {
    Partition partition = partitions.get(id(requested));
    return partition == null ? null : partition.followers();
  }

  private static TopicIdPartition id(FetchRequest.Partition requested) {
    return new TopicIdPartition(requested.topicId(), requested.partition());
  }

  private static FetchedPartition unknown(FetchRequest.Partition requested) {
    return FetchedPartition.failed(requested, ErrorCode.UNKNOWN_LEADER_EPOCH);
  }
}
