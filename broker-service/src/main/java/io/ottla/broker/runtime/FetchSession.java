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
 * What one follower has asked for and was not told yet. Its requests name only what has changed for it, and answers
 * only what has changed here: many partitions without traffic cost a busy one nothing. One request at a time; it may be
 * closed meanwhile.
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

  /** @param served numbers the partitions that are served with records, across all sessions */
  FetchSession(HostedPartitions partitions, MonotonicClock clock, AtomicLong served, EventLoop loop) {
    this.loop = loop;
    this.news = new FollowerNews(loop);
    this.served = served;
    this.partitions = partitions;
    this.clock = clock;
    this.refreshedMs = clock.millis();
  }

  /** Whether a request comes right after the one before. */
  synchronized boolean isNext(int round) {
    return !closed && round == nextRound++;
  }

  /** The answer to a request whose session is not there. */
  static CompletableFuture<FetchReply> over() {
    return CompletableFuture.completedFuture(new FetchReply(List.of(), false));
  }

  /** Notes the follower's progress, and answers at once or when there is something to say. No thread waits for that. */
  CompletableFuture<FetchReply> answer(FetchRequest request, boolean goesOn, HeldMemory memory) {
    if (loop.inEventLoop() && isLong(request)) {
      return outside(loop, () -> answer(request, goesOn, memory));
    }
    long nowNanos = System.nanoTime();
    List<Answer> answers = new ArrayList<>();
    begin(request, answers);
    return news.dueBy(nowNanos + (answers.isEmpty() ? request.maxWaitMs() * 1_000_000L : 0))
        .thenCompose(_ -> addNews(answers) ? reply(request, answers, goesOn, memory) : over());
  }

  /** Runs work that is too long for the event loop. */
  static CompletableFuture<FetchReply> outside(EventLoop loop, Supplier<CompletableFuture<FetchReply>> work) {
    return CompletableFuture.supplyAsync(work, loop.workers()).thenCompose(reply -> reply);
  }

  private synchronized boolean isLong(FetchRequest request) {
    return request.partitions().size() > EventLoop.MAX_TASKS || isRefreshDue(request, clock.millis());
  }

  private boolean isRefreshDue(FetchRequest request, long nowMs) {
    return nowMs - refreshedMs >= REFRESH_MS || request.brokerEpoch() != brokerEpoch;
  }

  /** False when this was closed. */
  private synchronized boolean addNews(List<Answer> answers) {
    for (DelayedFetch fetch : news.take()) {
      if (waiting.remove(id(fetch.asked()), fetch)) {
        answers.add(new Answer(fetch.asked(), collect(fetch)));
      }
    }
    return !closed;
  }

  /**
   * What waits is judged anew when the follower has registered again, and now and then, since it may be no replica any
   * more.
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
   * Reads the records and builds the response. A virtual thread reads nothing itself, and the event loop
   * reads only a few records. In both cases all partitions share one hand-off.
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

  /** The answers with their records; null when these are more than so many bytes. */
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
          memory.holdAnyway(heldBefore); // what was read is read again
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

  /** The order in which partitions get the limited space of a response; see {@link FetchRotation}. */
  private List<Answer> inRotation(int follower, List<Answer> answers) {
    if (answers.size() < 2) {
      return answers;
    }
    return answers.stream().map(answer -> {
      Partition hosted = answer.part().error() == null ? hosted(answer.asked()) : null;
      return new Ranked(answer, hosted == null ? FetchRotation.Rank.NO_RECORDS : hosted.rotation().rank(follower));
    }).sorted(Comparator.comparing(Ranked::rank)).map(Ranked::answer).toList();
  }

  /** Answers the request under way, or the next one, without waiting for news. Any thread. */
  void hurry() {
    news.wake();
  }

  /** The follower asks no more, or has begun another session. */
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
