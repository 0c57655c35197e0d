package io.ottla.broker.runtime;

import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.partition.Pusher;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Handles the fetch requests and reports of followers, and keeps one {@link FetchSession} per fetcher. May be called
 * from any thread that is allowed to block.
 */
final class FetchHandler {
  /** How long after the end of its wait a follower's next request counts as overdue. */
  static final long OVERDUE_MS = 2_000;

  private final HostedPartitions partitions;
  private final Pusher.Services services;
  private final MonotonicClock clock;
  private final EventLoop loop;
  private final BrokerThrottle throttle;
  private final AtomicLong served = new AtomicLong();
  private final Map<FetcherId, Session> sessions = new HashMap<>();
  /** By follower, the time until which the follower counts as accepting consumers. */
  private final Map<Integer, Long> acceptsUntilMs = new ConcurrentHashMap<>();

  private record Session(long id, FetchSession waits) {}

  FetchHandler(HostedPartitions partitions, Pusher.Services services, BrokerThrottle throttle) {
    this.services = services;
    this.throttle = throttle;
    this.loop = services.loop();
    this.partitions = partitions;
    this.clock = services.clock();
  }

  /** Returns whether the follower's requests arrive on time and do not decline consumers. Takes no lock. */
  boolean isFetching(int follower) {
    return clock.millis() < acceptsUntilMs.getOrDefault(follower, Long.MIN_VALUE);
  }

  void onReport(Report report) {
    if (loop.inEventLoop() && report.partitions().size() > EventLoop.MAX_TASKS) {
      loop.workers().execute(() -> onReport(report));
      return;
    }
    EventLoop.coalescing(() -> {
      for (Report.Partition part : report.partitions()) {
        Partition hosted = partitions.get(new TopicIdPartition(part.topicId(), part.partition()));
        if (hosted != null) {
          hosted.followers().onReport(report, part);
        }
      }
    });
  }

  /** @param sink the request's connection, or null if nothing may be pushed */
  CompletableFuture<FetchReply> handle(FetchRequest request, HeldMemory memory, @Nullable PushSink sink) {
    FetcherId fetcher = FetcherId.of(request);
    if (fetcher.number() < 0 || fetcher.number() >= FetchRequest.Session.MAX_FETCHERS) {
      throw ErrorCode.INVALID_REQUEST.exception("The fetcher number " + fetcher.number() + " is not between 0 and "
          + (FetchRequest.Session.MAX_FETCHERS - 1) + ".");
    }
    if (!fetcher.catchesUp()) {
      acceptsUntilMs.put(request.brokerId(),
          request.declinesConsumers() ? Long.MIN_VALUE : clock.millis() + request.maxWaitMs() + OVERDUE_MS);
    }
    FetchRequest.Session requested = request.session();
    if (loop.inEventLoop() && (requested == null || requested.round() == 0 || fetcher.catchesUp())) {
      // Closing the previous session visits all of its partitions, and a backlog may not be in the page cache.
      return FetchSession.outside(loop, () -> handle(request, memory, sink));
    }
    if (requested == null) {
      FetchSession once = create(null);
      return once.handle(request, false, memory).whenComplete((_, _) -> once.close());
    }
    if (requested.round() == FetchRequest.Session.HURRY) {
      return CompletableFuture.completedFuture(new FetchReply(List.of(), hurry(fetcher, requested.id())));
    }
    FetchSession session = session(fetcher, requested, sink);
    return session == null || !session.continuePushes(request, sink) ? FetchSession.sessionEnded()
        : session.handle(request, true, memory);
  }

  private synchronized boolean hurry(FetcherId fetcher, long id) {
    Session current = sessions.get(fetcher);
    if (current == null || current.id() != id) {
      return false;
    }
    current.waits().hurry();
    return true;
  }

  private FetchSession create(@Nullable Pusher pusher) {
    return new FetchSession(partitions, clock, served, loop, throttle, pusher);
  }

  /** Returns the request's session, creating it in round 0; null if the session is unknown or the round unexpected. */
  private synchronized @Nullable FetchSession session(FetcherId fetcher, FetchRequest.Session requested,
      @Nullable PushSink sink) {
    Session current = sessions.get(fetcher);
    if (requested.round() > 0) {
      return current != null && current.id() == requested.id() && current.waits().isNext(requested.round())
          ? current.waits()
          : null;
    }
    if (current != null) {
      current.waits().close();
    }
    FetchSession created = create(sink == null ? null : new Pusher(services, fetcher.number(), sink));
    sessions.put(fetcher, new Session(requested.id(), created));
    return created;
  }
}
