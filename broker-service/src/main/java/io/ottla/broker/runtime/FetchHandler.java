package io.ottla.broker.runtime;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.FetchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves followers, each in its session. Any thread that may block. */
final class FetchHandler {
  private final HostedPartitions partitions;
  private final MonotonicClock clock;
  private final Map<Integer, Session> sessions = new HashMap<>();

  private record Session(long id, FetchSession waits) {}

  FetchHandler(HostedPartitions partitions, MonotonicClock clock) {
    this.partitions = partitions;
    this.clock = clock;
  }

  FetchReply handle(FetchRequest request, HeldMemory memory) throws InterruptedException {
    FetchRequest.Session asked = request.session();
    if (asked != null && asked.round() == FetchRequest.Session.HURRY) {
      return new FetchReply(List.of(), hurry(request.brokerId(), asked.id()));
    }
    FetchSession session = asked == null ? create() : session(request.brokerId(), asked);
    if (session == null) {
      return new FetchReply(List.of(), false);
    }
    try {
      FetchReply reply = session.answer(request, asked != null, memory);
      return reply == null ? new FetchReply(List.of(), false) : reply;
    } finally {
      if (asked == null) {
        session.close();
      }
    }
  }

  private synchronized boolean hurry(int follower, long id) {
    Session current = sessions.get(follower);
    if (current == null || current.id() != id) {
      return false;
    }
    current.waits().hurry();
    return true;
  }

  private FetchSession create() {
    return new FetchSession(partitions, clock);
  }

  /** The session of a request; null when it goes on with one that is not here, or missed a request. */
  private synchronized @Nullable FetchSession session(int follower, FetchRequest.Session asked) {
    Session current = sessions.get(follower);
    if (asked.round() > 0) {
      return current != null && current.id() == asked.id() && current.waits().isNext(asked.round())
          ? current.waits()
          : null;
    }
    if (current != null) {
      current.waits().close();
    }
    FetchSession begun = create();
    sessions.put(follower, new Session(asked.id(), begun));
    return begun;
  }
}
