package io.ottla.broker.runtime;

import io.ottla.broker.partition.DelayedFetch;
import io.ottla.broker.partition.FetchRotation;
import io.ottla.broker.partition.FetchedPartition;
import io.ottla.broker.partition.FollowerNews;
import io.ottla.broker.partition.Partition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.FetchRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of an incremental fetch session with one follower, similar to KIP-227. The session holds the
 * partitions that the follower has requested and that have had no update yet. Requests and responses list only the
 * partitions that have changed, so idle partitions do not slow down busy ones.
 *
 * <p>The session handles one request at a time, but may be closed concurrently.
 */
final class FetchSession {
  private static final long REFRESH_MS = 30_000;

  private final HostedPartitions partitions;
  private final MonotonicClock clock;
  private final AtomicLong served;
  private final Map<TopicIdPartition, DelayedFetch> waiting = new HashMap<>();
  private final FollowerNews news;
  private final EventLoop loop;
  private long refreshedMs;
  private long brokerEpoch;
  private int nextRound = 1;
  private boolean closed;

  private record Answer(FetchRequest.Partition asked, FetchedPartition part) {}

  private record Ranked(Answer answer, FetchRotation.Rank rank) {}

  /**
   * @param served the counter, shared by all sessions, that assigns the sequence numbers for {@link FetchRotation}
   */
  FetchSession(HostedPartitions partitions, MonotonicClock clock, AtomicLong served, EventLoop loop) {
    this.loop = loop;
    this.news = new FollowerNews(loop);
    this.served = served;
    this.partitions = partitions;
    this.clock = clock;
    this.refreshedMs = clock.millis();
  }

  /** Returns whether the session is open and {@code round} is the next expected round. Advances the expected round. */
  synchronized boolean isNext(int round) {
    return !closed && round == nextRound++;
  }

  /** Returns the response to a request whose session does not exist or has been closed. */
  static CompletableFuture<FetchReply> over() {
    return CompletableFuture.completedFuture(new FetchReply(List.of(), false));
  }

  /**
   * Records the follower's progress and returns the response, which completes immediately or when a partition has an
   * update. No thread blocks during the wait.
   */
  CompletableFuture<FetchReply> handle(FetchRequest request, boolean goesOn, HeldMemory memory) {
    if (loop.inEventLoop() && isLong(request)) {
      return outside(loop, () -> handle(request, goesOn, memory));
    }
    long nowNanos = System.nanoTime();
    List<Answer> answers = new ArrayList<>();
    begin(request, answers);
    return news.dueBy(nowNanos + (answers.isEmpty() ? request.maxWaitMs() * 1_000_000L : 0))
        .thenCompose(_ -> addNews(answers) ? reply(request, answers, goesOn, memory) : over());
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
  private synchronized boolean addNews(List<Answer> answers) {
    for (DelayedFetch fetch : news.take()) {
      if (waiting.remove(id(fetch.asked()), fetch)) {
        answers.add(new Answer(fetch.asked(), collect(fetch)));
      }
    }
    return !closed;
  }

  /**
   * Returns the partitions to validate for this request. These include all delayed partitions if the follower has a new
   * broker epoch, and also periodically, because the follower may no longer be a replica.
   */
  private List<FetchRequest.Partition> asked(FetchRequest request) {
    long nowMs = clock.millis();
    if (!isRefreshDue(request, nowMs)) {
      return request.partitions();
    }
    refreshedMs = nowMs;
    brokerEpoch = request.brokerEpoch();
    if (waiting.isEmpty()) {
      return request.partitions();
    }
    Map<TopicIdPartition, FetchRequest.Partition> all = new LinkedHashMap<>();
    waiting.forEach((id, fetch) -> all.put(id, fetch.asked()));
    request.partitions().forEach(asked -> all.put(id(asked), asked));
    return new ArrayList<>(all.values());
  }

  private synchronized void begin(FetchRequest request, List<Answer> answers) {
    news.heard(clock.millis());
    for (FetchRequest.Partition asked : asked(request)) {
      FetchedPartition part = begin(request, asked);
      if (part != null) {
        answers.add(new Answer(asked, part));
      }
    }
  }

  private @Nullable FetchedPartition begin(FetchRequest request, FetchRequest.Partition asked) {
    if (asked.partition() < 0) {
      return unknown(asked);
    }
    DelayedFetch before = waiting.remove(id(asked));
    Partition hosted = hosted(asked);
    if (hosted == null) {
      return unknown(asked);
    }
    if (before != null) {
      hosted.remove(before);
    }
    DelayedFetch fetch = new DelayedFetch(request.brokerId(), asked, news);
    FetchedPartition part = closed ? unknown(asked) : hosted.fetch(request, asked, fetch);
    if (part == null) {
      waiting.put(id(asked), fetch);
    }
    return part;
  }

  private FetchedPartition collect(DelayedFetch fetch) {
    Partition hosted = hosted(fetch.asked());
    if (hosted == null) {
      return unknown(fetch.asked());
    }
    hosted.remove(fetch);
    return hosted.collect(fetch.asked());
  }

  /**
   * Reads the records and builds the response. A virtual thread must not read files, and the event loop reads only
   * small amounts. Otherwise the reads of all partitions are handed off together to an I/O thread.
   */
  private CompletableFuture<FetchReply> reply(FetchRequest request, List<Answer> answers, boolean goesOn,
      HeldMemory memory) {
    Partition first = firstWithRecords(answers);
    if (first == null) {
      return CompletableFuture.completedFuture(new FetchReply(answers.stream().map(Answer::part).toList(), goesOn));
    }
    List<FetchedPartition> parts = Thread.currentThread().isVirtual()
        ? null
        : read(request, answers, memory, loop.inEventLoop() ? EventLoop.MAX_BYTES : Integer.MAX_VALUE);
    return parts == null
        ? first.replica().dir().io().start(() -> reply(request, answers, goesOn, memory)).thenCompose(reply -> reply)
        : CompletableFuture.completedFuture(new FetchReply(parts, goesOn));
  }

  private @Nullable Partition firstWithRecords(List<Answer> answers) {
    for (Answer answer : answers) {
      Partition hosted = answer.part().error() == null ? hosted(answer.asked()) : null;
      if (hosted != null && hosted.hasRecords(answer.part(), answer.asked().fetchOffset())) {
        return hosted;
      }
    }
    return null;
  }

  /** Returns the results with their records, or null if the records exceed {@code mostBytes}. */
  private @Nullable List<FetchedPartition> read(FetchRequest request, List<Answer> answers, HeldMemory memory,
      int mostBytes) {
    List<FetchedPartition> parts = new ArrayList<>(answers.size());
    int room = memory.page(request.maxBytes());
    long heldBefore = memory.bytes();
    int bytes = 0;
    List<Partition> withRecords = new ArrayList<>();
    for (Answer answer : inRotation(request.brokerId(), answers)) {
      FetchRequest.Partition asked = answer.asked();
      FetchedPartition part = answer.part();
      Partition hosted = part.error() == null ? hosted(asked) : null;
      if (hosted != null && bytes < room) {
        part = hosted.withRecords(part, asked.fetchOffset(), Math.min(room - bytes, asked.maxBytes()),
            mostBytes - bytes);
        if (part == null) {
          memory.holdAnyway(heldBefore); // release the memory, because the records will be read again
          return null;
        }
        bytes += part.sizeInBytes();
        memory.holdAnyway(memory.bytes() + part.sizeInBytes());
        if (part.sizeInBytes() > 0) {
          withRecords.add(hosted);
        }
      }
      parts.add(part);
    }
    withRecords.forEach(one -> one.rotation().served(request.brokerId(), served.incrementAndGet()));
    return parts;
  }

  /**
   * Sorts the partitions into the order in which they get the limited space of a response; see {@link FetchRotation}.
   */
  private List<Answer> inRotation(int follower, List<Answer> answers) {
    if (answers.size() < 2) {
      return answers;
    }
    return answers.stream().map(answer -> {
      Partition hosted = answer.part().error() == null ? hosted(answer.asked()) : null;
      return new Ranked(answer, hosted == null ? FetchRotation.Rank.NO_RECORDS : hosted.rotation().rank(follower));
    }).sorted(Comparator.comparing(Ranked::rank)).map(Ranked::answer).toList();
  }

  /** Completes the current request, or else the next one, without waiting for updates. Thread-safe. */
  void hurry() {
    news.wake();
  }

  /** Closes the session because the follower has stopped fetching or has started another session. */
  synchronized void close() {
    closed = true;
    waiting.values().forEach(fetch -> {
      Partition hosted = hosted(fetch.asked());
      if (hosted != null) {
        hosted.remove(fetch);
      }
    });
    waiting.clear();
    news.wake();
  }

  private @Nullable Partition hosted(FetchRequest.Partition asked) {
    return partitions.get(id(asked));
  }

  private static TopicIdPartition id(FetchRequest.Partition asked) {
    return new TopicIdPartition(asked.topicId(), asked.partition());
  }

  private static FetchedPartition unknown(FetchRequest.Partition asked) {
    return FetchedPartition.failed(asked, ErrorCode.UNKNOWN_LEADER_EPOCH);
  }
}
