package io.ottla.controller.runtime;

import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.ReplicaKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tracks peers' requests that await the Raft core's reply, which may never come. Used only on the Raft thread. */
final class PendingRequests {
  private final long timeoutMs;
  private final Map<Key, Exchange> open = new LinkedHashMap<>();

  private record Key(ReplicaKey from, long requestId) {}

  private record Exchange(CompletableFuture<Optional<RaftMessage.Reply>> reply, long openedMs) {}

  PendingRequests(long timeoutMs) {
    this.timeoutMs = timeoutMs;
  }

  void open(RaftMessage.Request request, CompletableFuture<Optional<RaftMessage.Reply>> reply, long nowMs) {
    Exchange repeated = open.put(new Key(request.envelope().from(), request.envelope().requestId()),
        new Exchange(reply, nowMs));
    if (repeated != null) {
      repeated.reply().complete(Optional.empty());
    }
  }

  void reply(RaftMessage.Reply reply) {
    Exchange request = open.remove(new Key(reply.envelope().to(), reply.envelope().requestId()));
    if (request != null) {
      request.reply().complete(Optional.of(reply));
    }
  }

  /** Completes timed-out requests without a reply. The peer treats them as lost. */
  void expire(long nowMs) {
    Iterator<Exchange> oldestFirst = open.values().iterator();
    while (oldestFirst.hasNext()) {
      Exchange request = oldestFirst.next();
      if (nowMs - request.openedMs() < timeoutMs) {
        return;
      }
      oldestFirst.remove();
      request.reply().complete(Optional.empty());
    }
  }

  void abandonAll() {
    open.values().forEach(request -> request.reply().complete(Optional.empty()));
    open.clear();
  }
}
